import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it, type TestContext } from 'node:test';
import { Ensemble, type EnsembleOptions } from '../support/ensemble.ts';
import { fourLetterWord } from '../support/four-letter.ts';
import { runProgram } from '../support/run-program.ts';
import { javaCommand, nodeCommand, testJvmFlags } from '../support/server-programs.ts';
import { waitFor } from '../support/wait-for.ts';
import { zabctl } from '../support/zabctl.ts';

/** Lines that both shells run. */
const SCRIPT = String.raw`addauth digest alice:a
create /app top
create -s /app/item- job
create -s -e /app/lock-
create -c /app/container
create -t 3600000 /app/lease
create -s -t 3600000 /app/lease-
create /app/own secret auth::cdrwa,ip:10.0.0.0/8:r
create /app/deep
create /app/deep/a
create /app/deep/a/b "two words"
setAcl -R /app/deep world:anyone:rac,ip:127.0.0.1:w
setAcl -s -v 1 /app/deep/a world:anyone:cdrwa
set -s -v 0 /app changed
create /gone
create /gone/a
create /gone/a/b
deleteall /gone -b 2
delete -v 0 /app/item-0000000000
setquota -n 10 /app/deep
setquota -B 1000 /app/deep
setquota -b 5 /app/own
setquota -N 7 /app/own
delquota -b /app/own
setquota -n 1 /app/lease
delquota /app/lease
create /app/json {"a":"b"}
create /app/backslashes a\b\\c
create /app/it's it's
create /app/end a\ world:anyone:cdrwa
create /app/single '{"a": "b\\c"}'
create /app/double "C:\my data\"
create /app/versioned
create /app/versioned/a
setAcl -v 0 -R /app/versioned world:anyone:cra
ls /app true
get /app true
stat /app true
create /app/old
set /app/old new 0
create /old
delete /old 0
sync /app
ls -R /app
get -s /app
getAcl -s /app/own
getAllChildrenNumber /app
getEphemerals /app
listquota /app/deep
whoami
quit
`;

async function start(t: TestContext, options: EnsembleOptions): Promise<Ensemble> {
  const ensemble = await Ensemble.start(options);
  t.after(() => ensemble.stop());
  return ensemble;
}

async function succeed(...args: readonly string[]): Promise<string> {
  const { exitCode, output } = await zabctl(...args);
  assert.equal(exitCode, 0, output);
  return output;
}

it('the shell of zabctl has the same effects as zkCli, at Apache ZooKeeper and at zabkeeper', async (t) => {
  const zkCli = (server: string) => javaCommand('org.apache.zookeeper.ZooKeeperMain', ['-server', server]);
  const ours = (server: string) => nodeCommand('zabctl', ['--server', server, 'shell']);
  const runs = [
    ['apache', zkCli],
    ['apache', ours],
    ['zabkeeper', ours],
  ] as const;
  const results = [];
  for (const [kind, shell] of runs) {
    const ensemble = await start(t, { kind, size: 1, settings: { extendedTypesEnabled: true } });
    const { connectString } = ensemble;
    const { dataDir, dataLogDir } = ensemble.member(1);
    const { exitCode, output } = await runProgram({ ...shell(connectString), input: SCRIPT });
    assert.equal(exitCode, 0, output);
    const login = ['--server', connectString, '--auth', 'digest:alice:a'];
    // A data directory also shows the kinds of znodes.
    const files = ['--from', dataDir, '--data-log-dir', dataLogDir];
    results.push({
      znodes: (await succeed('export', '/', ...files)).split('\n').slice(1),
      quotas: await succeed('export', '/zookeeper/quota', ...login),
      count: /^\d+$/m.exec(output)?.[0],
      ephemeral: output.match(/\/app\/lock-\d+/g),
    });
  }
  assert.match(results[0]?.quotas ?? '', /byteHardLimit=1000/);
  for (const result of results.slice(1)) assert.deepEqual(result, results[0]);
});

it('create -s on the command line names a znode as zkCli does', async (t) => {
  const { connectString } = await start(t, { kind: 'apache', size: 1 });
  for (const parent of ['/theirs', '/ours']) await succeed('create', parent, '--server', connectString);
  const args = ['-server', connectString, 'create', '-s', '/theirs/q'];
  const { output } = await runProgram(javaCommand('org.apache.zookeeper.ZooKeeperMain', args));
  assert.match(output, /Created \/theirs\/q0000000000/);
  assert.match(await succeed('create', '-s', '/ours/q', '-s', connectString), /^\/ours\/q0000000000$/m);
});

it('zabctl logs in with SASL at Apache ZooKeeper', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'jaas-'));
  t.after(() => rm(directory, { recursive: true }));
  const jaas = join(directory, 'jaas.conf');
  await writeFile(jaas, 'Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_shop="a:b"; };');
  const { connectString } = await start(t, {
    kind: 'apache',
    size: 1,
    settings: { 'authProvider.sasl': 'org.apache.zookeeper.server.auth.SASLAuthenticationProvider' },
    jvm: [...testJvmFlags, `-Djava.security.auth.login.config=${jaas}`, '-Dzookeeper.fips-mode=false'],
  });
  assert.match(await succeed('whoami', '--server', connectString, '--auth', 'sasl:shop:a:b'), /^sasl:shop$/m);
  const { exitCode, output } = await zabctl('whoami', '--server', connectString, '--auth', 'sasl:shop:guess');
  assert.deepEqual([exitCode, output.split(':')[0]], [1, 'authFailed']);
});

it('zabctl reads from a member without a quorum only with --read-only', async (t) => {
  const ensemble = await start(t, { kind: 'zabkeeper', size: 2, settings: { 'readonlymode.enabled': true } });
  const { clientPort } = ensemble.member(1);
  const server = ['--server', `127.0.0.1:${clientPort}`];
  await succeed('create', '/app', 'before', ...server);
  await ensemble.member(2).kill();
  await waitFor('member 1 is read-only', async () => (await fourLetterWord(clientPort, 'isro')) === 'ro');
  assert.match(await succeed('get', '/app', '--read-only', ...server), /^warning: the member has no quorum.*\nbefore$/);
  assert.match(await succeed('export', '/app', '--read-only', ...server), /"data":"before"/);
  assert.match((await zabctl('set', '/app', 'after', '--read-only', ...server)).output, /^notReadOnly: /m);
  assert.match((await zabctl('get', '/app', '--timeout', '1', ...server)).output, /^operationTimeout: /);
});
