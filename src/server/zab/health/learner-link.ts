import { Fifo } from '../../../common/fifo.ts';
import type { HealthLimits } from './health.ts';
import { StallMeter } from './stall-meter.ts';

/** The score rises if a learner stalls for more than a third of the time. */
const DRAIN_RATE = 1 / 2;

/** What a leader knows of the health of one serving learner. */
export class LearnerLink {
  readonly stalls: StallMeter;
  /** Whether the leader tells it to shed its clients. */
  isLagging = false;
  /** When the leader sent the newest heartbeat that it has answered. The learner still followed this leader after that time. */
  confirmedAtMs: number;
  readonly #heartbeats = new Fifo<{ readonly ping: number; readonly sentAtMs: number }>();

  /** @param previous Of the learner's previous connection. A learner that reconnects because of stalls must not look punctual. */
  constructor(limits: HealthLimits, previous: LearnerLink | undefined, nowMs: number) {
    this.stalls = previous?.stalls ?? new StallMeter(limits, DRAIN_RATE, 0, nowMs);
    this.stalls.noteReply(nowMs);
    this.confirmedAtMs = nowMs;
  }

  /** @param ping Its number among all pings to this learner, which are answered in order. */
  noteHeartbeat(ping: number, sentAtMs: number): void {
    this.#heartbeats.push({ ping, sentAtMs });
  }

  noteAnswer(ping: number): void {
    const heartbeat = this.#heartbeats.peek();
    if (heartbeat === undefined || heartbeat.ping > ping) return;
    this.#heartbeats.shift();
    this.confirmedAtMs = heartbeat.sentAtMs;
  }
}
