import { resultOf, type DiskWork } from './disk-work.ts';
import { decodeEpoch, encodeEpoch, type EpochFile } from './formats/epoch-format.ts';
import type { AnyDisk, Disk } from './types.ts';

/** Replaces an epoch file atomically. The new epoch is durable when this returns. After a crash, the file has the old or the new epoch. */
export function* writeEpoch(disk: AnyDisk, name: EpochFile, epoch: number): DiskWork {
  const temporary = temporaryName(name);
  const file = yield* resultOf(disk.open(temporary));
  yield file.truncate(0);
  yield file.write(0, [encodeEpoch(epoch)]);
  yield file.sync();
  yield file.close();
  yield disk.rename(temporary, name);
  yield disk.syncDirectory();
}

/**
 * Reads an epoch file. Returns undefined if it does not exist.
 * @throws CodedError ZK_EPOCH_CORRUPT
 */
export function readEpoch(disk: Disk, name: EpochFile): number | undefined {
  return disk.exists(name) ? decodeEpoch(name, disk.read(name, 0, disk.size(name))) : undefined;
}

/**
 * Reads the temporary file of {@link writeEpoch}, if it is complete. Apache ZooKeeper does not sync the directory after the rename, so a
 * crash can undo the rename of an epoch that the server already used.
 */
export function readUnfinishedEpoch(disk: Disk, name: EpochFile): number | undefined {
  const temporary = temporaryName(name);
  if (!disk.exists(temporary)) return undefined;
  try {
    return decodeEpoch(temporary, disk.read(temporary, 0, disk.size(temporary)));
  } catch {
    return undefined;
  }
}

function temporaryName(name: EpochFile): string {
  return `${name}.tmp`;
}
