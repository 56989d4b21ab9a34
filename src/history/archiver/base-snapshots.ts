import { setTimeout as delay } from 'node:timers/promises';
import { AdminRejection, type SnapshotDownload } from '../../client/admin-client.ts';
import { INITIAL_TIMELINE } from '../../common/change-stream.ts';
import { CodedError } from '../../common/errors.ts';
import { formatZxid, makeZxid, type Zxid } from '../../common/zxid.ts';
import { longAt, StatOffset, type ZnodeRecord } from '../../state/database/snapshot/snapshot-parser.ts';
import { needsBase } from '../archive/base-schedule.ts';
import { CLOCK_TOLERANCE_MS } from '../archive/clock.ts';
import { baseKey } from '../archive/layout.ts';
import type { SegmentHeader } from '../archive/segment.ts';
import { abortable } from '../streams/abortable.ts';
import { receiveBody } from '../backup/backup.ts';
import { inspectSnapshot, verifyInTransit, type InspectedFile } from '../streams/snapshot-file.ts';
import type { ArchiverContext, TimelineRun } from './timeline-run.ts';
import { localTime, withTimeout } from './timers.ts';

const CHECK_INTERVAL_MS = 100;

/** A member that is rate limited is asked again this soon. */
const RETRY_MS_MAX = 10_000;

/** Stores a base snapshot whenever {@link needsBase} says so. Segments are stored meanwhile. */
export async function keepTakingBases(
  context: ArchiverContext,
  run: TimelineRun,
  intervalMs: number,
  signal: AbortSignal,
): Promise<never> {
  const isNeeded = (): boolean => needsBase(run.catalog, run.archiver, intervalMs);
  const { basePace } = context;
  for (; ; await delay(CHECK_INTERVAL_MS, undefined, { signal })) {
    if (!isNeeded()) continue;
    const attempt = async (): Promise<void> => {
      await delay(basePace.waitMs(performance.now(), intervalMs), undefined, { signal });
      // Another archiver may have taken it.
      await run.reload();
      const { tail } = run.archiver;
      if (tail === undefined || !isNeeded()) return;
      await run.prepare();
      const download = await requestSnapshot(context, run, tail, signal);
      await storeBase(context, run, download, signal).finally(() => basePace.note(performance.now()));
      await run.reload();
    };
    await context.health.retry('base', signal, attempt, RETRY_MS_MAX);
  }
}

/** Starts with the member that returned the last batch. */
async function requestSnapshot(
  { members }: ArchiverContext,
  run: TimelineRun,
  tail: SegmentHeader,
  signal: AbortSignal,
): Promise<SnapshotDownload> {
  const reasons: string[] = [];
  for (const offset of members.addresses.keys()) {
    const member = (run.member + offset) % members.addresses.length;
    try {
      const download = await withTimeout(members.timeoutMs, signal, async (limited) => {
        const client = members.client(member, limited);
        // This brings the member up to the tail, and shows that it has the archive's history.
        const { type } = await client.changes({ timeline: run.ensembleTimeline, after: tail.last });
        if (type !== 'batch' && type !== 'tooOld') throw new Error('it is on another timeline');
        return await client.snapshot(true, true);
      });
      const isUsable = download.timeline === run.ensembleTimeline && Number(download.zxid) >= tail.last.zxid;
      if (isUsable && !Number.isNaN(download.takenAtMs)) return download;
      download.body.destroy();
      throw new Error('its snapshot does not continue the archive');
    } catch (error) {
      signal.throwIfAborted();
      const reason = error instanceof AdminRejection ? error.reason : String(error);
      reasons.push(`${members.addresses[member]}: ${reason}`);
    }
  }
  throw new CodedError('ZK_BACKUP_FAILED', `no member returns a base snapshot for the archive: ${reasons.join('; ')}`);
}

async function storeBase(
  { store, members, clock, logger, counts }: ArchiverContext,
  run: TimelineRun,
  download: SnapshotDownload,
  signal: AbortSignal,
): Promise<void> {
  const [timeline, zxid] = [run.catalog.id, Number(download.zxid)];
  const reading = clock.read(download.takenAtMs, localTime());
  const timeMs = Math.abs(reading.memberAheadMs) <= CLOCK_TOLERANCE_MS ? download.takenAtMs : reading.timeMs;
  const target = store.objects.snapshot(baseKey(timeline, { zxid, timeMs }));
  const { location } = target;
  let unprovedZxid = zxidBeforeDoubtfulGap(run);
  const znode = ({ view, statStart }: ZnodeRecord): void => {
    if (unprovedZxid === undefined) return;
    const czxid = longAt(view, statStart + StatOffset.czxid);
    if (czxid > 0 && czxid <= unprovedZxid) unprovedZxid = undefined;
  };
  const accept = ({ summary }: InspectedFile): void => {
    if (summary.zxid !== zxid) {
      throw new CodedError('ZK_BACKUP_FAILED', `the member sent another snapshot than that of ${formatZxid(zxid)}`);
    }
    if (unprovedZxid === undefined) return;
    run.end ??= 'diverged';
    const message = `the ensemble has no znode from before the gap after ${formatZxid(unprovedZxid)}, so it gets a new timeline`;
    logger.warn(message, { timeline });
    throw new CodedError('ZK_CURSOR_DIVERGED', message);
  };
  try {
    const body = verifyInTransit(receiveBody(download, true, members.timeoutMs), location, accept, { znode });
    const { bytes } = await target.write(abortable(body, signal), (stored) => inspectSnapshot(stored, location));
    counts.bases++;
    counts.bytes += bytes;
    logger.info('stored a base snapshot', { timeline, zxid: formatZxid(zxid), bytes });
  } finally {
    download.body.destroy();
  }
}

/**
 * Members that were bootstrapped again in a later epoch cannot tell a foreign cursor from a purged one. So the first base after a gap must
 * have a znode from before this zxid. Otherwise retention would replace the data of the old ensemble by that of the new one.
 */
function zxidBeforeDoubtfulGap({ ensembleTimeline, catalog: { stretches, bases } }: TimelineRun): Zxid | undefined {
  const based = stretches.findLastIndex(({ after }) => bases.some(({ zxid }) => zxid >= after));
  const hasGap = stretches
    .slice(based + 1)
    .some(({ segments }) => segments.some(({ gapAfter }) => gapAfter !== undefined));
  const zxid = stretches[based]?.last ?? 0;
  // A restored ensemble has an id of its own, and one that has never written has nothing to lose.
  return ensembleTimeline === INITIAL_TIMELINE && hasGap && zxid > makeZxid(1, 0) ? zxid : undefined;
}
