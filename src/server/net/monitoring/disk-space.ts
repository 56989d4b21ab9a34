import { statfs } from 'node:fs/promises';
import type { VolumeSpace } from '../../../common/admin-api.ts';
import type { ZooConfig } from '../../config/zoo-cfg.ts';
import { createLane } from '../../runtime/thread-pool.ts';

const inLane = createLane();

/** How long a measurement is used before the next one is started. */
const MAX_AGE_MS = 5_000;

/** The free space on the volumes of the data directories. Returns the last measurement, so that no request waits for a slow disk. */
export class DiskSpace {
  readonly #directories: ReadonlySet<string>;
  #refreshedAtMs = -Infinity;
  #fullest: VolumeSpace | undefined;

  constructor({ dataDir, dataLogDir }: ZooConfig) {
    this.#directories = new Set([dataDir, dataLogDir]);
    void this.#refresh();
  }

  /** The volume with the smallest fraction of free space; undefined before the first measurement. */
  get fullest(): VolumeSpace | undefined {
    if (performance.now() - this.#refreshedAtMs > MAX_AGE_MS) void this.#refresh();
    return this.#fullest;
  }

  async #refresh(): Promise<void> {
    this.#refreshedAtMs = performance.now();
    try {
      const spaces = await Promise.all([...this.#directories].map(spaceOf));
      this.#fullest = spaces.toSorted((a, b) => a.freeBytes / a.bytes - b.freeBytes / b.bytes)[0];
    } catch {
      // A disk that cannot be measured has failed, which the storage detects and reports itself.
      this.#fullest = undefined;
    }
  }
}

export async function spaceOf(directory: string): Promise<VolumeSpace> {
  const { bsize, blocks, bavail } = await inLane(() => statfs(directory));
  return { bytes: blocks * bsize, freeBytes: bavail * bsize };
}
