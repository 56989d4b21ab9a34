import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { CodedError } from '../../common/errors.ts';
import { isBeforeTimeline } from '../../common/timeline.ts';
import { formatZxid, type Zxid } from '../../common/zxid.ts';
import { checkFirstEpoch, nextTimelineEpoch } from '../../common/first-epoch.ts';
import type { HistoryPoint } from '../timeline/source.ts';
import { LATEST } from '../timeline/target.ts';
import { VERSION_DIRECTORY } from '../../state/storage/formats/file-names.ts';
import { epochOfData, readEpochOrZero } from '../../state/storage/node/directory-epochs.ts';
import { replaceData, resolveDirectories } from '../../state/storage/node/replacement.ts';
import {
  lastDiscardedEpoch,
  listSetAside,
  LOG_SET_ASIDE_FILE,
  recordDiscardedEpoch,
  setAsideName,
  subdirectories,
  supersede,
  type DataDirectories,
  type SetAside,
} from '../../state/storage/node/set-aside.ts';
import {
  changeDataDirectory,
  checkIsReplaceable,
  hasReachedEpoch,
  historyOf,
  nextSequence,
  rejectVersionDirectories,
  replaceWith,
  restoreRejected,
} from './data-directory.ts';
import { isLogElsewhere, type DirectoryHistory, type DirectoryOptions } from '../sources/directory-history.ts';
import { keepReplacedTenants } from './replaced-tenants.ts';
import type { RestoreResult } from './restore.ts';
import { branchAt, writeEpochs, writeFirstSnapshot } from './timeline-files.ts';

/** What a member could contribute to a recovery. As in an election, the best one has the highest epoch, and then the highest zxid. */
export interface MemberData {
  readonly currentEpoch: number;
  readonly acceptedEpoch: number;
  /** Its last logged transaction. Undefined if it has no data. */
  readonly last: HistoryPoint | undefined;
  readonly nextEpoch: number;
  /** The directories with data that unfinished attempts have set aside. */
  readonly setAside: readonly string[];
}

export interface RecoverOptions extends DirectoryOptions {
  /** The first epoch of the new timeline. */
  readonly epoch: number;
  readonly newTimeline?: string | undefined;
}

/** Reads a member's directories, also while its server runs. */
export async function readMemberData(dataDir: string, options: DirectoryOptions): Promise<MemberData> {
  const directories = resolveDirectories(dataDir, options.logDirectory);
  for (const path of [dataDir, directories.dataLogDir]) requireDirectory(path);
  rejectVersionDirectories(directories);
  const last = await historyOf(directories, options)?.resolve(LATEST);
  const currentEpoch = readEpochOrZero(dataDir, 'currentEpoch') || epochOfData(directories);
  const acceptedEpoch = Math.max(readEpochOrZero(dataDir, 'acceptedEpoch'), epochOfData(directories));
  const nextEpoch = nextTimelineEpoch(lastKnownEpoch(directories));
  const setAside = unfinishedAttempts(dataDir).map((attempt) => join(dataDir, setAsideName(attempt)));
  return { currentEpoch, acceptedEpoch, last, nextEpoch, setAside };
}

/** Includes the timelines that `reinstate` has discarded. Of those, version 0.4 left only the names of the data that is set aside. */
function lastKnownEpoch(directories: DataDirectories): number {
  const { dataDir } = directories;
  return Math.max(
    epochOfData(directories),
    readEpochOrZero(dataDir, 'acceptedEpoch'),
    readEpochOrZero(dataDir, 'timelineEpoch'),
    lastDiscardedEpoch(dataDir),
    ...listSetAside(dataDir).map(({ epoch }) => epoch),
  );
}

/**
 * Starts a new timeline from the survivor's own files, which are set aside unchanged.
 *
 * @param zxid The last logged zxid that the administrator has confirmed. After an unfinished attempt, it may be that of the data before.
 * @returns undefined if the member is in that timeline already.
 * @throws CodedError ZK_RESTORE_REJECTED if the member has another zxid.
 */
export async function recoverSurvivor(
  dataDir: string,
  zxid: Zxid,
  options: RecoverOptions,
): Promise<RestoreResult | undefined> {
  const { epoch } = options;
  checkFirstEpoch(epoch, zxid);
  return await changeDataDirectory('recover', dataDir, options.logDirectory, async (directories) => {
    if (hasReachedEpoch(directories, epoch)) return undefined;
    const { source, point } = await findConfirmedData(directories, zxid, options);
    const timeline = branchAt(point, epoch, options.newTimeline);
    return await replaceWith(directories, options, async (directory) => {
      const started = await writeFirstSnapshot(directory, source, point, timeline);
      writeEpochs(directory, { acceptedEpoch: epoch, currentEpoch: epoch });
      return { ...started, point };
    });
  });
}

/**
 * Sets the data of another member than the survivor aside. It then votes like a member that has received nothing yet, but only for a
 * server that has the new timeline. So it forms a quorum with the survivor, and never with other empty members alone.
 *
 * @returns the directory with the old data; undefined if the member is in that timeline already.
 */
export async function recoverEmpty(
  dataDir: string,
  options: RecoverOptions & { readonly keepsTenants?: boolean },
): Promise<string | undefined> {
  const { epoch } = options;
  checkFirstEpoch(epoch, 0);
  return await changeDataDirectory('recover', dataDir, options.logDirectory, async (directories) => {
    if (hasReachedEpoch(directories, epoch)) return undefined;
    // The member could not start with its old log and no snapshot.
    if (directories.dataLogDir === dataDir && isLogElsewhere(join(dataDir, VERSION_DIRECTORY)))
      throw restoreRejected(`the log of ${dataDir} is in another directory; name it with --data-log-dir`);
    const { setAside } = await replaceWith(directories, options, async (directory) => {
      if (options.keepsTenants === true) await keepReplacedTenants(directories, directory);
      writeEpochs(directory, { acceptedEpoch: 0, currentEpoch: 0, timelineEpoch: epoch });
      return {};
    });
    return setAside;
  });
}

/**
 * Undoes the restores and recoveries up to an epoch after which the member has not served: puts back the data from before the first one.
 *
 * @param force Puts back the data from before this epoch instead, even if the member has served since. The present data is set aside.
 * @returns the directory that the data came from; undefined if there is nothing to undo.
 * @throws CodedError ZK_RESTORE_REJECTED if the member stays in the new timeline, and ZK_STORAGE_MISSING, so that a mistyped path is not
 *   taken for a member with nothing to put back.
 */
export async function reinstate(
  dataDir: string,
  dataLogDir: string | undefined,
  epoch: number,
  { force = false }: { readonly force?: boolean | undefined } = {},
): Promise<string | undefined> {
  requireDirectory(dataDir);
  return await changeDataDirectory('reinstate the data of', dataDir, dataLogDir, (directories) => {
    const first = force ? dataBefore(directories, epoch) : firstUnserved(directories, epoch);
    if (first === undefined) return undefined;
    const incoming = setAsideName(first);
    const affected = directoriesToReinstate(directories, first);
    checkIsReplaceable(affected);
    recordDiscardedEpoch(dataDir, lastKnownEpoch(directories));
    for (const attempt of unfinishedAttempts(dataDir))
      if (attempt.sequence > first.sequence) supersede(dataDir, attempt);
    replaceData(affected, incoming, setAsideName({ sequence: nextSequence(dataDir), epoch, isSuperseded: true }));
    return join(dataDir, incoming);
  });
}

/** The newest data from before an epoch. Undefined if the member has not reached that epoch. */
function dataBefore(directories: DataDirectories, epoch: number): SetAside | undefined {
  if (!hasReachedEpoch(directories, epoch)) return undefined;
  // What an earlier reinstate has discarded has the same epoch in its name, but is of the new timeline.
  const found = listSetAside(directories.dataDir).findLast(
    (one) => one.epoch >= epoch && !hasReachedEpoch(subdirectories(directories, setAsideName(one)), epoch),
  );
  if (found !== undefined) return found;
  throw restoreRejected(
    `${directories.dataDir} has reached epoch ${epoch}, and no older data is set aside there; move the files of this member to another place, or restore a backup`,
  );
}

function firstUnserved(directories: DataDirectories, epoch: number): SetAside | undefined {
  const { dataDir } = directories;
  const [first, ...later] = unfinishedAttempts(dataDir);
  if (first === undefined || first.epoch > epoch) {
    if (dataBefore(directories, epoch)?.isSuperseded !== true) return undefined;
    throw restoreRejected(
      `${dataDir} has served the timeline of epoch ${epoch}; to discard what clients have written since, use --force on every member`,
    );
  }
  const newest = later.at(-1) ?? first;
  if (newest.epoch <= epoch) return first;
  throw restoreRejected(`${dataDir} was replaced again for epoch ${newest.epoch}; to undo that too, use this --epoch`);
}

/** The snapshots must come back together with their log, whether or not the attempt was told its directory. */
function directoriesToReinstate(directories: DataDirectories, attempt: SetAside): DataDirectories {
  const { dataDir, dataLogDir } = directories;
  const setAside = join(dataDir, setAsideName(attempt));
  if (!existsSync(join(setAside, LOG_SET_ASIDE_FILE))) {
    const hasOldLog = isBeforeTimeline(epochOfData({ dataDir: dataLogDir, dataLogDir }), attempt.epoch);
    return hasOldLog ? { dataDir, dataLogDir: dataDir } : directories;
  }
  if (dataLogDir === dataDir)
    throw restoreRejected(`the log of ${setAside} is in another directory; name it with --data-log-dir`);
  const log = subdirectories(directories, setAsideName(attempt)).dataLogDir;
  if (existsSync(log)) return directories;
  throw restoreRejected(
    `the log of ${setAside} is not in ${log}; check --data-log-dir, or, if the log is lost, move the files of this member to another place`,
  );
}

async function findConfirmedData(
  directories: DataDirectories,
  zxid: Zxid,
  options: DirectoryOptions,
): Promise<{ readonly source: DirectoryHistory; readonly point: HistoryPoint }> {
  const [first] = unfinishedAttempts(directories.dataDir);
  const candidates = first ? [subdirectories(directories, setAsideName(first)), directories] : [directories];
  const found: string[] = [];
  for (const candidate of candidates) {
    const source = historyOf(candidate, options);
    const point = await source?.resolve(LATEST);
    if (source !== undefined && point?.zxid === zxid) return { source, point };
    found.push(`${candidate.dataDir} ${point ? `ends at ${formatZxid(point.zxid)}` : 'has no data'}`);
  }
  throw restoreRejected(
    `the survivor's last zxid is not ${formatZxid(zxid)}: ${found.join(', and ')}; compare the members again, and confirm the new zxid`,
  );
}

function unfinishedAttempts(dataDir: string): SetAside[] {
  return listSetAside(dataDir).filter(({ isSuperseded }) => !isSuperseded);
}

function requireDirectory(path: string): void {
  if (!existsSync(path)) throw new CodedError('ZK_STORAGE_MISSING', `${path} does not exist; check the path`);
}
