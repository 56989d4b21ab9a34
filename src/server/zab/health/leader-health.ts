import type { Patience } from '../../../common/admin-api.ts';
import type { ServerId } from '../../../common/types.ts';
import { PacketType, Verdict } from '../../../protocol/quorum/messages.ts';
import type { PeerContext } from '../context.ts';
import type { LearnerHandler } from '../leader/learner-handler.ts';
import type { LearnerTable } from '../leader/learner-table.ts';
import type { Contact } from '../types.ts';
import { LearnerLink } from './learner-link.ts';

/** Sends a ping with a {@link Verdict} to a learner. */
export type SendHeartbeat = (handler: LearnerHandler, verdict: number) => void;

/** The heartbeats of an established leader, and what it concludes from the replies. */
export class LeaderHealth {
  /** When the next heartbeat is due; Infinity while the leader sends none. */
  deadlineMs = Number.POSITIVE_INFINITY;
  readonly #context: PeerContext;
  readonly #learners: LearnerTable;
  readonly #send: SendHeartbeat;
  /** The newest link of each voter, also after its connection has ended. */
  readonly #voterLinks = new Map<ServerId | undefined, LearnerLink>();
  /** Set while no quorum replies. */
  #silentSinceMs: number | undefined;
  /** When this process has last run late. */
  #pausedAtMs = Number.NEGATIVE_INFINITY;

  constructor(context: PeerContext, learners: LearnerTable, send: SendHeartbeat) {
    this.#context = context;
    this.#learners = learners;
    this.#send = send;
  }

  /** Whether all serving learners have offered heartbeats. Otherwise only `syncLimit` applies, to all of them. */
  get isActive(): boolean {
    return this.deadlineMs !== Number.POSITIVE_INFINITY;
  }

  get patience(): Patience {
    const { health } = this.#context;
    return health.patienceOf(health.silenceLimitMs, this.isActive);
  }

  get contact(): Contact | undefined {
    if (!this.isActive) return undefined;
    return { lastMs: this.#silentSinceMs ?? this.#context.nowMs, isLost: this.#silentSinceMs !== undefined };
  }

  /** Starts or ends the heartbeats. Call this when a learner starts to serve, and periodically, because learners leave. */
  negotiate(): void {
    const { health, nowMs } = this.#context;
    const serving = this.#learners.inStage('serving');
    if (!health.isEnabled || serving.length === 0) return;
    if (serving.every(({ acceptsHeartbeats }) => acceptsHeartbeats)) {
      for (const handler of serving) handler.link ??= this.#newLink(handler);
      if (!this.isActive) this.deadlineMs = nowMs;
      return;
    }
    this.deadlineMs = Number.POSITIVE_INFINITY;
    for (const handler of serving) {
      if (handler.link !== undefined) this.#send(handler, Verdict.none);
      handler.link = undefined;
    }
    this.#voterLinks.clear();
  }

  #newLink({ serverId, isVoter }: LearnerHandler): LearnerLink {
    const { health, nowMs } = this.#context;
    const link = new LearnerLink(health.limits, this.#voterLinks.get(serverId), nowMs);
    if (isVoter) this.#voterLinks.set(serverId, link);
    return link;
  }

  tick(): void {
    const { health, nowMs } = this.#context;
    if (nowMs < this.deadlineMs) return;
    health.noteTimer(this.deadlineMs);
    if (this.#isRunningLate) this.#pausedAtMs = nowMs;
    this.deadlineMs = nowMs + health.limits.heartbeatMs;
    if (!this.#learners.hasQuorum()) {
      this.#context.startElection('too few followers are connected for a quorum');
      return;
    }
    // Silent learners stay connected until syncLimit. If they can form a quorum without this server, they leave by themselves.
    if (this.#learners.hasQuorum((handler) => this.#isHeard(handler))) this.#silentSinceMs = undefined;
    else this.#silentSinceMs ??= this.#quorumHeardAtMs;
    health.checkDiskLag(health.limits.diskLagMs);
    this.#sendHeartbeats();
  }

  /** A voter has started a later election. */
  voterLeft(voter: ServerId): void {
    const { health, nowMs } = this.#context;
    const link = this.#voterLinks.get(voter);
    if (link === undefined) return;
    link.leftAtMs = nowMs;
    const stays = (handler: LearnerHandler): boolean =>
      nowMs - (handler.link?.leftAtMs ?? -Infinity) > health.limits.reactionMs && this.#isHeard(handler);
    if (!this.#learners.hasQuorum(stays))
      this.#context.startElection(`server ${voter} has left, and no quorum remains`);
  }

  #isHeard({ link, lastReceivedAtMs }: LearnerHandler): boolean {
    return link === undefined || this.#context.nowMs - lastReceivedAtMs < this.#context.health.silenceLimitMs;
  }

  get #quorumHeardAtMs(): number {
    const hasQuorumSince = (sinceMs: number): boolean =>
      this.#learners.hasQuorum(({ link, lastReceivedAtMs }) => link === undefined || lastReceivedAtMs >= sinceMs);
    const timesMs = this.#learners.inStage('serving').map(({ lastReceivedAtMs }) => lastReceivedAtMs);
    return Math.max(...timesMs.filter(hasQuorumSince));
  }

  /** Notes a packet of a serving learner. A forwarded request is no reply: it does not show that the learner receives anything. */
  received(handler: LearnerHandler, type: number): void {
    const { link } = handler;
    if (link === undefined) return;
    if (type === PacketType.peersPunctual) this.#resignIfSlow(handler);
    if (type !== PacketType.ack && type !== PacketType.ping) return;
    const { health, nowMs } = this.#context;
    const gapMs = link.noteReply(type === PacketType.ping, nowMs);
    if (handler.isVoter) health.noteGap(gapMs);
  }

  #sendHeartbeats(): void {
    const { health, nowMs } = this.#context;
    const { suspectMs, sickMs } = health.limits;
    const isQuorumPunctual = this.#hasQuorumBelow(suspectMs) && !this.#isLosingPackets(1);
    const isQuorumSick = !isQuorumPunctual && !this.#hasQuorumBelow(sickMs);
    const mayBlame = isQuorumPunctual && !health.isStarved;
    const needsProbes = !isQuorumPunctual && health.mayResign;
    for (const handler of this.#learners.inStage('serving')) {
      const { link, serverId, isVoter } = handler;
      if (link === undefined) continue;
      const scoreMs = link.stalls.scoreMs(nowMs);
      const stalls = this.#recentStallsOf(link);
      // This pattern appears within seconds, when the other links of a lossy leader may have had only one hiccup.
      const isLossy = stalls >= 2 && link.hiccupsSince(this.#patternStartMs) >= 4 && this.#hasSteadyQuorum(0);
      const isRepeated = stalls >= 3 || isLossy || (scoreMs > sickMs && link.stalls.hasStalledRepeatedly);
      const mustShed = link.mustShed ? (scoreMs > 0 || stalls > 0) && !isQuorumSick : isRepeated && mayBlame;
      link.isLagging = mustShed || (scoreMs > sickMs && mayBlame);
      if (mustShed && !link.mustShed) {
        const fields = { learner: serverId, stalledMs: Math.round(scoreMs) };
        this.#context.log(
          'warn',
          'a learner replies late while a quorum is punctual; it must shed its clients',
          fields,
        );
      }
      link.mustShed = mustShed;
      if (mustShed) this.#send(handler, Verdict.lagging);
      else if (this.#silentSinceMs !== undefined || !this.#isHeard(handler)) this.#send(handler, Verdict.unheard);
      else this.#send(handler, needsProbes && isVoter ? Verdict.probePeers : Verdict.healthy);
    }
  }

  #hasQuorumBelow(scoreMs: number): boolean {
    const { nowMs } = this.#context;
    return this.#learners.hasQuorum(({ link }) => link !== undefined && link.stalls.scoreMs(nowMs) < scoreMs);
  }

  #hasSteadyQuorum(hiccupsMax: number): boolean {
    const isSteady = (link: LearnerLink): boolean =>
      this.#recentStallsOf(link) === 0 && link.hiccupsSince(this.#patternStartMs) <= hiccupsMax;
    return this.#learners.hasQuorum(({ link }) => link === undefined || isSteady(link));
  }

  /**
   * Whether no quorum of links is steady, and one link has had this many long stalls. One outage stalls each link once.
   * Lost packets stall the links at random, so one of them shows the repeat first.
   */
  #isLosingPackets(stallsMin: number): boolean {
    if (this.#hasSteadyQuorum(1)) return false;
    return [...this.#voterLinks.values()].some((link) => this.#recentStallsOf(link) >= stallsMin);
  }

  /** After a pause, packets can be processed before the timer. */
  get #isRunningLate(): boolean {
    const { health, nowMs } = this.#context;
    return health.isStarved || nowMs - this.deadlineMs > health.limits.heartbeatMs / 2;
  }

  /** Stalls up to a pause of this process do not count: another leader might have the same long tasks. */
  get #patternStartMs(): number {
    if (this.#isRunningLate) return Number.POSITIVE_INFINITY;
    const { health, nowMs } = this.#context;
    const { patternMs, stallMs } = health.limits;
    return Math.max(nowMs - patternMs, this.#pausedAtMs + stallMs);
  }

  #recentStallsOf({ stalls }: LearnerLink): number {
    return stalls.longStallsSince(this.#patternStartMs, this.#context.nowMs);
  }

  /** Late replies alone do not show which end is slow. A follower that gets punctual replies from a quorum does. */
  #resignIfSlow({ serverId, isVoter }: LearnerHandler): void {
    const { health } = this.#context;
    const { sickMs } = health.limits;
    if (!isVoter || !health.mayResign || (this.#hasQuorumBelow(sickMs) && !this.#isLosingPackets(2))) return;
    health.resign(
      `as the leader, it has waited again and again for late replies of its followers, ` +
        `while server ${serverId} gets punctual replies from a quorum`,
    );
  }
}
