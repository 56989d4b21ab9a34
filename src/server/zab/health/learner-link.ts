import type { HealthLimits } from './health.ts';
import { StallMeter } from './stall-meter.ts';

/** The score rises if a learner stalls for more than a third of the time. */
const DRAIN_RATE = 1 / 2;

/** What a leader knows of the health of one serving learner. */
export class LearnerLink {
  readonly stalls: StallMeter;
  /** Whether it is silent or late while a quorum is punctual. */
  isLagging = false;
  /** Whether the leader tells it to shed its clients. One pause is no reason for that, however long. */
  mustShed = false;
  /** When it last voted for another leader. Its connection may take seconds longer to end. */
  leftAtMs = Number.NEGATIVE_INFINITY;

  /** @param previous Of the learner's previous connection. A learner that reconnects because of stalls must not look punctual. */
  constructor(limits: HealthLimits, previous: LearnerLink | undefined, nowMs: number) {
    this.stalls = previous?.stalls ?? new StallMeter(limits, DRAIN_RATE, 0, nowMs);
    this.stalls.noteReply(nowMs);
  }
}
