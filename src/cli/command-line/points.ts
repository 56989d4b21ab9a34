import { formatTarget, parseTarget, type Target } from '../../history/timeline/target.ts';

/**
 * Reads a point in the past with the clock and the time zone of this machine. Every command uses it.
 * @throws CodedError ZK_CLI_ARGUMENTS
 */
export function parsePoint(text: string): Target {
  const offsetMsAt = (timeMs: number): number => -60_000 * new Date(timeMs).getTimezoneOffset();
  return parseTarget(text, { nowMs: Date.now(), offsetMsAt });
}

/** A point in a form that means the same at any later time, in any pod, and in a manifest. */
export function fixedPoint(text: string): string {
  return formatTarget(parsePoint(text));
}
