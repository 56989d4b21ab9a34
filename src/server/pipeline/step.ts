import { JuteWriter } from '../../protocol/jute-writer.ts';
import type { Ticket } from '../zab/types.ts';
import type { MemberCounts } from './member-status.ts';
import type { MemberObserver } from './member-observer.ts';
import { NamespaceMap, QUOTA_NAMESPACES_MAX } from './namespaces.ts';
import type { MemberOutput, MemberPersistOperation, Now } from './types.ts';

/** A limit that acts on many clients or requests is logged at most this often. */
const LIMIT_LOG_INTERVAL_MS = 60_000;

type Append = Extract<MemberPersistOperation, { type: 'append' }>;

interface AppendOutput {
  readonly type: 'persist';
  ticket: Ticket;
  readonly operations: Append[];
}

/** The time and the outputs of the current step, shared by all parts of a member. */
export class Step {
  /** Counts the steps. */
  number = 0;
  nowMs = 0;
  wallMs = 0;
  outputs: MemberOutput[] = [];
  /** Memory for the bytes of outputs, which the next step overwrites. */
  readonly scratch = new JuteWriter();
  /** Counted since the member started, not per step. */
  readonly counts: MemberCounts = {
    sessionsRenewed: 0,
    sessionsExpired: 0,
    treesConfirmed: 0,
    authFailures: 0,
    ensembleNamesAccepted: 0,
    ensembleNamesRejected: 0,
    ensembleNamesSkipped: 0,
    connectionsThrottled: 0,
    requestsDelayed: 0,
    requestsThrottled: 0,
    requestsDropped: 0,
    largeRequestsRejected: 0,
    dataSizeRejections: 0,
    sicknesses: { slowDisk: 0, slowReplies: 0, noContact: 0 },
    quotaRejections: new NamespaceMap(QUOTA_NAMESPACES_MAX),
  };
  readonly observer: MemberObserver;
  #lastAppend: AppendOutput | undefined;
  readonly #limits = new Map<string, { readonly loggedMs: number; timesSinceLastLine: number }>();

  constructor(observer: MemberObserver = {}) {
    this.observer = observer;
  }

  begin(now: Now): void {
    this.number++;
    this.nowMs = now.monotonicMs;
    this.wallMs = now.wallMs;
    this.outputs = [];
    this.scratch.recycle();
  }

  emit(output: MemberOutput): void {
    this.outputs.push(output);
  }

  /** Appends that follow each other become one output. A ticket stands for all before it. */
  append(ticket: Ticket, operation: Append): void {
    const last = this.#lastAppend;
    if (last !== undefined && last === this.outputs.at(-1)) {
      last.ticket = ticket;
      last.operations.push(operation);
    } else {
      this.#lastAppend = { type: 'persist', ticket, operations: [operation] };
      this.outputs.push(this.#lastAppend);
    }
  }

  log(level: 'debug' | 'info' | 'warn', message: string, fields: Readonly<Record<string, unknown>>): void {
    this.outputs.push({ type: 'log', level, message, fields });
  }

  /** @param key The key of zoo.cfg that sets the limit, or the cause for which a client is greedy. */
  logLimit(key: string, message: string, fields: Readonly<Record<string, unknown>>): void {
    const last = this.#limits.get(key);
    if (last !== undefined && this.nowMs - last.loggedMs < LIMIT_LOG_INTERVAL_MS) {
      last.timesSinceLastLine++;
    } else {
      this.#limits.set(key, { loggedMs: this.nowMs, timesSinceLastLine: 0 });
      this.log('warn', message, { key, ...fields, timesSinceLastLine: last?.timesSinceLastLine ?? 0 });
    }
  }
}
