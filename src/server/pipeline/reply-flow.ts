/** With more unsent bytes than this, a client is behind. A paused client is behind as soon as its socket is full. */
const BEHIND_ABOVE_BYTES = 1024 * 1024;

/** What a driver has not written to the socket of a client yet. */
export interface UnsentReplies {
  /** Whether the socket is full. */
  readonly isBlocked: boolean;
  readonly unsentBytes: number;
  readonly longestWriteBytes: number;
}

/** Stands for the input `clientBehind`, `clientProgress` or `clientDrained`. */
export type FlowEvent = 'behind' | 'progress' | 'drained';

/** Decides what a driver tells its member about how fast one client reads. */
export class ReplyFlow {
  /** Whether the last output `clientFlow` was not `open`. */
  isPaused = false;
  #isBehind = false;

  /** Call this after the output of a step was written. */
  afterWrite({ isBlocked, unsentBytes }: UnsentReplies): FlowEvent | undefined {
    if (!isBlocked) return this.isPaused ? 'drained' : undefined;
    if (this.#isBehind || !(this.isPaused || unsentBytes > BEHIND_ABOVE_BYTES)) return undefined;
    this.#isBehind = true;
    return 'behind';
  }

  /** Call this after a full socket has taken further bytes. */
  afterDrain({ isBlocked }: UnsentReplies): FlowEvent | undefined {
    if (isBlocked) return this.isPaused ? 'progress' : undefined;
    const wasBehind = this.#isBehind;
    this.#isBehind = false;
    return wasBehind || this.isPaused ? 'drained' : undefined;
  }
}
