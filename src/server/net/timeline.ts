import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { TIMELINE_EPOCH_VARIABLE } from '../../common/environment-variables.ts';
import { CodedError } from '../../common/errors.ts';
import { isBeforeTimeline, SET_ASIDE_KEPT_MS } from '../../common/timeline.ts';
import type { Logger } from '../../common/types.ts';
import type { ZooConfig } from '../config/zoo-cfg.ts';
import { DIVERGENCE_FILE } from '../../state/storage/formats/file-names.ts';
import { awaitedTimelineEpoch, epochOfData } from '../../state/storage/node/directory-epochs.ts';
import { lockDirectory } from '../../state/storage/node/instance-lock.ts';
import {
  finishReplacement,
  hasUnfinishedReplacement,
  resolveDirectories,
} from '../../state/storage/node/replacement.ts';
import { listSetAside, purgeSuperseded, supersede } from '../../state/storage/node/set-aside.ts';
import { expireDiverged } from './divergence.ts';

const HOUR_MS = 3_600_000;

/**
 * Completes an interrupted restore or recovery, and checks that the data belongs to the ensemble's timeline.
 *
 * @param timelineEpoch From {@link TIMELINE_EPOCH_VARIABLE}.
 * @returns the first epoch of the timeline, as far as it is known without the tree.
 * @throws CodedError ZK_TIMELINE_MISMATCH, ZK_REPLACEMENT_UNFINISHED
 */
export async function prepareTimeline({ dataDir, dataLogDir }: ZooConfig, timelineEpoch: number): Promise<number> {
  if (hasUnfinishedReplacement(dataDir)) {
    const lock = await lockDirectory(dataDir);
    try {
      finishReplacement(resolveDirectories(dataDir, dataLogDir));
    } finally {
      lock.release();
    }
  }
  const epoch = timelineEpoch === 0 ? 0 : epochOfData({ dataDir, dataLogDir });
  if (!isBeforeTimeline(epoch, timelineEpoch)) return Math.max(timelineEpoch, awaitedTimelineEpoch(dataDir));
  throw new CodedError(
    'ZK_TIMELINE_MISMATCH',
    `the data in ${dataDir} has epoch ${epoch}, from before the restore or recovery that began epoch ${timelineEpoch} ` +
      `(${TIMELINE_EPOCH_VARIABLE}); move the files of this member to another place, and it synchronizes from the leader`,
  );
}

/** What a server does with the data that a restore, a recovery or a divergence has set aside. */
export class SetAsideKeeper {
  readonly #config: ZooConfig;
  readonly #logger: Logger;
  #timer: NodeJS.Timeout | undefined;

  constructor(config: ZooConfig, logger: Logger) {
    this.#config = config;
    this.#logger = logger;
  }

  /** Call it before the first reply to a client. From then on `zabctl reinstate` brings the old data back only with `--force`. */
  serving(epoch: number): void {
    const { dataDir, purge } = this.#config;
    const replaced = listSetAside(dataDir);
    for (const setAside of replaced) if (setAside.epoch <= epoch) supersede(dataDir, setAside);
    const hasSetAside = replaced.length > 0 || existsSync(join(dataDir, DIVERGENCE_FILE));
    if (!purge || !hasSetAside || this.#timer !== undefined) return;
    this.#timer = setInterval(() => void this.#purge(), HOUR_MS).unref();
    void this.#purge();
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  async #purge(): Promise<void> {
    const { dataDir, dataLogDir } = this.#config;
    try {
      const directories = resolveDirectories(dataDir, dataLogDir);
      const purged = await purgeSuperseded(directories, Date.now() - SET_ASIDE_KEPT_MS);
      purged.push(...(await expireDiverged(directories, Date.now())));
      for (const directory of purged) this.#logger.info('deleted data that was set aside', { directory });
    } catch (error) {
      this.#logger.warn('cannot delete data that was set aside', { reason: String(error) });
    }
  }
}
