import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ChangeAnswer, ChangeRequest } from '../../common/change-stream.ts';
import { epochOf, makeZxid, type Zxid } from '../../common/zxid.ts';
import { CommittedLogReader } from './committed-log.ts';
import { adler32 } from './formats/adler32.ts';
import { logName } from './formats/file-names.ts';
import { areIntactRecords, entriesOf } from './formats/log-records.ts';
import { FaultDisk } from './testing/fault-disk.ts';
import { entry, snapshotOf, TestStorage } from './testing/test-storage.ts';

const z = makeZxid;

/** The real storage of a member, and a reader of its files. */
function memberWith(snapshotsRetained = 3, batchBytes?: number) {
  const disk = new FaultDisk();
  const storage = new TestStorage({ snapshots: disk, logs: disk }, { snapshotsRetained });
  storage.recover();
  const reader = new CommittedLogReader(batchBytes);
  const counts = { bytesRead: 0 };
  const ask = (request: ChangeRequest, committedZxid: Zxid): ChangeAnswer => {
    const known = { timeline: 'initial', epoch: epochOf(committedZxid), committedZxid, syncedAtMs: 5 };
    const reading = reader.answer(request, { ...known, fileNames: disk.list() });
    let step = reading.next();
    while (step.done !== true) {
      const bytes = disk.read(step.value.name, step.value.offset, step.value.length);
      counts.bytesRead += bytes.length;
      step = reading.next(bytes);
    }
    return step.value;
  };
  return {
    disk,
    counts,
    ask,
    append(first: Zxid, count: number, size?: number): void {
      const entries = Array.from({ length: count }, (_, index) => entry(first + index, size));
      storage.storage.persist([{ type: 'append', entries }], () => undefined);
      storage.settle();
    },
    save(zxid: Zxid): void {
      storage.storage.saveSnapshot(snapshotOf([zxid]), () => undefined);
      storage.settle();
    },
    install(zxid: Zxid): void {
      storage.storage.persist([{ type: 'installSnapshot', source: snapshotOf([zxid]) }], () => undefined);
      storage.settle();
    },
    /** The zxids in the answer, or the reason of its rejection. */
    read(after: Zxid, committedZxid: Zxid): readonly Zxid[] | string {
      const answer = ask({ after: { zxid: after } }, committedZxid);
      return answer.type === 'batch' ? entriesOf(answer.records).map(({ zxid }) => zxid) : answer.type;
    },
  };
}

test('a batch has the entries after the cursor up to the committed zxid, across files and epochs', () => {
  const member = memberWith();
  member.append(z(1, 1), 3);
  member.save(z(1, 3));
  member.append(z(2, 1), 3);
  assert.deepEqual(member.read(0, z(2, 2)), [z(1, 1), z(1, 2), z(1, 3), z(2, 1), z(2, 2)]);
  assert.deepEqual(member.read(z(1, 3), z(2, 1)), [z(2, 1)]);
  assert.deepEqual(member.read(z(2, 0), z(2, 1)), [z(2, 1)]);
  assert.deepEqual(member.read(z(2, 2), z(2, 2)), []);
  const last = { zxid: z(2, 2), checksum: adler32(entry(z(2, 2)).bytes) };
  assert.partialDeepStrictEqual(member.ask({}, z(2, 2)), { after: z(2, 2), last, syncedAtMs: 5 });
});

test('a reader that follows batch by batch gets every entry once, also large ones, without a scan from the start', () => {
  const member = memberWith(3, 200_000);
  member.append(z(1, 1), 5000, 500);
  member.append(z(1, 5001), 2, 1_500_000);
  const received = [];
  for (let after = 0; after < z(1, 5002);) {
    const answer = member.ask({ after: { zxid: after } }, z(1, 5002));
    assert.ok(answer.type === 'batch' && areIntactRecords(answer.records, after, answer.last));
    received.push(...entriesOf(answer.records).map(({ zxid }) => zxid));
    after = answer.last.zxid;
  }
  assert.deepEqual(
    received,
    Array.from({ length: 5002 }, (_, index) => z(1, index + 1)),
  );
  assert.ok(member.counts.bytesRead < 25_000_000, `${member.counts.bytesRead} bytes were read`);
});

test('after a purge, the cursor just before the first entry is served, and the one before it is too old', () => {
  const member = memberWith(1);
  member.append(z(1, 1), 4);
  member.save(z(1, 4));
  member.append(z(1, 5), 2);
  member.save(z(1, 6));
  assert.deepEqual(member.read(z(1, 4), z(1, 6)), [z(1, 5), z(1, 6)]);
  assert.equal(member.read(z(1, 3), z(1, 6)), 'tooOld');
});

test('a cursor before the oldest snapshot is served only within its epoch', () => {
  const member = memberWith(1);
  member.append(z(1, 1), 2);
  member.save(z(1, 2));
  member.append(z(3, 1), 2);
  member.save(z(3, 2));
  assert.deepEqual(member.read(z(3, 0), z(3, 2)), [z(3, 1), z(3, 2)]);
  // Nothing shows any more whether epoch 2 had transactions.
  assert.equal(member.read(z(2, 0), z(3, 2)), 'tooOld');
});

test("entries before a leader's snapshot are served only if the log reaches it", () => {
  const behind = memberWith();
  behind.append(z(1, 1), 3);
  behind.install(z(2, 7));
  behind.append(z(3, 1), 1);
  assert.equal(behind.read(z(1, 1), z(3, 1)), 'tooOld');
  assert.equal(behind.read(z(1, 3), z(3, 1)), 'tooOld');
  assert.deepEqual(behind.read(z(2, 7), z(3, 1)), [z(3, 1)]);

  const ahead = memberWith();
  ahead.append(z(1, 1), 3);
  ahead.install(z(1, 2));
  ahead.append(z(2, 1), 1);
  assert.deepEqual(ahead.read(z(1, 1), z(2, 1)), [z(1, 2), z(2, 1)]);
});

test('a batch ends before a missing log file, and the next request is rejected', () => {
  const member = memberWith(10);
  member.append(z(1, 1), 2);
  member.save(z(1, 1));
  member.append(z(1, 3), 2);
  member.save(z(1, 2));
  member.append(z(1, 5), 2);
  member.disk.remove(logName(z(1, 3)));
  assert.deepEqual(member.read(z(1, 1), z(1, 6)), [z(1, 2)]);
  assert.equal(member.read(z(1, 2), z(1, 6)), 'tooOld');
});

test('a cursor of another history is rejected, and one of a later epoch is to be retried', () => {
  const member = memberWith();
  member.append(z(1, 1), 2);
  member.append(z(2, 1), 2);
  const typeOf = (request: ChangeRequest): string => member.ask(request, z(2, 2)).type;
  assert.equal(typeOf({ timeline: 'other' }), 'otherTimeline');
  assert.equal(typeOf({ after: { zxid: z(1, 2), checksum: 1 } }), 'diverged');
  assert.equal(typeOf({ after: { zxid: z(1, 3) } }), 'diverged');
  assert.equal(typeOf({ after: { zxid: z(2, 3) } }), 'diverged');
  assert.equal(typeOf({ after: { zxid: z(3, 1) } }), 'ahead');
});

test('damaged, cut or incomplete records are not intact', () => {
  const member = memberWith();
  member.append(z(1, 1), 2);
  const answer = member.ask({ after: { zxid: 0 } }, z(1, 2));
  assert.ok(answer.type === 'batch');
  const records = Buffer.concat(answer.records);
  assert.equal(areIntactRecords([records], 0, answer.last), true);
  assert.equal(areIntactRecords([records.with(50, 0)], 0, answer.last), false);
  assert.equal(areIntactRecords([records.with(50, 0)], 0, answer.last, 0), true, 'recent records are trusted');
  assert.equal(areIntactRecords([records.subarray(0, -1)], 0, answer.last), false);
  assert.equal(areIntactRecords([records.subarray(records.length / 2)], 0, answer.last), false);
});
