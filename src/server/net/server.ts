import { randomFillSync } from 'node:crypto';
import { realpathSync } from 'node:fs';
import type { Server as HttpServer } from 'node:http';
import { setImmediate } from 'node:timers/promises';
import type { ServerHost } from '../../common/copied-data.ts';
import { CodedError } from '../../common/errors.ts';
import type { Logger, Random } from '../../common/types.ts';
import { formatZxid } from '../../common/zxid.ts';
import type { Zxid } from '../../common/zxid.ts';
import type { OwnServer } from '../config/own-server.ts';
import { readEnsemble } from '../config/reconfiguration.ts';
import { formatHostPort } from '../config/servers.ts';
import type { HttpConfig, ZooConfig } from '../config/zoo-cfg.ts';
import { createDatabase } from '../../state/database/database.ts';
import { createMember } from '../pipeline/member.ts';
import type { MemoryBudget } from '../pipeline/member-config.ts';
import type { Member } from '../pipeline/types.ts';
import { lockDirectory } from '../../state/storage/node/instance-lock.ts';
import type { InstanceLock } from '../../state/storage/node/instance-lock.ts';
import { openStorage } from '../../state/storage/node/open.ts';
import type { Storage } from '../../state/storage/types.ts';
import type { ZabRole } from '../zab/types.ts';
import { createAdminServer } from './admin/admin-server.ts';
import { acceptTls } from './admin/admin-tls.ts';
import { answerOrReject, logRejectedRequests } from './admin/rejected-requests.ts';
import type { AuditLog } from './audit/audit-log.ts';
import { mayVoteAtStart, recordBootstrapped } from './bootstrap.ts';
import { recordStart } from './previous-start.ts';
import { ClientListener } from './client-port/client-listener.ts';
import { ClientPorts } from './client-port/client-ports.ts';
import { prepareDirectories, readRetention } from './data-directory.ts';
import { descriptorBudget, limitClientSockets } from './descriptor-budget.ts';
import { readDivergence, recordDivergence, setDivergedDataAside } from './divergence.ts';
import { Driver } from './driver.ts';
import { writeDynamicConfiguration } from './dynamic-configuration.ts';
import { watchCpuTimes } from './cpu-times.ts';
import { ListenAddresses } from './listen-addresses.ts';
import { createLiveView } from './live-view.ts';
import { jointObserver } from './joint-observer.ts';
import { memberConfig } from './member-config.ts';
import { MemberMeter } from './monitoring/member-meter.ts';
import { createMetricsServer } from './monitoring/metrics-server.ts';
import { RecoveryMeter } from './monitoring/recovery-meter.ts';
import { StateMeter } from './monitoring/state-meter.ts';
import { electionAddresses, PeerDirectory } from './peer-directory.ts';
import { ElectionTransport } from './peer-ports/election-transport.ts';
import { LeaderLink } from './peer-ports/leader-link.ts';
import { LearnerListener } from './peer-ports/learner-listener.ts';
import { PeerSecurity } from './peer-ports/peer-security.ts';
import { Recorder } from './recorder/recorder.ts';
import { RejectionLog } from './rejection-log.ts';
import type { ServerView } from './server-view.ts';
import { limitHttp } from './tcp/http-limits.ts';
import { listen, portOf, stopListening } from './tcp/listen.ts';
import { SetAsideKeeper } from './timeline.ts';
import type { TlsAcceptor } from './tls/acceptor.ts';
import { ServerTls } from './tls/server-tls.ts';

/** The time limit for a graceful stop. After it the server closes its connections as they are. No acknowledged write is lost. */
const STOP_TIMEOUT_MS = 10_000;

export interface ServerOptions {
  readonly config: ZooConfig;
  readonly own: OwnServer;
  readonly memory: MemoryBudget;
  readonly logger: Logger;
  /** Undefined unless zoo.cfg enables it. */
  readonly auditLog?: AuditLog | undefined;
  /** See {@link ServerView.podUid}. */
  readonly podUid?: string | undefined;
  /** See {@link PeerDirectory}. */
  readonly ownPods?: readonly ServerHost[];
  /** The first epoch of the ensemble's timeline, if it is known from elsewhere than the tree. */
  readonly timelineEpoch?: number;
  /** Called before a large allocation, and during work that leaves much garbage while it blocks the event loop, such as loading the state. */
  readonly checkMemory?: (expectedBytes?: number, retainedBytes?: number) => void;
  /** Called after a fatal error, such as a broken invariant or a failed disk. The process must exit immediately. */
  failed(error: unknown): void;
}

const random: Random = {
  next: () => Math.random(),
  fill: (bytes) => void randomFillSync(bytes),
};

/** A running server: connects the member, which makes all decisions, with storage, sockets and monitoring. */
export class ZooServer {
  readonly #options: ServerOptions;
  readonly #member: Member;
  readonly #storage: Storage;
  readonly #driver: Driver;
  readonly #clients: ClientListener;
  readonly #clientPorts: ClientPorts;
  readonly #learners: LearnerListener;
  readonly #leader: LeaderLink;
  readonly #election: ElectionTransport;
  readonly #peers: PeerDirectory;
  readonly #peerSecurity: PeerSecurity;
  readonly #listenAddresses: ListenAddresses;
  readonly #locks: readonly InstanceLock[];
  readonly #rejections: RejectionLog;
  readonly #tls: ServerTls;
  readonly #setAside: SetAsideKeeper;
  /** The HTTP servers that are listening. */
  readonly #httpServers = new Map<'admin' | 'metrics', HttpServer>();
  #cpuWatch: NodeJS.Timeout | undefined;
  #adminAcceptor: TlsAcceptor | undefined;
  readonly #stopped = Promise.withResolvers<undefined>();
  readonly #meter = new MemberMeter(performance.now());
  readonly #stateMeter = new StateMeter();
  readonly #recoveryMeter = new RecoveryMeter();
  readonly #descriptors = descriptorBudget();
  readonly #recorder: Recorder;
  readonly #view: ServerView;

  /**
   * Locks the data directory, recovers the state from it, and joins the ensemble. Resolves when the server listens for clients, which
   * it answers as soon as it is part of a quorum.
   * @throws CodedError ZK_DATA_IN_USE, ZK_STORAGE_FAILED, ZK_LOG_CORRUPT, ZK_SNAPSHOT_CORRUPT, ZK_STORAGE_MISSING,
   *   ZK_LISTEN_FAILED
   */
  static async start(options: ServerOptions): Promise<ZooServer> {
    const { config } = options;
    prepareDirectories(config);
    // Through symbolic links, both settings can name the same directory, which can only be locked once.
    const directories = new Set([config.dataDir, config.dataLogDir].map((directory) => realpathSync(directory)));
    const locks = await Promise.all([...directories].map((directory) => lockDirectory(directory)));
    const divergence = setDivergedDataAside(config) ? { ...readDivergence(config.dataDir) } : undefined;
    if (divergence !== undefined) {
      const message =
        'set the files aside, because the tree differed from that of a quorum; synchronizing from the leader';
      options.logger.warn(message, divergence);
    }
    const server = new ZooServer(options, locks);
    if (divergence?.zxid !== undefined)
      server.#recorder.record({ type: 'treeMismatch', outcome: 'outvoted', zxid: divergence.zxid });
    await server.#recoverAndListen();
    return server;
  }

  private constructor(options: ServerOptions, locks: readonly InstanceLock[]) {
    const { config, own, memory, logger } = options;
    this.#options = options;
    this.#locks = locks;
    this.#rejections = new RejectionLog(logger);
    this.#tls = new ServerTls(logger, this.#rejections);
    this.#setAside = new SetAsideKeeper(config, logger);
    this.#peers = new PeerDirectory(config.ensemble, options.ownPods);
    this.#peerSecurity = new PeerSecurity(config, this.#tls, this.#peers, logger);
    const peerPorts = {
      serverId: own.id,
      security: this.#peerSecurity,
      connectTimeoutMs: config.peerConnectTimeoutMs,
      requestBytesMax: config.frameBytesMax,
      memory,
    };
    this.#recorder = new Recorder({ serverId: own.id, dataDir: config.dataDir, tickTimeMs: config.tickTimeMs });
    this.#member = createMember(
      memberConfig(config, own, memory, logger),
      random,
      jointObserver(this.#stateMeter, this.#recorder, options.auditLog, options.checkMemory),
    );
    this.#storage = this.#openStorage();
    this.#clients = new ClientListener(
      {
        frameBytesMax: config.frameBytesMax,
        connectionsMax: config.connectionsMax,
        connectionsPerAddressMax: config.connectionsPerAddressMax,
        sessionlessTimeoutMs: config.sessionlessTimeoutMs,
        memory,
      },
      {
        connected: (client, address, security) =>
          this.#driver.push({ type: 'clientConnected', client, address, security }),
        frame: (client, frame) => this.#driver.push({ type: 'clientFrame', client, frame }),
        behind: (client) => this.#driver.push({ type: 'clientBehind', client }),
        progress: (client) => this.#driver.push({ type: 'clientProgress', client }),
        drained: (client) => this.#driver.push({ type: 'clientDrained', client }),
        socketsFull: (isFull) => this.#driver.push({ type: 'socketsFull', isFull }),
        overflowed: () => options.checkMemory?.(),
        closed: (client) => this.#driver.push({ type: 'clientClosed', client }),
        fourLetterWord: (word, connection, argument) =>
          answerOrReject(word, argument, connection, this.#view, this.#rejections),
      },
      logger,
      this.#rejections,
    );
    const admit = limitClientSockets(
      this.#descriptors,
      () => this.#tls.revocationCheckers,
      (socket, detail) => this.#clients.reject(socket, detail),
    );
    this.#clientPorts = new ClientPorts(config.clientPorts, own.client.port, this.#clients, this.#tls, admit);
    this.#learners = new LearnerListener(
      {
        connected: (connection) => this.#driver.push({ type: 'learnerConnected', connection }),
        packet: (connection, packet) => this.#driver.push({ type: 'learnerPacket', connection, packet }),
        progress: (connection) => this.#driver.push({ type: 'learnerProgress', connection }),
        closed: (connection) => this.#driver.push({ type: 'learnerClosed', connection }),
      },
      peerPorts,
      logger,
      this.#rejections,
    );
    this.#leader = new LeaderLink(
      {
        connected: () => this.#driver.push({ type: 'leaderConnected' }),
        packet: (packet) => this.#driver.push({ type: 'leaderPacket', packet }),
        proposals: (batch) => this.#driver.push({ type: 'leaderProposals', batch }),
        snapshot: (bytes, end) => this.#driver.push({ type: 'leaderSnapshot', bytes, end }),
        closed: (reason) => this.#driver.push({ type: 'leaderClosed', reason }),
      },
      peerPorts,
    );
    this.#election = new ElectionTransport(
      {
        ...peerPorts,
        ownAddresses: () => {
          const { entry } = this.#listenAddresses.own;
          return entry === undefined ? [] : electionAddresses(entry);
        },
        addressesOf: (server) => this.#peers.electionAddressesOf(server),
        vote: (from, notification) => this.#driver.push({ type: 'vote', from, notification }),
      },
      logger,
      this.#rejections,
    );
    this.#listenAddresses = new ListenAddresses(
      own,
      config,
      {
        clients: this.#clientPorts,
        learners: this.#learners,
        election: this.#election,
        failed: (error) => options.failed(error),
      },
      logger,
    );
    this.#driver = new Driver(
      this.#member,
      this.#storage,
      {
        clients: this.#clients,
        learners: this.#learners,
        leader: this.#leader,
        election: this.#election,
        connectLeader: (id, isObserverMaster) =>
          this.#leader.connect(
            this.#peers.quorumAddressesOf(id, isObserverMaster ? config.observerMasterPort : undefined),
          ),
      },
      {
        role: (role) => this.#onRoleChange(role),
        configuration: (text, version) => this.#onReconfiguration(text, version),
        nextConfiguration: (text) => {
          this.#peers.next = readEnsemble(text);
        },
        stopped: () => this.#stopped.resolve(undefined),
        outvoted: ({ zxid, hashes }) => options.failed(recordDivergence(config, { zxid, hashes, atMs: Date.now() })),
        failed: (error) => options.failed(error),
      },
      this.#meter,
      logger,
    );
    this.#view = createLiveView(
      {
        config,
        member: this.#member,
        driver: this.#driver,
        storage: this.#storage,
        clients: this.#clients,
        learners: this.#learners,
        peers: this.#peers,
        listenAddresses: this.#listenAddresses,
      },
      {
        podUid: options.podUid,
        adminPort: () => this.ports['adminPort'],
        meter: this.#meter,
        stateMeter: this.#stateMeter,
        recoveryMeter: this.#recoveryMeter,
        recorder: this.#recorder,
        election: this.#election,
        tls: this.#tls,
        logger,
      },
    );
  }

  /** The ports at which this server listens for clients, admin commands and metrics. A port that is not open is left out. */
  get ports(): Readonly<Record<string, number>> {
    const http = [...this.#httpServers].map(([name, server]) => [`${name}Port`, portOf(server)]);
    return { clientPort: this.#listenAddresses.own.client.port, ...Object.fromEntries(http) };
  }

  /** See `Database.releasedBytes`. */
  get releasedBytes(): number {
    return this.#member.status().releasedBytes;
  }

  /** Gives up the open snapshots that keep more memory than this. */
  relieveMemory(bytesMin: number): void {
    this.#view.snapshotRequests.relieveMemory?.(bytesMin);
    this.#learners.relieveMemory(bytesMin);
    this.#driver.relieveMemory(bytesMin);
  }

  /** Stops gracefully: finishes the requests in progress, closes all connections, and waits until everything queued is durable. */
  async stop(): Promise<void> {
    this.#driver.push({ type: 'stop' });
    const timeout = setTimeout(() => {
      this.#options.logger.warn('the member did not stop in time, stopping without it', { timeoutMs: STOP_TIMEOUT_MS });
      this.#stopped.resolve(undefined);
    }, STOP_TIMEOUT_MS);
    await this.#stopped.promise;
    clearTimeout(timeout);
    this.#driver.end();
    this.#leader.disconnect();
    this.#tls.stop();
    this.#peerSecurity.sasl?.stop();
    this.#setAside.stop();
    // Otherwise stopListening would wait until running snapshot downloads are complete.
    for (const server of this.#httpServers.values()) server.closeAllConnections();
    this.#adminAcceptor?.stop();
    this.#clients.closeAll();
    await Promise.all([
      this.#clientPorts.stop(),
      this.#learners.stop(),
      this.#election.stop(),
      ...[...this.#httpServers.values()].map((server) => stopListening(server)),
    ]);
    clearInterval(this.#cpuWatch);
    await Promise.all([this.#recorder.stop(), this.#storage.close()]);
    for (const lock of this.#locks) lock.release();
  }

  async #recoverAndListen(): Promise<void> {
    const { config, logger } = this.#options;
    const meter = this.#recoveryMeter;
    const recovery = meter.measure(this.#member.recovery, (receiver) => this.#storage.recover(receiver));
    for (const warning of recovery.warnings) logger.warn(warning);
    logger.info('recovered the state from disk', {
      lastZxid: formatZxid(recovery.lastZxid),
      znodes: this.#member.status().znodes,
      tookMs: Math.round(meter.totalMs.max),
    });
    await this.#listenAddresses.listen();
    const watched = {
      status: () => this.#member.status(),
      inspect: () => this.#member.inspect(),
      learners: () => this.#member.learners(),
      treeComparison: () => this.#member.treeComparison(),
      packetsFrom: (connection: number) => this.#learners.get(connection)?.packetsReceived,
    };
    this.#recorder.start(watched, {
      log: this.#meter,
      latencyMs: this.#clients.latencies.all,
      slowSyncMs: config.slowSyncMs,
    });
    this.#driver.start(recovery, mayVoteAtStart(config), this.#options.timelineEpoch);
    this.#cpuWatch = watchCpuTimes((times) => this.#driver.push({ type: 'cpuTimes', times }));
    // Load node:http and prom-client only after the first event loop turn, so that they do not delay the election and the first clients.
    await setImmediate();
    await this.#startHttp('admin', config.admin, async () => {
      const server = createAdminServer(this.#view);
      this.#adminAcceptor = config.admin.tls && (await acceptTls(server, config.admin.tls, this.#tls));
      logRejectedRequests(server, this.#rejections);
      return server;
    });
    await this.#startHttp('metrics', config.metrics, () => createMetricsServer(this.#view));
  }

  #openStorage(): Storage {
    const { config, logger } = this.#options;
    return openStorage({
      dataDir: config.dataDir,
      dataLogDir: config.dataLogDir,
      settings: {
        forceSync: config.forceSync,
        ...readRetention(config),
        slowSyncMs: config.slowSyncMs,
        snapshotCompression: config.snapshotCompression,
        preallocateBytes: config.logPreallocationBytes,
      },
      trustEmptySnapshot: config.trustEmptySnapshot,
      isStandalone: config.standalone,
      initialState: () => createDatabase({ watchSink: () => undefined }).snapshot(),
      beforeBlockingRead: this.#options.checkMemory,
      onFailure: (error) => this.#options.failed(error),
      onWarning: (message) => logger.warn(message),
    });
  }

  /** If zoo.cfg does not set the port and it is in use, the server starts without this service. */
  async #startHttp(name: 'admin' | 'metrics', http: HttpConfig, create: () => Promise<HttpServer>): Promise<void> {
    if (!http.enabled) return;
    const server = await create();
    limitHttp(server, name, this.#rejections, this.#descriptors.perHttpPort);
    const purpose = name === 'admin' ? 'admin commands' : 'metrics';
    try {
      await listen(server, http, purpose);
      this.#httpServers.set(name, server);
    } catch (error) {
      if (http.isPortConfigured || !(error instanceof CodedError)) throw error;
      this.#options.logger.warn(`starting without ${purpose}`, {
        address: formatHostPort(http),
        reason: error.message,
      });
    }
  }

  #onRoleChange(role: ZabRole): void {
    const { config, logger } = this.#options;
    logger.info('role changed', { ...role });
    this.#recorder.roleChanged(role);
    if (role.state === 'looking' || !role.serving) return;
    this.#election.endElection();
    recordBootstrapped(config);
    // The operator writes zoo.cfg itself, and a take-over changes it on purpose.
    if (this.#options.podUid === undefined) recordStart(config, logger);
    this.#setAside.serving(role.epoch);
  }

  #onReconfiguration(text: string, version: Zxid): void {
    writeDynamicConfiguration(this.#options.config.dataDir, text, version);
    const ensemble = readEnsemble(text);
    this.#peers.current = ensemble;
    this.#listenAddresses.applyEnsemble(ensemble);
  }
}
