import type { PeerAddresses } from '../../common/admin-api.ts';
import { INITIAL_TIMELINE } from '../../common/change-stream.ts';
import type { Divergence, TreeComparison } from '../../common/tree-comparison.ts';
import type { Logger, ServerId } from '../../common/types.ts';
import type { Retention } from '../../state/storage/retention.ts';
import type { OwnServer } from '../config/own-server.ts';
import type { ZooConfig } from '../config/zoo-cfg.ts';
import type { DatabaseSnapshot } from '../../state/database/types.ts';
import type { AdminAccess } from '../pipeline/auth/admin-access.ts';
import type { Origin } from '../pipeline/auth/authenticate.ts';
import type { ConnectionSecurity } from '../pipeline/auth/login-settings.ts';
import type { ClientId } from '../pipeline/client-connection.ts';
import type { ClientInfo, Inspection, EnsembleStatus, MemberStatus, ZxidDigest } from '../pipeline/member-status.ts';
import type { StorageMetrics } from '../../state/storage/counters.ts';
import type { LearnerConnection, LearnerStatus } from '../zab/types.ts';
import type { MemberMeter } from './monitoring/member-meter.ts';
import type { RecoveryMeter } from './monitoring/recovery-meter.ts';
import type { ConnectionLatency, RequestLatencies } from './monitoring/request-latencies.ts';
import type { StateMeter } from './monitoring/state-meter.ts';
import type { Recorder } from './recorder/recorder.ts';
import type { ServerTls } from './tls/server-tls.ts';

/** The running server as the four-letter words, the admin port and the metrics see it. */
export interface ServerView {
  /** The settings, with the ensemble as the last reconfiguration left it. */
  readonly config: ZooConfig;
  readonly retention: Retention;
  readonly own: OwnServer;
  /** Wall clock time. */
  readonly startedAtMs: number;
  /** The UID of the Kubernetes pod in which the server runs; undefined outside Kubernetes. */
  readonly podUid: string | undefined;
  /** When a quorum last outvoted the tree in this data directory. */
  readonly divergence?: Divergence | undefined;
  /** Undefined while the admin port is not open. */
  adminPort(): number | undefined;
  status(): MemberStatus;
  ensemble(): EnsembleStatus;
  /** See {@link Member.treeComparison}. */
  treeComparison(): TreeComparison | undefined;
  clients(): readonly ClientInfo[];
  /** See {@link Member.inspect}. */
  inspect(): Inspection;
  /** See `admin/trace-mask.ts`. */
  traceMask: bigint;
  resetStats(of: StatsKind): void;
  storage(): StorageMetrics;
  /** See {@link Member.learners}. */
  learners(): readonly LearnerStatus[];
  /** The connection of a learner; undefined if it is closed. */
  learnerConnection(connection: LearnerConnection): LearnerConnectionInfo | undefined;
  readonly meter: MemberMeter;
  readonly stateMeter: StateMeter;
  readonly recoveryMeter: RecoveryMeter;
  readonly recorder: Pick<Recorder, 'read' | 'operations'>;
  readonly snapshotRequests: SnapshotRequests;
  readonly connections: ConnectionsView;
  readonly tls: ServerTls;
  readonly logger: Logger;
  /** See {@link Member.snapshot}. */
  snapshot(): DatabaseSnapshot | undefined;
  /** See {@link Driver.sync}. */
  sync(): Promise<boolean>;
  /** Resolves when everything that the member has applied is in its log files. */
  flushLog(): Promise<void>;
  /** See {@link Member.digests}. */
  digests(): readonly ZxidDigest[] | undefined;
  /** Starts a leadership transfer to a synchronized follower, preferably `to`. Does nothing on a server that is not the leader. */
  transferLeadership(to: ServerId | undefined): void;
  /** Closes the connections of all clients. Their sessions stay. */
  disconnectClients(): void;
  /** The same for this many clients. */
  moveClients(count: number): void;
  /** Assigning `peerAddresses` takes effect at once. */
  readonly election: { peerAddresses: PeerAddresses };
  /** See {@link Member.checkAdminAccess}. */
  checkAdminAccess(authorization: string | undefined, origin: Origin): AdminAccess;
}

/**
 * What an administrator can reset: the counters and latencies of the server (`srst`), those of each client connection (`crst`), or the
 * packet counters of each learner (`orst`).
 */
export type StatsKind = 'server' | 'clients' | 'learners';

/** An open connection of a learner. Packets are counted since the last `orst`. */
export interface LearnerConnectionInfo {
  readonly address: string;
  readonly port: number;
  /** Wall clock time. */
  readonly establishedAtMs: number;
  readonly unsentBytes: number;
  readonly packetsReceived: number;
  readonly packetsSent: number;
  /** Requests of clients that the learner has forwarded. */
  readonly requestsReceived: number;
}

/** The snapshot requests at the admin port. */
export interface SnapshotRequests {
  /** Requests rejected because the previous one was too recent. */
  rateLimited: number;
  /** A snapshot is being sent. */
  streaming: boolean;
  /** Set meanwhile. Aborts the download if it keeps more memory than this. */
  relieveMemory?: ((bytesMin: number) => void) | undefined;
}

/** The connections of clients. */
export interface ConnectionsView {
  readonly latencies: RequestLatencies;
  /** The number of open connections. */
  readonly count: number;
  readonly counts: ConnectionCounts;
  /** The connection of a client; undefined if it is closed. */
  get(client: ClientId): ConnectionInfo | undefined;
  /** The connections that have sent no request yet, or a four-letter word. */
  sessionless(): readonly ConnectionInfo[];
}

/** An open client connection. */
export interface ConnectionInfo {
  readonly address: string;
  readonly isEncrypted: boolean;
  readonly security: ConnectionSecurity;
  /** The remote port. */
  readonly port: number;
  /** Wall clock time. */
  readonly establishedAtMs: number;
  readonly latency: ConnectionLatency;
}

/** Counters of client connections since the start of the server. */
export interface ConnectionCounts {
  /** Rejected because of a connection limit. */
  readonly rejected: number;
  /** Connections with at least one request. */
  readonly requested: number;
  /** Ended by the client or by a failure, not by the server. */
  readonly dropped: number;
  /** Closed because no complete request arrived in time. */
  readonly sessionlessExpired: number;
  readonly bytesReceived: number;
  /** Bytes of responses and watch events. */
  readonly bytesSent: number;
}

/** The name of a server's state in ZooKeeper's commands and metrics. */
export type ServerState = 'leader' | 'follower' | 'observer' | 'standalone' | 'looking' | 'read-only';

export function serverState({ config, status }: Pick<ServerView, 'config' | 'status'>): ServerState {
  const { role, isReadOnly } = status();
  switch (role.state) {
    case 'looking':
      return isReadOnly ? 'read-only' : 'looking';
    case 'leading':
      return config.standalone ? 'standalone' : 'leader';
    case 'following':
      return 'follower';
    case 'observing':
      return 'observer';
  }
}

/** True while the server answers clients: it is synchronized, and part of a quorum or connected to its leader. */
export function isServing({ status }: Pick<ServerView, 'status'>): boolean {
  const { role } = status();
  return role.state !== 'looking' && role.serving;
}

/** True while the server answers at least the clients that accept a read-only server. */
export function isServingReads(view: Pick<ServerView, 'status'>): boolean {
  return isServing(view) || view.status().isReadOnly;
}

/** Health checks and clients take an answer to these commands as a sign that the server accepts clients. A sick server does not. */
const HEALTH_COMMANDS: ReadonlySet<string> = new Set(['srvr', 'stat', 'isro']);

/** Whether the server answers a command that needs it to serve. @param word The four-letter name of the command. */
export function answersCommand(word: string, view: Pick<ServerView, 'status'>): boolean {
  return isServingReads(view) && (view.status().sickness === undefined || !HEALTH_COMMANDS.has(word));
}

/** The id of the timeline in the stream of committed transactions. */
export function timelineOf({ status }: Pick<ServerView, 'status'>): string {
  return status().timeline?.id ?? INITIAL_TIMELINE;
}
