import assert from 'node:assert/strict';
import { test } from 'node:test';
import { needsBase } from './base-schedule.ts';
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
