import type { ServerId } from '../../../common/types.ts';
import type { LearnerConnection, LearnerStatus } from '../../zab/types.ts';

/** Learners that keep reconnecting must not fill the memory. */
const CONNECTIONS_MAX = 1000;

interface WatchedLearner {
  readonly id: ServerId;
  readonly packets: number | undefined;
  /** When its count of packets was last seen to change, by the monotonic clock. */
  readonly heardAtMs: number;
  readonly isLagging: boolean;
  isConnected: boolean;
}

/** How well a leader has heard a learner. */
export interface LearnerContact {
  readonly id: ServerId;
  readonly isLagging: boolean;
  /** For how long it has sent nothing on the connection. 0 if that is no longer than usual. */
  readonly silentMs: number;
}

/** The connections of a leader's learners since its election, including those that have ended. */
export class LearnerWatch {
  /** Oldest first. */
  readonly #learners = new Map<LearnerConnection, WatchedLearner>();

  clear(): void {
    this.#learners.clear();
  }

  /** @returns the learners that were lost since the last call. */
  update(
    learners: readonly LearnerStatus[],
    packetsFrom: (connection: LearnerConnection) => number | undefined,
    nowMs: number,
  ): ServerId[] {
    const serving = learners.filter((each) => each.serving);
    const lost: ServerId[] = [];
    for (const [connection, learner] of this.#learners) {
      if (serving.some((each) => each.connection === connection)) continue;
      if (learner.isConnected) lost.push(learner.id);
      learner.isConnected = false;
      if (this.#learners.size > CONNECTIONS_MAX) this.#learners.delete(connection);
    }
    for (const { connection, serverId: id, isLagging = false } of serving) {
      const [before, packets] = [this.#learners.get(connection), packetsFrom(connection)];
      const heardAtMs = before !== undefined && before.packets === packets ? before.heardAtMs : nowMs;
      this.#learners.set(connection, { id, packets, heardAtMs, isLagging, isConnected: true });
    }
    return lost;
  }

  /**
   * A frozen learner stays connected until `syncLimit`, so only its silence shows it.
   * @param usualSilenceMs For how long a connected learner may send nothing.
   */
  describe(connection: LearnerConnection, nowMs: number, usualSilenceMs: number): LearnerContact | undefined {
    const learner = this.#learners.get(connection);
    if (learner === undefined) return undefined;
    const { id, isLagging, isConnected, heardAtMs } = learner;
    const silentMs = nowMs - heardAtMs;
    return { id, isLagging, silentMs: isConnected && silentMs <= usualSilenceMs ? 0 : silentMs };
  }
}
