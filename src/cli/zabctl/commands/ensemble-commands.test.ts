import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { freePorts } from '../../../common/testing/free-ports.ts';
import { clientConfig } from './ensemble-commands.ts';
import { serverForTests, SUPER_USER } from './testing.ts';

// One voter. The members that come and go are observers, which need not run.

const ports = await freePorts(6);
const member = (id: number): string =>
  `server.${id}=127.0.0.1:${ports[2 * id - 2]}:${ports[2 * id - 1]}:${id === 1 ? 'participant' : `observer;218${id}`}`;

// The server writes each configuration beside its zoo.cfg, which is in the working directory.
const workingDirectory = await mkdtemp(join(tmpdir(), 'reconfig-'));
process.chdir(workingDirectory);
await writeFile('zoo.cfg', '');
const { zk, zabctl } = await serverForTests(
  `initLimit=10\nsyncLimit=5\nstandaloneEnabled=false\nreconfigEnabled=true\n${member(1)}`,
);
after(() => rm(workingDirectory, { recursive: true }));

const shell = (...lines: readonly string[]) => zabctl(['shell', '--auth', SUPER_USER], lines.join('\n'));

test('reconfig takes the options and lists of zkCli, and config -c prints the addresses for clients', async () => {
  await writeFile('members', `# two\r\n${member(1)}\r\n${member(2).replace('=', ' = ')}\r\nversion=1\r\n`);
  const { stdout, stderr } = await shell(
    `reconfig -add ${member(2)},${member(3)}`,
    'reconfig -remove 2,3',
    `reconfig -members ${member(1)},${member(3)}`,
    'reconfig -file members',
    'config -c',
  );
  assert.equal(stderr, '');
  const results = stdout.split(/^version=.*\n/m);
  assert.deepEqual(
    results.slice(0, -1).map((config) => config.match(/(?<=^server\.)\d/gm)?.join()),
    ['1,2,3', '1', '1,3', '1,2'],
  );
  assert.match(results.at(-1) ?? '', /^[0-9a-f]+ (127\.0\.0\.1:\d+,)?127\.0\.0\.1:2182\n$/);
});

test('reconfig rejects a malformed member, and warns of an unknown id and of no change', async () => {
  const before = await zk.getConfig();
  const malformed = await shell('reconfig -add server.4=zoo4');
  assert.match(malformed.stderr, /^badArguments: .* write each member as server\.4=HOST/);
  assert.equal(await zk.getConfig(), before);
  const empty = await shell('reconfig');
  assert.match(empty.stderr, /^warning: only the version changes/);
  assert.match(empty.stdout, /^version=/m);
  assert.match((await shell('reconfig -remove 9')).stderr, /^warning: 9 is not a member; the members are 1\b/);
});

test('the addresses for clients are the plain ones, also beside the secure ones of ZooKeeper 3.10', () => {
  const config = [
    'server.1=a:2888:3888:participant;0.0.0.0:2181;0.0.0.0:2281',
    'server.2=b:2888:3888:participant;;0.0.0.0:2281',
    'server.3=[fd00::3]:2888:3888:observer;[fd00::4]:2183',
    'version=100000000',
  ];
  assert.equal(clientConfig(config.join('\n')), '100000000 a:2181,[fd00::4]:2183');
});
