import { existsSync, lstatSync, readdirSync, readFileSync, renameSync, rmdirSync, rmSync, statSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { CodedError } from '../../common/errors.ts';
import { describeHashes, type Divergence } from '../../common/tree-comparison.ts';
import type { Unchecked } from '../../common/types.ts';
import { runBlocking } from '../../state/storage/disk-work.ts';
import {
  DIVERGED_DIRECTORY,
  DIVERGENCE_FILE,
  PENDING_DIVERGENCE_FILE,
  snapshotFiles,
  VERSION_DIRECTORY,
  type SnapshotFileName,
} from '../../state/storage/formats/file-names.ts';
import { createDataFile, createDataSubdirectory, fsyncPath } from '../../state/storage/node/durable-files.ts';
import { gunzip } from '../../state/storage/node/gunzip.ts';
import { NodeDisk } from '../../state/storage/node/node-disk.ts';
import type { DataDirectories } from '../../state/storage/node/set-aside.ts';
import { purge } from '../../state/storage/retention.ts';
import { readSnapshot } from '../../state/storage/snapshot-files.ts';
import type { ZooConfig } from '../config/zoo-cfg.ts';

/*
 * A member whose tree a quorum has outvoted only records that, because its storage is still writing. Its next start moves the files.
 * So no crash in between can bring the wrong tree back, and no partial move is ever recovered from.
 */

/** Longer than a long weekend: if the quorum was wrong, only these files have the right data. */
const DIVERGED_KEPT_MS = 7 * 24 * 3_600_000;

/** Where the files of a data directory are kept: beside `version-2`, or inside it if that is on a volume of its own. */
function keptDirectoryOf(directory: string): string {
  const inside = join(directory, VERSION_DIRECTORY, DIVERGED_DIRECTORY);
  return existsSync(inside) ? inside : join(directory, DIVERGED_DIRECTORY);
}

/**
 * Durably orders the next start to set the files aside. Deletes those of an earlier divergence, which would fill the disk of a machine
 * with bad memory.
 *
 * @returns the error with which the server must end.
 */
export function recordDivergence({ dataDir, dataLogDir }: DataDirectories, divergence: Divergence): CodedError {
  for (const directory of [dataDir, dataLogDir]) {
    const kept = keptDirectoryOf(directory);
    rmSync(kept, { recursive: true, force: true });
    fsyncPath(dirname(kept));
  }
  createDataFile(join(dataDir, PENDING_DIVERGENCE_FILE), Buffer.from(JSON.stringify(divergence)));
  fsyncPath(dataDir);
  return new CodedError(
    'ZK_TREE_DIVERGED',
    `the tree of this member differs from that of a quorum (${describeHashes(divergence)}); it starts again, keeps its files in ` +
      `a directory '${DIVERGED_DIRECTORY}' below ${dataDir}, and synchronizes from the leader`,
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
  for (const directory of [dataDir, dataLogDir])
    if (!moveDirectory(directory)) moveFiles(join(directory, VERSION_DIRECTORY));
  renameSync(join(dataDir, PENDING_DIVERGENCE_FILE), join(dataDir, DIVERGENCE_FILE));
  fsyncPath(dataDir);
  if (config.purge) purgeDiverged(config);
  return true;
}

/** @returns false if `version-2` is a mount point, or a link to another place, where the new files belong too. */
function moveDirectory(directory: string): boolean {
  const [files, kept] = [join(directory, VERSION_DIRECTORY), join(directory, DIVERGED_DIRECTORY)];
  if (lstatSync(files, { throwIfNoEntry: false })?.isSymbolicLink() === true) return false;
  createDataSubdirectory(kept);
  const target = join(kept, VERSION_DIRECTORY);
  try {
    if (existsSync(files) && !existsSync(target)) renameSync(files, target);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EBUSY') throw error;
    rmdirSync(kept);
    return false;
  }
  for (const path of [kept, directory]) fsyncPath(path);
  return true;
}

/** Directories stay, such as `lost+found`, which belongs to root. */
function moveFiles(files: string): void {
  const kept = join(files, DIVERGED_DIRECTORY);
  const target = join(kept, VERSION_DIRECTORY);
  for (const path of [kept, target]) createDataSubdirectory(path);
  for (const path of [kept, files]) fsyncPath(path);
  for (const entry of readdirSync(files, { withFileTypes: true })) {
    if (!entry.isDirectory()) renameSync(join(files, entry.name), join(target, entry.name));
  }
  for (const path of [target, files]) fsyncPath(path);
}

/**
 * A member's snapshots and logs may take half of its volume, so a second set would fill it. The newest valid snapshot and its logs still
 * have the whole tree. This comes after the order is completed: a failure ends only this start.
 */
function purgeDiverged({ dataDir, dataLogDir }: DataDirectories): void {
  const diskOf = (directory: string): NodeDisk => NodeDisk.create(join(keptDirectoryOf(directory), VERSION_DIRECTORY));
  const disks = { snapshots: diskOf(dataDir), logs: diskOf(dataLogDir) };
  const newestValid = snapshotFiles(disks.snapshots.list()).findIndex((file) => isReadable(disks.snapshots, file));
  if (newestValid >= 0) runBlocking(purge(disks, newestValid + 1));
}

/** The bad memory that changed the tree may have damaged a snapshot too. */
function isReadable(disk: NodeDisk, snapshot: SnapshotFileName): boolean {
  try {
    readSnapshot(disk, snapshot, gunzip, () => undefined);
    return true;
  } catch (error) {
    if (error instanceof CodedError && error.code === 'ZK_SNAPSHOT_CORRUPT') return false;
    throw error;
  }
}

/** Deletes the files of a divergence after a week. Call it only after the member was rebuilt. @returns the deleted directories. */
export async function expireDiverged({ dataDir, dataLogDir }: DataDirectories, nowMs: number): Promise<string[]> {
  const deleted: string[] = [];
  for (const kept of [dataDir, dataLogDir].map(keptDirectoryOf)) {
    const movedAtMs = statSync(kept, { throwIfNoEntry: false })?.mtimeMs ?? Infinity;
    if (nowMs - movedAtMs < DIVERGED_KEPT_MS) continue;
    await rm(kept, { recursive: true });
    deleted.push(kept);
  }
  return deleted;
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
