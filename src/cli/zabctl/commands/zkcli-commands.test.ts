import assert from 'node:assert/strict';
import { stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { digestIdentity } from '../../../common/digest-hashes.ts';
import { Perm } from '../../../protocol/opcodes.ts';
import { serverForTests, SUPER_USER } from './testing.ts';

// e2e/interop/zkcli.test.ts compares the effects with those of Apache ZooKeeper's zkCli, and has SASL and read-only members.

const { directory, address, zk, zabctl } = await serverForTests();
const ALICE = `digest:${digestIdentity('alice:a', 'SHA-1')}:cdrwa`;

async function shell(...lines: readonly string[]): Promise<string[]> {
  const { stdout, stderr } = await zabctl(['shell'], lines.join('\n'));
  return (stdout + stderr).trimEnd().split('\n');
}

test('ACLs are set at create and recursively, also if they lock the caller out', async () => {
  const script = ['create /acl', "create /acl/a '' world:anyone:cra", 'create /acl/a/b', 'getAcl -R /acl'];
  assert.deepEqual(
    (
      await shell(
        ...script,
        `setAcl -R /acl ${ALICE}`,
        'addauth digest alice:a',
        'getAcl /acl/a/b',
        'whoami',
        'history',
      )
    ).slice(3),
    [
      '/acl  world:anyone:cdrwa',
      '/acl/a  world:anyone:cra',
      '/acl/a/b  world:anyone:cdrwa',
      ALICE,
      'ip:127.0.0.1',
      'digest:alice',
      ...[...script, `setAcl -R /acl ${ALICE}`, 'getAcl /acl/a/b', 'whoami'].map(
        (line, number) => `${number} - ${line}`,
      ),
    ],
  );
});

test('watches of the shell fire once, or until they are removed', async () => {
  const lines = await shell(
    'create /w',
    'get -w /w',
    'stat -w /w',
    'set /w 1',
    'set /w 2',
    'addWatch /w',
    'create /w/a',
    'create /w/b',
    'removewatches /w',
    'create /w/c',
    'removewatches /w',
  );
  assert.deepEqual(
    lines.filter((line) => line.startsWith('watch')),
    ['watch: dataChanged /w', 'watch: created /w/a', 'watch: created /w/b'],
  );
  assert.match(lines.at(-1) ?? '', /^noWatcher/);
});

test('a subtree is exported, imported and copied with ACLs and counters, and without ephemeral znodes', async () => {
  const file = join(directory, 'export.jsonl');
  const lines = await shell(
    'addauth digest alice:a',
    `create /src top ${ALICE}`,
    'create -s /src/item- x',
    'create -s -e /src/lock-',
    'set -b /src /wA=',
    `export /src ${file}`,
    'copy /src /copy',
    'addauth digest super:secret',
    `import ${file} /imported`,
    'deleteall /src',
    `import ${file}`,
    `export /src ${file}`,
  );
  assert.match(lines.at(-1) ?? '', /^ZK_OUTPUT_FAILED: .*EEXIST/);
  assert.equal((await stat(file)).mode & 0o777, 0o600);
  for (const root of ['/src', '/copy', '/imported']) {
    assert.deepEqual([...((await zk.get(root)).data ?? [])], [0xff, 0]);
    assert.equal((await zk.getAcl(root)).acl.length, 1);
    assert.deepEqual((await zk.children(root)).children, ['item-0000000000']);
    assert.ok(
      (await zk.create(`${root}/item-`, null, { mode: 'persistentSequential' })).path > `${root}/item-0000000001`,
    );
  }
});

test('within a chroot, /zookeeper is an ordinary znode', async () => {
  const file = join(directory, 'chroot.jsonl');
  for (const path of ['/old', '/old/zookeeper', '/old/zookeeper/hosts']) await zk.create(path);
  const lines = await shell(
    `connect ${address}/old`,
    'setAcl -R / world:anyone:cdra',
    `export / ${file}`,
    'deleteall /zookeeper',
    `connect ${address}/new`,
    `import ${file}`,
  );
  assert.equal(lines.at(-1), 'Done');
  assert.deepEqual((await zk.children('/old')).children, []);
  assert.deepEqual(await shell('getAcl /new/zookeeper/hosts'), ['world:anyone:cdra']);
  assert.match((await zabctl(['import', file, '--dry-run'])).stderr, /^warning: the child zookeeper is left out/);
  assert.match((await zabctl(['import', file, '/zookeeper/x'])).stderr, /^ZK_CLI_ARGUMENTS: the servers maintain/);
});

test('the super user exports a digest whose stored hash looks like a masked one', async () => {
  await zk.create('/stored-x', null, { acl: [{ perms: 31, scheme: 'digest', id: 'alice:x' }] });
  assert.match((await zabctl(['export', '/stored-x', '--auth', SUPER_USER])).stdout, /"id":"alice:x"/);
});

test('what cannot be done completely is rejected before the first write', async () => {
  await zk.create('/masked', null, {
    acl: [
      { perms: 1, scheme: 'world', id: 'anyone' },
      { perms: 31, scheme: 'auth', id: '' },
    ],
  });
  const file = join(directory, 'cut.jsonl');
  await writeFile(file, '{"format":"zabkeeper-export","version":1,"root":"/cut"}\n');
  await zk.create('/owned', null, { mode: 'ephemeral' });
  const errors = {
    [`copy /masked /owned/child --auth ${SUPER_USER}`]: /^noChildrenForEphemerals: \/owned\./,
    'export /masked': /^noAuth: \/masked: .*admin/,
    [`copy /masked /missing/parent --auth ${SUPER_USER}`]: /^noNode: \/missing\./,
    [`import ${file}`]: /^ZK_EXPORT_INVALID: .*incomplete/,
    'delete -R /': /cannot be deleted/,
  };
  const checks = Object.entries(errors).map(async ([line, error]) => {
    const { exitCode, stdout, stderr } = await zabctl(line.split(' '));
    assert.deepEqual([exitCode, stdout], [1, '']);
    assert.match(stderr, error);
  });
  await Promise.all(checks);
});

test('an import fails if the parent of its chroot is missing', async () => {
  const { stdout } = await zabctl(['export', '/zookeeper/quota']);
  const { exitCode, stderr } = await zabctl(['import', '-', '/', '--server', `${address}/no/parent`], stdout);
  assert.equal(exitCode, 1);
  assert.match(stderr, /the parent of the chroot \/no\/parent is missing/);
});

test('the error for data that is too large names jute.maxbuffer', async () => {
  assert.match(
    (await zabctl(['create', '/large', '-'], 'x'.repeat(2 ** 21))).stderr,
    /^connectionLoss: .*jute\.maxbuffer/,
  );
});

test('a quota is set, listed and removed, and not nested', async () => {
  const lines = await shell(
    'create /q abc',
    'create /q/a',
    'setquota -n 5 /q',
    'setquota -B 100 /q',
    'listquota',
    'delquota -n /q',
    'listquota /q -o json',
    'delquota /q',
    'ls /zookeeper/quota',
    'setquota -b 9 /q/a',
    'setquota -b 9 /q',
  );
  assert.deepEqual(lines.slice(2, -1), [
    '/q  usage: znodes=2 bytes=3  limits: znodes=5 hardBytes=100',
    '{"path":"/q","usage":{"znodes":2,"bytes":3},"limits":{"hardBytes":100}}',
  ]);
  assert.match(lines.at(-1) ?? '', /\/q\/a has a quota, and quotas cannot be nested/);
});

test('get prints data as a hex dump or in Base64', async () => {
  await zk.create('/binary', Buffer.from('0123456789abcdef\xff\x00z', 'latin1'));
  const [first, second, base64] = await shell('get -x /binary', 'get -b /binary');
  assert.match(first ?? '', /^00000000 {2}30 31 .* 65 66 +\|0123456789abcdef\|$/);
  assert.match(second ?? '', /^00000010 {2}ff 00 7a +\|\.\.z\|$/);
  assert.equal(base64, 'MDEyMzQ1Njc4OWFiY2RlZv8Aeg==');
});

test('close and connect end the session, and connect can change the servers', async () => {
  const lines = await shell(
    'create /session',
    'create -e /session/closed',
    'close',
    'create -e /session/left',
    'ls /session',
    `connect ${address}/session`,
    'create /kept',
    'ls /',
    'connect host:port',
  );
  assert.deepEqual(lines.slice(3, -1), ['left', '/kept', 'kept']);
  assert.match(lines.at(-1) ?? '', /^ZK_\w+: .*host:port/);
});

test('redo repeats a line, and printwatches silences watches', async () => {
  const lines = await shell(
    'create /r',
    'create -s /r/',
    'addWatch /r',
    'printwatches off',
    'redo 1',
    'printwatches',
    'printwatches on',
    'redo 1',
    'redo 99',
  );
  assert.deepEqual(lines.slice(1, -1).toSorted(), [
    '/r/0000000000',
    '/r/0000000001',
    '/r/0000000002',
    'printwatches is off',
    'watch: created /r/0000000002',
  ]);
  assert.match(lines.at(-1) ?? '', /there is no line 99/);
});

test('a recursive setAcl with a version changes the znodes that have it, and fails if there are others', async () => {
  const script = ['create /v', 'create /v/a', 'create /v/b', 'setAcl -v 0 -R /v world:anyone:cra'];
  const lines = await shell(...script, 'setAcl /v/a world:anyone:ra', 'setAcl -v 1 -R /v world:anyone:r');
  assert.match(lines.at(-1) ?? '', /^badVersion: \/v\/a: /);
  const acls = await shell('getAcl -R /v');
  assert.deepEqual(acls, ['/v  world:anyone:r', '/v/a  world:anyone:ra', '/v/b  world:anyone:r']);
});

test('the error for a path with a slash at its end says so', async () => {
  for (const line of ['ls /zookeeper/', 'ls -R /zookeeper/', 'delete /zookeeper/', 'create /slash/']) {
    assert.match((await shell(line)).join('\n'), /must not end with a slash/, line);
  }
});

test('on the command line, create -s is sequential, and create -t warns', async () => {
  assert.match((await zabctl(['create', '-s', '/letter-'])).stdout, /^\/letter-\d{10}\n$/);
  const { stdout, stderr } = await zabctl(['create', '-t', '50', '/letter']);
  assert.equal(stdout, '/letter\n');
  assert.match(stderr, /^warning: .*--timeout.*--ttl.*\n$/);
});

test('a recursive command that is refused at its root says what it has changed before', async () => {
  await zk.create('/kept', null, { acl: [{ perms: Perm.read | Perm.create, scheme: 'world', id: 'anyone' }] });
  await zk.create('/kept/app', null, { acl: [{ perms: Perm.all & ~Perm.admin, scheme: 'world', id: 'anyone' }] });
  await Promise.all(Array.from({ length: 1500 }, (_, index) => zk.create(`/kept/app/${index}`, null)));
  const changed = await zabctl(['set-acl', '-R', '/kept/app', 'world:anyone:r']);
  assert.match(
    changed.stderr,
    /^noAuth: \/kept\/app; znodes below \/kept\/app that already have the new ACL: 1,500\. /,
  );
  const deleted = await zabctl(['delete-all', '/kept/app']);
  assert.match(deleted.stderr, /^noAuth: \/kept\/app; other znodes below \/kept\/app are already deleted\. /);
  assert.doesNotMatch((await zabctl(['delete-all', '/kept/app'])).stderr, /already deleted/);
});
