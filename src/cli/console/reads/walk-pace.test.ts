import assert from 'node:assert/strict';
import { test } from 'node:test';
import { WalkPace } from './walk-pace.ts';

/** The rest after a second request, which took longer than the first one. */
function restMs(activeMs: number, idleMs: number) {
  const pace = new WalkPace();
  pace.restMsAfter(1, { activeMs: 5000, idleMs: 5000 });
  return Math.round(pace.restMsAfter(4, { activeMs: 5000 + activeMs, idleMs: 5000 + idleMs }));
}

test('a walk rests longer the busier the member reports to be, and at most for a second', () => {
  assert.deepEqual([restMs(0.1, 100), restMs(50, 50), restMs(80, 20), restMs(100, 0)], [32, 256, 1000, 1000]);
});

test('without a report, or after a restart of the member, a slow answer means that it is busy', () => {
  const pace = new WalkPace();
  assert.deepEqual([pace.restMsAfter(1, undefined), pace.restMsAfter(4, undefined)], [10, 176]);
  assert.equal(restMs(-4000, -4000), 176);
});
