import type { Stats } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { CodedError } from '../../../common/errors.ts';
import type { Zxid } from '../../../common/zxid.ts';
import { snapshotFiles, VERSION_DIRECTORY } from '../../../state/storage/formats/file-names.ts';
import type { ZooConfig } from '../../config/zoo-cfg.ts';
import { inDataLane } from '../../runtime/thread-pool.ts';

// What the admin commands tell about snapshots and logs. Even a cached directory cannot always be listed while its disk hangs.

/** For one call. A whole listing can take longer, if a busy server never purges its files. */
const CALL_TIMEOUT_MS = 5_000;

type Listing = ReadonlyMap<string, Stats>;

/** By directory. Requests share a listing until it ends, so they cannot pile up, and fail at once after it has timed out. */
const runningListings = new Map<string, Promise<Listing>>();

/** The total size of the files in each data directory. */
export interface DataSizes {
  readonly dataDirBytes: number;
  readonly dataLogDirBytes: number;
}

/**
 * A directory that is missing or unreadable counts as empty.
 * @throws CodedError ZK_STORAGE_FAILED if a disk hangs.
 */
export async function dataSizes(config: Pick<ZooConfig, 'dataDir' | 'dataLogDir'>): Promise<DataSizes> {
  const dataDirBytes = await bytesIn(config.dataDir);
  const dataLogDirBytes = config.dataLogDir === config.dataDir ? dataDirBytes : await bytesIn(config.dataLogDir);
  return { dataDirBytes, dataLogDirBytes };
}

/** The newest snapshot on disk; undefined if there is none. @throws CodedError ZK_STORAGE_FAILED if the disk hangs. */
export async function newestSnapshot(
  dataDir: string,
): Promise<{ readonly zxid: Zxid; readonly savedAtSeconds: number } | undefined> {
  const files = await sharedListing(dataDir);
  const [newest] = snapshotFiles([...files.keys()]);
  const file = newest && files.get(newest.name);
  return newest && file && { zxid: newest.zxid, savedAtSeconds: Math.floor(file.mtimeMs / 1000) };
}

async function bytesIn(dataDir: string): Promise<number> {
  try {
    return (await sharedListing(dataDir)).values().reduce((sum, { size }) => sum + size, 0);
  } catch (error) {
    if (error instanceof CodedError) throw error;
    return 0;
  }
}

function sharedListing(dataDir: string): Promise<Listing> {
  const directory = join(dataDir, VERSION_DIRECTORY);
  const running = runningListings.get(directory);
  if (running !== undefined) return running;
  const { promise, resolve, reject } = Promise.withResolvers<Listing>();
  const timer = setTimeout(() => {
    const message = `cannot list ${directory}, because a disk has not answered for ${CALL_TIMEOUT_MS} ms: check this server's disks`;
    reject(new CodedError('ZK_STORAGE_FAILED', message));
  }, CALL_TIMEOUT_MS).unref();
  runningListings.set(directory, promise);
  inDataLane(() => list(directory, () => timer.refresh()))
    .finally(() => {
      clearTimeout(timer);
      runningListings.delete(directory);
    })
    .then(resolve, reject);
  return promise;
}

async function list(directory: string, onProgress: () => void): Promise<Listing> {
  const files = new Map<string, Stats>();
  for (const name of await readdir(directory)) {
    onProgress();
    try {
      files.set(name, await stat(join(directory, name)));
    } catch (error) {
      // The file may have been purged since the directory was read.
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    }
  }
  return files;
}
