import type { Zxid } from '../../common/zxid.ts';
import { RecordWalker } from '../../state/storage/formats/log-records.ts';
import { CLOCK_TOLERANCE_MS, type ClockReading } from './clock.ts';

/** Transactions to which the leader's clock gave a wrong time, and the time that counts instead: when the archiver read them. */
export interface Retimed {
  readonly first: Zxid;
  readonly last: Zxid;
  readonly timeMs: number;
}

/** Times that cannot be matched to the transactions up to a zxid. A replay from a base after those transactions is not affected. */
export interface UncertainPeriod {
  readonly zxid: Zxid;
  readonly fromMs: number;
  readonly untilMs: number;
}

/** The times of a range up to some transaction. */
export interface RangeTimes {
  /** The time of its last transaction, and the latest time of any. 0 before the first one. */
  readonly lastTimeMs: number;
  readonly maxTimeMs: number;
  /** No later transaction was acknowledged before this time. */
  readonly completeUntilMs: number;
  readonly uncertain: readonly UncertainPeriod[];
}

export const NO_TIMES: RangeTimes = { lastTimeMs: 0, maxTimeMs: 0, completeUntilMs: 0, uncertain: [] };

/** Every header repeats them, so the oldest ones are joined. */
const UNCERTAIN_PERIODS_MAX = 16;

/** The end of a period that only a base snapshot ends. JSON has no Infinity. */
const OPEN_END_MS = Number.MAX_SAFE_INTEGER;

/** The time by which a restore selects a transaction. */
export function timeOf({ zxid, timeMs }: RecordWalker, retimed: readonly Retimed[]): number {
  return retimed.find(({ first, last }) => first <= zxid && zxid <= last)?.timeMs ?? timeMs;
}

/**
 * Checks the times of a batch. A transaction was committed after the last confirmation, and before the batch was read. One whose time
 * says otherwise is retimed. Where that leaves more than the tolerance open, or where times go back, the period is uncertain.
 *
 * @param lastZxid The end of the batch.
 * @param isCaughtUp Whether nothing else was committed when it was read.
 */
export function dateBatch(
  before: RangeTimes,
  { records, lastZxid, isCaughtUp }: { records: readonly Uint8Array[]; lastZxid: Zxid; isCaughtUp: boolean },
  { timeMs: nowMs, isAgreed }: ClockReading,
): { readonly times: RangeTimes; readonly retimed: readonly Retimed[] } {
  let { lastTimeMs, maxTimeMs, completeUntilMs, uncertain } = before;
  const doubt = (zxid: Zxid, fromMs: number, untilMs: number): void => {
    uncertain = withPeriod(uncertain, { zxid, fromMs, untilMs });
  };
  const latestMs = isAgreed ? nowMs + CLOCK_TOLERANCE_MS : Infinity;
  if (Math.max(lastTimeMs, completeUntilMs) > latestMs) {
    // What was archived is in the future: the clocks were wrong then, or they are now.
    completeUntilMs = Math.min(completeUntilMs, nowMs);
    doubt(lastZxid, completeUntilMs, Math.max(lastTimeMs, before.completeUntilMs));
    lastTimeMs = Math.min(lastTimeMs, nowMs);
  }

  const retimed: { first: Zxid; last: Zxid; timeMs: number }[] = [];
  let run: (typeof retimed)[number] | undefined;
  for (const part of records) {
    for (const record = new RecordWalker(part); record.next();) {
      const { zxid } = record;
      let { timeMs } = record;
      if (timeMs < completeUntilMs - CLOCK_TOLERANCE_MS || timeMs > latestMs) {
        timeMs = Math.max(nowMs, completeUntilMs);
        if (run === undefined) retimed.push((run = { first: zxid, last: zxid, timeMs }));
        run.last = zxid;
        if (!isAgreed) doubt(zxid, completeUntilMs, OPEN_END_MS);
        else if (timeMs - completeUntilMs > CLOCK_TOLERANCE_MS) doubt(zxid, completeUntilMs, timeMs);
      } else {
        run = undefined;
      }
      if (timeMs < lastTimeMs - CLOCK_TOLERANCE_MS) doubt(zxid, completeUntilMs, lastTimeMs);
      lastTimeMs = timeMs;
      maxTimeMs = Math.max(maxTimeMs, timeMs);
    }
  }
  if (isAgreed && isCaughtUp) completeUntilMs = nowMs;
  return { times: { lastTimeMs, maxTimeMs, completeUntilMs, uncertain }, retimed };
}

/** The period that keeps a replay from a base from finding a time, if there is one. */
export function uncertaintyAt({ uncertain }: RangeTimes, baseZxid: Zxid, timeMs: number): UncertainPeriod | undefined {
  return uncertain.find(({ zxid, fromMs, untilMs }) => baseZxid < zxid && fromMs < timeMs && timeMs < untilMs);
}

function withPeriod(periods: readonly UncertainPeriod[], added: UncertainPeriod): readonly UncertainPeriod[] {
  const last = periods.at(-1);
  if (last?.fromMs === added.fromMs) return [...periods.slice(0, -1), join(last, added)];
  const [first, second, ...others] = periods;
  const isFull = first !== undefined && second !== undefined && periods.length >= UNCERTAIN_PERIODS_MAX;
  return isFull ? [join(first, second), ...others, added] : [...periods, added];
}

function join(earlier: UncertainPeriod, later: UncertainPeriod): UncertainPeriod {
  const fromMs = Math.min(earlier.fromMs, later.fromMs);
  return { zxid: later.zxid, fromMs, untilMs: Math.max(earlier.untilMs, later.untilMs) };
}
