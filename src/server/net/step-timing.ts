import type { ClientId } from '../pipeline/client-connection.ts';
import type { MemberInput } from '../pipeline/types.ts';

/** A member is calm after this many steps in a row with at most {@link CALM_INPUTS_MAX} inputs. */
const CALM_STEPS_MIN = 16;
const CALM_INPUTS_MAX = 2;
/** After a pause, all sockets must be read before a step, or the member would take its peers and clients for silent. */
const STEP_GAP_MS_MAX = 5;

/**
 * Decides whether a step waits for the end of the event loop's turn. The wait makes batches. But while one write at a time passes through
 * the member, nothing else arrives, and the wait only costs a tenth of the write's time.
 */
export class StepTiming {
  #calmSteps = 0;
  #lastStepAtMs = -Infinity;
  #lastClient: ClientId | undefined;

  stepped(inputCount: number, nowMs: number): void {
    this.#calmSteps = inputCount > CALM_INPUTS_MAX ? 0 : Math.min(this.#calmSteps + 1, CALM_STEPS_MIN);
    this.#lastStepAtMs = nowMs;
  }

  /** @param input The first input of the next step. */
  mayStepAtOnce(input: MemberInput, nowMs: number): boolean {
    const continuesWork = this.#continuesWork(input);
    return continuesWork && this.#calmSteps === CALM_STEPS_MIN && nowMs - this.#lastStepAtMs < STEP_GAP_MS_MAX;
  }

  #continuesWork(input: MemberInput): boolean {
    const { type } = input;
    if (type !== 'clientFrame')
      return type === 'persisted' || type === 'learnerPacket' || type === 'leaderPacket' || type === 'leaderProposals';
    // The requests of different clients always wait for each other, so that a busy member never seems calm.
    const isSameClient = input.client === this.#lastClient;
    this.#lastClient = input.client;
    return isSameClient;
  }
}
