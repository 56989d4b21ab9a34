import { changeV8Flag, flagsOfUser } from './v8-flags.ts';

/**
 * V8's defaults suit web pages, whose code mostly runs once. A member runs the same few hundred functions for its whole life, and a client
 * that waits for each reply calls them too rarely for those defaults.
 */
const THRESHOLDS = {
  'invocation-count-for-maglev': 100,
  'invocation-count-for-turbofan': 600,
  'minimum-invocations-after-ic-update': 100,
};

const INTERVAL_MS = 1000;

/** Heartbeats alone cause some tens of steps in a second. */
const BUSY_STEPS_MIN = 200;

/**
 * Makes V8 optimize a function after fewer calls, from the first busy second on. The compilers need several MiB, which an idle member
 * does not spend. A flag of the user wins.
 *
 * @param stepCount How many steps the member has taken.
 */
export function lowerCompilerThresholdsWhenBusy(stepCount: () => number, change = changeV8Flag): void {
  let before = stepCount();
  const timer = setInterval(() => {
    const steps = stepCount() - before;
    before += steps;
    if (steps < BUSY_STEPS_MIN) return;
    clearInterval(timer);
    const nodeFlags = flagsOfUser().replaceAll('_', '-');
    for (const [name, calls] of Object.entries(THRESHOLDS)) if (!nodeFlags.includes(`--${name}`)) change(name, calls);
  }, INTERVAL_MS).unref();
}
