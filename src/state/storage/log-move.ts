import { createEmptyFile } from './bootstrap-files.ts';
import { logFiles, SEPARATE_LOG_FILE } from './formats/file-names.ts';
import { misplacedFileError } from './recovery-errors.ts';
import type { Disk, StorageDisks } from './types.ts';

const CHUNK_BYTES = 1024 * 1024;

/**
 * Moves the log from the directory of the snapshots to its own, which is usually on another volume. Call it again after a crash.
 *
 * {@link SEPARATE_LOG_FILE} is the commit point. Before it exists, the originals are the log, and copies may be incomplete. Afterwards the
 * copies are the log, and remaining originals are removed.
 *
 * @param dataDir The parent of `snapshots`.
 * @throws CodedError ZK_STORAGE_MISSING if both directories have different logs, ZK_DISK_FULL, ZK_STORAGE_FAILED
 */
export function moveLog(dataDir: Disk, { snapshots, logs }: StorageDisks): void {
  const names = logFiles(snapshots.list()).map(({ name }) => name);
  const [first] = names;
  if (first !== undefined && !dataDir.exists(SEPARATE_LOG_FILE)) {
    if (logFiles(logs.list()).some(({ name }) => !names.includes(name)))
      throw misplacedFileError(first, 'dataDir', 'dataLogDir');
    for (const name of names) copyFile(snapshots, logs, name);
    logs.syncDirectory();
  }
  createEmptyFile(dataDir, SEPARATE_LOG_FILE);
  // A file without a copy stays, and recovery reports it.
  for (const name of names) if (logs.exists(name)) snapshots.remove(name);
  snapshots.syncDirectory();
}

function copyFile(from: Disk, to: Disk, name: string): void {
  const size = from.size(name);
  const file = to.open(name);
  for (let offset = 0; offset < size; offset += CHUNK_BYTES) file.write(offset, [from.read(name, offset, CHUNK_BYTES)]);
  file.truncate(size);
  file.sync();
  file.close();
}
