import { assert } from '../../common/errors.ts';
import type { Random, ServerId, SessionId } from '../../common/types.ts';
import { createDatabase } from '../../state/database/database.ts';
import { readTimeline } from '../../state/database/timeline-znode.ts';
import type { Database, DatabaseSnapshot } from '../../state/database/types.ts';
import { createZabPeer } from '../zab/peer.ts';
import type { LearnerStatus, PersistOperation, Ticket, ZabInput, ZabOutput, ZabPeer } from '../zab/types.ts';
import { createAccess, type Access } from './auth/access.ts';
import { checkAdminAccess, type AdminAccess } from './auth/admin-access.ts';
import type { Origin } from './auth/authenticate.ts';
import { Clients } from './clients/clients.ts';
import { ReplyBuffer } from './clients/reply-buffer.ts';
import { WriteResponder } from './clients/write-responder.ts';
import { DigestLog } from './digest-log.ts';
import { ensembleStatus } from './ensemble-status.ts';
import { MemberRole } from './member-role.ts';
import { ReadOnlyMode } from './read-only-mode.ts';
import { KeeperReads } from './reads/keeper-reads.ts';
import { ReadResponder } from './reads/read-responder.ts';
import { WatchEvents } from './reads/watch-events.ts';
import { WatchQuota } from './reads/watch-quota.ts';
import { WatchRequests } from './reads/watch-requests.ts';
import { SessionIds } from './sessions/session-ids.ts';
import { Shutdown } from './shutdown.ts';
import { IncomingSnapshot } from './snapshots/incoming-snapshot.ts';
import { readStoredConfig, Recovery } from './snapshots/recovery.ts';
import { SnapshotSchedule } from './snapshots/snapshot-schedule.ts';
import { Step } from './step.ts';
import type { ClientId } from './client-connection.ts';
import type { MemberConfig } from './member-config.ts';
import type { MemberObserver, WriteAuditor } from './member-observer.ts';
import type { ClientInfo, Inspection, EnsembleStatus, MemberStatus, ZxidDigest } from './member-status.ts';
import type { Member, MemberInput, MemberOutput, MemberPersistOperation, Now, StateReceiver } from './types.ts';

/**
 * Creates a member of an ensemble as a pure state machine. See {@link Member}.
 *
 * @param observer Callbacks for metrics and for checkers in tests.
 * @param auditor Callbacks for the audit log, if there is one.
 */
export function createMember(
  config: MemberConfig,
  random: Random,
  observer?: Partial<MemberObserver>,
  auditor?: WriteAuditor,
): Member {
  return new ZabMember(config, random, observer, auditor);
}

class ZabMember implements Member {
  readonly #config: MemberConfig;
  readonly #step = new Step();
  readonly #access: Access;
  readonly #database: Database;
  readonly #replies: ReplyBuffer;
  readonly #clients: Clients;
  readonly #recovery: Recovery;
  readonly #snapshots: SnapshotSchedule;
  readonly #digests: DigestLog | undefined;
  readonly #role: MemberRole;
  readonly #readOnlyMode: ReadOnlyMode;
  readonly #shutdown: Shutdown;
  #zab: ZabPeer | undefined;
  /** Inputs for the ZAB peer that arose while it was processing another input. */
  readonly #deferredZabInputs: ZabInput[] = [];
  readonly #incomingSnapshot: IncomingSnapshot;
  #hasStopped = false;

  constructor(
    config: MemberConfig,
    random: Random,
    observer: Partial<MemberObserver> | undefined,
    auditor: WriteAuditor | undefined,
  ) {
    this.#config = config;
    this.#access = createAccess(config);
    const step = this.#step;
    const replies = new ReplyBuffer(observer);
    this.#replies = replies;
    this.#database = createDatabase({
      watchSink: (event, watchers, acl) => events.fire(event, watchers, acl),
      keepDigest: config.digestEnabled ?? false,
      hashSeed: Math.floor(random.next() * 2 ** 32),
    });
    const watchQuota = new WatchQuota(this.#database.watches, config.watchBytesMax ?? Infinity, step);
    const watchRequests = new WatchRequests(this.#database, this.#access, replies, watchQuota);
    const reads = new ReadResponder(
      this.#database,
      this.#access,
      replies,
      watchRequests,
      new KeeperReads(this.#database, this.#access, watchRequests, () => this.#role.offeredDialect, observer),
      (client, reason) => this.#clients.close(client, reason),
      observer,
    );
    const writes = new WriteResponder(this.#database, replies);
    const sessionIds = new SessionIds(config.zab.serverId, random);
    this.#clients = new Clients(
      config,
      this.#database,
      step,
      replies,
      reads,
      writes,
      sessionIds,
      random,
      observer ?? {},
    );
    const events = new WatchEvents(this.#access, replies, this.#clients, observer);
    this.#incomingSnapshot = new IncomingSnapshot(this.#database);
    this.#recovery = new Recovery(this.#database, config.zab.committedLogEntries);
    this.#digests = config.digestEnabled === true ? new DigestLog() : undefined;
    this.#snapshots = new SnapshotSchedule(
      { transactions: config.snapshotEveryTransactions, bytes: config.snapshotEveryBytes ?? Infinity },
      random,
    );
    this.#shutdown = new Shutdown(config.zab.tickTimeMs);
    this.#readOnlyMode = new ReadOnlyMode(config.readOnlyAfterMs ?? Infinity, this.#database, this.#clients, step);
    this.#role = new MemberRole({
      config,
      database: this.#database,
      access: this.#access,
      clients: this.#clients,
      step,
      snapshots: this.#snapshots,
      digests: this.#digests,
      observer,
      auditor,
      learners: () => this.learners(),
      deferZabInput: (input) => this.#deferredZabInputs.push(input),
    });
  }

  get recovery(): StateReceiver {
    return this.#recovery;
  }

  step(inputs: readonly MemberInput[], now: Now): readonly MemberOutput[] {
    this.#step.begin(now);
    if (!this.#hasStopped) {
      for (const input of inputs) this.#handleInput(input);
      this.#finishStep();
    }
    return this.#step.outputs;
  }

  nextDeadlineMs(): number {
    if (this.#hasStopped) return Infinity;
    return Math.min(
      this.#zab?.nextDeadlineMs() ?? Infinity,
      this.#clients.nextDeadlineMs(),
      this.#role.leader?.nextDeadlineMs() ?? Infinity,
      this.#readOnlyMode.deadlineMs,
      this.#shutdown.deadlineMs,
    );
  }

  status(): MemberStatus {
    const database = this.#database;
    const role = this.#role.current;
    return {
      role,
      isReadOnly: this.#readOnlyMode.isActive,
      lastZxid: database.lastZxid,
      epoch: role.state === 'looking' ? 0 : role.epoch,
      timeline: readTimeline(database),
      znodes: database.znodeCount,
      ephemerals: database.ephemeralCount,
      watches: database.watches.count,
      dataBytes: database.dataBytes,
      sizeBytes: database.sizeBytes,
      sizeBytesMax: this.#config.sizeBytesMax,
      sessions: database.sessions.size,
      clients: this.#clients.count,
      outstandingRequests: this.#clients.outstandingRequests,
      connectionDropProbability: this.#clients.connectionDropProbability,
      pendingSyncs: this.#role.leader?.pendingSyncs ?? 0,
      packetsReceived: this.#clients.framesReceived,
      packetsSent: this.#replies.framesSent,
      counts: this.#step.counts,
    };
  }

  ensemble(): EnsembleStatus {
    const { current, membership } = this.#role;
    return ensembleStatus(this.#zab, current, membership, this.#database.lastZxid);
  }

  clients(): readonly ClientInfo[] {
    return this.#clients.list();
  }

  inspect(): Inspection {
    const sessionOf = (client: ClientId): SessionId => this.#clients.get(client)?.sessionId ?? 0n;
    const database = this.#database;
    return {
      sessions: database.sessions,
      ephemerals: (session) => database.ephemerals(session),
      watchedPaths: (client) => database.watches.pathsOf(client),
      watchedPathCountOf: (client) => database.watches.pathCountOf(client),
      hasWatch: (type, path, client) => database.watches.has(type, path, client),
      znode: (path) => database.znode(path),
      *watchesByPath() {
        for (const [path, clients] of database.watches.byPath()) yield [path, clients.map(sessionOf)];
      },
      watchedPathCount: database.watches.pathCount,
      watcherCount: database.watches.watcherCount,
      localSessionCount: () => this.#role.localSessionCount,
      sessionExpiries: () => this.#role.leader?.sessionExpiries(),
      sessionOrigins: (after) => this.#role.origins.after(after),
      quotas: () => database.quotas(),
    };
  }

  digests(): readonly ZxidDigest[] | undefined {
    return this.#digests?.latest();
  }

  learners(): readonly LearnerStatus[] {
    return this.#zab?.learners() ?? [];
  }

  snapshot(): DatabaseSnapshot | undefined {
    return this.#clients.serving ? this.#database.snapshot() : undefined;
  }

  checkAdminAccess(authorization: string | undefined, origin: Origin): AdminAccess {
    const administrators = this.#config.trustsRootAcl === true ? this.#database.znode('/')?.acl : [];
    return checkAdminAccess(authorization, origin, this.#config, administrators);
  }

  #handleInput(input: MemberInput): void {
    switch (input.type) {
      case 'start':
        this.#start(input.acceptedEpoch, input.currentEpoch, input.mayVote, input.timelineEpoch);
        break;
      case 'clientConnected':
        this.#clients.handleConnect(input.client, input.address, input.security);
        break;
      case 'clientFrame':
        this.#clients.handleFrame(input.client, input.frame);
        break;
      case 'clientClosed':
        this.#clients.handleDisconnect(input.client);
        break;
      case 'clientDrained':
        this.#clients.handleDrain(input.client);
        break;
      case 'leaderSnapshot':
        this.#receiveSnapshot(input.bytes, input.end);
        break;
      case 'snapshotSaved':
        this.#snapshots.handleSaved();
        break;
      case 'reloaded':
        this.#stepZab({ type: 'reloaded', ...this.#recovery.takeRecovered() });
        break;
      case 'stop':
        this.#clients.beginShutdown();
        this.#shutdown.begin(this.#step.nowMs);
        break;
      case 'transferLeadership':
        this.#transferLeadership(input.to);
        break;
      case 'disconnectClients':
        this.#clients.closeAll({ code: 'disconnectRequested', text: 'an administrator disconnected all clients' });
        break;
      case 'sync':
        this.#role.sync(input.token);
        break;
      case 'leaderClosed':
        this.#incomingSnapshot.abort();
        this.#stepZab(input);
        break;
      case 'tick':
      case 'vote':
      case 'learnerConnected':
      case 'learnerClosed':
      case 'learnerPacket':
      case 'learnerProgress':
      case 'leaderConnected':
      case 'leaderPacket':
      case 'leaderProposals':
      case 'persisted':
        this.#stepZab(input);
        break;
    }
  }

  #start(acceptedEpoch: number, currentEpoch: number, mayVote: boolean, knownTimelineEpoch = 0): void {
    assert(this.#zab === undefined, 'a member must be started only once');
    const timelineEpoch = Math.max(knownTimelineEpoch, readTimeline(this.#database)?.firstEpoch ?? 0);
    const recovered = { acceptedEpoch, currentEpoch, timelineEpoch, ...this.#recovery.takeRecovered() };
    this.#readOnlyMode.recover(currentEpoch);
    this.#zab = createZabPeer({ ...this.#config.zab, mayVote }, recovered);
    this.#clients.stopServing();
    this.#stepZab({ type: 'start' });
  }

  #stepZab(input: ZabInput): void {
    assert(this.#zab !== undefined, `the member got the input '${input.type}' before 'start'`);
    for (const output of this.#zab.step(input, this.#step.nowMs)) this.#handleZabOutput(output);
  }

  #handleZabOutput(output: ZabOutput): void {
    switch (output.type) {
      case 'deliver':
        this.#role.deliver(output.entry, output.committed);
        break;
      case 'fromLearner':
        this.#role.handleLearnerPacket(output);
        break;
      case 'fromLeader':
        this.#role.handleLeaderPacket(output);
        break;
      case 'leadershipConfirmed':
        this.#role.leader?.handleLeadershipConfirmed(output.token);
        break;
      case 'role':
        this.#readOnlyMode.changeRole(output.role);
        this.#role.change(output.role);
        break;
      case 'configuration':
        this.#role.changeMembership(output.membership);
        break;
      case 'nextConfiguration':
        this.#step.emit({ type: 'nextConfiguration', text: output.membership.text });
        break;
      case 'persist':
        this.#persist(output.ticket, output.operations);
        break;
      case 'sendSnapshot':
        this.#step.emit({ ...output, source: this.#database.snapshot() });
        break;
      case 'receiveSnapshot':
        this.#incomingSnapshot.begin(output.zxid);
        break;
      case 'disconnectLeader':
        this.#incomingSnapshot.abort();
        this.#step.emit(output);
        break;
      case 'sendToLearners':
        this.#role.leader?.beforeSending(output.packet);
        this.#step.emit(output);
        break;
      case 'sendVote':
      case 'connectLeader':
      case 'sendToLeader':
      case 'sendProposals':
      case 'closeLearner':
      case 'truncateAndReload':
      case 'log':
        this.#step.emit(output);
        break;
    }
  }

  #persist(ticket: Ticket, operations: readonly PersistOperation[]): void {
    const only = operations.length === 1 ? operations[0] : undefined;
    if (only?.type === 'append') this.#step.append(ticket, only);
    else
      this.#step.emit({ type: 'persist', ticket, operations: operations.map((one) => this.#withSnapshotSource(one)) });
  }

  #withSnapshotSource(operation: PersistOperation): MemberPersistOperation {
    if (operation.type !== 'installSnapshot') return operation;
    const source = this.#database.snapshot();
    assert(
      source.zxid === operation.zxid,
      `the snapshot must have zxid ${operation.zxid}, but the database is at ${source.zxid}`,
    );
    return { type: 'installSnapshot', source };
  }

  /** Receives a part of the leader's snapshot. */
  #receiveSnapshot(bytes: Uint8Array, end: boolean): void {
    const progress = this.#incomingSnapshot.receive(bytes, end);
    if (progress === 'unexpected') return;
    if (progress === 'partial') {
      this.#stepZab({ type: 'snapshotProgress' });
    } else if (progress === 'complete') {
      const timelineEpoch = readTimeline(this.#database)?.firstEpoch;
      this.#stepZab({ type: 'snapshotReceived', configuration: readStoredConfig(this.#database), timelineEpoch });
    } else {
      this.#step.log('warn', 'the snapshot from the leader is corrupt; reconnecting', { error: progress.message });
      this.#stepZab({ type: 'stepDown', reason: 'the snapshot from the leader is corrupt' });
    }
  }

  #finishStep(): void {
    const { nowMs } = this.#step;
    this.#readOnlyMode.startIfDue();
    if (this.#clients.nextDeadlineMs() <= nowMs) this.#clients.closeIdle();
    do {
      this.#clients.admitWaiting();
      for (const input of this.#deferredZabInputs.splice(0)) this.#stepZab(input);
      this.#role.leader?.finishStep((input) => this.#stepZab(input));
    } while (
      this.#deferredZabInputs.length > 0 ||
      this.#role.leader?.hasUnfinishedWork === true ||
      this.#clients.canAdmitWaiting
    );
    if (this.#clients.serving && this.#snapshots.startIfDue()) {
      this.#step.emit({ type: 'saveSnapshot', source: this.#database.snapshot() });
    }
    this.#throttleClients();
    if (this.#shutdown.advance(nowMs, this.#clients, this.#role.leader, () => this.#transferBeforeStop())) this.#stop();
    this.#replies.flush(this.#step.outputs);
    if (this.#hasStopped) this.#step.emit({ type: 'stopped' });
  }

  /**
   * Pauses reading from clients above the limit of outstanding requests, and resumes below half of it, so that the
   * state does not change with every request.
   */
  #throttleClients(): void {
    const { outstandingRequests, readsPaused } = this.#clients;
    const { outstandingRequestsMax } = this.#config;
    const paused = outstandingRequests > (readsPaused ? outstandingRequestsMax / 2 : outstandingRequestsMax);
    if (paused === readsPaused) return;
    this.#clients.readsPaused = paused;
    this.#step.emit({ type: 'pauseClients', paused });
  }

  /**
   * Transfers the leadership to a synchronized follower. Returns false if this member does not lead, or if there is no
   * such follower.
   */
  #transferLeadership(to?: ServerId): boolean {
    const { leader } = this.#role;
    if (leader === undefined) return false;
    if (this.#zab?.learners().some(({ isVoter, serving }) => isVoter && serving) !== true) return false;
    leader.beginLeadershipTransfer();
    this.#stepZab({ type: 'transferLeadership', to });
    return true;
  }

  /** A new leader that loses its quorum with this member would accept clients for another tick, and then drop them. */
  #transferBeforeStop(): boolean {
    const remaining = this.learners()
      .filter(({ isVoter }) => isVoter)
      .map(({ serverId }) => serverId);
    return this.#role.membership.isQuorum(new Set(remaining)) && this.#transferLeadership();
  }

  #stop(): void {
    this.#clients.closeAll({ code: 'stopping', text: 'this server is stopping' });
    this.#clients.stopServing();
    this.#hasStopped = true;
  }
}
