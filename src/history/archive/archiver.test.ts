import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ChangeAnswer } from '../../common/change-stream.ts';
import type { Zxid } from '../../common/zxid.ts';
import { entriesOf } from '../../state/storage/formats/log-records.ts';
import { entry } from '../../state/storage/testing/test-storage.ts';
import { batchOf } from '../testing/batches.ts';
import { Archiver } from './archiver.ts';
import { ArchiveClock } from './clock.ts';
import type { Segment } from './segment.ts';

function start(bufferBytesMax = Infinity): Archiver {
  const options = { timeline: 'initial', ensembleTimeline: 'initial', members: 1, bufferBytesMax };
  return new Archiver(undefined, { ...options, clock: new ArchiveClock() });
}

function answer(archiver: Archiver, reply: ChangeAnswer): void {
  assert.ok(archiver.nextRead(), 'the buffer is full');
  archiver.handleAnswer(reply, { wallMs: 100, monotonicMs: 100 });
}

function read(archiver: Archiver, after: Zxid, ...zxids: readonly Zxid[]): void {
  answer(
    archiver,
    batchOf(
      after,
      zxids.map((zxid) => entry(zxid)),
    ),
  );
}

function store(archiver: Archiver): Segment {
  const segment = archiver.nextSegment() ?? assert.fail('there is no segment');
  archiver.handleStored();
  return segment;
}

function describe({ header, records }: Segment): unknown {
  return [header.gapAfter, header.after.zxid, entriesOf(records).map(({ zxid }) => zxid)];
}

test('a gap begins a segment and a range', () => {
  const archiver = start();
  read(archiver, 1, 2);
  answer(archiver, { type: 'tooOld', timeline: 'initial', committedZxid: 7 });
  assert.equal(archiver.nextRead()?.request.after, undefined);
  read(archiver, 7);
  read(archiver, 7, 8);
  assert.deepEqual(describe(store(archiver)), [0, 1, [2]]);
  assert.deepEqual(describe(store(archiver)), [2, 7, [8]]);
});

test('while the store fails, the segment stays the same, and reading stops at the limit', () => {
  const archiver = start(200);
  read(archiver, 1, 2);
  const segment = archiver.nextSegment();
  read(archiver, 2, 3, 4, 5);
  assert.deepEqual([archiver.nextSegment(), archiver.nextRead()], [segment, undefined]);
  store(archiver);
  assert.deepEqual([archiver.nextRead()?.request.after?.zxid, archiver.lagTransactions], [5, 3]);
});

test('an idle ensemble gives a mark, and no segment', () => {
  const archiver = start();
  read(archiver, 1, 2);
  store(archiver);
  answer(archiver, { ...batchOf(2, []), syncedAtMs: 77 });
  assert.deepEqual([archiver.nextSegment(), archiver.mark], [undefined, { zxid: 2, timeMs: 77 }]);
});
