import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CodedError } from '../../common/errors.ts';
import { FIRST_EPOCH_MAX, nextTimelineEpoch } from '../../common/first-epoch.ts';
import type { HistorySource } from '../timeline/source.ts';

/*
 * A backup or an archive does not change when it is restored, so a second restore would hand out the zxids of the first one again. A mark beside the
 * data has the highest epoch that a restore has used. It is best effort: the store may be read-only, and the backup may be a copy.
 */

/** The stored text is the epoch, followed by the ids, separated by spaces. */
interface Mark {
  readonly epoch: number;
  /** The servers that have been given this epoch. */
  readonly serverIds: readonly number[];
}

const NO_MARK: Mark = { epoch: 0, serverIds: [] };

type Warn = (message: string) => void;

/** Ten restores, such as one for each member, stay within the jump that members accept of each other (`EPOCH_JUMP_MAX`). */
const MARK_STEP = 100;

/** A first epoch above every epoch of the source, and of earlier restores of it. */
export async function nextEpochOf(source: HistorySource, warn: Warn): Promise<number> {
  return nextTimelineEpoch(Math.max(await source.lastEpoch(), (await readMark(source, warn)).epoch));
}

/** Only a warning: a member that is restored late finds the epochs that the others of its own restore have used. */
export async function warnOfUsedEpoch(source: HistorySource, epoch: number, warn: Warn): Promise<void> {
  // markRestore() reports a mark that cannot be read.
  const [lastEpoch, mark] = [await source.lastEpoch(), await readMark(source, () => undefined)];
  if (epoch > lastEpoch && epoch >= mark.epoch) return;
  const used = Math.max(lastEpoch, mark.epoch);
  warn(
    `${source.location} already knows of epoch ${used}, so zxids from epoch ${epoch} on can repeat or go back; ` +
      `unless this member joins that earlier restore, restore all members with --epoch ${nextTimelineEpoch(used)}`,
  );
}

/**
 * Marks a restore, and returns the member's accepted epoch.
 *
 * Members that restore without a common `--epoch` all keep the first epoch that follows from the backup, and raise only their accepted
 * epoch above the mark. The first leader takes an epoch above those of its quorum. A server of Apache ZooKeeper that comes later with a
 * higher one stays out, so members that have a `myid` share the epoch: only an id that repeats begins another restore.
 */
export async function markRestore(
  source: HistorySource,
  {
    dataDir,
    firstEpoch,
    isEpochGiven,
  }: { readonly dataDir: string; readonly firstEpoch: number; readonly isEpochGiven: boolean },
  warn: Warn,
): Promise<number> {
  if (source.restoreMarks === undefined) return firstEpoch;
  const mark = await readMark(source, warn);
  const ids = isEpochGiven ? [] : serverIdsIn(dataDir);
  const isSameRestore = mark.serverIds.length > 0 && ids.some((id) => !mark.serverIds.includes(id));
  const epoch = isEpochGiven ? firstEpoch : Math.max(firstEpoch, mark.epoch + (isSameRestore ? 0 : MARK_STEP));
  if (isEpochGiven && epoch <= mark.epoch) return epoch;
  const text = [epoch, ...(isSameRestore ? mark.serverIds : []), ...ids].join(' ');
  await source.restoreMarks.writeRestoreMark(`${text}\n`).catch((error: unknown) => {
    if (!(error instanceof CodedError)) throw error;
    warn(
      `this restore is not recorded, so restore from there again only with --epoch ${nextTimelineEpoch(epoch)} or higher: ${error.message}`,
    );
  });
  return epoch;
}

/** The id in `myid`, if the directory has that file. */
function serverIdsIn(dataDir: string): number[] {
  const file = join(dataDir, 'myid');
  return existsSync(file) ? [Number.parseInt(readFileSync(file, 'utf8'), 10)].filter(Number.isInteger) : [];
}

async function readMark(source: HistorySource, warn: Warn): Promise<Mark> {
  if (source.restoreMarks === undefined) return NO_MARK;
  const text = await source.restoreMarks.readRestoreMark().catch((error: unknown) => {
    if (!(error instanceof CodedError)) throw error;
    warn(`earlier restores from this source are unknown: ${error.message}`);
  });
  const [epoch = 0, ...serverIds] = (text ?? '0').trim().split(' ').map(Number);
  if (Number.isInteger(epoch) && epoch >= 0 && epoch <= FIRST_EPOCH_MAX) return { epoch, serverIds };
  warn(`earlier restores from this source are unknown: the mark beside ${source.location} contains no epoch`);
  return NO_MARK;
}
