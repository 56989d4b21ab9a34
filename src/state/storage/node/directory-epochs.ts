import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { CodedError } from '../../../common/errors.ts';
import { dataEpoch } from '../../../common/timeline.ts';
import { readEpoch } from '../epoch-files.ts';
import type { EpochFile } from '../formats/epoch-format.ts';
import { logFiles, snapshotFiles, VERSION_DIRECTORY } from '../formats/file-names.ts';
import { NodeDisk } from './node-disk.ts';
import type { DataDirectories } from './set-aside.ts';

/** The newest epoch of a server's data, from `currentEpoch` and the names of its files; 0 if it has none. It changes no file. */
export function epochOfData({ dataDir, dataLogDir }: DataDirectories): number {
  const names = [dataDir, dataLogDir]
    .map((parent) => join(parent, VERSION_DIRECTORY))
    .flatMap((directory) => (existsSync(directory) ? new NodeDisk(directory).list() : []));
  const lastZxid = Math.max(snapshotFiles(names)[0]?.zxid ?? 0, logFiles(names).at(-1)?.zxid ?? 0);
  return dataEpoch(readEpochOrZero(dataDir, 'currentEpoch'), lastZxid);
}

/**
 * The first epoch of the timeline that a member was emptied for by `zabctl recover`, or 0.
 * @throws CodedError ZK_EPOCH_CORRUPT
 */
export function awaitedTimelineEpoch(dataDir: string): number {
  return readEpoch(new NodeDisk(join(dataDir, VERSION_DIRECTORY)), 'timelineEpoch') ?? 0;
}

/** 0 if the file is missing or damaged: damaged data must be readable and replaceable. Start-up recovery reports the damage. */
export function readEpochOrZero(dataDir: string, name: EpochFile): number {
  try {
    return readEpoch(new NodeDisk(join(dataDir, VERSION_DIRECTORY)), name) ?? 0;
  } catch (error) {
    if (error instanceof CodedError && error.code === 'ZK_EPOCH_CORRUPT') return 0;
    throw error;
  }
}
