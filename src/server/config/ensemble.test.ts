import assert from 'node:assert/strict';
import { test } from 'node:test';
import { membershipOf } from './membership.ts';
import { idFromHostName, findOwnServer, parseMyId } from './own-server.ts';
import { parseZooCfg } from './zoo-cfg.ts';
import { assertInvalid, ENSEMBLE, parse } from './testing/parsing.ts';

test('server id 255 cannot be combined with extendedTypesEnabled', () => {
  const largest = `${ENSEMBLE}server.255=zk-3.zk:2888:3888\n`;
  assert.equal(parse(largest).config.ensemble.servers.length, 4);
  assertInvalid(`${largest}extendedTypesEnabled=true\n`, 'extendedTypesEnabled', 'server.255', 'up to 254');
});

test('two of three servers are a quorum', () => {
  const { config, warnings } = parse(ENSEMBLE);
  assert.deepEqual(warnings, []);
  assert.equal(config.standalone, false);
  assert.deepEqual(config.ensemble.servers[1], {
    id: 2,
    role: 'participant',
    addresses: [{ host: 'zk-1.zk', quorumPort: 2888, electionPort: 3888 }],
    client: undefined,
  });
  const membership = membershipOf(config.ensemble, 1);
  assert.equal(membership.isQuorum(new Set([1])), false);
  assert.equal(membership.isQuorum(new Set([1, 3])), true);
  assert.equal(membership.isQuorum(new Set([1, 9])), false);
  assert.equal(
    membership.text,
    'server.1=zk-0.zk:2888:3888:participant\nserver.2=zk-1.zk:2888:3888:participant\nserver.3=zk-2.zk:2888:3888:participant\nversion=0',
  );
});

test('a server line may have a role, a client address, IPv6 addresses and several addresses', () => {
  const { config } = parse(
    `${ENSEMBLE}multiAddress.enabled=true
server.4 = [fe80::1]:2888:3888:observer;[::]:2181
server.5=10.0.0.1:2888:3888|10.1.0.1:2888:3888;2182`,
  );
  const [, , , observer, multiple] = config.ensemble.servers;
  assert.deepEqual(observer, {
    id: 4,
    role: 'observer',
    addresses: [{ host: 'fe80::1', quorumPort: 2888, electionPort: 3888 }],
    client: { host: '::', port: 2181 },
  });
  assert.equal(multiple?.addresses.length, 2);
  assert.deepEqual(multiple?.client, { host: '0.0.0.0', port: 2182 });
  assert.match(
    membershipOf(config.ensemble, 1).text,
    /server\.4=\[fe80::1\]:2888:3888:observer;\[::\]:2181\nserver\.5=10\.0\.0\.1:2888:3888\|10\.1\.0\.1:2888:3888:participant;0\.0\.0\.0:2182/,
  );
});

test('a hierarchical quorum needs a majority of the weight in a majority of the groups', () => {
  const lines = Array.from({ length: 6 }, (_, index) => `server.${index + 4}=host${index}:2888:3888`);
  const { config } = parse(`${ENSEMBLE}${lines.join('\n')}
group.1=1:2:3
group.2=4:5:6
group.3=7:8:9
weight.9=0
weight.7=0
weight.8=0`);
  const membership = membershipOf(config.ensemble, 1);
  // The third group has no weight and does not count, so a quorum needs a majority in both of the others.
  assert.equal(membership.isQuorum(new Set([1, 2, 4, 5])), true);
  assert.equal(membership.isQuorum(new Set([1, 2, 4, 7, 8, 9])), false);
  assert.deepEqual(
    [1, 7, 12].map((id) => membership.weightOf(id)),
    [1, 0, 0],
  );
  assertInvalid(`${ENSEMBLE}group.1=1:2`, 'server 3', 'is in none');
  assertInvalid(`${ENSEMBLE}group.1=1:2:3\ngroup.2=3`, 'line 11', 'group.1');
  assertInvalid(`${ENSEMBLE}group.1=1:2:4`, "'4'");
  assertInvalid(`${ENSEMBLE}weight.1=2`, 'without groups');
});

test('parts of a server line that are empty are ignored at its end', () => {
  const { config } = parse(`${ENSEMBLE}server.4=a:2888:3888:;\nserver.5=b:2888:3888|;2181`);
  assert.deepEqual(
    config.ensemble.servers.slice(3).map(({ addresses, client }) => [addresses.length, client?.port]),
    [
      [1, undefined],
      [1, 2181],
    ],
  );
});

test('the ensemble and its version are read from the dynamic configuration file', () => {
  const text = 'dataDir=/data\ninitLimit=10\nsyncLimit=5\ndynamicConfigFile=/conf/zoo.cfg.dynamic.10000001a';
  const read = (file: string): string => {
    assert.equal(file, '/conf/zoo.cfg.dynamic.10000001a');
    return 'server.1=a:1:2:participant;2181\nserver.2=b:1:2:participant;2181\nserver.3=c:1:2:observer;2181\n';
  };
  const { config } = parseZooCfg(text, 'zoo.cfg', read);
  assert.equal(config.ensemble.version, 0x1_0000_001a);
  assert.equal(config.ensemble.servers.length, 3);
  assert.throws(() => parseZooCfg(`${text}\nserver.9=a:1:2`, 'zoo.cfg', read), /move it to \/conf\/zoo\.cfg\.dynamic/);
  assert.throws(() => parseZooCfg(text, 'zoo.cfg', () => 'tickTime=1'), /line 1: tickTime does not belong/);
});

test('a server finds its own line by its id, and rejects a configuration without it', () => {
  const { config } = parse(ENSEMBLE);
  assert.equal(findOwnServer(config, 2, 'zoo.cfg').entry?.addresses[0].host, 'zk-1.zk');
  assert.throws(() => findOwnServer(config, undefined, 'zoo.cfg'), /\/data\/myid is missing/);
  assert.throws(() => findOwnServer(config, 4, 'zoo.cfg'), /says 4, but zoo\.cfg only lists servers 1, 2, 3/);
  const noClient = parse(ENSEMBLE.replace('clientPort=2181', '')).config;
  assert.throws(() => findOwnServer(noClient, 1, 'zoo.cfg'), /clientPort is missing: write clientPort=2181/);
  const withClient = parse(`${ENSEMBLE}server.4=host:2888:3888;2199`).config;
  assert.throws(() => findOwnServer(withClient, 4, 'zoo.cfg'), /remove clientPort/);
  const samePort = parse(`${ENSEMBLE}admin.serverPort=2888`).config;
  assert.throws(() => findOwnServer(samePort, 1, 'zoo.cfg'), /port 2888 is both admin.serverPort and the quorum port/);
});

test('the server id comes from the number in the host name, plus one, or from the myid file', () => {
  assert.equal(idFromHostName('sample-0'), 1);
  assert.equal(idFromHostName('sample-12.peers.default.svc'), 13);
  assert.throws(() => idFromHostName('laptop'), { code: 'ZK_CONFIG_INVALID' });
  assert.equal(parseMyId('3\n', 'myid'), 3);
  for (const text of ['', 'three', '-1', '256'])
    assert.throws(() => parseMyId(text, 'myid'), { code: 'ZK_CONFIG_INVALID' });
});
