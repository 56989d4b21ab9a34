import type { ServerId } from '../../../common/types.ts';
import { PeerState, type Notification } from '../../../protocol/quorum/messages.ts';
import type { PeerContext } from '../context.ts';
import { AVOID_STALLED_MS } from '../election.ts';
import { QuorumSet } from '../quorum-tracker.ts';
import { NON_VOTING_ZXID } from '../vote.ts';
import { StallMeter } from './stall-meter.ts';

/** A new leader must be clearly better: the score of a probed voter rises if it stalls for more than a ninth of the time. */
const DRAIN_RATE = 1 / 8;

/** How many probes a voter must answer in time before it counts as punctual. */
const PUNCTUAL_PROBES_MIN = 6;

/** What a learner finds out about the other voters while it doubts its leader. Each quorum includes the learner. */
export class VoterProbes {
  readonly #context: PeerContext;
  readonly #leader: ServerId;
  readonly #probed = new Map<ServerId, StallMeter>();
  readonly #answering = new Set<ServerId>();
  /** When each voter last probed or looked for a leader, and when it last voted in a later election than this leader's. */
  readonly #doubtedAtMs = new Map<ServerId, number>();
  readonly #leftAtMs = new Map<ServerId, number>();
  /** When each voter got its oldest unanswered probe, and when it last needed more than a heartbeat for an answer. */
  readonly #askedAtMs = new Map<ServerId, number>();
  readonly #answeredLateAtMs = new Map<ServerId, number>();

  constructor(context: PeerContext, leader: ServerId) {
    this.#context = context;
    this.#leader = leader;
  }

  /** A probe is a vote of round 0. Every server answers it, and none counts it, because elections begin with round 1. */
  send(): void {
    const { health, nowMs, serverId, vote, voters } = this.#context;
    const initialScoreMs = PUNCTUAL_PROBES_MIN * health.limits.heartbeatMs * DRAIN_RATE;
    for (const id of voters) {
      if (id === serverId || id === this.#leader) continue;
      if (!this.#probed.has(id)) this.#probed.set(id, new StallMeter(health.limits, DRAIN_RATE, initialScoreMs, nowMs));
      if (!this.#askedAtMs.has(id)) this.#askedAtMs.set(id, nowMs);
      this.#context.sendVote(id, { ...vote, state: PeerState.looking, electionEpoch: 0 });
    }
  }

  stop(): void {
    this.#probed.clear();
    this.#answering.clear();
  }

  /** Any election message of a probed voter counts as its answer. */
  receive(from: ServerId, { state, electionEpoch, peerEpoch, zxid }: Notification): void {
    const { health, nowMs, vote } = this.#context;
    const isLooking = state === PeerState.looking;
    if (!this.#context.isVoterId(from) || (isLooking && zxid === NON_VOTING_ZXID)) return;
    if (this.#probed.get(from)?.noteReply(nowMs) !== undefined) this.#answering.add(from);
    const waitedMs = nowMs - (this.#askedAtMs.get(from) ?? nowMs);
    this.#askedAtMs.delete(from);
    if (waitedMs > health.limits.heartbeatMs) this.#answeredLateAtMs.set(from, nowMs);
    if (isLooking) this.#doubtedAtMs.set(from, nowMs);
    // A server that has restarted votes in an old round. One that joins raises its round, but lacks the leader's epoch.
    const isLater = peerEpoch === vote.peerEpoch ? electionEpoch > vote.electionEpoch : peerEpoch > vote.peerEpoch;
    if (isLater) this.#leftAtMs.set(from, nowMs);
  }

  get hasVoterLeft(): boolean {
    return this.#context.voters.some((id) => this.#hasLeft(id));
  }

  get hasQuorumLeft(): boolean {
    return this.#isQuorum((id) => this.#hasLeft(id));
  }

  get doesQuorumDoubt(): boolean {
    const { health, nowMs } = this.#context;
    return this.#isQuorum((id) => nowMs - (this.#doubtedAtMs.get(id) ?? -Infinity) < health.limits.reactionMs);
  }

  /** After a stall, the fault may have been in this server's own network, and the leader's packets are about to follow. */
  get doesQuorumAnswer(): boolean {
    const { nowMs } = this.#context;
    return this.#isQuorum((id) => this.#answering.has(id) && this.#probed.get(id)?.hasStalledLately(nowMs) === false);
  }

  /** Voters that are content with the leader answer late too. Their doubt would have arrived before their answer. */
  get isOwnNetworkSlow(): boolean {
    const { health, nowMs } = this.#context;
    const isRecent = (atMs = -Infinity): boolean => nowMs - atMs < health.limits.patternMs;
    return this.#isQuorum((id) => isRecent(this.#answeredLateAtMs.get(id)) && !isRecent(this.#doubtedAtMs.get(id)));
  }

  get isQuorumPunctual(): boolean {
    return this.#isQuorum((id) => this.#probed.get(id)?.scoreMs(this.#context.nowMs) === 0);
  }

  #hasLeft(id: ServerId): boolean {
    return this.#context.nowMs - (this.#leftAtMs.get(id) ?? -Infinity) < AVOID_STALLED_MS;
  }

  #isQuorum(matches: (id: ServerId) => boolean): boolean {
    const { serverId, voters, quorumMemberships } = this.#context;
    const quorum = new QuorumSet(quorumMemberships);
    for (const id of voters) if (id === serverId || matches(id)) quorum.add(id);
    return quorum.isQuorum();
  }
}
