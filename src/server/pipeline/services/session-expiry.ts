import { formatSessionId } from '../../../common/session-id.ts';
import type { SessionId } from '../../../common/types.ts';
import type { OutstandingChanges } from '../prepare/outstanding-changes.ts';
import type { SessionTracker } from '../sessions/session-tracker.ts';
import type { Step } from '../step.ts';
import type { SyncQueue } from './sync-queue.ts';

/** Sessions closed in one step. The limit keeps a flood of expired sessions from delaying requests and heartbeats. */
const EXPIRED_SESSIONS_PER_STEP_MAX = 500;

/** Expired sessions that one log line names. */
const LOGGED_SESSIONS_MAX = 10;

interface Dependencies {
  readonly sessions: SessionTracker;
  readonly syncs: SyncQueue;
  readonly changes: OutstandingChanges;
  readonly step: Step;
  readonly tickTimeMs: number;
  /** Proposes the end of a session. */
  readonly close: (id: SessionId) => void;
}

/** Decides on the leader when a silent session ends: only after a quorum has had the chance to report its heartbeats. */
export class SessionExpiry {
  readonly #dependencies: Dependencies;
  #lastStepMs: number;
  /** No session expires before this time. Set after this process was suspended: heartbeats that arrived meanwhile are not processed yet. */
  #pausedUntilMs = -Infinity;
  /** A quorum has answered a ping of this time, and has so reported its sessions. Later expiries wait. */
  #heardUntilMs = -Infinity;
  #isAskingQuorum = false;

  constructor(dependencies: Dependencies) {
    this.#dependencies = dependencies;
    this.#lastStepMs = dependencies.step.nowMs;
  }

  /** When {@link advance} has work; Infinity while it waits for the ensemble. */
  get deadlineMs(): number {
    const { sessions, changes } = this.#dependencies;
    if (this.#isAskingQuorum || changes.hasManyEndingSessions) return Infinity;
    return Math.max(sessions.nextDeadlineMs(), this.#pausedUntilMs);
  }

  /** Call this in each step. */
  advance(): void {
    const { sessions, step, tickTimeMs } = this.#dependencies;
    const { nowMs } = step;
    const wasSuspended = nowMs - this.#lastStepMs > tickTimeMs;
    this.#lastStepMs = nowMs;
    // Heartbeats wait in the sockets of this process, and at learners, which report them in reply to the next PING.
    if (wasSuspended) this.#pausedUntilMs = nowMs + tickTimeMs;
    const dueMs = sessions.nextDeadlineMs();
    if (nowMs < this.#pausedUntilMs || dueMs > nowMs || this.#isAskingQuorum) return;
    if (dueMs > this.#heardUntilMs) this.#askQuorum(nowMs);
    else this.#expire();
  }

  #askQuorum(nowMs: number): void {
    this.#isAskingQuorum = true;
    this.#dependencies.syncs.whenConfirmed(() => {
      this.#isAskingQuorum = false;
      this.#heardUntilMs = nowMs;
    });
  }

  #expire(): void {
    const { sessions, changes, step, close } = this.#dependencies;
    const expired: SessionId[] = [];
    while (expired.length < EXPIRED_SESSIONS_PER_STEP_MAX && !changes.hasManyEndingSessions) {
      const [session] = sessions.takeExpired(this.#heardUntilMs, 1);
      if (session === undefined) break;
      expired.push(session.id);
      close(session.id);
    }
    if (expired.length === 0) return;
    step.counts.sessionsExpired += expired.length;
    const named = expired.slice(0, LOGGED_SESSIONS_MAX).map((id) => formatSessionId(id));
    step.log('info', 'sessions expired', { count: expired.length, sessions: named });
  }
}
