import type { Reconfiguration } from '../../plan/model/result.ts';
import { canonicalJson } from '../../resources/fingerprint.ts';
import type { ReconfigureOutcome } from './reconfigure.ts';

/** After this many unknown outcomes in a row, the status reports them. A few are normal while the leader changes. */
const UNKNOWN_OUTCOMES_MAX = 4;

interface Attempts {
  readonly change: string;
  readonly count: number;
}

/**
 * Counts reconfigurations without an answer, to tell a network that blocks the operator from a single timeout. Whether a reconfiguration
 * was done shows in the version of the configuration; it is not repeated then.
 */
export class ReconfigAttempts {
  readonly #attempts = new Map<string, Attempts>();

  /** Records an outcome. Returns `timedOut` instead of `unknown` after several of these for the same change. */
  recordOutcome(
    ownerUid: string,
    { joining, leaving, version }: Reconfiguration,
    outcome: ReconfigureOutcome,
  ): ReconfigureOutcome {
    const before = this.#attempts.get(ownerUid);
    this.forget(ownerUid);
    if (outcome.result !== 'unknown') return outcome;
    const change = canonicalJson({ joining, leaving, version });
    const count = before?.change === change ? before.count + 1 : 1;
    this.#attempts.set(ownerUid, { change, count });
    return count > UNKNOWN_OUTCOMES_MAX ? { ...outcome, result: 'timedOut' } : outcome;
  }

  /** Forgets a cluster that is gone. */
  forget(ownerUid: string): void {
    this.#attempts.delete(ownerUid);
  }
}
