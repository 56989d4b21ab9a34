import { setTimeout as delay } from 'node:timers/promises';
import { INITIAL_TIMELINE, type ChangeRejection } from '../../common/change-stream.ts';
import { CodedError } from '../../common/errors.ts';
import { formatZxid } from '../../common/zxid.ts';
import { ChangeFollower, isCaughtUp } from '../timeline/change-follower.ts';
import { formatCursor, type NamedCursor } from '../timeline/cursor.ts';
import { formatPoint, targetUnavailable, type HistoryRange, type HistorySource } from '../timeline/source.ts';
import type { LogEntry } from '../../protocol/transactions.ts';
import { adler32 } from '../../state/storage/formats/adler32.ts';
import { entriesOf } from '../../state/storage/formats/log-records.ts';
import type { MemberStream } from '../archiver/member-stream.ts';

/** Transactions of one timeline, in order. */
export interface Changes {
  readonly timeline: string | undefined;
  readonly entries: readonly LogEntry[];
  /** Present if no later transaction was acknowledged before this time. */
  readonly complete?: { readonly cursor: NamedCursor; readonly untilMs: number } | undefined;
}

const POLL_INTERVAL_MS = 100;

/**
 * The committed transactions of a running ensemble, without end. Once a member has answered, it waits through any outage.
 *
 * @param from Undefined starts at the current position.
 * @param onOutage Called once when no member has answered for the timeout.
 * @throws CodedError ZK_CURSOR_TOO_OLD, ZK_CURSOR_DIVERGED, ZK_CHANGES_UNAVAILABLE
 */
export async function* followEnsemble(
  members: MemberStream,
  from: NamedCursor | undefined,
  signal: AbortSignal,
  onOutage: (failure: CodedError) => void,
): AsyncGenerator<Changes, never> {
  const count = members.addresses.length;
  let follower = new ChangeFollower(count, { timeline: from?.timeline, after: from });
  let [hasAnswer, hasBatch, reportAtMs] = [false, false, performance.now() + members.timeoutMs];
  for (;;) {
    const { member, request } = follower;
    const answer = await members.ask(member, request, signal);
    const step = follower.handle(answer, performance.now());
    hasAnswer ||= answer !== undefined;
    if (step.type === 'batch') {
      const { timeline, last, records, syncedAtMs: untilMs } = step;
      const complete = isCaughtUp(step) ? { cursor: { timeline, ...last }, untilMs } : undefined;
      yield { timeline, entries: entriesOf(records), complete };
      [hasBatch, reportAtMs] = [true, performance.now() + members.timeoutMs];
      if (complete !== undefined) await delay(POLL_INTERVAL_MS, undefined, { signal });
    } else if (step.type === 'wait') {
      const isOverdue = performance.now() > reportAtMs;
      if (members.isRejectedByAll || (isOverdue && !hasAnswer)) throw members.failure;
      if (isOverdue) {
        onOutage(members.failure);
        reportAtMs = Infinity;
      }
      await delay(POLL_INTERVAL_MS, undefined, { signal });
    } else if (step.type !== 'retry') {
      // An archive has a name of its own for an ensemble without a timeline. The checksum then decides.
      const isAlias = !hasBatch && step.timeline === INITIAL_TIMELINE && request.timeline !== INITIAL_TIMELINE;
      if (step.type !== 'otherTimeline' || !isAlias || from?.checksum === undefined) {
        throw cursorError(step, { timeline: request.timeline, zxid: 0, ...request.after });
      }
      follower = new ChangeFollower(count, { timeline: INITIAL_TIMELINE, after: from });
    }
  }
}

function cursorError({ type, timeline, committedZxid }: ChangeRejection, cursor: NamedCursor): CodedError {
  const now = formatCursor({ timeline, zxid: committedZxid });
  if (type === 'tooOld') {
    const remedy = `read them from an archive, or skip to ${now}`;
    return new CodedError(
      'ZK_CURSOR_TOO_OLD',
      `no member has the transactions after ${formatCursor(cursor)}; ${remedy}`,
    );
  }
  const cause =
    type === 'otherTimeline'
      ? `the ensemble is on timeline ${timeline}, after a restore or a recovery`
      : 'the ensemble has no such transaction, or was bootstrapped again';
  const remedy = `read the tree again, and continue at ${now}`;
  return new CodedError('ZK_CURSOR_DIVERGED', `cannot continue after ${formatCursor(cursor)}: ${cause}; ${remedy}`);
}

/**
 * The transactions of an archive or a data directory, to the end of their timeline.
 *
 * @param from Undefined starts with the newest range.
 * @throws CodedError ZK_TARGET_UNAVAILABLE, also at a gap; ZK_CURSOR_DIVERGED; and the errors of the source
 */
export async function* readChanges(source: HistorySource, from: NamedCursor | undefined): AsyncGenerator<Changes> {
  const ranges = await source.ranges();
  const range = await findStart(source, ranges, from);
  const { timeline } = range.from;
  const start = from?.zxid ?? range.from.zxid;
  if (from?.checksum !== undefined && start > range.from.zxid) {
    for await (const entries of source.transactions(start - 1, { ...range.to, zxid: start })) {
      if (entries.every(({ bytes }) => adler32(bytes) === from.checksum)) continue;
      const cause = `${source.location} has another transaction at ${formatZxid(start)}`;
      throw new CodedError('ZK_CURSOR_DIVERGED', `${cause}; use the archive and the timeline of the cursor`);
    }
  }
  for await (const entries of source.transactions(start, range.to)) yield { timeline, entries };
  const next = ranges.find((each) => each.from.timeline === timeline && each.from.zxid > range.to.zxid);
  if (next === undefined) return;
  const what = `the transactions after ${formatZxid(range.to.zxid)}`;
  throw targetUnavailable(source.location, what, `there is a gap; the next valid cursor is ${formatPoint(next.from)}`);
}

async function findStart(
  source: HistorySource,
  ranges: readonly HistoryRange[],
  from: NamedCursor | undefined,
): Promise<HistoryRange> {
  // A member's name for an ensemble without a timeline need not be that of the source.
  const isAlias = from?.timeline === INITIAL_TIMELINE && !ranges.some(({ to }) => to.timeline === INITIAL_TIMELINE);
  const target = from === undefined ? ({ type: 'latest' } as const) : ({ type: 'zxid', zxid: from.zxid } as const);
  const { timeline, zxid } = await source.resolve(target, isAlias ? undefined : from?.timeline);
  const point = { timeline, zxid, timeMs: undefined };
  const range = ranges.findLast(
    (each) => each.to.timeline === timeline && each.from.zxid <= zxid && zxid <= each.to.zxid,
  );
  // A server may have appended to its log since the ranges were read.
  return range ?? { from: (from === undefined && ranges.at(-1)?.from) || point, to: point };
}
