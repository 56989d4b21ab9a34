import { makeZxid, type Zxid } from '../../../common/zxid.ts';
import { FaultDisk } from './fault-disk.ts';
import { RECORD_OVERHEAD_BYTES } from '../formats/log-format.ts';
import type { StorageDisks, StorageOperation } from '../types.ts';
import { TestStorage, entry } from './test-storage.ts';

/** The size of the record of an entry of the default size. */
export const ENTRY_BYTES = entry(1).bytes.length + RECORD_OVERHEAD_BYTES;
/** The zxid with this counter and epoch. */
export const z = (counter: number, epoch = 1): Zxid => makeZxid(epoch, counter);
/** The zxids of an epoch from one counter to another, both included. */
export const range = (from: number, to: number, epoch = 1): Zxid[] =>
  Array.from({ length: to - from + 1 }, (_value, at) => z(from + at, epoch));
/** An operation that appends one entry for each zxid. */
export const append = (zxids: readonly Zxid[]): StorageOperation => ({
  type: 'append',
  entries: zxids.map((zxid) => entry(zxid)),
});

/** Uses one disk for snapshots and log. */
export function singleDisk(disk: FaultDisk): StorageDisks {
  return { snapshots: disk, logs: disk };
}

/** The disk of a server that has executed `work`, without a crash. */
export function diskAfter(work: (test: TestStorage) => void): FaultDisk {
  const disk = new FaultDisk();
  const test = new TestStorage(singleDisk(disk));
  test.recover();
  work(test);
  test.settle();
  return disk;
}

/** Appends each list of entries as a batch of its own. */
export function persistEach(test: TestStorage, ...batches: Zxid[][]): void {
  for (const zxids of batches) {
    test.storage.persist([append(zxids)], () => undefined);
    test.settle();
  }
}

/** Changes bytes of an existing file. */
export function overwrite(disk: FaultDisk, name: string, offset: number, bytes: Uint8Array): void {
  disk.open(name).write(offset, [bytes]);
}

/** Replaces the contents of a file. */
export function writeFile(disk: FaultDisk, name: string, bytes: Uint8Array): void {
  const file = disk.open(name);
  file.truncate(0);
  file.write(0, [bytes]);
}

/** Starts a new server on a disk. */
export function recover(disk: FaultDisk): ReturnType<TestStorage['recover']> {
  return new TestStorage(singleDisk(disk)).recover();
}

/** Bytes that corrupt any record or snapshot. */
export const GARBAGE = Uint8Array.of(1, 2, 3, 4, 5);
