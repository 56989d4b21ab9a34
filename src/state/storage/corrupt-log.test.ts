import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { SeededRandom } from '../../common/testing/seeded-random.ts';
import { logName, snapshotName } from './formats/file-names.ts';
import { LOG_HEADER_BYTES, MARK_BYTES, RECORD_OVERHEAD_BYTES } from './formats/log-format.ts';
import {
  ENTRY_BYTES,
  GARBAGE,
  diskAfter,
  overwrite,
  persistEach,
  writeFile,
  range,
  recover,
  singleDisk,
  z,
} from './testing/test-disk.ts';
import { apacheLog } from './testing/apache-files.ts';
import { entry, snapshotOf, TestStorage } from './testing/test-storage.ts';
import type { StorageOperation } from './types.ts';

describe('a log', () => {
  const log = logName(z(1));
  const endOf = (count: number): number => LOG_HEADER_BYTES + count * ENTRY_BYTES;

  it('is truncated if its last batch is torn', () => {
    const disk = diskAfter((test) => persistEach(test, range(1, 3), range(4, 6)));
    overwrite(disk, log, endOf(4) + 20, GARBAGE);
    const { receiver, warnings } = recover(disk);
    assert.deepEqual(receiver.history, range(1, 4));
    assert.match(warnings.join(), /incomplete write at byte/);
    assert.equal(disk.size(log), endOf(4) + MARK_BYTES);
    // The truncation seals the file, so invalid data in it is now corrupt and not torn.
    overwrite(disk, log, endOf(3) + 20, GARBAGE);
    assert.throws(() => recover(disk), { code: 'ZK_LOG_CORRUPT' });
  });

  it('is rejected if the last batch of a completed file is corrupt, even before the next file exists', () => {
    const disk = diskAfter((test) => {
      persistEach(test, range(1, 3), range(4, 6));
      test.storage.saveSnapshot(snapshotOf(range(1, 6)), () => undefined);
      test.settle();
    });
    disk.remove(snapshotName(z(6)));
    assert.deepEqual(recover(disk).receiver.history, range(1, 6));
    overwrite(disk, log, endOf(4) + 20, GARBAGE);
    assert.throws(() => recover(disk), { code: 'ZK_LOG_CORRUPT' });
  });

  it('is valid after a power failure while its file is completed, at any offset in a sector', () => {
    for (let size = 0; size < 512; size += 8) {
      const random = new SeededRandom(size);
      const disk = diskAfter((test) => {
        test.storage.persist([{ type: 'append', entries: [entry(z(1), size)] }], () => undefined);
        test.storage.saveSnapshot(snapshotOf(range(1, 1)), () => undefined);
        test.settle();
        persistEach(test, range(2, 3));
      });
      disk.remove(snapshotName(z(1)));
      disk.syncDirectory();
      disk.crash(random);
      assert.deepEqual(recover(disk).receiver.history, range(1, 3), `an entry of ${size} bytes`);
    }
  });

  it('is truncated if the beginning of its last batch is missing', () => {
    const disk = diskAfter((test) => persistEach(test, range(1, 3), range(4, 6)));
    overwrite(disk, log, endOf(3), new Uint8Array(ENTRY_BYTES));
    assert.deepEqual(recover(disk).receiver.history, range(1, 3));
  });

  it('is rejected if an earlier batch is corrupt', () => {
    for (const offset of [endOf(0), endOf(1) + 3, endOf(2) + 30, endOf(3) - 1]) {
      const disk = diskAfter((test) => persistEach(test, range(1, 3), range(4, 6)));
      overwrite(disk, log, offset, GARBAGE);
      assert.throws(() => recover(disk), { code: 'ZK_LOG_CORRUPT' }, `at ${offset}`);
    }
  });

  it('is rejected if an earlier batch reads as zeros', () => {
    const disk = diskAfter((test) => persistEach(test, range(1, 3), range(4, 6)));
    overwrite(disk, log, endOf(1), new Uint8Array(2 * ENTRY_BYTES));
    assert.throws(() => recover(disk), { code: 'ZK_LOG_CORRUPT' });
  });

  it('is rejected if its header is corrupt', () => {
    const disk = diskAfter((test) => persistEach(test, range(1, 3)));
    overwrite(disk, log, 0, GARBAGE);
    assert.throws(() => recover(disk), { code: 'ZK_LOG_CORRUPT' });
  });

  it('is rejected if a file before the last one is corrupt', () => {
    const disk = diskAfter((test) => {
      persistEach(test, range(1, 3));
      test.storage.saveSnapshot(snapshotOf(range(1, 3)), () => undefined);
      test.settle();
      persistEach(test, range(4, 6));
    });
    disk.remove(snapshotName(z(3)));
    overwrite(disk, log, endOf(2) + 20, GARBAGE);
    assert.throws(() => recover(disk), { code: 'ZK_LOG_CORRUPT' });
  });

  it('is rejected if a file is missing or renamed', () => {
    const disk = diskAfter((test) => {
      for (let round = 0; round < 3; round++) {
        persistEach(test, range(round * 3 + 1, round * 3 + 3));
        test.storage.saveSnapshot(snapshotOf(range(1, round * 3 + 3)), () => undefined);
        test.settle();
      }
    });
    // What is left without its newest two snapshots has to be read from the first log file on.
    for (const counter of [6, 9]) disk.remove(snapshotName(z(counter)));
    disk.rename(logName(z(4)), 'elsewhere');
    assert.throws(() => recover(disk), { code: 'ZK_LOG_CORRUPT', message: /entries are missing/ });
    disk.rename('elsewhere', logName(z(5)));
    assert.throws(() => recover(disk), { code: 'ZK_LOG_CORRUPT', message: /does not match the file name/ });
  });

  it('may end with a file without entries', () => {
    const disk = diskAfter((test) => persistEach(test, range(1, 3)));
    writeFile(disk, logName(z(4)), disk.read(log, 0, LOG_HEADER_BYTES));
    assert.deepEqual(recover(disk).receiver.history, range(1, 3));
    assert.equal(disk.exists(logName(z(4))), false);
    writeFile(disk, logName(z(4)), new Uint8Array(100));
    assert.deepEqual(recover(disk).receiver.history, range(1, 3));
  });

  it('may end with a new file of which a crash has left any part', () => {
    const next = diskAfter((test) => {
      persistEach(test, range(1, 3));
      test.storage.saveSnapshot(snapshotOf(range(1, 3)), () => undefined);
      test.settle();
      persistEach(test, range(4, 5));
    });
    const files = {
      zabkeeper: next.read(logName(z(4)), 0, endOf(2) + MARK_BYTES),
      apache: apacheLog(range(4, 5), endOf(2) + 20),
    };
    for (const [writer, file] of Object.entries(files)) {
      for (let kept = 0; kept <= file.length; kept++) {
        const disk = diskAfter((test) => persistEach(test, range(1, 3)));
        writeFile(disk, logName(z(4)), file.subarray(0, kept));
        const entries = 3 + Math.min(2, Math.max(0, Math.floor((kept - LOG_HEADER_BYTES) / ENTRY_BYTES)));
        const context = `${kept} bytes of ${writer}`;
        const test = new TestStorage(singleDisk(disk));
        assert.deepEqual(test.recover().receiver.history, range(1, entries), context);
        persistEach(test, range(entries + 1, 6));
        assert.deepEqual(recover(disk).receiver.history, range(1, 6), context);
      }
    }
  });

  it('without its last commit mark is truncated if all invalid data fits into one batch, and otherwise rejected', () => {
    const megabyte = 1024 * 1024;
    const batch = (counter: number): StorageOperation => ({ type: 'append', entries: [entry(z(counter), megabyte)] });
    for (const [damagedEntry, refused] of [
      [6, false],
      [4, false],
      [2, true],
    ] as const) {
      const disk = diskAfter((test) => {
        for (let counter = 1; counter <= 7; counter++) {
          test.storage.persist([batch(counter)], () => undefined);
          test.settle();
        }
      });
      const bytesOfOne = 32 + megabyte + RECORD_OVERHEAD_BYTES;
      overwrite(disk, log, LOG_HEADER_BYTES + 7 * bytesOfOne, new Uint8Array(MARK_BYTES));
      overwrite(disk, log, LOG_HEADER_BYTES + (damagedEntry - 1) * bytesOfOne + 500, GARBAGE);
      if (refused) assert.throws(() => recover(disk), { code: 'ZK_LOG_CORRUPT' });
      else assert.deepEqual(recover(disk).receiver.history, range(1, damagedEntry - 1));
    }
  });

  it('may contain client data that looks like a commit mark', () => {
    const disk = diskAfter((test) => persistEach(test, range(1, 3), range(4, 6)));
    const mark = disk.read(log, endOf(6), MARK_BYTES);
    const clientsData = new Uint8Array(200);
    clientsData.set(mark, 100);
    overwrite(disk, log, endOf(6), clientsData);
    assert.deepEqual(recover(disk).receiver.history, range(1, 6));
  });
});
