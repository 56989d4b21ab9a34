import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { CodedError } from '../../common/errors.ts';
import { makeZxid } from '../../common/zxid.ts';
import { DEFAULT_SETTINGS } from './engine.ts';
import { QueuedStorage } from './queued-storage.ts';
import { NO_GUNZIP } from './snapshot-files.ts';
import { FaultDisk } from './testing/fault-disk.ts';
import { HeldCalls } from './testing/held-calls.ts';
import { entry, HistoryReceiver, snapshotOf, TestStorage } from './testing/test-storage.ts';
import type { StorageOperation } from './types.ts';

const zxids = (from: number, to: number): number[] =>
  Array.from({ length: to - from + 1 }, (_value, at) => makeZxid(1, from + at));
const append = (from: number, to: number): StorageOperation => ({
  type: 'append',
  entries: zxids(from, to).map((zxid) => entry(zxid)),
});

/** Runs each kind of operation. Returns the changes of the disk and the reports between them. */
async function traceOn(disk: FaultDisk, pool?: HeldCalls): Promise<string[]> {
  const trace: string[] = [];
  disk.plan = (_number, what) => {
    trace.push(what);
    return 'go';
  };
  const storage = new QueuedStorage({
    disks: { snapshots: disk, logs: disk },
    ...(pool && { nonBlockingDisks: pool.disks }),
    settings: { ...DEFAULT_SETTINGS, preallocateBytes: 2_048, snapshotsRetained: 2 },
    nowMs: () => 0,
    schedule: (task) => queueMicrotask(task),
    initialState: () => snapshotOf([]),
    onFailure: assert.ifError,
    onWarning: assert.ifError,
    trustEmptySnapshot: false,
    isStandalone: false,
    gunzip: NO_GUNZIP,
  });
  const persist = (...operations: StorageOperation[]): Promise<number> =>
    new Promise((resolve) => storage.persist(operations, () => resolve(trace.push('done'))));
  const save = (last: number): Promise<number> =>
    new Promise((resolve) => storage.saveSnapshot(snapshotOf(zxids(1, last)), () => resolve(trace.push('saved'))));
  storage.recover(new HistoryReceiver());
  await persist({ type: 'acceptedEpoch', epoch: 1 }, append(1, 10), { type: 'currentEpoch', epoch: 1 });
  await persist({ type: 'truncate', zxid: makeZxid(1, 9) });
  await save(9);
  await persist(append(10, 20), { type: 'truncate', zxid: makeZxid(1, 7) });
  await persist(append(8, 20), { type: 'installSnapshot', source: snapshotOf(zxids(1, 15)) });
  await persist({ type: 'installSnapshot', source: snapshotOf(zxids(1, 30)) }, append(31, 32));
  await storage.close();
  const receiver = new HistoryReceiver();
  storage.recover(receiver);
  assert.deepEqual(receiver.history, zxids(1, 32));
  return trace;
}

// The simulator uses a disk that blocks. Its results hold for a real server only if this one passes.
test('on a disk that does not block, each change waits for the previous one', async () => {
  const disk = new FaultDisk();
  const pool = new HeldCalls({ snapshots: disk, logs: disk });
  const trace = traceOn(disk, pool);
  await setImmediate();
  while (pool.methods.length > 0) {
    const { methods } = pool;
    assert.ok(methods.length === 1 || methods.every((method) => method === 'size'), `${methods.join(', ')} overlap`);
    await pool.end(0);
  }
  assert.deepEqual(await trace, await traceOn(new FaultDisk()));
});

/** Saves a snapshot of ten entries, up to the first call of this method. */
async function snapshotThatHangsIn(hanging: string) {
  const disk = new FaultDisk();
  const disks = { snapshots: disk, logs: disk };
  const pool = new HeldCalls(disks);
  const clock = { nowMs: 0 };
  const server = new TestStorage(
    disks,
    { snapshotsRetained: 1 },
    { nonBlockingDisks: pool.disks, nowMs: () => clock.nowMs },
  );
  const reports: string[] = [];
  const persist = (operation: StorageOperation) =>
    server.storage.persist([operation], () => reports.push(operation.type));
  const runAllBut = async (held?: string): Promise<void> => {
    server.settle();
    const next = pool.methods.findIndex((method) => method !== held);
    if (next >= 0) await pool.end(next).then(() => runAllBut(held));
  };
  server.recover();
  server.storage.persist([append(1, 10)], () => undefined);
  await runAllBut();
  server.storage.saveSnapshot(snapshotOf(zxids(1, 10)), (saved) => reports.push(saved ? 'saved' : 'aborted'));
  await runAllBut(hanging);
  assert.deepEqual(new Set(pool.methods), new Set([hanging]));
  return { server, clock, disk, pool, reports, persist, runAllBut };
}

for (const method of ['rename', 'list', 'remove']) {
  test(`the log does not wait for a snapshot that hangs in ${method}`, async () => {
    const { server, reports, persist, runAllBut } = await snapshotThatHangsIn(method);
    persist(append(11, 20));
    await runAllBut(method);
    assert.deepEqual(reports, ['append']);
    await runAllBut();
    assert.deepEqual(reports, ['append', 'saved']);
    assert.deepEqual(server.recover().receiver.history, zxids(1, 20));
  });
}

for (const method of ['open', 'write', 'sync']) {
  test(`a snapshot that is cancelled in ${method} leaves no file, and has not failed`, async () => {
    const { server, disk, reports, runAllBut } = await snapshotThatHangsIn(method);
    server.storage.cancelSnapshot();
    await runAllBut();
    assert.deepEqual(reports, ['aborted']);
    assert.deepEqual(
      disk.list().filter((name) => !name.startsWith('log.')),
      ['snapshot.0'],
    );
    assert.equal(server.storage.metrics().snapshotsFailed, 0);
    assert.deepEqual(server.recover().receiver.history, zxids(1, 10));
  });

  test(`a snapshot can be abandoned after a second in ${method}, and has then failed`, async () => {
    const { server, clock, reports, runAllBut } = await snapshotThatHangsIn(method);
    clock.nowMs = 999;
    assert.equal(server.storage.abandonStalledSnapshot(), false);
    clock.nowMs = 1000;
    assert.equal(server.storage.abandonStalledSnapshot(), true);
    await runAllBut();
    assert.deepEqual([reports, server.storage.metrics().snapshotsFailed], [['aborted'], 1]);
    assert.deepEqual(server.recover().receiver.history, zxids(1, 10));
  });
}

test("a truncation, a leader's snapshot and the close wait for a purge", async () => {
  for (const type of ['truncate', 'installSnapshot', 'close'] as const) {
    const { server, pool, reports, persist, runAllBut } = await snapshotThatHangsIn('remove');
    if (type === 'close') void server.storage.close().then(() => reports.push(type));
    else persist(type === 'truncate' ? { type, zxid: makeZxid(1, 10) } : { type, source: snapshotOf(zxids(1, 30)) });
    server.settle();
    assert.deepEqual(pool.methods, ['remove'], type);
    await runAllBut();
    assert.deepEqual(reports, ['saved', type]);
  }
});

test('after a purge has failed, a write that was in progress is not reported', async () => {
  const { server, pool, reports, persist, runAllBut } = await snapshotThatHangsIn('remove');
  persist(append(11, 20));
  server.settle();
  const closed = server.storage.close();
  const error = new CodedError('ZK_STORAGE_FAILED', 'cannot remove');
  await pool.end(0, error);
  await runAllBut();
  await closed;
  assert.equal(server.failure, error);
  assert.deepEqual(reports, []);
});
