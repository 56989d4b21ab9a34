import type { SeededRandom } from '../../common/testing/seeded-random.ts';
import type { ServerId } from '../../common/types.ts';
import { readMembership } from '../../server/config/reconfiguration.ts';
import { writePathRequest, writePathWatchRequest, writeReconfigRequest } from '../../protocol/client/requests.ts';
import type { ReconfigRequest } from '../../protocol/client/requests.ts';
import { readGetDataResponse } from '../../protocol/client/responses.ts';
import { OpCode, ReplyCode } from '../../protocol/opcodes.ts';
import type { Membership, PeerRole } from '../../server/zab/types.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { serverLine, voterGroupLines } from '../cluster/configuration.ts';
import type { Scheduler } from '../cluster/scheduler.ts';
import type { History } from '../history/history.ts';
import type { SimulatedClient } from './client.ts';
import { textOf } from './client-frames.ts';
import { CONFIG_PATH } from './znodes.ts';

/** Where disks may be lost, the configuration must tolerate the loss of one voter. */
const VOTERS_MIN_WITH_LOST_DISKS = 3;
const VOTERS_MAX = 5;

/** The longest pause between two reconfigurations: an administrator is either busy or slow. */
const PAUSES_MAX_MS = [500, 4_000] as const;

interface AdministratorDependencies {
  readonly scheduler: Scheduler;
  readonly random: SeededRandom;
  readonly history: History;
  readonly log: (event: string) => void;
  /** Called when a `reconfig` request is sent: faults find more bugs while a reconfiguration is in progress. */
  readonly onReconfigurationSent: () => void;
}

interface MembershipChange {
  readonly joining: readonly (readonly [ServerId, PeerRole])[];
  readonly leaving: readonly ServerId[];
}

/** Sends random `reconfig` requests: it adds, removes and replaces voters and observers. */
export class Administrator {
  private readonly cluster: Cluster;
  private readonly client: SimulatedClient;
  private readonly dependencies: AdministratorDependencies;
  private readonly random: SeededRandom;
  private readonly pauseMaxMs: number;
  private isActive = true;

  constructor(cluster: Cluster, client: SimulatedClient, dependencies: AdministratorDependencies) {
    this.cluster = cluster;
    this.client = client;
    this.dependencies = dependencies;
    this.random = dependencies.random;
    this.pauseMaxMs = this.random.pick(PAUSES_MAX_MS);
  }

  start(): void {
    this.client.connect();
    this.scheduleNext();
  }

  stop(): void {
    this.isActive = false;
    this.client.stop();
  }

  private scheduleNext(): void {
    this.dependencies.scheduler.after(this.random.between(50, this.pauseMaxMs), () => {
      if (!this.isActive) return;
      if (this.client.isReady) this.readConfiguration((current) => this.reconfigure(current));
      this.scheduleNext();
    });
  }

  private readConfiguration(done: (current: Membership) => void): void {
    this.client.send({
      type: OpCode.sync,
      body: (writer) => writePathRequest(writer, { path: CONFIG_PATH }),
      onReply: () => {},
    });
    this.client.send({
      type: OpCode.getData,
      body: (writer) => writePathWatchRequest(writer, { path: CONFIG_PATH, watch: false }),
      onReply: (reply) => {
        if (reply?.header.error !== ReplyCode.ok || !this.client.isReady) return;
        done(readMembership(textOf(readGetDataResponse(reply.body).data)));
      },
    });
  }

  private reconfigure(current: Membership): void {
    const change = this.random.chance(0.2) ? this.planReplacement(current) : this.planChange(current);
    const { joining, leaving } = change;
    if (joining.length + leaving.length === 0) return;
    const { log, history, onReconfigurationSent } = this.dependencies;
    const description = [...joining.map(([id, role]) => `+${id} ${role}`), ...leaving.map((id) => `-${id}`)].join(' ');
    const request = this.requestFor(current, change);
    log(`reconfiguration requested: ${description}`);
    onReconfigurationSent();
    this.client.send({
      type: OpCode.reconfig,
      body: (writer) => writeReconfigRequest(writer, request),
      onReply: (reply) => {
        const error = reply?.header.error;
        const result = error === undefined ? 'no reply' : error === ReplyCode.ok ? 'done' : `error ${error}`;
        log(`reconfiguration (${description}): ${result}`);
        if (reply === undefined || error !== ReplyCode.ok) return;
        history.acknowledgedConfigurations.push(textOf(readGetDataResponse(reply.body).data));
      },
    });
  }

  private requestFor(current: Membership, { joining, leaving }: MembershipChange): ReconfigRequest {
    // An unconditional request may apply to a newer configuration, and leave fewer voters than this administrator has planned.
    const isConditional = this.random.chance(0.7) || !this.cluster.dbAutocreate;
    const configVersion = isConditional ? current.version : -1;
    // An incremental request cannot say to which group a new voter belongs.
    const isIncremental = !this.cluster.hasVoterGroups && this.random.chance(0.7);
    if (!isIncremental) {
      const newMembers = this.membersAfter(current, { joining, leaving }).join(',');
      return { joiningServers: null, leavingServers: null, newMembers, configVersion };
    }
    return {
      joiningServers: joining.map(([id, role]) => serverLine(id, role)).join(',') || null,
      leavingServers: leaving.join(',') || null,
      newMembers: null,
      configVersion,
    };
  }

  private get votersMin(): number {
    return this.cluster.dbAutocreate ? 1 : VOTERS_MIN_WITH_LOST_DISKS;
  }

  /** Adds, removes or replaces one server. */
  private planChange(current: Membership): MembershipChange {
    const { voters, others } = this.split(current);
    const joining: [ServerId, PeerRole][] = [];
    const leaving: ServerId[] = [];
    const leader = this.cluster.leader();
    const leavingVoter =
      leader !== undefined && voters.includes(leader) && this.random.chance(0.4) ? leader : this.random.pick(voters);
    const isFull = voters.length >= VOTERS_MAX;
    const isReplacement = this.random.chance(0.3);
    const { votersMin } = this;
    if (others.length > 0 && (isReplacement || voters.length <= votersMin || (!isFull && this.random.chance(0.5)))) {
      joining.push([this.random.pick(others), 'participant']);
    } else if (others.length > 0 && this.random.chance(0.1)) {
      joining.push([this.random.pick(others), 'observer']);
    }
    if ((isReplacement || joining.length === 0) && voters.length + joining.length > votersMin) {
      if (this.random.chance(0.2)) joining.push([leavingVoter, 'observer']);
      else leaving.push(leavingVoter);
    }
    return { joining, leaving };
  }

  /** Replaces any number of voters at once, but keeps at least one. */
  private planReplacement(current: Membership): MembershipChange {
    const { voters, others } = this.split(current);
    const joining = others.filter(() => this.random.chance(0.6)).slice(0, VOTERS_MAX - 1);
    const remaining = this.random.pick(voters);
    const leavingMax = Math.max(0, voters.length + joining.length - this.votersMin);
    const leaving = voters.filter((id) => id !== remaining && this.random.chance(0.6)).slice(0, leavingMax);
    return { joining: joining.map((id) => [id, 'participant'] as const), leaving };
  }

  private split({ members }: Membership): {
    readonly voters: readonly ServerId[];
    readonly others: readonly ServerId[];
  } {
    const voters = members.filter(({ role }) => role === 'participant').map(({ id }) => id);
    return { voters, others: this.cluster.ids.filter((id) => !voters.includes(id)) };
  }

  /** The lines of the whole configuration after a change. */
  private membersAfter({ members }: Membership, { joining, leaving }: MembershipChange): readonly string[] {
    const roles = new Map(members.map(({ id, role }): [ServerId, PeerRole] => [id, role]));
    for (const id of leaving) roles.delete(id);
    for (const [id, role] of joining) roles.set(id, role);
    const voters = [...roles.keys()].filter((id) => roles.get(id) === 'participant');
    // A configuration without groups goes back to majority quorums.
    const groupLines =
      this.cluster.hasVoterGroups && this.random.chance(0.7) ? voterGroupLines(voters, this.random) : [];
    return [...[...roles].map(([id, role]) => serverLine(id, role)), ...groupLines];
  }
}
