import type { ServerId } from '../../../common/types.ts';
import { PacketType, PeerState, Verdict, type QuorumPacket } from '../../../protocol/quorum/messages.ts';
import type { PeerContext } from '../context.ts';
import { packet } from '../packets.ts';
import { QuorumSet } from '../quorum-tracker.ts';
import { StallMeter } from './stall-meter.ts';

/** A new leader must be clearly better: the score of a probed voter rises if it stalls for more than a ninth of the time. */
const PROBE_DRAIN_RATE = 1 / 8;

/** How many probes a voter must answer in time before it counts as punctual. */
const PUNCTUAL_PROBES_MIN = 6;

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
  readonly #probed = new Map<ServerId, StallMeter>();
  #hasReported = false;

  constructor(context: PeerContext, leader: ServerId) {
    const { health, nowMs } = context;
    this.#context = context;
    this.#leader = leader;
    this.#probationUntilMs = health.sickness === undefined ? nowMs : nowMs + 2 * health.limits.sickMs;
  }

  get hasHeartbeats(): boolean {
    return this.#verdict !== Verdict.none;
  }

  /** How long the leader may be silent. A slow leader may resign after a report, and the end of its connection may be slow too. */
  get silenceLimitMs(): number {
    const { health, syncLimitMs } = this.#context;
    if (!this.hasHeartbeats) return syncLimitMs;
    return this.#hasReported ? Math.min(health.limits.silenceMinMs, syncLimitMs) : health.silenceLimitMs;
  }

  receivePing({ data }: QuorumPacket): void {
    const { health, nowMs, syncLimitMs } = this.#context;
    if (!health.isEnabled) return;
    const verdict = data?.[0];
    if (verdict !== undefined) this.#receiveVerdict(verdict);
    if (this.#verdict === Verdict.lagging) {
      const evidence = `its replies to leader ${this.#leader} were late for ${health.limits.sickMs} ms or more, while a quorum was punctual`;
      health.fallSick({ cause: 'slowReplies', evidence });
    } else if (nowMs >= this.#probationUntilMs) health.recover();
    health.checkDiskLag(this.hasHeartbeats ? health.limits.diskLagMs : Math.max(syncLimitMs, health.limits.diskLagMs));
  }

  #receiveVerdict(verdict: number): void {
    const { health, nowMs } = this.#context;
    const { heartbeatMs } = health.limits;
    this.#verdict = verdict;
    if (verdict === Verdict.probePeers) this.#probeUntilMs = nowMs + PROBE_HEARTBEATS * heartbeatMs;
    else this.#hasReported = false;
    this.deadlineMs = this.hasHeartbeats ? Math.min(this.deadlineMs, nowMs + heartbeatMs) : Number.POSITIVE_INFINITY;
  }

  /** Any election message of a probed voter counts as its answer. */
  receiveVote(from: ServerId): void {
    this.#probed.get(from)?.noteReply(this.#context.nowMs);
  }

  tick(): void {
    const { health, nowMs } = this.#context;
    if (nowMs < this.deadlineMs) return;
    health.noteTimer(this.deadlineMs);
    this.deadlineMs = nowMs + health.limits.heartbeatMs;
    if (nowMs < this.#probeUntilMs) this.#probe();
    else this.#probed.clear();
  }

  /** A sick server takes part in the next election only if the others cannot end it without this server. */
  end(): void {
    const { health } = this.#context;
    if (health.sickness?.cause === 'slowReplies') health.abstainFor(health.limits.silenceMinMs);
  }

  /** A probe is a vote of round 0. Every server answers it, and none counts it, because elections begin with round 1. */
  #probe(): void {
    const { health, nowMs, serverId, vote, voters, quorumMemberships } = this.#context;
    const initialScoreMs = PUNCTUAL_PROBES_MIN * health.limits.heartbeatMs * PROBE_DRAIN_RATE;
    const punctual = new QuorumSet(quorumMemberships);
    punctual.add(serverId);
    for (const id of voters) {
      if (id === serverId || id === this.#leader) continue;
      const stalls = this.#probed.get(id) ?? new StallMeter(health.limits, PROBE_DRAIN_RATE, initialScoreMs, nowMs);
      this.#probed.set(id, stalls);
      if (stalls.scoreMs(nowMs) === 0) punctual.add(id);
      this.#context.sendVote(id, { ...vote, state: PeerState.looking, electionEpoch: 0 });
    }
    this.#hasReported = this.#verdict === Verdict.probePeers && punctual.isQuorum() && !health.isOverloaded;
    if (this.#hasReported) this.#context.emit({ type: 'sendToLeader', packet: packet(PacketType.peersPunctual, 0) });
  }
}
