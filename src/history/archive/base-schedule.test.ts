import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BasePace, needsBase } from './base-schedule.ts';
import { NO_TIMES, type UncertainPeriod } from './dating.ts';

const DAY_MS = 86_400_000;

/** On day 100, with one stretch from zxid 10 on, and one base. */
function needs(zxid: number, day: number, uncertain: readonly UncertainPeriod[] = []): boolean {
  const reading = { timeMs: 100 * DAY_MS, isAgreed: true, memberAheadMs: 0, archiverAheadMs: 0 };
  const catalog = { stretches: [{ after: 10 }], bases: [{ zxid, timeMs: day * DAY_MS }] };
  return needsBase(catalog, { reading, times: { ...NO_TIMES, uncertain } }, DAY_MS);
}

test('a base is due if the newest one is old, in the future, before a hole, or before uncertain times', () => {
  assert.deepEqual([needs(10, 99.5), needs(10, 99), needs(10, 130), needs(9, 99.5)], [false, true, true, true]);
  const uncertain = [{ zxid: 12, fromMs: 99.9 * DAY_MS, untilMs: 130 * DAY_MS }];
  assert.deepEqual([needs(11, 99.5, uncertain), needs(12, 99.95, uncertain)], [true, false]);
});

test('bases that are always due slow down to one in five minutes, or to their interval, until an hour has passed', () => {
  const pace = new BasePace();
  let nowMs = 0;
  const take = (intervalMs: number): number => {
    const waitMs = pace.waitMs(nowMs, intervalMs);
    pace.note((nowMs += waitMs));
    return waitMs / 1000;
  };
  const waits = Array.from({ length: 50 }, () => take(DAY_MS));
  assert.deepEqual(waits, [0, 0, 0, 10, 60, ...Array.from({ length: 45 }, () => 300)]);
  assert.equal(take(3000), 3);
  nowMs += 3_600_000;
  assert.deepEqual([take(DAY_MS), take(DAY_MS)], [0, 0]);
});
