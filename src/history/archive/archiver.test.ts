import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ChangeAnswer } from '../../common/change-stream.ts';
import type { Zxid } from '../../common/zxid.ts';
import { entriesOf } from '../../state/storage/formats/log-records.ts';
import { entry } from '../../state/storage/testing/test-storage.ts';
import { batchOf } from '../testing/batches.ts';
import { Archiver } from './archiver.ts';
import type { Segment } from './segment.ts';

function start(bufferBytesMax = Infinity): Archiver {
  const options = { timeline: 'initial', ensembleTimeline: 'initial', members: 1, bufferBytesMax };
  return new Archiver({ nextSegment: 0, tail: undefined, bytes: 0 }, options);
}

function answer(archiver: Archiver, reply: ChangeAnswer): void {
  archiver.handleAnswer(archiver.nextRead()?.request ?? assert.fail('the buffer is full'), reply, 0);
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
  archiver.handleStored(10);
  return segment;
}

function describe({ header, records }: Segment): unknown {
  return [header.number, header.range, header.after, entriesOf(records).map(({ zxid }) => zxid)];
}

test('a gap begins a segment and a range', () => {
  const archiver = start();
  read(archiver, 1, 2);
  answer(archiver, { type: 'tooOld', timeline: 'initial', committedZxid: 7 });
  assert.equal(archiver.nextRead()?.request.after, undefined);
  read(archiver, 7);
  read(archiver, 7, 8);
  assert.deepEqual(describe(store(archiver)), [0, 0, 1, [2]]);
  assert.deepEqual(describe(store(archiver)), [1, 1, 7, [8]]);
  assert.equal(archiver.end.bytes, 20);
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
  assert.deepEqual([archiver.nextSegment(), archiver.takeMark()], [undefined, { segment: 0, timeMs: 77 }]);
});

test("it continues after another archiver's segment, unless that has other transactions", () => {
  const [winner, longer, shorter, stranger] = [start(), start(), start(), start()];
  read(winner, 1, 2, 3);
  const segment = store(winner);

  read(longer, 2, 3, 4);
  longer.handleTaken(segment, 10);
  assert.deepEqual(describe(store(longer)), [1, 0, 3, [4]]);

  read(shorter, 1, 2);
  shorter.handleTaken(segment, 10);
  assert.deepEqual([shorter.nextSegment(), shorter.nextRead()?.request.after], [undefined, segment.header.last]);

  answer(stranger, batchOf(1, [entry(2, 21)]));
  assert.throws(() => stranger.handleTaken(segment, 10), { code: 'ZK_ARCHIVE_CONFLICT' });
});
