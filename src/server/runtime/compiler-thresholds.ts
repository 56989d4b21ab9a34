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

/** Makes V8 optimize a function after fewer calls. A flag of the user wins. */
export function lowerCompilerThresholds(): void {
  const nodeFlags = flagsOfUser().replaceAll('_', '-');
  for (const [name, calls] of Object.entries(THRESHOLDS)) {
    if (!nodeFlags.includes(`--${name}`)) changeV8Flag(name, calls);
  }
}
