import type { GreedyClient, Patience, Sickness, SyncedLearner } from '../../common/admin-api.ts';
import type { SessionOrigin } from '../../common/change-stream.ts';
import type { Greed, WaitReason } from '../../common/greed.ts';
import type { TenantLimits, TenantUsage } from '../../common/tenants.ts';
import type { Timeline } from '../../common/timeline.ts';
import type { SessionId } from '../../common/types.ts';
import type { Zxid } from '../../common/zxid.ts';
import type { ChildListSize, Quota, WatcherType, Znode } from '../../state/database/types.ts';
import type { Identity } from '../../protocol/records.ts';
import type { ZabRole } from '../zab/types.ts';
import type { ClientId } from './client-connection.ts';

/** The replicated state of a member. While the member receives a snapshot, this is still the state on its disk. */
export interface StateSummary {
  readonly lastZxid: Zxid;
  /** Absent if its data was never restored or recovered. */
  readonly timeline?: Timeline | undefined;
  readonly znodes: number;
  readonly ephemerals: number;
  readonly dataBytes: number;
  /** The estimated memory of all znodes. */
  readonly sizeBytes: number;
  readonly sessions: number;
  readonly hasTenants: boolean;
}

/** Values for the commands `srvr` and `mntr`, and for metrics. */
export interface MemberStatus extends StateSummary {
  readonly role: ZabRole;
  /** Whether the member has no leader and serves clients that accept a read-only server. */
  readonly isReadOnly: boolean;
  /** Set while the member sheds its clients. */
  readonly sickness?: Sickness | undefined;
  readonly patience?: Patience | undefined;
  /** 0 without a leader. */
  readonly epoch: number;
  /** The epoch of the last leader that it has synchronized with. */
  readonly currentEpoch: number;
  /** The first epoch of the timeline that it has or waits for; 0 without one. */
  readonly timelineEpoch: number;
  readonly watches: number;
  /** See `Database.releasedBytes`. */
  readonly releasedBytes: number;
  readonly sizeBytesMax: number | undefined;
  readonly clients: number;
  readonly outstandingRequests: number;
  readonly greedyClients: readonly GreedyClient[];
  /** False if its session passwords have no secret. */
  readonly enforcesTenants: boolean;
  /** How likely a client that connects is rejected at random (`connectionFreezeTime`). */
  readonly connectionDropProbability: number;
  /** On a serving leader: sync requests that wait for their reply. */
  readonly pendingSyncs: number;
  readonly packetsReceived: number;
  readonly packetsSent: number;
  readonly counts: Readonly<MemberCounts>;
}

/** The ensemble as one member sees it. */
export interface EnsembleStatus {
  /**
   * Whether this server counts in quorums. It must be a participant of the active configuration and must not have lost
   * acknowledged data.
   */
  readonly voting: boolean;
  /** Sorted by id; undefined unless this member leads and serves. */
  readonly learners: readonly SyncedLearner[] | undefined;
}

/** An open client connection, for the commands `cons` and `stat`. */
export interface ClientInfo {
  readonly client: ClientId;
  readonly address: string;
  readonly sessionId: bigint;
  readonly identities: readonly Identity[];
  readonly timeoutMs: number;
  readonly received: number;
  readonly sent: number;
  readonly outstanding: number;
  /** The xid of the last request with a reply; -1 before the first one. */
  readonly lastCxid: number;
  /** The zxid in the last reply. */
  readonly lastZxid: Zxid;
  /** When the connection is closed if the client stays silent, by the monotonic clock. */
  readonly expiresMs: number;
  /** Undefined unless the member slows the client because it takes more than its share. */
  readonly greed: Greed | undefined;
  readonly waitsFor?: WaitReason | undefined;
}

/** Counters since the start, for metrics. */
export interface MemberCounts {
  /** Clients that reconnected with an existing session. */
  sessionsRenewed: number;
  /** Sessions that this member expired as the leader. */
  sessionsExpired: number;
  /** Comparisons in which a quorum had the same tree as this member. */
  treesConfirmed: number;
  authFailures: number;
  /** Auth packets of the `ensemble` scheme with a name of this ensemble, with another one, and with nothing to compare. */
  ensembleNamesAccepted: number;
  ensembleNamesRejected: number;
  ensembleNamesSkipped: number;
  /** Clients that were rejected because too many connected at once. */
  connectionsThrottled: number;
  /** Times that a client had to wait because too many requests or heavy writes were outstanding. */
  requestsDelayed: number;
  /** Requests that failed with ThrottledOp. */
  requestsThrottled: number;
  /** Stale requests that were dropped. */
  requestsDropped: number;
  /** Requests that were rejected because too many large ones were in progress. */
  largeRequestsRejected: number;
  /** Writes that this member rejected as the leader because of the limit for all data. */
  dataSizeRejections: number;
  /** How often this member has become sick. */
  readonly sicknesses: Record<Sickness['cause'], number>;
  /** Writes that this member rejected as the leader because of a quota, by the first name of the quota's path. */
  readonly quotaRejections: Map<string, number>;
}

/** A tenant as one member sees it. */
export interface TenantStatus {
  readonly name: string;
  readonly limits: TenantLimits;
  readonly usage: TenantUsage;
  readonly counts: Readonly<TenantCounts>;
}

/** Counters of one tenant on this member. `tenant-metrics.ts` describes them. */
export interface TenantCounts {
  requests: number;
  requestsDelayed: number;
  /** Those of the delays that `requestsPerSecond` has caused. */
  rateDelays: number;
  requestsDenied: number;
  writesRejected: number;
  /** Those of the writes that the limit for znodes has rejected. */
  znodesRejected: number;
  connectionsRejected: number;
  watchesRejected: number;
}

/** The digest of the data tree after one transaction. It is the same on all servers. */
export interface ZxidDigest {
  readonly zxid: Zxid;
  readonly digest: bigint;
}

/** Read access to sessions and watches, for administrative commands. Its iterators can be read over several steps. */
export interface Inspection {
  /** The sessions that only this member knows. */
  localSessionCount(): number;
  /** Session id to session timeout in milliseconds. */
  readonly sessions: ReadonlyMap<SessionId, number>;
  /** The paths of the ephemeral znodes of a session. */
  readonly ephemerals: (session: SessionId) => Generator<string>;
  /** The paths that a client watches. */
  readonly watchedPaths: (client: ClientId) => Generator<string>;
  readonly watchedPathCountOf: (client: ClientId) => number;
  /** Whether a client has a watch of this type on exactly this path. */
  readonly hasWatch: (type: WatcherType, path: string, client: ClientId) => boolean;
  /** Valid only in this step. */
  readonly znode: (path: string) => Znode | undefined;
  /** Each watched path with the sessions that watch it. */
  readonly watchesByPath: () => Generator<readonly [string, readonly SessionId[]]>;
  /** Number of watched paths, and of clients with watches. */
  readonly watchedPathCount: number;
  readonly watcherCount: number;
  /** On a serving leader: when each session expires, by the monotonic clock. Undefined on other members. */
  readonly sessionExpiries: () => ReadonlyMap<SessionId, number> | undefined;
  /** Who sent the transactions after a zxid, as far as they came from clients of this member and are recent. */
  readonly sessionOrigins: (after: Zxid) => readonly SessionOrigin[];
  /** See `Database.longestChildLists`. */
  readonly longestChildLists: (count: number) => readonly ChildListSize[];
  readonly quotas: () => Iterable<Quota>;
  readonly tenants: () => readonly TenantStatus[];
}
