import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, open, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { after, test } from 'node:test';
import { ZooKeeper } from '../../../client/zookeeper.ts';
import { freePorts } from '../../../common/testing/free-ports.ts';
import { startServer } from '../../../server/net/testing/start-server.ts';
import { Perm } from '../../../protocol/opcodes.ts';
import { Shell } from './shell.ts';
import { treeLines } from './tree.ts';
import { watchZnode } from './watch.ts';

const directory = await mkdtemp(join(tmpdir(), 'shell-'));
const [port] = await freePorts(1);
const address = `127.0.0.1:${port}`;
const server = await startServer(
  `dataDir=${directory}\nclientPort=${port}\nadmin.enableServer=false\nextendedTypesEnabled=true`,
);
const zk = new ZooKeeper(address);

after(async () => {
  await zk.close();
  await server.stop();
  await rm(directory, { recursive: true });
});

async function zabctl(args: readonly string[], input = '') {
  const child = spawn(process.execPath, [join(import.meta.dirname, '../main.ts'), '--server', address, ...args]);
  child.stdin.end(input);
  const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'exit')]);
  return { exitCode: child.exitCode, stdout, stderr };
}

test('the shell runs a script until a line fails, and only there does get add a line break', async () => {
  const script = ['# a comment', "create /script 'two words'", '', 'get /script', 'set /script', 'delete /script'];
  const { exitCode, stdout, stderr } = await zabctl(['shell'], script.join('\n'));
  assert.deepEqual([exitCode, stdout], [1, '/script\ntwo words\n']);
  assert.match(stderr, /^ZK_CLI_ARGUMENTS: in the shell, data cannot come from stdin.*\n$/);
  assert.equal((await zabctl(['get', '/script'])).stdout, 'two words');
});

test('create has every mode: an ephemeral znode lasts as long as zabctl, and a TTL needs --ttl', async () => {
  const script = ['create /mine -m ephemeral', 'tree /mine', 'create /lease -m persistentTtl --ttl 600000'];
  const { stdout, stderr } = await zabctl(['shell'], [...script, 'create /other -m persistentTtl'].join('\n'));
  assert.equal(stdout, '/mine\n/mine (ephemeral)\n/lease\n');
  assert.match(stderr, /^ZK_CLI_ARGUMENTS: --ttl and a mode with a TTL need each other/);
  assert.equal(await zk.exists('/mine'), undefined);
});

test('the shell completes commands, options, their values and paths', async (t) => {
  const shell = new Shell({ server: address, auth: undefined, timeoutMs: 30_000 });
  t.after(() => shell.close());
  const completions = {
    tr: ['tree'],
    'tree --d': ['--depth'],
    'create /a -m c': ['container'],
    'ls /zoo': ['/zookeeper'],
    'tree --depth 1 /zookeeper/c': ['/zookeeper/config'],
    'ls /missing/': [],
    'set /a /': [],
  };
  for (const [line, expected] of Object.entries(completions))
    assert.deepEqual((await shell.complete(line))[0], expected, line);
});

test('tree draws descendants to a depth, and continues after a znode that it may not read', async () => {
  for (const path of ['/tree', '/tree/a', '/tree/a/b', '/tree/a/b/c']) await zk.create(path);
  await zk.create('/tree/private', null, { acl: [{ perms: Perm.all, scheme: 'ip', id: '192.0.2.1' }] });
  await zk.create('/tree/z', Buffer.from('abc'), { mode: 'ephemeral' });
  assert.deepEqual(await Array.fromAsync(treeLines(zk, '/tree', 2)), [
    '/tree',
    '├── a',
    '│   └── b (children: 1)',
    '├── private (no permission)',
    '└── z (3 B, ephemeral)',
  ]);
});

test('watch follows a znode from before its creation until after its deletion', async () => {
  const stop = new AbortController();
  const lines = watchZnode(zk, '/w', stop.signal);
  const next = async () => String((await lines.next()).value).replace(/^\S+ /, '');
  assert.equal(await next(), 'missing /w');
  await zk.create('/w');
  assert.equal(await next(), 'created /w version=0 data=""');
  await zk.set('/w', Buffer.from('a\nb'));
  assert.equal(await next(), 'changed /w version=1 data="a\\nb"');
  await zk.create('/w/child');
  assert.equal(await next(), 'created /w/child');
  await zk.delete('/w/child');
  await zk.delete('/w');
  assert.deepEqual([await next(), await next()], ['deleted /w/child', 'deleted /w']);
  const end = lines.next();
  stop.abort();
  assert.equal((await end).done, true);
});

test('tree prints a chain that is deeper than the call stack', async () => {
  const depth = 3000;
  await Promise.all(Array.from({ length: depth }, (_, index) => zk.create('/d'.repeat(index + 1))));
  let [count, last] = [0, ''];
  for await (last of treeLines(zk, '/d', Infinity)) count++;
  assert.deepEqual([count, last], [depth, `${'    '.repeat(depth - 2)}└── d`]);
});

test('set reads a large input that arrives late, and does not take a directory for an empty input', async (t) => {
  const args = [join(import.meta.dirname, '../main.ts'), '--server', address, 'set', '/late', '-'];
  const [first, rest] = [Buffer.alloc(900_000, 'a'), Buffer.from('end')];
  await zk.create('/late');
  // The import makes stdin non-blocking, as kubectl exec does.
  const child = spawn(process.execPath, ['--import=data:text/javascript,process.stdin', ...args]);
  child.stdin.write(first, () => void zk.get('/late').then(() => child.stdin.end(rest)));
  assert.deepEqual((await Promise.all([text(child.stderr), once(child, 'exit')]))[0], '');
  const folder = await open(directory);
  t.after(() => folder.close());
  assert.deepEqual(await once(spawn(process.execPath, args, { stdio: [folder.fd, 'ignore', 'ignore'] }), 'exit'), [
    1,
    null,
  ]);
  assert.ok(Buffer.concat([first, rest]).equals((await zk.get('/late')).data ?? Buffer.alloc(0)));
});

test('a command that reads /dev/null says so, as after a kubectl exec without -i', async () => {
  await zk.create('/unconnected', Buffer.from('old'));
  const stderrOf = async (stdin: 'ignore' | 'pipe', ...args: string[]) => {
    const main = join(import.meta.dirname, '../main.ts');
    const child = spawn(process.execPath, [main, '--server', address, ...args], { stdio: [stdin, 'ignore', 'pipe'] });
    child.stdin?.end();
    const [stderr, [exitCode]] = await Promise.all([text(child.stderr ?? assert.fail()), once(child, 'exit')]);
    assert.equal(exitCode, 0);
    return stderr;
  };
  assert.equal(await stderrOf('ignore', 'set', '/unconnected', 'new'), '');
  assert.match(await stderrOf('ignore', 'shell'), /^warning: stdin is not connected.* only with -i\n$/);
  assert.match(await stderrOf('ignore', 'set', '/unconnected'), /^warning: stdin is not connected/);
  assert.equal((await zk.get('/unconnected')).stat.dataLength, 0);
  assert.equal(await stderrOf('pipe', 'set', '/unconnected'), '');
});

test('control characters are printed as escapes, except in the data that get writes to a pipe', async () => {
  const data = 'a\u001b[2J\u009bb';
  await zk.create('/escapes', Buffer.from(data));
  const [path, option, get] = await Promise.all([
    zabctl(['ls', `/${data}\n`]),
    zabctl(['create', '/a', '--mode', data]),
    zabctl(['get', '/escapes']),
  ]);
  for (const { stderr } of [path, option]) assert.match(stderr, /^\P{Cc}*a\\u001b\[2J\\u009bb\P{Cc}*\n$/u);
  assert.equal(get.stdout, data);
  const watch = spawn(process.execPath, [join(import.meta.dirname, '../main.ts'), '-s', address, 'watch', '/escapes']);
  const [line] = (await once(watch.stdout, 'data')) as [Buffer];
  watch.kill();
  assert.match(String(line), /data="a\\u001b\[2J\\u009bb"/);
});
