import { setTimeout as delay } from 'node:timers/promises';
import { AdminRejection, type SnapshotDownload } from '../../client/admin-client.ts';
import { CodedError } from '../../common/errors.ts';
import { formatZxid } from '../../common/zxid.ts';
import type { TimelineCatalog } from '../archive/catalog.ts';
import { baseKey } from '../archive/layout.ts';
import type { SegmentHeader } from '../archive/segment.ts';
import { abortable } from '../streams/abortable.ts';
import { receiveBody } from '../backup/backup.ts';
import { inspectSnapshot, verifyInTransit } from '../streams/snapshot-file.ts';
import type { ArchiverContext, TimelineRun } from './timeline-run.ts';
import { withTimeout } from './timers.ts';

const CHECK_INTERVAL_MS = 100;

/** A member that is rate limited is asked again this soon. */
const RETRY_MS_MAX = 10_000;

/** After a snapshot could not be stored. Members do not limit the rate of bases, and each costs them work. */
const FAILED_UPLOAD_PAUSES_MS = [0, 10_000, 60_000, 300_000];

/** Stores a base snapshot whenever the current range has none, or only old ones. Segments are stored meanwhile. */
export async function keepTakingBases(
  context: ArchiverContext,
  run: TimelineRun,
  intervalMs: number,
  signal: AbortSignal,
): Promise<never> {
  for (let failedUploads = 0; ; await delay(CHECK_INTERVAL_MS, undefined, { signal })) {
    if (!needsBase(run.catalog, intervalMs)) continue;
    const attempt = async (): Promise<void> => {
      await delay(FAILED_UPLOAD_PAUSES_MS[failedUploads] ?? FAILED_UPLOAD_PAUSES_MS.at(-1), undefined, { signal });
      // Another archiver may have taken it.
      const catalog = await run.reload();
      const { tail } = catalog.end;
      if (tail === undefined || !needsBase(catalog, intervalMs)) return;
      const download = await requestSnapshot(context, run, tail, signal);
      failedUploads++;
      await storeBase(context, download, tail, signal);
      await run.reload();
    };
    await context.health.retry('base', signal, attempt, RETRY_MS_MAX);
    failedUploads = 0;
  }
}

/** Both times are by the clocks of members. While none answers, time does not advance. */
function needsBase({ end: { tail }, bases, marks }: TimelineCatalog, intervalMs: number): boolean {
  if (tail === undefined) return false;
  const nowMs = Math.max(tail.completeUntilMs, marks.at(-1)?.timeMs ?? 0);
  return !bases.some(({ range, timeMs }) => range === tail.range && nowMs - timeMs < intervalMs);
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
  { store, members, logger, counts }: ArchiverContext,
  download: SnapshotDownload,
  { timeline, range }: SegmentHeader,
  signal: AbortSignal,
): Promise<void> {
  const zxid = Number(download.zxid);
  const target = store.objects.snapshot(baseKey(timeline, { range, zxid, timeMs: download.takenAtMs }));
  const { location } = target;
  try {
    const body = verifyInTransit(receiveBody(download, true, members.timeoutMs), location, ({ summary }) => {
      if (summary.zxid === zxid) return;
      throw new CodedError('ZK_BACKUP_FAILED', `the member sent another snapshot than that of ${formatZxid(zxid)}`);
    });
    const { bytes } = await target.write(abortable(body, signal), (stored) => inspectSnapshot(stored, location));
    counts.bases++;
    counts.bytes += bytes;
    logger.info('stored a base snapshot', { timeline, zxid: formatZxid(zxid), bytes });
  } finally {
    download.body.destroy();
  }
}
