import { chownSync, existsSync, lstatSync, mkdirSync, readdirSync, renameSync, rmSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { CodedError } from '../common/errors.ts';
import { epochOf, type Zxid } from '../common/zxid.ts';
import { RestoredSnapshotWriter } from '../server/backup/restored-snapshot-writer.ts';
import { encodeEpoch } from '../server/storage/formats/epoch-format.ts';
import { dynamicConfigurationFiles, MEMBER_FILE, snapshotName } from '../server/storage/formats/file-names.ts';
import { LOCK_FILE, lockDirectory } from '../server/storage/node/instance-lock.ts';
import { abortable } from './abortable.ts';
import { diskErrorRemedy, errorCodeOf } from './disk-errors.ts';
import { BufferedFile, fsyncPath, makeDirectoryDurably } from './durable-files.ts';
import { inspectSnapshot, type InspectedFile } from './snapshot-file.ts';
import type { SnapshotStore } from './stores/snapshot-store.ts';

/** Subdirectory of dataDir and dataLogDir in which ZooKeeper keeps snapshots, logs and epochs. */
const VERSION_DIRECTORY = 'version-2';
const FILE_MODE = 0o640;

export interface RestoreResult {
  readonly backup: InspectedFile;
  /** Digest (version 2) of the restored tree: the tree of the backup without its ephemeral znodes. */
  readonly digest: bigint;
}

export interface RestoreOptions {
  /** `dataLogDir` of zoo.cfg, if it differs from `dataDir`. */
  readonly dataLogDir?: string | undefined;
  /** Do nothing if the member has data, instead of failing. Makes a repeated restore harmless, for example in an init container. */
  readonly onlyIfEmpty?: boolean | undefined;
  /** Expected checksum of the backup file, in hexadecimal. */
  readonly sha256?: string | undefined;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Prepares an empty data directory from which a member of a new ensemble starts. Every member needs it before the first of them starts.
 *
 * The directory gets the tree of the backup at the zxid of the backup, without its sessions and ephemeral znodes. It also gets the epochs of
 * that zxid, which mark the data as complete, so that the member may vote with `db.autocreate=false`. The files appear atomically.
 *
 * @returns undefined if `onlyIfEmpty` is set and the member has data, or has had some.
 * @throws CodedError ZK_SNAPSHOT_CORRUPT for a damaged backup, ZK_RESTORE_REJECTED for a directory with data or with the configuration of
 *   another ensemble, ZK_DATA_IN_USE for the directory of a running server, ZK_STORAGE_FAILED for an error of the disk.
 */
export async function restore(
  backup: SnapshotStore,
  dataDir: string,
  options: RestoreOptions,
): Promise<RestoreResult | undefined> {
  try {
    makeDirectoryDurably(dataDir);
    const lock = await lockDirectory(dataDir);
    try {
      return await restoreLocked(backup, dataDir, options);
    } finally {
      lock.release();
    }
  } catch (error) {
    throw isSystemError(error) ? storageFailed(error, dataDir) : error;
  }
}

async function restoreLocked(
  backup: SnapshotStore,
  dataDir: string,
  options: RestoreOptions,
): Promise<RestoreResult | undefined> {
  inheritOwner(join(dataDir, LOCK_FILE));
  if (options.onlyIfEmpty === true && hasHadData(dataDir, options.dataLogDir)) return undefined;
  checkIsEmpty(dataDir, options.dataLogDir);
  const target = join(dataDir, VERSION_DIRECTORY);
  const temporary = `${target}.restoring`;
  rmSync(temporary, { recursive: true, force: true });
  try {
    mkdirSync(temporary, { mode: 0o750 });
    inheritOwner(temporary);
    const result = await writeData(backup, temporary, options);
    fsyncPath(temporary);
    renameSync(temporary, target);
    fsyncPath(dataDir);
    return result;
  } finally {
    rmSync(temporary, { recursive: true, force: true });
  }
}

/**
 * Whether the server of this directory has been a member of an ensemble. If its data were deleted, it must synchronize from the leader: the
 * backup lacks the transactions that it has acknowledged since.
 */
function hasHadData(dataDir: string, dataLogDir: string | undefined): boolean {
  return existsSync(join(dataDir, MEMBER_FILE)) || firstDataFile(dataDir, dataLogDir) !== undefined;
}

/** @throws CodedError ZK_RESTORE_REJECTED */
function checkIsEmpty(dataDir: string, dataLogDir: string | undefined): void {
  const dataFile = firstDataFile(dataDir, dataLogDir);
  if (dataFile !== undefined) {
    throw restoreRefused(
      `${dataFile} belongs to existing data; restore into an empty directory, or delete the data first`,
    );
  }
  // At its start, a server prefers this file to the list of servers in zoo.cfg.
  const [configuration] = dynamicConfigurationFiles(readdirSync(dataDir));
  if (configuration !== undefined) {
    throw restoreRefused(
      `${join(dataDir, configuration.name)} is the configuration of another ensemble; delete it first`,
    );
  }
  const target = join(dataDir, VERSION_DIRECTORY);
  if (lstatSync(target, { throwIfNoEntry: false })?.isSymbolicLink() === true) {
    throw restoreRefused(`${target} is a symbolic link and cannot be replaced atomically; delete the link first`);
  }
}

function firstDataFile(dataDir: string, dataLogDir = dataDir): string | undefined {
  for (const parent of new Set([dataDir, dataLogDir])) {
    const directory = join(parent, VERSION_DIRECTORY);
    const name = existsSync(directory) ? readdirSync(directory)[0] : undefined;
    if (name !== undefined) return join(directory, name);
  }
  return undefined;
}

async function writeData(
  store: SnapshotStore,
  directory: string,
  { sha256, signal }: RestoreOptions,
): Promise<RestoreResult> {
  // The zxid in the final name is known only at the end of the snapshot.
  const partial = join(directory, 'restoring');
  const output = new BufferedFile(partial, FILE_MODE);
  let result: RestoreResult;
  try {
    inheritOwner(partial);
    const writer = new RestoredSnapshotWriter((bytes) => output.write(bytes));
    const backup = await inspectSnapshot(abortable(store.read(), signal), store.location, writer);
    if (sha256 !== undefined && backup.sha256 !== sha256) {
      throw new CodedError(
        'ZK_SNAPSHOT_CORRUPT',
        `${store.location} is undamaged, but not the expected file: its SHA-256 is ${backup.sha256}, not ${sha256}; check the location`,
      );
    }
    result = { backup, digest: writer.end(backup.summary.zxid) };
    output.finish();
  } finally {
    output.close();
  }
  const { zxid } = result.backup.summary;
  renameSync(partial, join(directory, snapshotName(zxid)));
  writeEpochs(directory, zxid);
  return result;
}

function writeEpochs(directory: string, zxid: Zxid): void {
  for (const name of ['acceptedEpoch', 'currentEpoch']) {
    const path = join(directory, name);
    const file = new BufferedFile(path, FILE_MODE);
    try {
      inheritOwner(path);
      file.write(encodeEpoch(epochOf(zxid)));
      file.finish();
    } finally {
      file.close();
    }
  }
}

/** Gives a new file the owner of its directory. An administrator often restores as root, and the server runs as another user. */
function inheritOwner(path: string): void {
  if (process.getuid?.() !== 0) return;
  const { uid, gid } = statSync(dirname(path));
  chownSync(path, uid, gid);
}

function restoreRefused(message: string): CodedError {
  return new CodedError('ZK_RESTORE_REJECTED', message);
}

/** Whether the operating system reported the error. */
function isSystemError(error: unknown): error is NodeJS.ErrnoException {
  return error instanceof Error && 'syscall' in error && !(error instanceof CodedError);
}

function storageFailed(error: NodeJS.ErrnoException, dataDir: string): CodedError {
  const remedy =
    error.code === 'EBUSY'
      ? `a volume is mounted at ${VERSION_DIRECTORY}, which must be replaced; mount it at the data directory`
      : diskErrorRemedy(errorCodeOf(error), 'free space there: a restore needs the uncompressed size of the snapshot');
  return new CodedError('ZK_STORAGE_FAILED', `cannot restore into ${dataDir}: ${error.message}; ${remedy}`, {
    cause: error,
  });
}
