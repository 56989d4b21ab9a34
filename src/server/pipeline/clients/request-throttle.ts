import { OpCode } from '../../../protocol/opcodes.ts';
import type { Step } from '../step.ts';
import { readRequestType, type Client, type DeferredFrame } from './client.ts';
import type { LimitLog } from './limit-log.ts';
import { requestKind } from '../request-types.ts';
import type { RequestThrottleConfig } from './throttle-config.ts';

/** Counts the requests that wait for their reply. */
interface RequestCounter {
  readonly outstanding: number;
}

const NEVER_TOO_LATE: ReadonlySet<number> = new Set([
  OpCode.ping,
  OpCode.closeSession,
  OpCode.setWatches,
  OpCode.setWatches2,
]);

const UNLIMITED: RequestThrottleConfig = {
  outstandingMax: Infinity,
  stallTimeMs: Infinity,
  dropsDisconnected: true,
  dropsOverdue: false,
  waitMaxMs: Infinity,
};

/**
 * Decides which requests have to wait because too many are outstanding. {@link ClientBackpressure} keeps their frames.
 */
export class RequestThrottle {
  readonly config: RequestThrottleConfig;
  readonly #order: RequestCounter;
  readonly #step: Step;
  readonly #limitLog: LimitLog;
  readonly #waiting = new Set<Client>();
  #nextCheckMs = Infinity;

  constructor(config: RequestThrottleConfig | undefined, order: RequestCounter, step: Step, limitLog: LimitLog) {
    this.config = config ?? UNLIMITED;
    this.#order = order;
    this.#step = step;
    this.#limitLog = limitLog;
  }

  /** The clients with waiting requests. Those that have waited longest come first. */
  get waiting(): ReadonlySet<Client> {
    return this.#waiting;
  }

  get isFull(): boolean {
    return this.#order.outstanding >= this.config.outstandingMax;
  }

  /** Whether a request has to wait. Requests that can be answered at once never do, so heartbeats are not delayed. */
  mustWait(client: Client, frame: Uint8Array): boolean {
    if (!this.isFull || client.phase !== 'open') return false;
    const kind = requestKind(readRequestType(frame));
    return kind === 'write' || kind === 'sync' || (kind === 'read' && client.pendingRequests.length > 0);
  }

  /** Lets the client wait for its turn, behind those that wait already. */
  add(client: Client): void {
    const { dropsOverdue, outstandingMax, stallTimeMs } = this.config;
    if (this.#waiting.size === 0 && dropsOverdue) this.#nextCheckMs = this.#step.nowMs + stallTimeMs;
    this.#waiting.add(client);
    this.#step.counts.requestsDelayed++;
    this.#limitLog.report('requestThrottleLimit', 'requests wait because too many are outstanding', { outstandingMax });
  }

  remove(client: Client): void {
    if (this.#waiting.delete(client) && this.#waiting.size === 0) this.#nextCheckMs = Infinity;
  }

  /** When {@link overdueClients} must be called next. */
  get nextCheckMs(): number {
    return this.#nextCheckMs;
  }

  /** Returns the clients whose oldest waiting request is overdue. */
  overdueClients(): Client[] {
    const { nowMs } = this.#step;
    if (nowMs < this.#nextCheckMs) return [];
    this.#nextCheckMs = nowMs + this.config.stallTimeMs;
    return [...this.#waiting].filter((client) => {
      const oldest = client.deferredFrames.peek();
      return oldest !== undefined && this.isOverdue(client, oldest);
    });
  }

  /** Whether a request is stale. One that closes the session never is, because it deletes the session's znodes. */
  isOverdue(client: Client, { frame, sinceMs }: DeferredFrame): boolean {
    if (!this.config.dropsOverdue || client.phase !== 'open') return false;
    return this.#step.nowMs - sinceMs > client.timeoutMs && readRequestType(frame) !== OpCode.closeSession;
  }

  /**
   * Whether a request that waited fails with ThrottledOp, so that its client does not repeat it immediately. In
   * ZooKeeper, setWatches can fail too, and the client's watches are then lost without notice.
   */
  isTooLate({ frame, sinceMs }: DeferredFrame): boolean {
    return this.#step.nowMs - sinceMs > this.config.waitMaxMs && !NEVER_TOO_LATE.has(readRequestType(frame));
  }
}
