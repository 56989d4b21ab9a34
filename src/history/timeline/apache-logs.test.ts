import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { ChangeCursor } from '../../common/change-stream.ts';
import { epochOf, type Zxid } from '../../common/zxid.ts';
import type { LogEntry } from '../../protocol/transactions.ts';
import { runBlocking } from '../../state/storage/disk-work.ts';
import { CommittedLogReader } from '../../state/storage/committed-log.ts';
import { logName, snapshotName } from '../../state/storage/formats/file-names.ts';
import { entriesOf } from '../../state/storage/formats/log-records.ts';
import { purge } from '../../state/storage/retention.ts';
import { apacheLog, apacheSnapshot, errorEntry } from '../../state/storage/testing/apache-files.ts';
import { FaultDisk } from '../../state/storage/testing/fault-disk.ts';
import { persistEach, range, recover, singleDisk, writeFile, z } from '../../state/storage/testing/test-disk.ts';
import { entry, TestStorage } from '../../state/storage/testing/test-storage.ts';
import { LogHistory } from './log-history.ts';

// Every reader of logs, with what Apache ZooKeeper writes and starts from.

type Files = readonly (readonly (Zxid | LogEntry)[])[];

function diskWith(files: Files, snapshotZxid: Zxid = 0): FaultDisk {
  const disk = new FaultDisk();
  writeFile(disk, snapshotName(snapshotZxid), apacheSnapshot('[]', snapshotZxid));
  for (const entries of files) {
    const [first = 0] = entries;
    writeFile(disk, logName(typeof first === 'number' ? first : first.zxid), apacheLog(entries, 2048));
  }
  return disk;
}

function history(disk: FaultDisk, after: Zxid): LogEntry[] {
  return [...new LogHistory([disk], [after]).entries(after)].flat().map(({ zxid, bytes }) => ({ zxid, bytes }));
}

/** Follows the stream. Returns its entries, or the reason of a rejection. */
function stream(disk: FaultDisk, zxid: Zxid, committedZxid: Zxid, batchBytes?: number): LogEntry[] | string {
  const reader = new CommittedLogReader(batchBytes);
  const state = { timeline: '', epoch: epochOf(committedZxid), committedZxid, syncedAtMs: 0, fileNames: disk.list() };
  const entries: LogEntry[] = [];
  for (let after: ChangeCursor = { zxid }; after.zxid < committedZxid;) {
    const reading = reader.answer({ after }, state);
    let step = reading.next();
    while (step.done !== true) step = reading.next(disk.read(step.value.name, step.value.offset, step.value.length));
    if (step.value.type !== 'batch') return step.value.type;
    entries.push(...entriesOf(step.value.records));
    after = step.value.last;
  }
  return entries;
}

const ZXIDS = [...range(1, 5), z(1, 2)];
const entriesAfter = (after: Zxid): LogEntry[] => ZXIDS.filter((zxid) => zxid > after).map((zxid) => entry(zxid));

const LOGS: Record<string, Files> = {
  'repeats within a file': [[...range(1, 4), ...range(3, 5), z(1, 2)]],
  'several runs of repeats': [[...range(1, 3), z(2), ...range(2, 5), z(4), z(1, 2), z(5), z(1, 2)]],
  'a file that begins with repeats': [range(1, 4), [...range(3, 5), z(1, 2)]],
  'a file that repeats only a part': [range(1, 5), [z(3)], [z(1, 2)]],
  'a file whose name is below that of an older one': [range(1, 3), [z(4)], [...range(3, 5), z(1, 2)]],
  'errors with the zxid of the write before them': [
    [...range(1, 3), errorEntry(z(3)), errorEntry(z(3)), ...ZXIDS.slice(3)],
  ],
  'a file that begins with such an error': [range(1, 3), [errorEntry(z(3)), ...ZXIDS.slice(3)]],
};

for (const [name, files] of Object.entries(LOGS)) {
  describe(`a log with ${name}`, () => {
    const points = [0, ...ZXIDS.slice(0, -1)];

    it('is replayed from every snapshot, also after a purge, and continued', () => {
      for (const after of points) {
        const disk = diskWith(files, after);
        runBlocking(purge(singleDisk(disk), 1));
        const test = new TestStorage(singleDisk(disk));
        assert.deepEqual(test.recover().receiver.entries, entriesAfter(after));
        persistEach(test, [z(2, 2)]);
        assert.deepEqual(recover(disk).receiver.entries, [...entriesAfter(after), entry(z(2, 2))]);
      }
    });

    it('is a history', () => {
      for (const after of points) assert.deepEqual(history(diskWith(files), after), entriesAfter(after));
    });

    it('is streamed from every cursor, in batches of any size', () => {
      for (const after of points) {
        for (const batchBytes of [1, 100, undefined]) {
          assert.deepEqual(stream(diskWith(files), after, z(1, 2), batchBytes), entriesAfter(after));
        }
      }
    });

    it('is truncated without leaving a later entry', () => {
      for (const zxid of range(1, 5)) {
        const disk = diskWith(files);
        const test = new TestStorage(singleDisk(disk));
        test.recover();
        test.storage.persist([{ type: 'truncate', zxid }], () => undefined);
        test.settle();
        assert.ifError(test.failure);
        assert.deepEqual(recover(disk).receiver.history, ZXIDS.slice(0, ZXIDS.indexOf(zxid) + 1));
      }
    });
  });
}

describe('a log of Apache ZooKeeper', () => {
  it('with repeats causes a warning at the start', () => {
    assert.match(recover(diskWith([[z(1), z(2), z(1), z(2)]])).warnings.join(), /skipped 2 log entries/);
  });

  it('may repeat a transaction with a digest that the original lacks', () => {
    assert.deepEqual(recover(diskWith([[z(1), entry(z(1), 32), z(2)]])).receiver.history, range(1, 2));
  });

  it('with two different transactions for one zxid is rejected by every reader', () => {
    const other = entry(z(2));
    other.bytes.fill(0, 40);
    const disk = diskWith([[...range(1, 3), other, z(4)]]);
    const error = { code: 'ZK_LOG_CORRUPT', message: /0x100000002 follows 0x100000003.* no repeat/ };
    assert.throws(() => recover(disk), error);
    assert.throws(() => history(disk, 0), error);
    assert.equal(stream(disk, 0, z(4)), 'tooOld');
  });

  it("continues in the same file after a leader's snapshot", () => {
    const disk = diskWith([[z(1), z(2), z(8), z(9)], [z(1, 2)]], z(7));
    const expected = [z(8), z(9), z(1, 2)].map((zxid) => entry(zxid));
    assert.deepEqual(recover(disk).receiver.entries, expected);
    assert.deepEqual(history(disk, z(7)), expected);
    assert.deepEqual(stream(disk, z(7), z(1, 2)), expected);
  });

  it('may end with several empty files, whose names later entries need', () => {
    const disk = diskWith([range(1, 2)]);
    for (const zxid of [z(3), z(1, 2)]) writeFile(disk, logName(zxid), apacheLog([], 2048));
    const test = new TestStorage(singleDisk(disk));
    test.recover();
    persistEach(test, [z(3)]);
    assert.deepEqual(recover(disk).receiver.history, range(1, 3));
  });
});
