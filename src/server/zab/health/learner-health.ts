import type { Patience } from '../../../common/admin-api.ts';
import type { ServerId } from '../../../common/types.ts';
import { PacketType, Verdict, type Notification, type QuorumPacket } from '../../../protocol/quorum/messages.ts';
import type { PeerContext } from '../context.ts';
import { packet } from '../packets.ts';
import type { Contact } from '../types.ts';
import { VoterProbes } from './voter-probes.ts';

/** Probes continue for this many heartbeats after the last request, so that a short calm does not erase what they have found. */
const PROBE_HEARTBEATS = 50;

/** What a serving learner does with the heartbeats of its leader. */
export class LearnerHealth {
  /** When {@link tick} is due; Infinity while the leader sends no heartbeats. */
  deadlineMs = Number.POSITIVE_INFINITY;
  readonly #context: PeerContext;
  readonly #leader: ServerId;
  /** A server that was sick before this connection sheds its clients until the leader has had time to judge it. */
  readonly #probationUntilMs: number;
  #verdict: number = Verdict.none;
  #probeUntilMs = Number.NEGATIVE_INFINITY;
  readonly #probes: VoterProbes;
  #hasReported = false;
  /** The last three stalls of the leader's packets that are over. */
  #stalls: readonly { readonly gapMs: number; readonly endMs: number }[] = [];
  #heardAtMs: number;
  /** Since when the verdict `unheard` counts as silence. */
  #unheardSinceMs = Number.POSITIVE_INFINITY;
  /** What the probes have found: other voters want another leader too, and they wait for this server. */
  #isDoubtShared = false;
  #doOthersWait = false;

  constructor(context: PeerContext, leader: ServerId) {
    const { health, nowMs } = context;
    this.#context = context;
    this.#leader = leader;
    this.#probes = new VoterProbes(context, leader);
    this.#heardAtMs = nowMs;
    this.#probationUntilMs = health.sickness === undefined ? nowMs : nowMs + 2 * health.limits.sickMs;
  }

  get hasHeartbeats(): boolean {
    return this.#verdict !== Verdict.none;
  }

  /**
   * How long the leader may be silent. A slow leader may resign after a report, and the end of its connection may be slow too. And
   * earlier delays earn no patience if other voters have seen them too, and wait for this server to elect another leader.
   */
  get #silenceLimitMs(): number {
    const { health, syncLimitMs } = this.#context;
    if (!this.hasHeartbeats) return syncLimitMs;
    const isImpatient = this.#hasReported || this.#doOthersWait;
    return isImpatient ? Math.min(health.limits.silenceMinMs, syncLimitMs) : health.silenceLimitMs;
  }

  get patience(): Patience {
    return this.#context.health.patienceOf(this.#silenceLimitMs, this.hasHeartbeats);
  }

  /** A leader is given up before `syncLimit` only if a quorum without it wants another one. */
  get leaveAtMs(): number {
    const latestMs = this.#heardAtMs + this.#context.syncLimitMs;
    return this.#isDoubtShared ? Math.min(latestMs, this.#contactMs + this.#silenceLimitMs) : latestMs;
  }

  get contact(): Contact | undefined {
    if (!this.hasHeartbeats) return undefined;
    const isLost = this.#isSilent && this.#context.nowMs >= this.#contactMs + this.#silenceLimitMs;
    // The others still have their leader, so the clients of this server have nothing to wait for.
    const isAlone = isLost && !this.#isDoubtShared && this.#context.isVoter && this.#probes.doesQuorumAnswer;
    return { lastMs: isAlone ? Number.NEGATIVE_INFINITY : this.#contactMs, isLost };
  }

  get #contactMs(): number {
    return Math.min(this.#heardAtMs, this.#unheardSinceMs);
  }

  get #isSilent(): boolean {
    return this.#context.nowMs - this.#contactMs > this.#context.health.limits.stallMs;
  }

  get #hasLeaderStalled(): boolean {
    // Only the leader has seen these stalls, but the other voter has taken the probes of this server for doubt.
    if (this.#verdict === Verdict.probePeers && this.#probes.hasVoterLeft) return true;
    return this.#isSilent || this.#stallsWithinMs(this.#context.health.limits.sickMs).length > 0;
  }

  /** The durations of the recent stalls, including one that still lasts. */
  #stallsWithinMs(periodMs: number): number[] {
    const { health, nowMs } = this.#context;
    const gapsMs = this.#stalls.filter(({ endMs }) => nowMs - endMs < periodMs).map(({ gapMs }) => gapMs);
    return [...gapsMs, nowMs - this.#heardAtMs].filter((gapMs) => gapMs > health.limits.stallMs);
  }

  /** The leader finds this out too, but its verdict can take many seconds to cross such a link. */
  get #isLosingPackets(): boolean {
    const { limits, isStarved } = this.#context.health;
    const [firstMs = 0, secondMs, thirdMs] = this.#stallsWithinMs(limits.patternMs);
    if (secondMs === undefined || isStarved) return false;
    return (thirdMs !== undefined || firstMs + secondMs > limits.scoreMaxMs) && this.#probes.isOwnNetworkSlow;
  }

  get silenceEvidence(): string {
    if (this.#unheardSinceMs < this.#heardAtMs) return 'does not hear this server, or hears no quorum';
    return `has sent no heartbeat for ${Math.round(this.#context.nowMs - this.#heardAtMs)} ms`;
  }

  noteMessage(): void {
    const { health, nowMs } = this.#context;
    const gapMs = nowMs - this.#heardAtMs;
    this.#heardAtMs = nowMs;
    if (!this.hasHeartbeats) return;
    health.noteGap(gapMs);
    if (gapMs > health.limits.stallMs) this.#stalls = [...this.#stalls.slice(-2), { gapMs, endMs: nowMs }];
  }

  receivePing({ data }: QuorumPacket): void {
    const { health, nowMs, syncLimitMs } = this.#context;
    if (!health.isEnabled) return;
    const verdict = data?.[0];
    if (verdict !== undefined) this.#receiveVerdict(verdict);
    if (this.#verdict === Verdict.lagging) {
      const evidence = `its replies to leader ${this.#leader} were late again and again, while a quorum was punctual`;
      health.fallSick({ cause: 'slowReplies', evidence });
    } else if (nowMs >= this.#probationUntilMs && !this.#isLosingPackets) health.recover();
    health.checkDiskLag(this.hasHeartbeats ? health.limits.diskLagMs : Math.max(syncLimitMs, health.limits.diskLagMs));
  }

  #receiveVerdict(verdict: number): void {
    const { health, nowMs } = this.#context;
    const { heartbeatMs, silenceMinMs } = health.limits;
    this.#verdict = verdict;
    // The verdict may have waited in a socket. The leader gets two heartbeats to take it back.
    const sinceMs = Math.min(this.#unheardSinceMs, nowMs + 2 * heartbeatMs - silenceMinMs);
    this.#unheardSinceMs = verdict === Verdict.unheard ? sinceMs : Number.POSITIVE_INFINITY;
    // What the probes have found during one long task of the leader does not show that its slowness lasts.
    if (verdict === Verdict.probePeers && nowMs >= this.#probeUntilMs) this.#probes.stop();
    if (verdict === Verdict.probePeers) this.#probeUntilMs = nowMs + PROBE_HEARTBEATS * heartbeatMs;
    else this.#hasReported = false;
    this.deadlineMs = this.hasHeartbeats ? Math.min(this.deadlineMs, nowMs + heartbeatMs) : Number.POSITIVE_INFINITY;
  }

  receiveVote(from: ServerId, notification: Notification): void {
    const hadVoterLeft = this.#probes.hasVoterLeft;
    this.#probes.receive(from, notification);
    this.#readProbes();
    // That voter counts on this one. The leader may be back by now, but to return to it would cost that voter its clients.
    const follows = !hadVoterLeft && this.#probes.hasVoterLeft && this.#hasLeaderStalled;
    if (!follows || !this.hasHeartbeats) return;
    this.#context.lostLeader = this.#leader;
    this.#context.startElection(`leader ${this.#leader} has stalled, and server ${from} has left it`);
  }

  #readProbes(): void {
    const probes = this.#probes;
    this.#isDoubtShared = probes.hasVoterLeft || probes.doesQuorumDoubt;
    this.#doOthersWait = probes.hasQuorumLeft;
  }

  tick(): void {
    const { health, nowMs } = this.#context;
    if (nowMs < this.deadlineMs) return;
    health.noteTimer(this.deadlineMs);
    this.deadlineMs = nowMs + health.limits.heartbeatMs;
    if (nowMs < this.#probeUntilMs || this.#isSilent) this.#probes.send();
    else this.#probes.stop();
    this.#readProbes();
    if (this.#isLosingPackets) {
      const evidence = `the packets of leader ${this.#leader} were late again and again, and those of other voters too`;
      health.fallSick({ cause: 'slowReplies', evidence });
    }
    this.#hasReported = this.#verdict === Verdict.probePeers && this.#probes.isQuorumPunctual && !health.isStarved;
    if (this.#hasReported) this.#context.emit({ type: 'sendToLeader', packet: packet(PacketType.peersPunctual, 0) });
  }

  end(): void {
    const { health, isVoter } = this.#context;
    if (this.contact?.isLost === true) health.noteGivenUp();
    // A sick server takes part in the next election only if the others cannot end it without this server.
    if (health.sickness?.cause === 'slowReplies') health.abstainFor(health.limits.reactionMs);
    // The stalls that a sick server sees are its own.
    if (!this.#hasLeaderStalled || !this.hasHeartbeats || !isVoter || health.sickness !== undefined) return;
    this.#context.unresponsiveLeader = this.#leader;
    this.#context.hasLeaderStalled = true;
    // That leader may be back soon, and can keep its clients only if it needs no snapshot.
    this.#context.history.postponeTrim();
  }
}
