import { unreachable } from '../../common/errors.ts';
import type { Zxid } from '../../common/zxid.ts';
import { RETIRED_ITEM_BYTES } from '../../state/database/tree/size-estimate.ts';
import type { ApplyResult, Database } from '../../state/database/types.ts';
import { isMalformed } from '../../protocol/jute-reader.ts';
import { OpCode, ReplyCode } from '../../protocol/opcodes.ts';
import { decodeLogEntry } from '../../protocol/transaction-codec.ts';
import type { LogEntry, Txn, TxnHeader } from '../../protocol/transactions.ts';
import type { Contact, LearnerStatus, Membership, ZabInput, ZabOutput, ZabRole } from '../zab/types.ts';
import type { Access } from './auth/access.ts';
import type { PendingRequest } from './connections/client.ts';
import type { Clients } from './clients/clients.ts';
import type { Dialect } from './connections/dialect.ts';
import { SESSION_MOVED } from './clients/request-order.ts';
import type { QuorumService } from './connections/request-service.ts';
import type { DigestLog } from './digest-log.ts';
import { QUORUM_LOST, type KeptClients } from './kept-clients.ts';
import type { ReconfigContext } from './prepare/prepare-context.ts';
import { LeaderService } from './services/leader-service.ts';
import { LearnerService } from './services/learner-service.ts';
import { LocalSessionService } from './services/local-session-service.ts';
import type { RequestTags } from './services/request-tags.ts';
import { isClaim, isClaimRejected } from './services/session-claims.ts';
import { LocalSessions } from './sessions/local-sessions.ts';
import { SessionOrigins } from './sessions/session-origins.ts';
import type { SnapshotSchedule } from './snapshots/snapshot-schedule.ts';
import type { ReplyBuffer } from './connections/reply-buffer.ts';
import type { Step } from './step.ts';
import { TenantSupport } from './tenant-support.ts';
import type { TreeCheck } from './tree-check/tree-check.ts';
import type { MemberConfig } from './member-config.ts';
import type { MemberObserver } from './member-observer.ts';

/** The result, the reply and the events of one change of a znode take about this much memory, however short its request is. */
const CHANGE_BYTES = 512;
const ANNOUNCED_CHANGES_MIN = 2048;
/** A watch event with a path of up to 100 bytes. */
const EVENT_BYTES = 132;

/** The parts of a member that its role uses. */
export interface MemberRoleDependencies {
  readonly config: MemberConfig;
  readonly database: Database;
  readonly access: Access;
  readonly clients: Clients;
  readonly replies: ReplyBuffer;
  readonly keptClients: KeptClients;
  readonly step: Step;
  readonly snapshots: SnapshotSchedule;
  readonly digests: DigestLog | undefined;
  readonly treeCheck: TreeCheck;
  readonly tags: RequestTags;
  /** Returns the connected learners if this member leads. */
  readonly learners: () => readonly LearnerStatus[];
  /** Passes an input to the ZAB peer after it has finished the current one. */
  readonly deferZabInput: (input: ZabInput) => void;
}

/**
 * The role of a member in its ensemble: leader, learner, or looking for a leader. It decides how client requests are
 * processed, and applies the transactions that ZAB delivers.
 */
export class MemberRole {
  readonly origins = new SessionOrigins();
  readonly #dependencies: MemberRoleDependencies;
  #current: ZabRole = { state: 'looking' };
  #membership: Membership;
  #leader: LeaderService | undefined;
  #learner: LearnerService | undefined;
  /** They continue after an election, if their clients return to this member. */
  readonly #localSessions: LocalSessions;
  readonly #tenants: TenantSupport;

  constructor(dependencies: MemberRoleDependencies) {
    this.#dependencies = dependencies;
    this.#membership = dependencies.config.zab.membership;
    this.#localSessions = new LocalSessions(dependencies.config.zab.tickTimeMs);
    this.#tenants = new TenantSupport(dependencies);
  }

  get current(): ZabRole {
    return this.#current;
  }

  /** The active configuration. */
  get membership(): Membership {
    return this.#membership;
  }

  /** Set while this member leads and serves clients. */
  get leader(): LeaderService | undefined {
    return this.#leader;
  }

  /** What a client gets that asks for ClickHouse Keeper's features. A leader of Apache ZooKeeper cannot prepare the writes. */
  get offeredDialect(): Dialect {
    if (this.#dependencies.config.clickHouseKeeperEnabled !== true) return 'zookeeper';
    const role = this.#current;
    const forwardsWrites = 'leader' in role && role.serving;
    return forwardsWrites && role.leaderAcceptsKeeperWrites !== true ? 'keeperReads' : 'keeper';
  }

  get localSessionCount(): number {
    return this.#localSessions.count(this.#dependencies.step.nowMs);
  }

  /** @param contact That of the previous role. It has one only with heartbeats, and then all members claim their sessions. */
  change(role: ZabRole, contact: Contact | undefined): void {
    this.#stopServing(contact);
    this.#current = role;
    if (role.state !== 'looking') this.#dependencies.keptClients.noteLeader();
    if (role.state !== 'looking' && role.serving) this.#startServing(role);
    this.#dependencies.treeCheck.changeRole(role);
    this.#dependencies.step.emit({ type: 'role', role });
  }

  /** See the input `sync`. */
  sync(token: number): void {
    (this.#leader ?? this.#learner)?.syncMember(token);
  }

  changeMembership(membership: Membership): void {
    this.#membership = membership;
    this.#dependencies.step.emit({ type: 'configuration', text: membership.text, version: membership.version });
  }

  /**
   * Applies a log entry to the database, and replies to the client that requested it.
   *
   * @param committed False if another leader may still discard the entry. No client gets a reply then.
   */
  deliver(entry: LogEntry, committed: boolean): void {
    const { database, clients, keptClients, digests, snapshots, step } = this.#dependencies;
    const { observer } = step;
    observer.onApplied?.(entry, committed, database.lastZxid);
    const proposal = this.#leader?.takeProposal(entry.zxid);
    const { header, txn } = proposal ?? decodeLogEntry(entry.bytes);
    if (header.type === OpCode.closeSession && committed) this.#reportEnding(header);
    const isServed = clients.serving && committed;
    const hasClients = isServed || keptClients.areWaiting;
    const ephemerals = hasClients ? this.#endingEphemerals(header) : [];
    const framesBefore = clients.framesSent;
    this.#announceAllocation(header, txn);
    const result = database.apply(header, txn);
    snapshots.countTransaction(entry.bytes.length);
    this.#tenants.update();
    if (committed) digests?.record(entry.zxid, database);
    if (!hasClients) return;
    if (isServed) {
      observer.onCommitted?.(step.wallMs - header.timeMs);
      if (observer.onWrite !== undefined) reportWrites(txn, observer);
    }
    this.#leader?.handleApplied(header);
    const request = proposal?.request ?? (this.#learner ?? keptClients.former)?.takeRequestOf(header);
    clients.noteCommitted(request, clients.framesSent - framesBefore);
    if (request === undefined) this.#noteOtherWriter(header);
    else this.#complete(request, entry.zxid, txn.type === OpCode.error ? txn.error : ReplyCode.ok, result);
    if (ephemerals.length > 0)
      keptClients.whenCommitted(() => observer.ephemeralsDeleted?.(header.sessionId, ephemerals));
    if (header.type === OpCode.closeSession) clients.handleSessionClosed(header.sessionId);
  }

  /** One step can apply several long transactions, and the garbage of each can be many times its size. */
  #announceAllocation({ sessionId }: TxnHeader, txn: Txn): void {
    const { database, replies, step } = this.#dependencies;
    const parts = txn.type === OpCode.multi ? txn.parts.length : 1;
    const changes = txn.type === OpCode.closeSession ? database.ephemeralCountOf(sessionId) : parts;
    if (changes < ANNOUNCED_CHANGES_MIN) return;
    step.observer.allocationExpected?.(changes * CHANGE_BYTES, changes * RETIRED_ITEM_BYTES);
    // Room that no event fills is never touched, and so takes no memory.
    if (txn.type === OpCode.closeSession && database.watches.count > 0) replies.expect(changes * EVENT_BYTES);
  }

  #reportEnding(header: TxnHeader): void {
    const { clients, database, step } = this.#dependencies;
    const { sessionId } = header;
    const timeoutMs = database.sessions.get(sessionId);
    if (timeoutMs === undefined) return;
    const ephemeralCount = database.ephemeralCountOf(sessionId);
    step.observer.sessionEnding?.({
      header,
      timeoutMs,
      ephemeralCount,
      ephemerals: ephemeralCount === 0 ? [] : database.ephemerals(sessionId),
      client: clients.clientOf(sessionId),
      owner: this.#leader?.sessionOwner(sessionId),
    });
  }

  #noteOtherWriter({ sessionId }: TxnHeader): void {
    const client = this.#dependencies.clients.clientOf(sessionId);
    if (client !== undefined) client.hasRival = true;
  }

  #complete(request: PendingRequest, zxid: Zxid, error: number, result: ApplyResult): void {
    const { clients, keptClients } = this.#dependencies;
    const { client } = request;
    client.hasWritten = true;
    if (isClaim(request)) {
      if (client.phase !== 'closed' && isClaimRejected(error, result)) clients.close(client, SESSION_MOVED);
      return;
    }
    keptClients.whenCommitted(() => {
      this.origins.record(request, zxid);
      this.#dependencies.step.observer.writeCompleted?.(request, error, result);
    });
    clients.completeRequest(request, error, result);
  }

  /** The ephemeral znodes that a closeSession transaction will delete, if they are to be reported. */
  #endingEphemerals({ type, sessionId }: TxnHeader): readonly string[] {
    const { step, database } = this.#dependencies;
    return type === OpCode.closeSession && step.observer.ephemeralsDeleted ? [...database.ephemerals(sessionId)] : [];
  }

  handleLearnerPacket({ connection, server, packet }: Extract<ZabOutput, { type: 'fromLearner' }>): void {
    const { step, deferZabInput, treeCheck } = this.#dependencies;
    try {
      if (treeCheck.handleLearnerPacket(connection, server, packet)) return;
      this.#leader?.handleLearnerPacket(connection, server, packet);
      this.#learner?.handleObserverPacket(connection, packet);
    } catch (error) {
      if (!isMalformed(error)) throw error;
      step.emit({ type: 'closeLearner', connection, reason: String(error) });
      deferZabInput({ type: 'learnerClosed', connection });
    }
  }

  handleLeaderPacket({ packet }: Extract<ZabOutput, { type: 'fromLeader' }>): void {
    const { step, deferZabInput, treeCheck } = this.#dependencies;
    try {
      if (!treeCheck.handleLeaderPacket(packet)) this.#learner?.handleLeaderPacket(packet);
    } catch (error) {
      if (!isMalformed(error)) throw error;
      step.emit({ type: 'disconnectLeader' });
      deferZabInput({ type: 'leaderClosed', reason: String(error) });
    }
  }

  #startServing(role: Exclude<ZabRole, { state: 'looking' }>): void {
    const { config, database, access, clients, keptClients, step } = this.#dependencies;
    step.observer.onServing?.();
    const { text, version } = this.#membership;
    if (text !== '') database.setConfig(text, version, step.wallMs);
    this.#tenants.update();
    this.#localSessions.resolveDoubts(role.epoch);
    let service: QuorumService;
    if (role.state === 'leading') {
      const ensemble = {
        reconfig: this.#reconfigContext(),
        canCreateTenant: () => this.#tenants.canCreate(this.#membership),
      };
      this.#leader = new LeaderService(role.epoch, config, ensemble, database, access, clients, step);
      service = this.#withLocalSessions(this.#leader);
    } else {
      this.#learner = new LearnerService(clients, step, this.#dependencies.tags);
      service = this.#withLocalSessions(this.#learner);
    }
    // Before new clients are admitted, which are not subject to the rules for kept ones.
    keptClients.resume(service, role.epoch, this.offeredDialect);
    const hasLeases = role.state === 'leading' ? config.zab.detectsSickMembers : role.leaderGrantsLeases;
    clients.startServing(service, role.epoch, hasLeases === true ? (this.#leader ?? this.#learner) : undefined);
  }

  #withLocalSessions(service: QuorumService): QuorumService {
    const { config, clients, step } = this.#dependencies;
    if (config.localSessions === undefined) return service;
    return new LocalSessionService(service, this.#localSessions, config.localSessions.canUpgrade, clients, step);
  }

  /** Unless the clients are kept, their outstanding requests are dropped without a reply, because the outcome is unknown. */
  #stopServing(contact: Contact | undefined): void {
    const { config, clients, keptClients } = this.#dependencies;
    if (!clients.serving) return;
    clients.stopServing();
    this.#leader?.end();
    const [former, role] = [this.#leader ?? this.#learner, this.#current];
    this.#leader = undefined;
    this.#learner = undefined;
    if (config.zab.hasObserverMasters === true && role.state === 'observing') {
      const writes = former?.unanswered().filter(({ type }) => type !== OpCode.sync) ?? [];
      this.#localSessions.doubt(
        writes.map(({ sessionId }) => sessionId),
        role.epoch,
      );
    }
    const mayKeep = contact !== undefined && !clients.isShuttingDown;
    if (mayKeep && former !== undefined && role.state !== 'looking') keptClients.keep(former, role.epoch, contact);
    else clients.closeAll(QUORUM_LOST);
  }

  #reconfigContext(): ReconfigContext | undefined {
    const { config, learners, treeCheck } = this.#dependencies;
    const { changeMembership } = config;
    if (changeMembership === undefined) return undefined;
    return {
      membership: () => this.#membership,
      isQuorumSynced: (membership) => {
        // An observer that becomes a voter has to reconnect first, as in ZooKeeper, so it does not count yet.
        const synced = learners().filter(
          ({ connection, isObserver, serving }) => serving && !isObserver && !treeCheck.isOutvoted(connection),
        );
        return membership.isQuorum(new Set([config.zab.serverId, ...synced.map(({ serverId }) => serverId)]));
      },
      changeMembership,
    };
  }
}

function reportWrites(txn: Txn, observer: MemberObserver): void {
  switch (txn.type) {
    case OpCode.create:
    case OpCode.create2:
    case OpCode.createContainer:
    case OpCode.createTTL:
    case OpCode.setData:
    case OpCode.reconfig:
      observer.onWrite?.(txn.path, txn.data?.length ?? 0);
      break;
    case OpCode.delete:
    case OpCode.deleteContainer:
      observer.onWrite?.(txn.path, 0);
      break;
    case OpCode.multi:
      // A multi with an error has changed nothing.
      if (txn.parts.every(({ type }) => type !== OpCode.error))
        for (const part of txn.parts) reportWrites(part, observer);
      break;
    case OpCode.setACL:
    case OpCode.check:
    case OpCode.createSession:
    case OpCode.closeSession:
    case OpCode.error:
      break;
    default:
      unreachable(txn, 'type of a transaction');
  }
}
