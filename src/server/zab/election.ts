import type { ServerId } from '../../common/types.ts';
import { epochOf, formatZxid } from '../../common/zxid.ts';
import { PeerState, type Notification } from '../../protocol/quorum/messages.ts';
import type { Membership } from './types.ts';
import type { PeerContext, Role } from './context.ts';
import { isPlausibleEpoch } from './epoch-bounds.ts';
import { QuorumSet } from './quorum-tracker.ts';
import { StrandedVoters } from './stranded-voters.ts';
import { isBetterVote, isSameVote, NON_VOTING_ZXID, NO_PROPOSAL, toVote, type Vote } from './vote.ts';

/** How long to wait for a better vote after a quorum has agreed (FastLeaderElection.finalizeWait). */
export const FINALIZE_WAIT_MS = 200;

/** The first interval for resending a vote. It doubles each time. */
const RESEND_MIN_MS = 200;

/**
 * The longest interval for resending a vote. ZooKeeper's is 60 s, so after a long partition its next election can take
 * that long. Small messages every few seconds cost nothing.
 */
const RESEND_MAX_MS = 5_000;

/**
 * The same for a server that cannot vote. It polls more often, because other servers send it messages only as answers.
 */
const NON_VOTER_RESEND_MAX_MS = 1_000;

/** A server that is reachable has repeated its message within this time. */
const REPEAT_MAX_MS = RESEND_MAX_MS + NON_VOTER_RESEND_MAX_MS;

/**
 * How long a leader that did not answer cannot win against another server. With a partition in one direction, its votes
 * may still arrive, but a connection to it fails only after a timeout. Afterwards it can win again, because it may be
 * needed for a quorum.
 */
const AVOID_UNRESPONSIVE_MS = 3_000;

/**
 * The same for a leader that has stalled, if a quorum is reachable without it. This server does not join it meanwhile either. A leader that
 * loses packets loses its followers one by one. If each returned at once, they would never be free at the same time to elect another.
 */
export const AVOID_STALLED_MS = 6_000;

/**
 * How long to wait after a failed synchronization before joining an established leader again. Without this delay, a
 * server that its leader rejects would reconnect in a tight loop.
 */
const REJOIN_DELAY_MS = 200;

/**
 * One leader election: ZooKeeper's FastLeaderElection as a state machine.
 *
 * Each voter sends its vote to all others and adopts every better vote that it receives. The election ends when a
 * quorum votes for the same server and no better vote arrives within {@link FINALIZE_WAIT_MS}. A server that starts
 * later receives answers from servers that already follow or lead. It joins that leader if a quorum follows it and the
 * leader confirms it.
 *
 * A server that may not vote ({@link ZabConfig.mayVote}) has lost its log and its accepted epoch, so its vote could
 * elect a leader that lacks committed entries. It only joins a leader that a quorum of the other servers follows. It
 * votes with zxid -1, which other servers ignore, and no leader counts its ACKEPOCH, which also has zxid -1. When it
 * acknowledges NEWLEADER, it has the complete history of that epoch and votes like the others.
 */
export class Election implements Role {
  readonly state = PeerState.looking;
  readonly #context: PeerContext;
  /** The last vote of each server in this round, including this one. */
  readonly #roundVotes = new Map<ServerId, Vote>();
  /** The last vote of each server that already follows or leads, in any round. */
  readonly #establishedVotes = new Map<ServerId, Vote>();
  /** The servers whose ignored votes are already logged. */
  readonly #implausibleVoters = new Set<ServerId>();
  readonly #stranded: StrandedVoters;
  readonly #hasSyncFailed: boolean;
  /** The earliest time to join a leader that is already established. */
  readonly #joinAtMs: number;
  #proposal: Vote;
  /** When the proposal is elected if no better vote arrives; Infinity while it has no quorum. */
  #decideAtMs = Number.POSITIVE_INFINITY;
  /** The previous leader if its connection has just ended. An otherwise unanimous vote does not wait for it. */
  readonly #lostLeader: ServerId | undefined;
  /** A server whose votes do not count as better yet. See {@link AVOID_UNRESPONSIVE_MS}. */
  #avoided: ServerId | undefined;
  readonly #hasAvoidedStalled: boolean;
  readonly #startedAtMs: number;
  #resendAtMs = 0;
  #resendMs = RESEND_MIN_MS;

  /** @param hasSyncFailed Whether this server could not synchronize with the leader of the previous election. */
  constructor(context: PeerContext, hasSyncFailed: boolean) {
    this.#context = context;
    this.#stranded = new StrandedVoters(context, REPEAT_MAX_MS);
    this.#hasSyncFailed = hasSyncFailed;
    this.#joinAtMs = hasSyncFailed ? context.nowMs + REJOIN_DELAY_MS : context.nowMs;
    context.round++;
    this.#lostLeader = context.lostLeader;
    context.lostLeader = undefined;
    this.#avoided = context.unresponsiveLeader;
    this.#hasAvoidedStalled = context.hasLeaderStalled;
    this.#startedAtMs = context.nowMs;
    context.unresponsiveLeader = undefined;
    context.hasLeaderStalled = false;
    this.#proposal = this.#ownVote();
  }

  /** The current vote of this server. */
  get vote(): Vote {
    return this.#proposal;
  }

  get deadlineMs(): number {
    return Math.min(this.#decideAtMs, this.#resendAtMs, this.#avoidUntilMs);
  }

  get #avoidUntilMs(): number {
    if (this.#avoided === undefined) return Number.POSITIVE_INFINITY;
    const isReplaceable = this.#hasAvoidedStalled && this.#stranded.reachesQuorumWithout(this.#avoided);
    return this.#startedAtMs + (isReplaceable ? AVOID_STALLED_MS : AVOID_UNRESPONSIVE_MS);
  }

  start(): void {
    this.#sendVoteToAll();
    this.#resendAtMs = this.#context.nowMs + this.#resendMs;
    this.#setProposal(this.#proposal);
    this.#checkQuorum();
  }

  tick(): void {
    const { nowMs } = this.#context;
    if (nowMs >= this.#decideAtMs) {
      this.#elect(this.#proposal);
      return;
    }
    if (nowMs >= this.#avoidUntilMs) this.#stopAvoiding();
    if (nowMs < this.#resendAtMs) return;
    // The server that had logged it is gone, or has discarded it. One that never heard of it ignores all votes for its new voters.
    if (this.#context.peerConfigAgeMs > REPEAT_MAX_MS) {
      this.#context.clearPeerConfig();
      this.#context.startElection('no server reports the uncommitted configuration any more');
      return;
    }
    this.#sendVoteToAll();
    this.#resendMs = Math.min(this.#resendMs * 2, this.#canVote ? RESEND_MAX_MS : NON_VOTER_RESEND_MAX_MS);
    this.#resendAtMs = nowMs + this.#resendMs;
  }

  persisted(): void {}

  end(): void {}

  /** Processes a message from a voter. */
  receive(from: ServerId, notification: Notification): void {
    if (!this.#context.isVoterId(notification.leader)) return;
    const vote = toVote(notification);
    this.#stranded.note(from, notification.isStranded === true);
    const trustsLeader = vote.state === PeerState.leading && vote.leader === from && this.#stranded.isSelfStranded;
    if (trustsLeader && this.#context.fence.mayLead(vote.peerEpoch)) this.#elect(vote);
    else if (this.#mustLeadStranded) this.#elect(this.#voteForSelf(), true);
    else if (vote.state === PeerState.looking) this.#receiveLookingVote(from, vote);
    else if (vote.state !== PeerState.observing) this.#receiveEstablishedVote(from, vote);
  }

  /** Only after the winner of the votes has failed to lead: servers that start one by one are stranded for a while too. */
  get #mustLeadStranded(): boolean {
    const { fence, currentEpoch, membership, serverId } = this.#context;
    if (!this.#hasSyncFailed || !this.#canVote || membership.weightOf(serverId) === 0) return false;
    return fence.mayLead(currentEpoch) && this.#stranded.formQuorumWithSelf;
  }

  #voteForSelf(): Vote {
    const { serverId, history } = this.#context;
    return { ...this.#ownVote(), leader: serverId, zxid: history.lastLoggedZxid };
  }

  #receiveLookingVote(from: ServerId, vote: Vote): void {
    const { round } = this.#context;
    if (!this.#canVote || vote.zxid === NON_VOTING_ZXID) return;
    if (!this.#isPlausible(from, vote)) return;
    if (vote.electionEpoch < round) {
      this.#context.sendVote(from, this.#proposal, this.#stranded.isSelfStranded);
      return;
    }
    if (vote.electionEpoch > round) {
      this.#context.round = vote.electionEpoch;
      this.#roundVotes.clear();
      const own = this.#ownVote();
      this.#setProposal(this.#isBetter(vote, own) ? { ...vote } : own);
      this.#sendVoteToAll();
    } else if (this.#isBetter(vote, this.#proposal)) {
      this.#setProposal({ ...vote });
      this.#sendVoteToAll();
    }
    this.#roundVotes.set(from, vote);
    this.#checkQuorum();
  }

  #isPlausible(from: ServerId, { peerEpoch, zxid }: Vote): boolean {
    const epoch = Math.max(peerEpoch, epochOf(zxid));
    if (isPlausibleEpoch(this.#context, epoch)) return true;
    if (!this.#implausibleVoters.has(from)) {
      const fields = { server: from, epoch, acceptedEpoch: this.#context.acceptedEpoch };
      this.#context.log('warn', 'ignoring votes with an epoch far ahead; is their data from another ensemble?', fields);
    }
    this.#implausibleVoters.add(from);
    return false;
  }

  #isBetter(candidate: Vote, current: Vote): boolean {
    if (candidate.leader === this.#avoided) return false;
    if (!this.#context.fence.mayLead(candidate.peerEpoch)) return false;
    return isBetterVote(this.#context.electionMemberships, candidate, current);
  }

  /** Adopts the best vote of this round, which may be for the server that was avoided until now. */
  #stopAvoiding(): void {
    this.#avoided = undefined;
    if (this.#hasAvoidedStalled) this.#resendAtMs = this.#context.nowMs;
    let best = this.#proposal;
    for (const vote of this.#roundVotes.values()) {
      if (vote.state === PeerState.looking && this.#isBetter(vote, best)) best = vote;
    }
    if (best === this.#proposal) return;
    this.#setProposal({ ...best });
    this.#sendVoteToAll();
    this.#checkQuorum();
  }

  #receiveEstablishedVote(from: ServerId, vote: Vote): void {
    if (this.#hasAvoidedStalled && vote.leader === this.#avoided) return;
    if (vote.electionEpoch === this.#context.round) {
      this.#roundVotes.set(from, vote);
      if (this.#isEstablished(vote, this.#roundVotes)) {
        this.#elect(vote);
        return;
      }
    }
    this.#establishedVotes.set(from, vote);
    if (this.#context.nowMs >= this.#joinAtMs && this.#isEstablished(vote, this.#establishedVotes)) this.#elect(vote);
  }

  /** Whether a quorum supports this vote and the leader itself reports that it leads. */
  #isEstablished(vote: Vote, votes: ReadonlyMap<ServerId, Vote>): boolean {
    const { serverId, membership, quorumMemberships } = this.#context;
    // An uncommitted configuration in this server's log may have been discarded by the others. A leader that they
    // follow therefore needs no quorum of it.
    const memberships = vote.leader === serverId ? quorumMemberships : [membership];
    if (!this.#supportersOf(vote, votes, memberships).isQuorum()) return false;
    if (vote.leader !== serverId) return votes.get(vote.leader)?.state === PeerState.leading;
    // The others follow this server. That counts only if they elected it in this round, not before its last restart.
    return this.#canVote && vote.electionEpoch === this.#context.round;
  }

  #supportersOf(
    vote: Vote,
    votes: ReadonlyMap<ServerId, Vote>,
    memberships: readonly Membership[] = this.#context.quorumMemberships,
  ): QuorumSet {
    const supporters = new QuorumSet(memberships);
    for (const [id, other] of votes) if (isSameVote(vote, other)) supporters.add(id);
    return supporters;
  }

  #setProposal(proposal: Vote): void {
    this.#proposal = proposal;
    this.#decideAtMs = Number.POSITIVE_INFINITY;
    if (this.#canVote) this.#roundVotes.set(this.#context.serverId, proposal);
  }

  /**
   * Ends the election if all voters support the proposal. If only a quorum does, waits for the others, because they may
   * have a better vote.
   */
  #checkQuorum(): void {
    if (!this.#canVote) return;
    if (!this.#context.fence.mayLead(this.#proposal.peerEpoch)) return;
    const supporters = this.#supportersOf(this.#proposal, this.#roundVotes);
    if (!supporters.isQuorum()) this.#decideAtMs = Number.POSITIVE_INFINITY;
    else if (this.#isUnanimous(supporters)) this.#elect(this.#proposal);
    else this.#decideAtMs = Math.min(this.#decideAtMs, this.#context.nowMs + FINALIZE_WAIT_MS);
  }

  #isUnanimous(supporters: QuorumSet): boolean {
    const ids = new Set(supporters.ids());
    return this.#context.voters.every((id) => ids.has(id) || id === this.#lostLeader);
  }

  #elect(vote: Vote, isUnelected = false): void {
    const context = this.#context;
    if (vote.leader === context.serverId) {
      // Stranded voters see no quorum for this server, and may not ask again for seconds.
      for (const id of this.#stranded.others) context.sendVote(id, { ...vote, state: PeerState.leading });
    }
    context.round = vote.electionEpoch;
    context.roleChange ??= { type: 'endElection', vote, isUnelected };
    context.log(
      'info',
      isUnelected ? 'leading the voters that reach no quorum without this server' : 'elected a leader',
      {
        leader: vote.leader,
        zxid: formatZxid(vote.zxid),
        peerEpoch: vote.peerEpoch,
        round: vote.electionEpoch,
      },
    );
  }

  #sendVoteToAll(): void {
    const { isSelfStranded } = this.#stranded;
    for (const id of this.#context.voters) {
      if (id !== this.#context.serverId) this.#context.sendVote(id, this.#proposal, isSelfStranded);
    }
  }

  get #canVote(): boolean {
    return this.#context.isVoter && this.#context.mayVote;
  }

  #ownVote(): Vote {
    const { serverId, history, currentEpoch, round, isVoter, mayVote, transferVote } = this.#context;
    const common = { electionEpoch: round, state: PeerState.looking };
    if (!isVoter) return { leader: NO_PROPOSAL, zxid: NO_PROPOSAL, peerEpoch: NO_PROPOSAL, ...common };
    return {
      leader: serverId,
      zxid: mayVote ? history.lastLoggedZxid : NON_VOTING_ZXID,
      peerEpoch: currentEpoch,
      ...common,
      // The transferee has logged everything that this server has, so this server's epoch is right for it.
      ...transferVote,
    };
  }
}
