import { CodedError } from '../common/errors.ts';
import { FIRST_EPOCH_MAX, nextTimelineEpoch } from '../history/new-timeline.ts';
import type { HistorySource } from '../history/source.ts';
import { BackupHistory } from './backup-history.ts';

/*
 * A backup does not change when it is restored, so a second restore would hand out the zxids of the first one again. A mark beside the
 * backup has the highest epoch that a restore has used. It is best effort: the store may be read-only, and the backup may be a copy.
 */

type Warn = (message: string) => void;

/** Ten restores, such as one for each member, stay within the jump that members accept of each other (`EPOCH_JUMP_MAX`). */
const MARK_STEP = 100;

/** A first epoch above every epoch of the source, and of earlier restores of it. */
export async function nextEpochOf(source: HistorySource, warn: Warn): Promise<number> {
  return nextTimelineEpoch(Math.max(await source.lastEpoch(), await readMark(source, warn)));
}

/**
 * Marks a restore, and returns the member's accepted epoch.
 *
 * Members that restore without a common `--epoch` cannot tell a second restore from the second member of the first. So they all keep the
 * first epoch that follows from the backup, and raise only their accepted epoch above the mark. That may differ between members, and the
 * first leader takes an epoch above those of its quorum.
 */
export async function markRestore(
  source: HistorySource,
  firstEpoch: number,
  isEpochGiven: boolean,
  warn: Warn,
): Promise<number> {
  if (!(source instanceof BackupHistory)) return firstEpoch;
  const mark = await readMark(source, warn);
  const epoch = isEpochGiven ? firstEpoch : Math.max(firstEpoch, mark + MARK_STEP);
  if (epoch <= mark) return epoch;
  await source.store.writeRestoreMark(`${epoch}\n`).catch((error: unknown) => {
    if (!(error instanceof CodedError)) throw error;
    warn(
      `this restore is not recorded, so restore this backup again only with --epoch ${nextTimelineEpoch(epoch)} or higher: ${error.message}`,
    );
  });
  return epoch;
}

/** 0 if there is none. */
async function readMark(source: HistorySource, warn: Warn): Promise<number> {
  if (!(source instanceof BackupHistory)) return 0;
  const text = await source.store.readRestoreMark().catch((error: unknown) => {
    if (!(error instanceof CodedError)) throw error;
    warn(`earlier restores of this backup are unknown: ${error.message}`);
  });
  const epoch = Number(text ?? 0);
  if (Number.isInteger(epoch) && epoch >= 0 && epoch <= FIRST_EPOCH_MAX) return epoch;
  warn(`earlier restores of this backup are unknown: the mark beside ${source.location} contains no epoch`);
  return 0;
}
