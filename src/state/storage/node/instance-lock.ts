import { join } from 'node:path';
import type { DatabaseSync } from 'node:sqlite';
import { CodedError } from '../../../common/errors.ts';

/** The exclusive use of a directory by this process. */
export interface InstanceLock {
  release(): void;
}

/** The name of the lock file in a data directory. */
export const LOCK_FILE = '.zabkeeper.lock';

const SQLITE_READONLY = 8;

/**
 * Locks a data directory, so that no second server uses it.
 *
 * This is an fcntl lock of the kernel, which Node offers only through SQLite. The kernel releases it when the process ends for any reason.
 * A file with a process id would not work, because containers have separate process ids. The lock also works between containers, and
 * between machines if the file system supports it. gVisor and Kata Containers keep it within their sandbox.
 *
 * On a file that this user cannot write, SQLite silently takes a shared lock. That keeps out only those who can write the file. The others
 * go on to `.zabkeeper.lock.1`, and so forth. Replacing the file would be a race, in which each process can lock a file of its own.
 * @throws CodedError ZK_DATA_IN_USE if another process holds the lock, ZK_STORAGE_FAILED if the lock file cannot be written,
 * ZK_NODE_UNSUPPORTED.
 */
export async function lockDirectory(directory: string): Promise<InstanceLock> {
  // There is no other lock, and without one, two processes could write the same log.
  const { DatabaseSync } = await import('node:sqlite').catch((error: unknown) => {
    throw new CodedError(
      'ZK_NODE_UNSUPPORTED',
      `cannot lock ${directory}, because this Node (${process.version}) lacks node:sqlite: use the Node of the image, without --no-experimental-sqlite`,
      { cause: error },
    );
  });
  const databases: DatabaseSync[] = [];
  const release = (): void => databases.forEach((database) => database.close());
  let file = join(directory, LOCK_FILE);
  try {
    for (;;) {
      const database = new DatabaseSync(file);
      databases.push(database);
      // A journal on the disk would leave another file in the data directory.
      database.exec('PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE');
      if (isWritable(database)) return { release };
      file = join(directory, `${LOCK_FILE}.${databases.length}`);
    }
  } catch (error) {
    release();
    if (isBusy(error)) {
      throw new CodedError(
        'ZK_DATA_IN_USE',
        `${directory} is in use by another running server: stop it, or give this one a dataDir of its own`,
        { cause: error },
      );
    }
    throw new CodedError(
      'ZK_STORAGE_FAILED',
      `cannot lock ${file}: ${String(error)}; check that this user can write ${directory}`,
      { cause: error },
    );
  }
}

/** The change is never committed, so it needs no space on the disk. */
function isWritable(database: DatabaseSync): boolean {
  try {
    database.exec('PRAGMA user_version = 1');
    return true;
  } catch (error) {
    if (error instanceof Error && 'errcode' in error && error.errcode === SQLITE_READONLY) return false;
    throw error;
  }
}

/** True for SQLITE_BUSY and SQLITE_LOCKED. */
function isBusy(error: unknown): boolean {
  return error instanceof Error && 'errcode' in error && (error.errcode === 5 || error.errcode === 6);
}
