import assert from 'node:assert/strict';
import { readFileSync, renameSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { formatZxid } from '../../common/zxid.ts';
import { parseTarget } from '../timeline/target.ts';
import { DirectoryHistory, type DirectoryOptions } from './directory-history.ts';
import { continueReplay, replayTo } from './replay-history.ts';
import { creates, filesBelow, writeDataFile, writeLog, writeSnapshot } from '../testing/data-directories.ts';
import { temporaryDirectory } from '../../common/testing/temporary-directory.ts';

const CLOCK = { nowMs: 0, offsetMsAt: () => 0 };

const [FIRST, SECOND] = [creates(2, 6), creates(3, 3)];

/** The zxid and the number of created znodes at a target. */
async function stateAt(directory: string, target: string, options?: DirectoryOptions): Promise<[string, number]> {
  const source = new DirectoryHistory(directory, options);
  const { tree } = await replayTo(source, await source.resolve(parseTarget(target, CLOCK)));
  return [formatZxid(tree.lastZxid), tree.descendantCount('/') - tree.descendantCount('/zookeeper') - 1];
}

test('a zxid, a time or latest selects the state, from either directory layout, and no file changes', async (t) => {
  const root = await temporaryDirectory(t);
  const [data, logDirectory] = [join(root, 'data'), join(root, 'log')];
  writeSnapshot(data, FIRST.slice(0, 1));
  const newer = writeSnapshot(data, FIRST.slice(0, 4));
  writeFileSync(`${newer}.gz`, gzipSync(readFileSync(newer)));
  rmSync(newer);
  writeLog(logDirectory, FIRST);
  writeLog(logDirectory, SECOND);
  const before = filesBelow(root);
  for (const [target, expected] of [
    ['latest', ['0x300000003', 9]],
    ['0x200000001', ['0x200000001', 1]],
    ['0x200000004', ['0x200000004', 4]],
    ['0x300000001', ['0x300000001', 7]],
    ['1970-01-01T02:00:03Z', ['0x200000003', 3]],
    ['1970-01-01T03:30:00+01:00', ['0x200000006', 6]],
    ['1970-01-01T03:00:03Z', ['0x300000003', 9]],
  ] as const) {
    assert.deepEqual(await stateAt(data, target, { logDirectory }), expected, target);
  }
  const inner = { logDirectory: join(logDirectory, 'version-2') };
  assert.deepEqual(await stateAt(join(data, 'version-2'), 'latest', inner), ['0x300000003', 9]);
  for (const [target, message] of [
    ['0x200000007', /the last one before it is 0x200000006 \(1970-01-01T02:00:06/],
    ['0x100000001', /it has 0x200000001 to 0x300000003/],
    ['0x300000004', /it has 0x200000001 to 0x300000003/],
    ['1970-01-01T01:00:00Z', /it has 0x200000001 to/],
    ['1970-01-01T03:00:04Z', /to 0x300000003 \(1970-01-01T03:00:03.000Z\); choose a point there, or latest/],
  ] as const) {
    await assert.rejects(stateAt(data, target, { logDirectory }), { code: 'ZK_TARGET_UNAVAILABLE', message }, target);
  }
  assert.deepEqual(filesBelow(root), before);

  const warnings: string[] = [];
  await stateAt(data, 'latest', { onWarning: (message) => warnings.push(message) });
  assert.match(warnings.join(), /has no log; .* --data-log-dir/);
  await stateAt(data, 'latest', { logDirectory: data, onWarning: (message) => warnings.push(message) });
  assert.equal(warnings.length, 2, 'a wrong directory is reported too');
  writeFileSync(join(data, '.separate-log'), '');
  await assert.rejects(stateAt(data, 'latest'), { code: 'ZK_STORAGE_MISSING', message: /--data-log-dir/ });
});

test('an observer sees the tree before and after each transaction of a period', async (t) => {
  const data = await temporaryDirectory(t);
  writeSnapshot(data, []);
  writeSnapshot(data, FIRST.slice(0, 4));
  writeLog(data, FIRST);
  const source = new DirectoryHistory(data);
  const replay = await replayTo(source, await source.resolve(parseTarget('0x200000003', CLOCK)));
  const seen: string[] = [];
  await continueReplay(replay, source, await source.resolve(parseTarget('0x200000005', CLOCK)), {
    before: ({ header }, tree) => seen.push(`before ${header.cxid}: ${tree.znode('/n2-5') !== undefined}`),
    after: ({ header }, tree) => seen.push(`after ${header.cxid}: ${tree.znode('/n2-5') !== undefined}`),
  });
  assert.deepEqual(seen, ['before 4: false', 'after 4: false', 'before 5: false', 'after 5: true']);
});

test('a fuzzy snapshot is not a state by itself, and is not used for a zxid before its end', async (t) => {
  const data = await temporaryDirectory(t);
  writeSnapshot(data, FIRST.slice(0, 5), 0x200000002);
  await assert.rejects(stateAt(data, 'latest'), { message: /is fuzzy, and needs the log up to 0x200000005/ });
  writeLog(data, FIRST);
  assert.deepEqual(await stateAt(data, '0x200000005'), ['0x200000005', 5]);
  await assert.rejects(stateAt(data, '0x200000003'), { code: 'ZK_TARGET_UNAVAILABLE', message: /it has 0x200000005/ });
  writeSnapshot(data, []);
  assert.deepEqual(await stateAt(data, '0x200000003'), ['0x200000003', 3]);
});

test('a torn last entry and a corrupt newest snapshot are left out', async (t) => {
  const data = await temporaryDirectory(t);
  writeSnapshot(data, []);
  truncateSync(writeSnapshot(data, FIRST.slice(0, 4)), 100);
  const log = writeLog(data, FIRST);
  truncateSync(log, statSync(log).size - 5);
  const warnings: string[] = [];
  assert.deepEqual(await stateAt(data, 'latest', { onWarning: (text) => warnings.push(text) }), ['0x200000005', 5]);
  assert.match(warnings.join(), /skipping snapshot.200000004/);
});

test('a missing log file is an error that names the last state before it', async (t) => {
  const data = await temporaryDirectory(t);
  writeSnapshot(data, []);
  writeLog(data, FIRST.slice(0, 2));
  writeLog(data, FIRST.slice(4));
  await assert.rejects(stateAt(data, 'latest'), {
    code: 'ZK_LOG_CORRUPT',
    message: /lacks transactions between 0x200000002 and 0x200000005.*everything after 0x200000002/,
  });
  assert.deepEqual(await stateAt(data, '0x200000002'), ['0x200000002', 2]);
  await assert.rejects(stateAt(data, '0x200000005'), { code: 'ZK_TARGET_UNAVAILABLE' });
});

test("the hole that a leader's snapshot leaves at the end of an epoch is not replayed over", async (t) => {
  const data = await temporaryDirectory(t);
  writeSnapshot(data, []);
  writeLog(data, FIRST.slice(0, 2));
  const received = writeSnapshot(data, FIRST);
  writeLog(data, SECOND);
  assert.deepEqual(await stateAt(data, '0x300000001'), ['0x300000001', 7]);
  await assert.rejects(stateAt(data, '1970-01-01T02:00:04Z'), {
    message: /it has 0x0 to 0x200000002 .*, and 0x200000006 to 0x300000003/,
  });
  truncateSync(received, 100);
  await assert.rejects(stateAt(data, 'latest'), { code: 'ZK_LOG_CORRUPT', message: /between 0x200000002 and/ });
});

test("a leader's snapshot whose installation was interrupted replaces the log, as at a start", async (t) => {
  const data = await temporaryDirectory(t);
  writeSnapshot(data, []);
  writeLog(data, FIRST);
  renameSync(writeSnapshot(data, FIRST.slice(0, 3)), join(data, 'version-2', 'installing.200000003'));
  assert.deepEqual(await stateAt(data, 'latest'), ['0x200000003', 3]);
});

test('a log without a snapshot is enough only if it begins with the first transaction', async (t) => {
  const root = await temporaryDirectory(t);
  writeLog(join(root, 'complete'), creates(1, 2));
  assert.deepEqual(await stateAt(join(root, 'complete'), 'latest'), ['0x100000002', 2]);
  writeLog(join(root, 'purged'), FIRST);
  await assert.rejects(stateAt(join(root, 'purged'), 'latest'), { message: /contains no snapshot/ });
  writeDataFile(join(root, 'purged'), 'snapshot.0', 'garbage');
  await assert.rejects(stateAt(join(root, 'purged'), 'latest'), { code: 'ZK_SNAPSHOT_CORRUPT' });
  await assert.rejects(stateAt(root, 'latest'), { code: 'ZK_STORAGE_MISSING', message: /has no version-2/ });
});

test('a running server may finish its snapshot and begin a log file after the directory was listed', async (t) => {
  const data = await temporaryDirectory(t);
  writeLog(data, FIRST.slice(0, 2));
  truncateSync(writeSnapshot(data, FIRST.slice(0, 5), 0x200000002), 100);
  const source = new DirectoryHistory(data);
  writeLog(data, FIRST.slice(2));
  writeSnapshot(data, FIRST.slice(0, 5), 0x200000002);
  assert.equal((await source.resolve({ type: 'latest' })).zxid, 0x200000006);
});
