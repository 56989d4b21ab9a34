import { existsSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { CodedError } from '../../common/errors.ts';
import { describeHashes, type Divergence } from '../../common/tree-comparison.ts';
import type { Unchecked } from '../../common/types.ts';
import {
  DIVERGED_DIRECTORY,
  DIVERGENCE_FILE,
  PENDING_DIVERGENCE_FILE,
  VERSION_DIRECTORY,
} from '../../state/storage/formats/file-names.ts';
import { createDataFile, createDataSubdirectory, fsyncPath } from '../../state/storage/node/durable-files.ts';
import { NodeDisk } from '../../state/storage/node/node-disk.ts';
import type { DataDirectories } from '../../state/storage/node/set-aside.ts';
import { purge } from '../../state/storage/snapshot-files.ts';
import type { ZooConfig } from '../config/zoo-cfg.ts';

/*
 * A member whose tree a quorum has outvoted only records that, because its storage is still writing. Its next start moves the files.
 * So no crash in between can bring the wrong tree back, and no partial move is ever recovered from.
 */

/**
 * Durably orders the next start to set the files aside. Deletes those of an earlier divergence, which would fill the disk of a machine
 * with bad memory.
 *
 * @returns the error with which the server must end.
 */
export function recordDivergence({ dataDir, dataLogDir }: DataDirectories, divergence: Divergence): CodedError {
  for (const directory of [dataDir, dataLogDir]) {
    rmSync(join(directory, DIVERGED_DIRECTORY), { recursive: true, force: true });
    fsyncPath(directory);
  }
  createDataFile(join(dataDir, PENDING_DIVERGENCE_FILE), Buffer.from(JSON.stringify(divergence)));
  fsyncPath(dataDir);
  return new CodedError(
    'ZK_TREE_DIVERGED',
    `the tree of this member differs from that of a quorum (${describeHashes(divergence)}); it starts again, keeps its files in ` +
      `${join(dataDir, DIVERGED_DIRECTORY)}, and synchronizes from the leader`,
  );
}

/**
 * Carries out {@link recordDivergence}, before the storage opens. The caller holds the locks.
 *
 * @returns whether there was such an order.
 */
export function setDivergedDataAside(config: Pick<ZooConfig, 'dataDir' | 'dataLogDir' | 'purge'>): boolean {
  const { dataDir, dataLogDir } = config;
  if (!existsSync(join(dataDir, PENDING_DIVERGENCE_FILE))) return false;
  for (const directory of [dataDir, dataLogDir]) {
    const [files, kept] = [join(directory, VERSION_DIRECTORY), join(directory, DIVERGED_DIRECTORY)];
    createDataSubdirectory(kept);
    const target = join(kept, VERSION_DIRECTORY);
    if (existsSync(files) && !existsSync(target)) renameSync(files, target);
    for (const path of [kept, directory]) fsyncPath(path);
  }
  renameSync(join(dataDir, PENDING_DIVERGENCE_FILE), join(dataDir, DIVERGENCE_FILE));
  fsyncPath(dataDir);
  if (config.purge) purgeDiverged(config);
  return true;
}

/**
 * A member's snapshots and logs may take half of its volume, so a second set would fill it. The newest snapshot and its logs still have the
 * whole tree. This comes after the order is completed: a failure ends only this start.
 */
function purgeDiverged({ dataDir, dataLogDir }: DataDirectories): void {
  const diskOf = (directory: string): NodeDisk =>
    NodeDisk.create(join(directory, DIVERGED_DIRECTORY, VERSION_DIRECTORY));
  purge({ snapshots: diskOf(dataDir), logs: diskOf(dataLogDir) }, 1);
}

/** The last divergence of this member. Undefined if it had none, or if a crash has torn the record. */
export function readDivergence(dataDir: string): Divergence | undefined {
  try {
    const record = JSON.parse(readFileSync(join(dataDir, DIVERGENCE_FILE), 'utf8')) as Unchecked<Divergence>;
    const { atMs, zxid, hashes } = record;
    if (typeof atMs !== 'number' || typeof zxid !== 'string' || !(hashes instanceof Object)) return undefined;
    return { atMs, zxid, hashes: Object.fromEntries(Object.entries(hashes).map(([id, hash]) => [id, String(hash)])) };
  } catch {
    return undefined;
  }
}
