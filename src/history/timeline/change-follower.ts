import type {
  ChangeAnswer,
  ChangeBatch,
  ChangeCursor,
  ChangeRejection,
  ChangeRequest,
} from '../../common/change-stream.ts';

/**
 * How long a member that does not answer is awaited, if all others reject the cursor: it may have the transactions. It is also longer
 * than a replaced leader of Apache ZooKeeper answers a `sync` with the default `syncLimit`.
 */
const PATIENCE_MS = 15_000;

/** What follows from the answer of a member. */
export type FollowerStep =
  /** The cursor has moved to the end of the batch. */
  | ChangeBatch
  /** Ask the next member at once. */
  | { readonly type: 'retry' }
  /** No member could answer. Ask again after a pause. */
  | { readonly type: 'wait' }
  /** The stream cannot continue from this cursor. */
  | (ChangeRejection & { readonly type: 'tooOld' | 'otherTimeline' | 'diverged' });

/** Follows the stream of committed transactions over the members of an ensemble. It stays with a member as long as that one answers. */
export class ChangeFollower {
  readonly #members: number;
  readonly #patienceMs: number;
  #member = 0;
  #request: ChangeRequest;
  /** The answers since the last batch or pause; undefined for a member that gave none. */
  #answers: (ChangeRejection | undefined)[] = [];
  #rejectedSinceMs = Infinity;

  /** @param members How many there are. */
  constructor(members: number, request: ChangeRequest, patienceMs = PATIENCE_MS) {
    this.#members = members;
    this.#request = request;
    this.#patienceMs = patienceMs;
  }

  /** The index of the member to ask. */
  get member(): number {
    return this.#member;
  }

  /** What to ask. */
  get request(): ChangeRequest {
    return this.#request;
  }

  /** @param after Undefined continues at the ensemble's current position. */
  seek(after: ChangeCursor | undefined): void {
    this.#moveTo({ timeline: this.#request.timeline, after });
  }

  /**
   * @param answer To {@link request}. Undefined if the member failed, or does not serve.
   * @param nowMs By a monotonic clock.
   */
  handle(answer: ChangeAnswer | undefined, nowMs: number): FollowerStep {
    if (answer?.type === 'batch') {
      this.#moveTo({ timeline: answer.timeline, after: answer.last });
      return answer;
    }
    this.#member = (this.#member + 1) % this.#members;
    if (this.#answers.push(answer) < this.#members) return { type: 'retry' };
    const rejections = this.#answers.splice(0).filter((each) => each !== undefined);
    this.#rejectedSinceMs = rejections.length === 0 ? Infinity : Math.min(this.#rejectedSinceMs, nowMs);
    return this.#conclude(rejections, nowMs - this.#rejectedSinceMs >= this.#patienceMs);
  }

  #conclude(rejections: readonly ChangeRejection[], hasWaited: boolean): FollowerStep {
    const isFinal = hasWaited || rejections.filter(({ type }) => type !== 'ahead').length === this.#members;
    for (const type of ['otherTimeline', 'diverged', 'tooOld'] as const) {
      const rejection = rejections.find((each) => each.type === type);
      if (rejection !== undefined && (isFinal || type === 'otherTimeline')) return { ...rejection, type };
    }
    // An ensemble that stays behind the cursor was bootstrapped again.
    return hasWaited && rejections[0] !== undefined ? { ...rejections[0], type: 'diverged' } : { type: 'wait' };
  }

  #moveTo(request: ChangeRequest): void {
    this.#request = request;
    this.#answers = [];
    this.#rejectedSinceMs = Infinity;
  }
}

/** Whether the batch reaches the end of what was committed when it was requested. */
export function isCaughtUp({ last, committedZxid }: ChangeBatch): boolean {
  return last.zxid >= committedZxid;
}
