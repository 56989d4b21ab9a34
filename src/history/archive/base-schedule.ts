import type { Archiver } from './archiver.ts';
import { CLOCK_TOLERANCE_MS } from './clock.ts';
import type { Base } from './layout.ts';
import type { Stretch } from './stretches.ts';

/**
 * Whether the archiver must take a base snapshot now. It must if the newest transactions have none: at the start, after a gap, and after
 * a loss. It must also if the bases are old or in the future, or if a wrong clock has made the times after them uncertain.
 * While no member answers, time does not advance.
 */
export function needsBase(
  { stretches, bases }: { readonly stretches: readonly Pick<Stretch, 'after'>[]; readonly bases: readonly Base[] },
  { reading, times }: Pick<Archiver, 'reading' | 'times'>,
  intervalMs: number,
): boolean {
  const end = stretches.at(-1);
  if (end === undefined || reading === undefined) return false;
  const { timeMs: nowMs, isAgreed } = reading;
  const recent = bases.filter(({ zxid, timeMs }) => zxid >= end.after && nowMs - timeMs < intervalMs);
  if (!isAgreed) return recent.length === 0;
  const uncertainZxid = times.uncertain.findLast(({ untilMs }) => untilMs > nowMs)?.zxid ?? 0;
  return !recent.some(({ zxid, timeMs }) => zxid >= uncertainZxid && timeMs <= nowMs + 2 * CLOCK_TOLERANCE_MS);
}
