import assert from 'node:assert/strict';
import { copyFile, readFile, rm, truncate, writeFile } from 'node:fs/promises';
import { test, type TestContext } from 'node:test';
import { makeZxid as z, type Zxid } from '../../common/zxid.ts';
import { loadCatalog } from '../archive/catalog.ts';
import { FORMAT_KEY, timelineKey } from '../archive/layout.ts';
import { contentsOf } from '../archive/ranges.ts';
import { LATEST, type Target } from '../timeline/target.ts';
import { readChanges } from '../look-back/follow-changes.ts';
import { replayTo } from './replay-history.ts';
import { nextEpochOf } from '../restore/restore-marks.ts';
import { restore } from '../restore/restore.ts';
import { DirectoryObjects } from '../stores/directory-objects.ts';
import { temporaryDirectory } from '../../common/testing/temporary-directory.ts';
import { ArchiveHistory } from './archive-source.ts';
import { ArchiveStore } from './archive-store.ts';
import { ArchiveBuilder, createTxn } from '../testing/archive-builder.ts';
import { MemoryObjects } from '../testing/memory-objects.ts';
import { verifyArchive } from './verify-archive.ts';

const at = (timeMs: number): Target => ({ type: 'time', timeMs });
const zxid = (value: Zxid): Target => ({ type: 'zxid', zxid: value });

/**
 * Segments 0 to 4: a base at 1 s; 0x100000001 to 3 at 2, 3 and 4 s; a base; 0x200000001 at 6 s; idle until 8 s.
 * A gap. Segments 5 and 6: a base of 0x200000002 at 20 s; 0x200000003 at 21 s; complete until 22 s.
 */
async function sample(t: TestContext) {
  const objects = new DirectoryObjects(`${await temporaryDirectory(t)}/`);
  const builder = new ArchiveBuilder(objects);
  await builder.beginRange(1000);
  for (const timeMs of [2000, 3000, 4000]) {
    builder.commit(timeMs);
    await builder.sync(timeMs + 500);
  }
  const base = `${objects.location}${await builder.base(5000)}`;
  builder.beginEpoch(2);
  builder.commit(6000);
  await builder.sync(6500);
  await builder.sync(8000);
  builder.commit(10_000);
  await builder.beginRange(20_000);
  builder.commit(21_000);
  await builder.sync(22_000);
  const open = (): Promise<ArchiveHistory> => ArchiveHistory.open(objects);
  return {
    objects,
    base,
    open,
    segment: (number: number) => `${objects.location}${builder.segments[number]}`,
    /** The zxid of the tree that a replay to the target gives. */
    restored: async (target: Target, timeline?: string): Promise<Zxid> => {
      const archive = await open();
      return (await replayTo(archive, await archive.resolve(target, timeline))).tree.lastZxid;
    },
  };
}

test('a time selects the transactions before the first later one, also while nothing was written', async (t) => {
  const { restored, open } = await sample(t);
  const expected = [
    [1000, 0],
    [1999, 0],
    [2000, z(1, 1)],
    [3999, z(1, 2)],
    [5500, z(1, 3)],
    [8000, z(2, 1)],
    [20_000, z(2, 2)],
    [22_000, z(2, 3)],
  ] as const;
  for (const [timeMs, wanted] of expected) assert.equal(await restored(at(timeMs)), wanted, `at ${timeMs} ms`);
  for (const [, wanted] of expected) assert.equal(await restored(zxid(wanted)), wanted);
  const archive = await open();
  assert.deepEqual(await archive.resolve(at(3999)), { timeline: 'initial', zxid: z(1, 2), timeMs: 3000 });
  assert.deepEqual(await archive.resolve(LATEST), { timeline: 'initial', zxid: z(2, 3), timeMs: 21_000 });
  assert.deepEqual(await verifyArchive(archive), { bases: 3, transactions: 5, comparisons: 1, problems: [] });
  assert.partialDeepStrictEqual(contentsOf(archive.timelines), {
    gaps: [{ fromZxid: '0x200000001', fromTime: '1970-01-01T00:00:08.000Z', toZxid: '0x200000002' }],
    completeUntil: '1970-01-01T00:00:22.000Z',
  });
});

test('a target that the archive lacks gets the cause and the nearest valid targets', async (t) => {
  const { restored } = await sample(t);
  const cases = [
    [at(999), /before the oldest base snapshot; the nearest valid target is 0x0 \(1970-01-01T00:00:01\.000Z\)$/],
    [at(8001), /in a gap .* are 0x200000001 \(\S+:08\.000Z\) and 0x200000002 \(\S+:20\.000Z\)$/],
    [at(22_001), /after the end of the archive; the nearest valid target is 0x200000003 \(\S+:22\.000Z\)$/],
    [zxid(z(3, 1)), /after the end of the archive/],
    [zxid(z(1, 4)), /no committed transaction has this zxid; .* are 0x100000003 \(.*\) and 0x200000001$/],
  ] as const;
  for (const [target, message] of cases)
    await assert.rejects(restored(target), { code: 'ZK_TARGET_UNAVAILABLE', message });
  await assert.rejects(restored(LATEST, 'other'), { message: /does not contain timeline other: it has initial$/ });
});

const DAMAGES: Readonly<Record<string, (file: string, other: string) => Promise<void>>> = {
  'is truncated': async (file) => await writeFile(file, (await readFile(file)).subarray(0, -1)),
  'is truncated or altered': async (file) => {
    const bytes = await readFile(file);
    await writeFile(file, bytes.with(bytes.length - 20, (bytes.at(-20) ?? 0) ^ 1));
  },
  'belongs to another place': (file, other) => copyFile(other, file),
};

for (const [damage, apply] of Object.entries(DAMAGES)) {
  test(`a segment that ${damage} fails only the restores that need it`, async (t) => {
    const { restored, segment, open } = await sample(t);
    await apply(segment(2), segment(1));
    const message = new RegExp(`${segment(2)} ${damage}.*; the nearest valid targets are 0x100000001 and 0x100000003 `);
    await assert.rejects(restored(zxid(z(1, 2))), { code: 'ZK_ARCHIVE_CORRUPT', message });
    await assert.rejects(restored(at(3200)), { code: 'ZK_ARCHIVE_CORRUPT', message });
    for (const valid of [z(1, 1), z(1, 3), z(2, 1)]) assert.equal(await restored(zxid(valid)), valid);
    assert.match((await verifyArchive(await open())).problems.join(), message);
  });
}

test('a missing segment ends its range, and the next range begins at the next base', async (t) => {
  const { restored, segment, open } = await sample(t);
  await rm(segment(2));
  const archive = await open();
  const { ranges, gaps, damage } = contentsOf(archive.timelines);
  assert.deepEqual(
    ranges.map(({ fromZxid, toZxid }) => `${fromZxid} ${toZxid}`),
    ['0x0 0x100000001', '0x100000003 0x200000001', '0x200000002 0x200000003'],
  );
  assert.deepEqual([gaps.length, (await archive.ranges()).length], [2, 3]);
  assert.match(
    damage?.join() ?? '',
    /^a segment is missing in \S+, with the transactions after 0x100000001 up to 0x100000002$/,
  );
  assert.deepEqual((await verifyArchive(archive)).problems, damage);
  const message = /^a segment is missing .*; the nearest valid targets are 0x100000001 .* and 0x100000003 /;
  for (const target of [zxid(z(1, 2)), at(3200)])
    await assert.rejects(restored(target), { code: 'ZK_ARCHIVE_CORRUPT', message });
  for (const valid of [z(1, 1), z(1, 3), z(2, 1)]) assert.equal(await restored(zxid(valid)), valid);
});

test('an object of another timeline, or with an unknown name, changes no range', async (t) => {
  const { objects, open, restored } = await sample(t);
  const before = contentsOf((await open()).timelines);
  const elsewhere = new MemoryObjects();
  const stranger = new ArchiveBuilder(elsewhere, 'other', 9);
  stranger.commit(1000);
  await stranger.beginRange(1000);
  const [key = ''] = stranger.segments;
  await objects.create(key.replace('other', 'initial'), (await elsewhere.read(key)) ?? assert.fail());
  await objects.create('timelines/initial/segment-notes.txt', new Uint8Array(1));
  assert.deepEqual([contentsOf((await open()).timelines), await restored(LATEST)], [before, z(2, 3)]);
});

test('latest does not stop early at a damaged last segment, or at a lost one that a mark reveals', async (t) => {
  const { restored, segment } = await sample(t);
  await writeFile(segment(6), '');
  await assert.rejects(restored(LATEST), {
    code: 'ZK_ARCHIVE_CORRUPT',
    message: new RegExp(`${segment(6)} is trunc.* naming 0x200000002`),
  });

  const objects = new MemoryObjects();
  const builder = new ArchiveBuilder(objects);
  await builder.beginRange(1000);
  builder.commit(2000);
  await builder.sync(2500);
  await builder.sync(3000);
  await objects.remove(builder.segments[1] ?? '');
  await assert.rejects((await ArchiveHistory.open(objects)).resolve(LATEST), {
    message: /^a segment is missing .* after 0x0; put it back/,
  });
  await objects.remove(builder.segments[0] ?? '');
  await assert.rejects((await ArchiveHistory.open(objects)).ranges(), { code: 'ZK_ARCHIVE_CORRUPT' });
});

test('verify finds a damaged segment just before a gap, which only shortens its range', async (t) => {
  const { segment, open } = await sample(t);
  await rm(segment(4));
  const archive = await open();
  assert.equal(archive.restorable[0]?.to.zxid, z(1, 3));
  assert.match(
    (await verifyArchive(archive)).problems.join(),
    /^a segment is missing .* after 0x100000003 up to 0x200000002$/,
  );
});

test('verify finds a description of a timeline that is damaged or missing', async (t) => {
  const { objects, open } = await sample(t);
  const file = `${objects.location}${timelineKey('initial')}`;
  for (const text of ['{"id":"init', '{"id":"other","ensembleTimeline":"other"}']) {
    await writeFile(file, text);
    assert.match((await verifyArchive(await open())).problems.join(), /timeline\.json is truncated or altered/);
  }
  await rm(file);
  assert.match((await verifyArchive(await open())).problems.join(), /timeline\.json is missing/);
});

test('verify finds a base that is damaged, or that differs from the replay', async (t) => {
  const { base, open } = await sample(t);
  const other = new MemoryObjects();
  const builder = new ArchiveBuilder(other);
  for (const path of ['/a', '/b', '/c']) builder.commit(2000, createTxn(path));
  await writeFile(base, (await other.read(await builder.base(5000))) ?? '');
  assert.match((await verifyArchive(await open())).problems.join(), /^the replay from 0x0 gives digest .* but .* has/);
  await writeFile(base, (await readFile(base)).subarray(0, 100));
  assert.equal((await verifyArchive(await open())).problems.length, 1);
});

test('verify gives up a replay whose tree outgrows the memory, and still reads all transactions', async (t) => {
  const { open } = await sample(t);
  const whole = await verifyArchive(await open());
  assert.ok(whole.comparisons > 0);
  // Each base fits, and then nothing is left.
  const limited = await verifyArchive(await open(), { hasMemory: (bytes) => bytes > 0 });
  assert.deepEqual(limited, { ...whole, comparisons: 0 });
});

test('a damaged base is reported with the way around it', async (t) => {
  const { open, restored } = await sample(t);
  const archive = await open();
  const [first, second, afterGap] = archive.restorable.flatMap((range) =>
    range.bases.map((base) => archive.baseSnapshot(range, base).name),
  );
  assert.ok(first !== undefined && second !== undefined && afterGap !== undefined);
  const intact = await readFile(first);
  for (const file of [first, second, afterGap]) await truncate(file, 100);
  await assert.rejects(restored(at(2000)), { message: /without it, the nearest valid target is 0x100000003 / });
  await assert.rejects(restored(LATEST), { message: /its range has no other base$/ });
  await assert.rejects(restored(at(6000)), { message: /delete it, so that an earlier base is used$/ });
  await writeFile(first, intact);
  await rm(second);
  assert.equal(await restored(at(6000)), z(2, 1));
});

test('the default timeline is the newest one that has the target', async (t) => {
  const { objects, restored, open } = await sample(t);
  const builder = new ArchiveBuilder(objects, 'a-restored', 1100);
  builder.commit(29_000);
  await builder.beginRange(30_000);
  assert.deepEqual([await restored(LATEST), await restored(LATEST, 'initial')], [z(1100, 1), z(2, 3)]);
  assert.deepEqual([await restored(at(2000)), await (await open()).lastEpoch()], [z(1, 1), 1100]);
  await assert.rejects(restored(at(25_000)), {
    message: /between two timelines; .* of timeline initial and .* a-restored$/,
  });
  await assert.rejects(restored(at(30_000), 'initial'), {
    code: 'ZK_TARGET_UNAVAILABLE',
    message: /that point is in timeline a-restored, and timeline initial has 0x0 .* to 0x200000003 /,
  });
});

test('changes end at a gap with the next valid cursor, and check the checksum of theirs', async (t) => {
  const archive = await (await sample(t)).open();
  const zxids: Zxid[] = [];
  const read = async (checksum?: number): Promise<void> => {
    for await (const { entries } of readChanges(archive, { timeline: 'initial', zxid: z(1, 2), checksum })) {
      zxids.push(...entries.map((entry) => entry.zxid));
    }
  };
  await assert.rejects(read(1), { code: 'ZK_CURSOR_DIVERGED' });
  await assert.rejects(read(), { message: /there is a gap; the next valid cursor is 0x200000002 / });
  assert.deepEqual(zxids, [z(1, 3), z(2, 1)]);
});

test('a location without an archive has no ranges, and a later format is rejected', async (t) => {
  const { objects, open } = await sample(t);
  const empty = await ArchiveHistory.open(new DirectoryObjects(`${objects.location}nothing/`));
  assert.deepEqual(await empty.ranges(), []);
  await assert.rejects(empty.resolve(LATEST), { code: 'ZK_TARGET_UNAVAILABLE', message: /there is no archive/ });
  await writeFile(`${objects.location}${FORMAT_KEY}`, '{"format":3}');
  await assert.rejects(open(), { code: 'ZK_ARCHIVE_UNSUPPORTED', message: /has format 3/ });
});

test('opening an archive and finding a time take few requests, however many segments it has', async () => {
  const objects = new MemoryObjects();
  const builder = new ArchiveBuilder(objects);
  await builder.beginRange(0);
  for (let second = 1; second <= 2100; second++) {
    builder.commit(second * 1000);
    await builder.sync(second * 1000);
  }
  objects.requests = 0;
  const { bytes } = contentsOf(await loadCatalog(new ArchiveStore(objects)));
  assert.ok(objects.requests <= 10, `${objects.requests} requests`);
  assert.equal(bytes, objects.bytesBelow('timelines/') - objects.bytesBelow(timelineKey('initial')));
  assert.equal((await (await ArchiveHistory.open(objects)).resolve(at(1_234_567))).zxid, z(1, 1234));
  assert.ok(objects.requests <= 35, `${objects.requests} requests`);
});

test('a second restore gets higher epochs, although the first one has archived nothing', async (t) => {
  const { open } = await sample(t);
  const epochs = [];
  for (const dataDir of [await temporaryDirectory(t), await temporaryDirectory(t)]) {
    await restore(open, dataDir, {});
    epochs.push(Number(await readFile(`${dataDir}/version-2/acceptedEpoch`, 'utf8')));
  }
  assert.deepEqual([...epochs, await nextEpochOf(await open(), assert.fail)], [1100, 1200, 2200]);
});
