import type { ServerId } from '../../common/types.ts';
import type { PeerContext } from './context.ts';
import { QuorumSet } from './quorum-tracker.ts';

/**
 * A voter is stranded if it reaches no quorum directly. It can win the votes, which other servers pass on, but it never learns that, and
 * it could not lead. If only one voter reaches all others, FastLeaderElection therefore never ends (Ng, Haridi, Carbone: Omni-Paxos,
 * EuroSys 2023, calls this the quorum-loss scenario).
 *
 * So stranded voters say so in their votes. A server that forms a quorum with stranded voters leads without winning the votes, and they
 * follow it on its word. This is safe, because discovery establishes no leader without a quorum of voters whose histories are not newer.
 */
export class StrandedVoters {
  readonly #context: PeerContext;
  readonly #memoryMs: number;
  readonly #startedAtMs: number;
  readonly #heardAtMs = new Map<ServerId, number>();
  readonly #stranded = new Set<ServerId>();

  /** @param memoryMs For how long a message shows that its sender is reachable. */
  constructor(context: PeerContext, memoryMs: number) {
    this.#context = context;
    this.#memoryMs = memoryMs;
    this.#startedAtMs = context.nowMs;
  }

  note(from: ServerId, isStranded: boolean): void {
    this.#heardAtMs.set(from, this.#context.nowMs);
    if (isStranded && this.#context.health.isEnabled) this.#stranded.add(from);
    else this.#stranded.delete(from);
  }

  get others(): ReadonlySet<ServerId> {
    return this.#stranded;
  }

  get isSelfStranded(): boolean {
    const { health, nowMs, isVoter, mayVote } = this.#context;
    if (!health.isEnabled || !isVoter || !mayVote || nowMs - this.#startedAtMs < health.limits.reactionMs) return false;
    const heard = [...this.#heardAtMs].filter(([, atMs]) => nowMs - atMs <= this.#memoryMs);
    return !this.#isQuorumWith(heard.map(([id]) => id));
  }

  /** Whether the voters that have answered in this election form a quorum with this server, even without the given one. */
  reachesQuorumWithout(excluded: ServerId): boolean {
    return this.#isQuorumWith([...this.#heardAtMs.keys()].filter((id) => id !== excluded));
  }

  get formQuorumWithSelf(): boolean {
    return this.#stranded.size > 0 && this.#isQuorumWith(this.#stranded);
  }

  #isQuorumWith(ids: Iterable<ServerId>): boolean {
    const quorum = new QuorumSet(this.#context.quorumMemberships);
    for (const id of [this.#context.serverId, ...ids]) quorum.add(id);
    return quorum.isQuorum();
  }
}
