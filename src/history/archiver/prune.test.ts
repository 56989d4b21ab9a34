import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CodedError } from '../../common/errors.ts';
import { makeZxid as z } from '../../common/zxid.ts';
import { holdKey, originsKey } from '../archive/layout.ts';
import { contentsOf, rangesOf } from '../archive/ranges.ts';
import { ArchiveHistory } from '../sources/archive-source.ts';
import { ArchiveStore } from '../sources/archive-store.ts';
import { prune } from './prune.ts';
import { ArchiveBuilder } from '../testing/archive-builder.ts';
import { MemoryObjects } from '../testing/memory-objects.ts';

const DAY_MS = 86_400_000;

/** A base at the start of each day, and a transaction at its noon. */
async function archiveDays(objects: MemoryObjects, timeline: string, epoch: number, days: readonly number[]) {
  const builder = new ArchiveBuilder(objects, timeline, epoch);
  for (const day of days) {
    await (day === days[0] ? builder.beginRange(day * DAY_MS) : builder.base(day * DAY_MS));
    const noonMs = (day + 0.5) * DAY_MS;
    const zxid = builder.commit(noonMs);
    await builder.sync(noonMs);
    await objects.create(originsKey(timeline, noonMs, { first: zxid, last: zxid }), new Uint8Array(1));
  }
}

/** Prunes with a retention of two days, and returns the first day of each remaining range. */
async function pruneAt(objects: MemoryObjects, day: number, current = 'old'): Promise<string[]> {
  const timelines = await prune(
    new ArchiveStore(objects),
    current,
    day * DAY_MS,
    2 * DAY_MS,
    new AbortController().signal,
  );
  return timelines.flatMap(rangesOf).map(({ timeline, from }) => `${timeline} ${from.timeMs / DAY_MS}`);
}

test('retention keeps the newest base before the window, and everything after it', async () => {
  const objects = new MemoryObjects();
  await archiveDays(objects, 'old', 1, [1, 2, 3, 4, 5]);
  assert.deepEqual(await pruneAt(objects, 3.9), ['old 1']);
  assert.deepEqual(await pruneAt(objects, 5.7), ['old 3']);
  const sizes = ['segments', 'origins'].map((kind) => objects.keysBelow(`timelines/old/${kind}/`).length);
  assert.deepEqual(sizes, [4, 3]);
  const { timelines } = await ArchiveHistory.open(objects);
  const bytes = objects.bytesBelow('timelines/old/segments/') + objects.bytesBelow('timelines/old/bases/');
  assert.equal(contentsOf(timelines).bytes, bytes);
  assert.deepEqual(await pruneAt(objects, 1000), ['old 5']);
});

test('a restore holds its target until the hold expires', async () => {
  const objects = new MemoryObjects();
  await archiveDays(objects, 'old', 1, [1, 2, 3, 4, 5]);
  await objects.create(holdKey('old', { zxid: z(1, 1), untilMs: 6 * DAY_MS }), new Uint8Array(1));
  assert.deepEqual(await pruneAt(objects, 5.7), ['old 2']);
  assert.deepEqual(await pruneAt(objects, 6.1), ['old 4']);
  assert.deepEqual(objects.keysBelow('timelines/old/holds/'), []);
  const archive = await ArchiveHistory.open(objects);
  await archive.hold(await archive.resolve({ type: 'zxid', zxid: z(1, 3) }));
  assert.deepEqual(await pruneAt(objects, 1000), ['old 4']);
});

test('an earlier timeline stays until the current one covers the window', async () => {
  const objects = new MemoryObjects();
  await archiveDays(objects, 'old', 1, [1, 2]);
  await archiveDays(objects, 'new', 1100, [10, 11]);
  assert.deepEqual(await pruneAt(objects, 11.9, 'new'), ['old 2', 'new 10']);
  assert.deepEqual(await pruneAt(objects, 12.1, 'new'), ['new 10']);
  assert.deepEqual(objects.keysBelow('timelines/old/'), []);
});

test('after a failure at any removal, every range that remains has its transactions, and the next run completes', async (t) => {
  for (let removals = 0, isComplete = false; !isComplete; removals++) {
    const objects = new MemoryObjects();
    await archiveDays(objects, 'old', 1, [1, 2]);
    await archiveDays(objects, 'new', 1100, [10, 11, 12, 13]);
    const remove = objects.remove.bind(objects);
    let left = removals;
    const failing = t.mock.method(objects, 'remove', async (key: string) => {
      if (left-- <= 0) throw new CodedError('ZK_ARCHIVE_FAILED', 'the bucket is away');
      await remove(key);
    });
    isComplete = await pruneAt(objects, 14.5, 'new').then(
      () => true,
      () => false,
    );
    const archive = await ArchiveHistory.open(objects);
    for (const { from, to } of archive.restorable) await Array.fromAsync(archive.transactions(from.zxid, to));
    failing.mock.restore();
    assert.deepEqual(await pruneAt(objects, 14.5, 'new'), ['new 12']);
    assert.deepEqual(objects.keysBelow('timelines/old/'), []);
  }
});
