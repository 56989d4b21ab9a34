import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ArchiveClock } from './clock.ts';

const DAY_MS = 86_400_000;

/** How far the agreed time is ahead at each of these minutes; undefined if there is none. */
function errors(...samples: readonly (readonly [minute: number, memberMs: number, archiverMs: number])[]): unknown[] {
  const clock = new ArchiveClock();
  return samples.map(([minute, memberMs, archiverMs]) => {
    const nowMs = 100 * DAY_MS + minute * 60_000;
    const { timeMs, isAgreed } = clock.read(nowMs + memberMs, {
      wallMs: nowMs + archiverMs,
      monotonicMs: minute * 60_000,
    });
    return isAgreed ? timeMs - nowMs : undefined;
  });
}

test('one clock that jumps is outvoted, but not for ever', () => {
  assert.deepEqual(errors([0, 0, 0], [1, DAY_MS, 0], [2, 0, -DAY_MS], [20, DAY_MS, 0], [21, 0, 0]), [
    0,
    0,
    0,
    undefined,
    0,
  ]);
});

test('clocks that differ from the start give no time', () => {
  assert.deepEqual(errors([0, 0, 8 * DAY_MS], [60, 0, 8 * DAY_MS], [61, 3000, 0]), [undefined, undefined, 0]);
});

test('a jump of both clocks counts only when it has lasted', () => {
  assert.deepEqual(errors([0, 0, 0], [1, DAY_MS, DAY_MS], [2, 0, 0], [20, DAY_MS, DAY_MS]), [0, undefined, 0, DAY_MS]);
});
