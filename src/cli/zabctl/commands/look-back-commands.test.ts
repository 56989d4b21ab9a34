import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { ArchiveBuilder, createTxn } from '../../../history/testing/archive-builder.ts';
import { DirectoryObjects } from '../../../history/stores/directory-objects.ts';
import { temporaryDirectory } from '../../../common/testing/temporary-directory.ts';
import { digestIdentity } from '../../../common/digest-hashes.ts';
import { formatZxid } from '../../../common/zxid.ts';
import { Perm } from '../../../protocol/opcodes.ts';
import { serverForTests, SUPER_USER } from './testing.ts';

// The source is the data directory of the running server. e2e/interop/look-back.test.ts has archives, kills and Apache ZooKeeper.

const { directory, address, zk, zabctl } = await serverForTests();
const ALICE = [{ perms: Perm.all, scheme: 'digest', id: digestIdentity('alice:a', 'SHA-1') }];

const bytes = (data: string): Buffer => Buffer.from(data);
const past = (line: string, input?: string) => zabctl([...line.split(' '), '--from', directory], input);
const now = async (): Promise<string> => formatZxid((await zk.set('/', null)).mzxid);

await zk.create('/app', bytes('top'));
await zk.create('/app/config', bytes('old'));
await zk.create('/app/queue', null, { acl: ALICE });
await zk.create('/app/queue/item-', bytes('job'), { mode: 'persistentSequential', acl: ALICE });
await zk.create('/app/lock', null, { mode: 'ephemeral' });
const good = await now();
await zk.multi([
  { type: 'set', path: '/app/config', data: bytes('wrong') },
  ...['/app/queue/item-0000000000', '/app/queue', '/app/lock'].map((path) => ({ type: 'delete', path }) as const),
  { type: 'create', path: '/app/new' },
]);
const bad = await now();

test('get, ls, tree and stat read the past, whatever its ACLs', async () => {
  const [get, ls, tree, stat, missing] = await Promise.all([
    past(`get /app/queue/item-0000000000 --at ${good}`),
    past('ls /app -o json'),
    past(`tree /app -d 1 --at ${good}`),
    past(`stat /app/config -o json --at ${bad}`),
    past(`get /app/new --at ${good}`),
  ]);
  assert.equal(get.stdout, 'job');
  assert.match(get.stderr, new RegExp(`^Reading .* at ${good} \\(20.*Z\\)\n$`));
  assert.deepEqual(JSON.parse(ls.stdout), { path: '/app', children: ['config', 'new'] });
  assert.equal(tree.stdout, '/app (3 B)\n├── config (3 B)\n├── lock (ephemeral)\n└── queue (children: 1)\n');
  assert.partialDeepStrictEqual(JSON.parse(stat.stdout), { version: 1, dataLength: 5 });
  assert.match(missing.stderr, /^noNode: \/app\/new: at this point/m);
});

test('diff compares with a point or with now, and history names each change', async () => {
  const [points, live, history] = await Promise.all([
    past(`diff /app --since ${good} --until ${bad}`),
    past(`diff /app --since ${good}`),
    past('history /app/config'),
  ]);
  const lines = ['~ /app/config  data "old" -> "wrong"', '- /app/lock', '+ /app/new', '- /app/queue'];
  assert.equal(points.stdout, `${lines.join('\n')}\n- /app/queue/item-0000000000\n`);
  assert.equal(live.stdout, points.stdout);
  const who = `session=0x${zk.sessionId.toString(16)} user=unknown address=unknown`;
  assert.deepEqual(history.stdout.replaceAll(/^\S+Z {2}0x\w+ {2}/gm, '').split('\n'), [
    `create  /app/config  ${who}  data "old"`,
    `setData  /app/config  ${who}  data "old" -> "wrong"`,
    '',
  ]);
});

test('undo writes nothing without a confirmation, a login that it needs, or a valid point', async () => {
  const results = await Promise.all([
    past(`undo /app --to ${good} --auth ${SUPER_USER}`),
    past(`undo /app --to ${good} --yes`),
    past('undo /app --to 2026-01-01T00:00:00 --yes'),
    past(`undo /typo --to ${good} --yes`),
    past(`undo /app --to ${good} --login-on-stdin`, `${SUPER_USER}\nno\n`),
  ]);
  const errors = [
    /ZK_NOT_CONFIRMED/,
    /queue .* log in with --auth/,
    /no time zone/,
    /did not exist/,
    /N\] ZK_NOT_CONF/,
  ];
  for (const [index, { exitCode, stderr }] of results.entries()) {
    assert.equal(exitCode, 1);
    assert.match(stderr, errors[index] ?? /^$/);
  }
  assert.equal(await zk.exists('/app/queue'), undefined);
});

test('undo creates what is missing, also below an ACL that locks the caller out, and overwrites only on request', async () => {
  const first = await past(`undo /app --to ${good} --login-on-stdin`, 'digest:bob:b\nyes\n');
  assert.match(
    first.stdout,
    /^Create: 2\n[^]*--overwrite: 1\n {2}\/app\/config \(written at [^]*Done; conflicts: 1\n$/,
  );
  assert.ok(first.stderr.includes(`After an interruption, repeat the command with --to ${good}\n`), first.stderr);
  assert.deepEqual((await zk.getAcl('/app/queue')).acl, ALICE);
  assert.equal((await zk.get('/app/config')).stat.version, 1);

  const second = await past(`undo /app --to ${good} --overwrite --prune --yes -o json --auth ${SUPER_USER}`);
  assert.partialDeepStrictEqual(JSON.parse(second.stdout), { setData: ['/app/config'], delete: ['/app/new'] });
  assert.equal(Buffer.from((await zk.get('/app/config')).data ?? []).toString(), 'old');
  assert.deepEqual((await zk.children('/app')).children.toSorted(), ['config', 'queue']);
});

test('paths of the past are relative to the chroot of the client', async () => {
  await zk.delete('/app/config');
  const inChroot = (line: string) => past(`${line} --server ${address}/app`);
  const [undo, history] = await Promise.all([inChroot(`undo /config --to ${good} --yes`), inChroot('history /config')]);
  assert.equal(undo.stdout, 'Create: 1\n  /config\nDone\n');
  assert.match(history.stdout, / delete {2}\/config /);
  assert.equal((await zk.get('/app/config')).stat.dataLength, 3);
});

test('the options with which undo continues name the timeline of an archive', async (t) => {
  const archive = `${await temporaryDirectory(t)}/`;
  const builder = new ArchiveBuilder(new DirectoryObjects(archive), 'first');
  await builder.beginRange(0);
  builder.commit(1000, createTxn('/archived'));
  await builder.sync(2000);
  const { stderr } = await zabctl(['undo', '/archived', '--from', archive, '--to', 'latest', '--yes']);
  assert.match(stderr, /repeat the command with --to 0x100000001 --timeline first$/m);
});

test('history names the timelines that it leaves out', async (t) => {
  const archive = `${await temporaryDirectory(t)}/`;
  for (const [timeline, epoch, timeMs] of [
    ['initial', 1, 1000],
    ['restored', 1100, 9000],
  ] as const) {
    const builder = new ArchiveBuilder(new DirectoryObjects(archive), timeline, epoch);
    builder.commit(timeMs);
    await builder.beginRange(timeMs);
    builder.commit(timeMs + 1000, createTxn(`/${timeline}`));
    await builder.sync(timeMs + 2000);
  }
  const history = (...options: string[]) => zabctl(['history', '/', '-R', '--from', archive, ...options]);
  const [all, since, chosen] = await Promise.all([
    history(),
    history('--since', '0x100000001'),
    history('--timeline', 'initial'),
  ]);
  assert.match(all.stdout, /^[^\n]* create {2}\/restored .*\n$/);
  assert.match(all.stderr, /^warning: the changes from 0x100000001 .* to 0x100000002 .* --timeline initial /m);
  assert.match(since.stdout, /^[^\n]* create {2}\/initial .*\n$/);
  assert.match(since.stderr, /^warning: .* --timeline restored /m);
  assert.doesNotMatch(chosen.stderr, /warning/);
});

test('a mistyped path or location is pointed out', async () => {
  const [path, pruned, location] = await Promise.all([
    past('history /typo'),
    past(`undo /typo --to ${good} --prune --yes`),
    zabctl(['history', '/app', '--from', join(directory, 'typo')]),
  ]);
  assert.match(path.stderr, /^No change of \/typo itself$/m);
  assert.match(pruned.stderr, /^warning: \/typo did not exist at /m);
  assert.match(location.stderr, /^ZK_BACKUP_FAILED: cannot read .*typo: ENOENT/);
});

test('undo says that it has written nothing if it cannot show its plan', async () => {
  await zk.delete('/app/config');
  const line = `undo /app/config --to ${good} --yes --from ${directory} --server ${address}`;
  const child = spawn(process.execPath, [join(import.meta.dirname, '../main.ts'), ...line.split(' ')]);
  child.stdout.destroy();
  assert.match(await text(child.stderr), /^ZK_OUTPUT_FAILED: .*EPIPE; nothing was changed/m);
  assert.equal(await zk.exists('/app/config'), undefined);
});

test('undo --skip-counters creates the znodes, and leaves the sequence counter behind', async () => {
  await zk.create('/jobs');
  const nextJob = async (): Promise<string> => (await zk.create('/jobs/', null, { mode: 'persistentSequential' })).path;
  for (let count = 0; count < 3; count++) await zk.delete(await nextJob());
  const point = await now();
  await zk.delete('/jobs');
  assert.equal((await past(`undo /jobs --to ${point} --yes --skip-counters`)).stdout, 'Create: 1\n  /jobs\nDone\n');
  assert.equal(await nextJob(), '/jobs/0000000000');
});

test('history and diff show what exists of a period that reaches beyond the source, and undo does not', async (t) => {
  const archive = await temporaryDirectory(t);
  const builder = new ArchiveBuilder(new DirectoryObjects(`${archive}/`));
  const startMs = Date.now() - 120_000;
  builder.commit(startMs);
  await builder.beginRange(startMs);
  builder.commit(startMs + 1000, createTxn('/young'));
  await builder.sync(startMs + 2000);
  const archived = (line: string) => zabctl([...line.split(' '), '--from', archive]);
  const [history, diff, idle, undo, ofDirectory] = await Promise.all([
    archived('history /young --since -10m'),
    archived('diff / --since -10m --until -1s'),
    archived('history /young --since -1m'),
    archived('undo /young --to -10m --dry-run'),
    past('history /app --since -10m'),
  ]);
  assert.match(history.stdout, /create {2}\/young/);
  assert.match(history.stderr, /^warning: .* begins after .* uses 0x100000001 /m);
  assert.equal(diff.stdout, '+ /young\n');
  assert.match(diff.stderr, /^warning: .* begins after .*\nwarning: .* ends before /m);
  assert.deepEqual([idle.exitCode, idle.stdout], [0, '']);
  assert.match(undo.stderr, /^ZK_TARGET_UNAVAILABLE: /m);
  assert.match(ofDirectory.stdout, /create {2}\/app /);
});
