import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { CodedError } from '../../common/errors.ts';
import { membershipOf } from './membership.ts';
import { idFromHostName, findOwnServer, parseMyId } from './own-server.ts';
import { parseProperties } from './properties.ts';
import { parseZooCfg } from './zoo-cfg.ts';

const noDynamicFile = (file: string): string => assert.fail(`${file} was read`);

const parse = (text: string) => parseZooCfg(text, 'zoo.cfg', noDynamicFile);

/** Replaces the advice to remove the prefix by the key that it is about. */
const prefixedKeys = (warnings: readonly string[]): string[] =>
  warnings.map((warning) => warning.replace(/.*: (\S+) applies here.*remove the prefix.*/, '$1'));

/** A valid ensemble of three. Tests append lines to it. */
const ENSEMBLE = `
tickTime=2000
initLimit=10
syncLimit=5
dataDir=/data
clientPort=2181
server.1=zk-0.zk:2888:3888
server.2=zk-1.zk:2888:3888
server.3=zk-2.zk:2888:3888
`;

/** Asserts that the text is accepted with one warning, which contains all the parts. */
function assertWarning(text: string, ...parts: readonly string[]): void {
  const { warnings } = parse(text);
  assert.equal(warnings.length, 1, warnings.join('\n'));
  for (const part of parts) assert.ok(warnings[0]?.includes(part), `'${warnings[0]}' lacks '${part}'`);
}

/** Asserts that the text is rejected, with a message that contains all the parts. */
function assertInvalid(text: string, ...parts: readonly string[]): void {
  assert.throws(
    () => parse(text),
    (error: unknown) => {
      assert.ok(error instanceof CodedError);
      assert.equal(error.code, 'ZK_CONFIG_INVALID');
      for (const part of parts) assert.ok(error.message.includes(part), `'${error.message}' lacks '${part}'`);
      return true;
    },
  );
}

test('secrets are masked in the properties that administrators can read', () => {
  const text = 'dataDir=/data\nzookeeper.DigestAuthenticationProvider.superDigest=super:\\\n  hidden=\n';
  const { redactedProperties: written } = parseZooCfg(text, 'zoo.cfg', () => '').config;
  assert.deepEqual(written, [
    ['dataDir', '/data'],
    ['zookeeper.DigestAuthenticationProvider.superDigest', '***'],
  ]);
});

test('a standalone server needs only dataDir and clientPort; everything else has a default', () => {
  const { config, warnings } = parse('dataDir=/data\nclientPort=2181\n');
  assert.deepEqual(warnings, []);
  assert.equal(config.standalone, true);
  assert.equal(config.tickTimeMs, 3000);
  assert.equal(config.dataLogDir, '/data');
  assert.deepEqual([config.minSessionTimeoutMs, config.maxSessionTimeoutMs], [6000, 60_000]);
  assert.deepEqual(config.clientAddress, { host: '0.0.0.0', port: 2181 });
  assert.deepEqual(config.fourLetterWords, new Set(['srvr']));
  assert.deepEqual(findOwnServer(config, undefined, 'zoo.cfg').id, 1);
});

test('watchMebibytesMax is in mebibytes', () => {
  assert.equal(parse('dataDir=/data\nclientPort=2181\nwatchMebibytesMax=3\n').config.watchBytesMax, 3 * 2 ** 20);
  assertWarning('dataDir=/data\nclientPort=2181\nwatchMebibytesMax=0\n', 'watchMebibytesMax', 'using 1');
});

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

test('an unknown key is a warning with its line number and the most similar key', () => {
  assertWarning('dataDir=/data\nclientport=2181', 'zoo.cfg line 2', 'clientport', 'write clientPort');
  assertWarning('dataDir=/data\nticktme=2000', 'write tickTime');
  assertWarning('dataDir=/data\nsrver.1=a:1:2', 'write server.N');
  assertWarning('dataDir=/data\nfrobnicate=1', 'frobnicate', 'remove it');
});

test('the last value of a key counts, and a warning names both lines', () => {
  const { config, warnings } = parse(`${ENSEMBLE}tickTime=3000\nserver.03=new:2888:3888\ninitLimit=10`);
  assert.equal(config.tickTimeMs, 3000);
  assert.deepEqual(
    config.ensemble.servers.map(({ id, addresses }) => [id, addresses[0].host]),
    [
      [1, 'zk-0.zk'],
      [2, 'zk-1.zk'],
      [3, 'new'],
    ],
  );
  assert.deepEqual(warnings, [
    "zoo.cfg line 10: tickTime replaces the value '2000' of line 2",
    "zoo.cfg line 11: server.03 replaces the value 'zk-2.zk:2888:3888' of line 9",
  ]);
});

test('skipACL and forceSync only have an effect with the exact word that ZooKeeper knows', () => {
  const valuesOf = (text: string) => {
    const { skipAcl, forceSync } = parse(`dataDir=/data\n${text}`).config;
    return { skipAcl, forceSync };
  };
  assert.deepEqual(valuesOf('skipACL=yes\nforceSync=no'), { skipAcl: true, forceSync: false });
  assert.deepEqual(valuesOf('skipACL=true\nforceSync=false'), { skipAcl: false, forceSync: true });
  assertWarning('dataDir=/data\nskipACL=true', 'using false', 'write yes');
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

test('an invalid value is rejected with the valid ones', () => {
  assertInvalid('clientPort=2181', 'dataDir', 'is missing');
  assertInvalid('dataDir=/data\ntickTime=fast', 'line 2: tickTime', "'fast'");
  assertInvalid('dataDir=/data\ntickTime=0', 'from 1');
  assertInvalid('dataDir=/data\nclientPort=70000', '1 to 65535');
  assertInvalid('dataDir=/data\nreconfigEnabled=maybe', 'write true or false');
  assertWarning('dataDir=/data\ndigest.enabled=maybe', 'using false', 'write true or false');
  assertWarning('dataDir=/data\nsnapCount=many', 'using 100000');
  assertWarning('dataDir=/data\nmaxClientCnxns=-1', 'using 0');
  assertInvalid('dataDir=/data\nelectionAlg=2', 'electionAlg');
  assertInvalid('dataDir=/data\npeerType=watcher', 'participant or observer');
  assertInvalid(`${ENSEMBLE}server.4=host:2888`, 'line 10: server.4', 'write server.N=host:2888:3888');
  assertInvalid(`${ENSEMBLE}server.x=host:2888:3888`, 'server.x');
  assertInvalid(`${ENSEMBLE}server.256=host:2888:3888`, 'from 0 to 255');
  assertInvalid(`${ENSEMBLE}server.4=host:2888:2888`, 'two different');
  assertInvalid(`${ENSEMBLE}server.4=host:2888:3888:voter`, "'voter'");
  assertInvalid(`${ENSEMBLE}server.4=a:2888:3888|b:2888:3888`, 'multiAddress.enabled=true');
});

test('contradictory keys are rejected', () => {
  assertInvalid('dataDir=/data\nminSessionTimeout=5000\nmaxSessionTimeout=4000', 'minSessionTimeout');
  assertInvalid('dataDir=/data\nclientPortAddress=::1', 'clientPort=2181');
  assertInvalid(ENSEMBLE.replace('syncLimit=5', 'syncLimit=0'), 'line 4', 'write syncLimit=5');
  assertInvalid('dataDir=/data\nserver.1=a:1:2:observer', 'no participant');
  assertInvalid('dataDir=/data\nserver.1=a:1:2\nserver.2=b:1:2:observer', 'standaloneEnabled=false');
  assertInvalid('dataDir=/data\nstandaloneEnabled=false', 'server.N');
  assertInvalid(ENSEMBLE.replace('initLimit=10', ''), 'write initLimit=10');
});

test('a security feature that this server lacks is rejected, unless the key disables it', () => {
  assertInvalid('dataDir=/data\nsecureClientPort=2281', 'line 2: secureClientPort', 'TLS');
  assertWarning('dataDir=/data\nssl.sslProvider=JDK', 'only the TLS implementation of Java');
  assertInvalid('dataDir=/data\nsslQuorum=true', 'TLS');
  assertInvalid('dataDir=/data\nquorum.auth.enableSasl=true', 'SASL');
  assertInvalid(
    'dataDir=/data\nauthProvider.1=org.apache.zookeeper.server.auth.KeyAuthenticationProvider',
    'authentication',
  );
  assertInvalid('dataDir=/data\nrequireClientAuthScheme=sasl', 'SASL');
  assertInvalid('dataDir=/data\nrequireClientAuthScheme=sasl\nsessionRequireClientSASLAuth=false', 'SASL');
  assertWarning(
    'dataDir=/data\nrequireClientAuthScheme=sasl\nsessionRequireClientSASLAuth=true',
    'line 2',
    'no effect',
  );
  const { warnings } = parse(
    'dataDir=/data\nsslQuorum=false\nquorum.auth.enableSasl=false\nsessionRequireClientSASLAuth=false',
  );
  assert.deepEqual(warnings, []);
});

test('the TLS settings of ZooKeeper 3.10 that this server lacks are rejected', () => {
  for (const store of ['ssl.server.trustStore', 'ssl.quorum.server.trustStore', 'ssl.quorum.client.keyStore']) {
    assertInvalid(`dataDir=/data\n${store}.location=/store`, `${store}.location is not supported`);
  }
  for (const ports of ['2181;2281', ';zk-3.zk:2281']) {
    assertInvalid(`${ENSEMBLE}server.4=zk-3.zk:2888:3888;${ports}`, 'server.4', 'write secureClientPort');
  }
});

test('the purge interval may have a unit, as in ZooKeeper 3.10', () => {
  for (const [interval, purge] of Object.entries({ '500ms': true, '030m': true, '1D': true, '0s': false })) {
    const { config, warnings } = parse(`dataDir=/data\nautopurge.purgeInterval=${interval}`);
    assert.deepEqual([config.purge, warnings], [purge, []], interval);
  }
  assertInvalid('dataDir=/data\nautopurge.purgeInterval=1w', 'whole number');
  assertInvalid('dataDir=/data\ntickTime=2s', 'whole number');
});

test('fips-mode warns only where it locks out clients', () => {
  const secured = 'dataDir=/data\nsecureClientPort=2281\nssl.keyStore.location=/k\nssl.trustStore.location=/t\n';
  const verifying = `${secured}ssl.clientHostnameVerification=true\n`;
  assertWarning(`${verifying}fips-mode=true`, 'line 2: secureClientPort rejects all client certificates', 'Remove one');
  for (const text of [verifying, `${verifying}fips-mode=false`, `${secured}fips-mode=true`]) {
    assert.deepEqual(parse(text).warnings, []);
  }
});

test('a key without effect is accepted with a warning', () => {
  const { warnings } = parse('dataDir=/data\nflushDelay=5\nzookeeper.nio.numWorkerThreads=4\nsnapCount=1');
  assert.equal(warnings.length, 3);
  assert.match(warnings[0] ?? '', /^zoo\.cfg line 2: flushDelay has no effect/);
  assert.match(warnings[1] ?? '', /line 3: zookeeper\.nio\.numWorkerThreads/);
  assert.match(warnings[2] ?? '', /snapCount is 1, which is too small: using 2/);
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

test('the admin and metrics servers can be moved and disabled', () => {
  const { config } = parse(
    'dataDir=/data\nadmin.enableServer=false\nadmin.serverPort=9090\nadmin.commandURL=/zk/\n' +
      'metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider\nmetricsProvider.httpPort=7070',
  );
  assert.deepEqual(config.admin, {
    enabled: false,
    host: '0.0.0.0',
    port: 9090,
    isPortConfigured: true,
    tls: undefined,
    trustsRootAcl: false,
    commandUrl: '/zk',
    snapshotsEnabled: true,
    usesForwardedAddress: false,
    snapshotIntervalMs: 300_000,
  });
  assert.equal(parse('dataDir=/data\nadmin.rateLimiterIntervalInMS=5').config.admin.snapshotIntervalMs, 5);
  assert.deepEqual(config.metrics, { enabled: true, host: '0.0.0.0', port: 7070, isPortConfigured: true });
  for (const line of ['', 'metricsProvider.className=org.apache.zookeeper.metrics.impl.DefaultMetricsProvider']) {
    assert.equal(parse(`dataDir=/data\n${line}`).config.metrics.enabled, false, line);
  }
  assert.match(
    parse('dataDir=/data\nmetricsProvider.httpPort=7070').warnings.join(),
    /line 2.*add metricsProvider.className/,
  );
  assertInvalid('dataDir=/data\nmetricsProvider.className=com.example.Mine', 'com.example.Mine');
});

test('properties have comments, three separators, escapes and continued lines', () => {
  const text = '# c\n! c\n\na=1\n b : 2\nc 3\nd=x\\\n   y\ne\\=f=g\\u0041\\t\\\\\nh\ni=C:\\\\data # no comment';
  assert.deepEqual(
    parseProperties(text, 'zoo.cfg').map(({ key, value, line }) => [key, value, line]),
    [
      ['a', '1', 4],
      ['b', '2', 5],
      ['c', '3', 6],
      ['d', 'xy', 7],
      ['e=f', 'gA\t\\', 9],
      ['h', '', 10],
      ['i', 'C:\\data # no comment', 11],
    ],
  );
  assert.throws(() => parseProperties('a=\\u12', 'zoo.cfg'), /line 1 has \\u without/);
});

test('any text is either parsed or rejected with ZK_CONFIG_INVALID', async () => {
  const line = fc.oneof(
    fc.string({ unit: 'binary', maxLength: 30 }),
    fc
      .tuple(fc.constantFrom('server.1', 'server.2', 'group.1', 'clientPort', 'dataDir', 'weight.1'), fc.string())
      .map((p) => p.join('=')),
    fc.constantFrom(...ENSEMBLE.split('\n')),
  );
  await fc.assert(
    fc.property(fc.array(line, { maxLength: 12 }), (lines) => {
      try {
        parseZooCfg(lines.join('\n'), 'zoo.cfg', () => '');
      } catch (error) {
        assert.ok(error instanceof CodedError, String(error));
        assert.equal(error.code, 'ZK_CONFIG_INVALID');
      }
    }),
    { numRuns: 500 },
  );
});

test('settings that Apache ZooKeeper takes as Java system properties work in zoo.cfg, with and without their prefix', () => {
  const { config, warnings } = parse(
    [
      'dataDir=/data',
      'enforceQuota=true',
      'zookeeper.DigestAuthenticationProvider.digestAlg=sha3-256',
      'znode.container.checkIntervalMs=5000',
      'zookeeper.znode.container.maxPerMinute=7',
      'zookeeper.snapshot.compression.method=GZ',
      'snapSizeLimitInKb=1024',
      'readonlymode.enabled=true',
      'localSessionsEnabled=true',
    ].join('\n'),
  );
  assert.deepEqual(prefixedKeys(warnings), [
    'zookeeper.DigestAuthenticationProvider.digestAlg',
    'zookeeper.znode.container.maxPerMinute',
    'zookeeper.snapshot.compression.method',
  ]);
  assert.equal(config.enforceQuota, true);
  assert.equal(config.readOnlyModeEnabled, true);
  assert.deepEqual([config.localSessionsEnabled, config.localSessionsUpgradingEnabled], [true, false]);
  assert.deepEqual(config.digestAuth, { algorithm: 'SHA3-256', superDigest: undefined });
  assert.deepEqual(config.containers, { checkIntervalMs: 5000, deletionsPerMinuteMax: 7, neverUsedTimeoutMs: 0 });
  assert.deepEqual([config.snapshotCompression, config.snapshotEveryBytes], ['gzip', 1024 ** 2]);
});

test('throttles have the names of zoo.cfg and of the Java system properties', () => {
  const standalone = 'dataDir=/data\nclientPort=2181\n';
  const names = ['connectionMaxTokens', 'connection_throttle_tokens', 'zookeeper.connection_throttle_tokens'];
  for (const name of names) {
    const { config, warnings } = parse(`${standalone}${name}=7\nconnectionDropIncrease=0.5`);
    assert.equal(config.throttles.connectionThrottle.tokensMax, 7);
    assert.equal(config.throttles.connectionThrottle.dropIncrease, 0.5);
    assert.deepEqual(prefixedKeys(warnings), name.startsWith('zookeeper.') ? [name] : []);
  }
  assertWarning(`${standalone}connectionDropIncrease=2`, "is '2': using 0.02; write a number from 0 to 1");
  assertWarning(`${standalone}connectionMaxTokens=1\nconnection_throttle_tokens=2`, "replaces the value '1'");
});

test('the digest scheme can be disabled, and an unknown hash function is an error', () => {
  assert.equal(parse('dataDir=/data\nDigestAuthenticationProvider.enabled=false').config.digestAuth, undefined);
  assert.throws(() => parse('dataDir=/data\nDigestAuthenticationProvider.digestAlg=MD5'), {
    message: /digestAlg.* is 'MD5': write SHA-1, SHA-256/,
  });
});

test('the ensemble scheme is enabled by its provider', () => {
  const enabled = 'dataDir=/data\nauthProvider.1=org.apache.zookeeper.server.auth.EnsembleAuthenticationProvider';
  assert.deepEqual(parse(enabled).config.ensembleNames, []);
  assert.deepEqual(parse(`${enabled}\nensembleAuthName=a, b`).config.ensembleNames, ['a', 'b']);
  assert.equal(parse('dataDir=/data\nensembleAuthName=a').config.ensembleNames, undefined);
  assertWarning('dataDir=/data\nensembleAuthName=a', 'add authProvider.1');
});

test('jute.maxbuffer can be smaller than a kibibyte', () => {
  assert.equal(parse('dataDir=/data\njute.maxbuffer=100').config.frameBytesMax, 100);
});

test('the time limit for the first request of a connection can be set', () => {
  assert.equal(parse('dataDir=/data').config.sessionlessTimeoutMs, 10_000);
  assert.equal(parse('dataDir=/data\nzookeeper.nio.sessionlessCnxnTimeout=500').config.sessionlessTimeoutMs, 500);
});

test('read-only mode is off only if local sessions are disabled explicitly', () => {
  const text = 'dataDir=/data\nreadonlymode.enabled=true';
  assert.equal(parse(text).config.readOnlyModeEnabled, true);
  const { config, warnings } = parse(`${text}\nlocalSessionsEnabled=false`);
  assert.equal(config.readOnlyModeEnabled, false);
  assert.match(warnings.join(), /no effect with localSessionsEnabled=false/);
});

test('no warning and no report has the value of a secret key, also if it is given twice', () => {
  const keys = ['ssl.keyStore.password', 'DigestAuthenticationProvider.superDigest', 'plugin.clientSecret'];
  const { config, warnings } = parse(ENSEMBLE + keys.map((key) => `${key}=a:hunter1\n${key}=a:hunter2\n`).join(''));
  assert.equal(warnings.filter((warning) => warning.includes("replaces the value '***'")).length, keys.length);
  assert.doesNotMatch(JSON.stringify([warnings, config.redactedProperties]), /hunter/);
});
