import type { Greed, WaitReason } from './greed.ts';
import type { ClientOperation } from './client-operation.ts';
import type { TimelineJson } from './timeline.ts';
import type { TlsStatus } from './tls-status.ts';
import type { Divergence, TreeComparison } from './tree-comparison.ts';

// The HTTP API at the admin port. The server answers with these types, and src/client/admin-client.ts reads them.
// During an upgrade, programs read members of other releases: never rename or remove a field, and make a new one optional.

/** `commands` is the default of `admin.commandURL`. */
export const ADMIN_PATHS = { live: '/livez', ready: '/readyz', status: '/status', commands: '/commands' } as const;

/** How a client port answers a GET request: with the number of the admin port, whose `/livez` has the same value in `instanceHeader`. */
export const MISDIRECTED = { status: 421, portHeader: 'admin_port', instanceHeader: 'instance' } as const;

/** The commands that our own programs send. */
export const TRANSFER_LEADERSHIP = 'transfer_leadership';
export const DISCONNECT_CLIENTS = 'disconnect_clients';
export const MOVE_CLIENTS = 'move_clients';
export const PEER_ADDRESSES = 'peer_addresses';
export const REPLACED_TENANTS = 'replaced_tenants';
export const SNAPSHOT = 'snapshot';
export const CHANGES = 'changes';
export const SESSION_ORIGINS = 'session_origins';
export const SESSIONS = 'sessions';
export const SUBTREE = 'subtree';

/** The query parameter of `transfer_leadership` with the id of the new leader. */
export const SUCCESSOR_PARAMETER = 'to';

/** The query parameter of `move_clients` with their number. */
export const COUNT_PARAMETER = 'count';

/** The query of `peer_addresses`: IP addresses, by the hosts of `server.N` lines. */
export type PeerAddresses = Readonly<Record<string, string>>;

/** The response header of `snapshot` with its zxid, as `0x300000005`. */
export const SNAPSHOT_ZXID_HEADER = 'last_zxid';
/** The response header of `snapshot` with the member's time, in milliseconds since 1970. */
export const SNAPSHOT_TIME_HEADER = 'taken_at_ms';
export const SNAPSHOT_CONTENT_TYPE = 'application/octet-stream';

/** The query parameter of `snapshot` with which an archiver asks for a base. It paces itself, and must not use up the turn of a backup. */
export const BASE_SNAPSHOT_PARAMETER = 'base';

/** The response header of `snapshot` and `changes` with the id of the member's timeline. */
export const TIMELINE_HEADER = 'timeline';

/** The query parameters of `changes`, for the fields of a `ChangeRequest`. Numbers are written as `0x300000005`. */
export const CHANGES_PARAMETERS = { timeline: 'timeline', zxid: 'after', checksum: 'checksum' } as const;

/** The response headers of `changes`, for the fields of a `ChangeBatch`. Its body are the records. */
export const CHANGES_HEADERS = {
  after: 'after_zxid',
  lastZxid: 'last_zxid',
  lastChecksum: 'last_checksum',
  committedZxid: 'committed_zxid',
  syncedAtMs: 'synced_at_ms',
} as const;

/** The response header of `changes` with the type of a `ChangeRejection`. The headers for its timeline and zxid are those of a batch. */
export const CHANGES_REJECTION_HEADER = 'rejection';

/** What a member does. It is `looking` while it has no leader, even if it serves read-only clients meanwhile. */
export const MEMBER_STATES = ['leader', 'follower', 'observer', 'standalone', 'looking'] as const;

/** Why a member sheds its clients and is not ready, although it runs. */
export interface Sickness {
  /** `sickness.ts` explains each cause. */
  readonly cause: 'slowDisk' | 'slowReplies' | 'noContact';
  /** What was measured, as a sentence about the member. */
  readonly evidence: string;
}

export const PATIENCE_CAUSES = ['calm', 'starved', 'lateMessages', 'noHeartbeats'] as const;

/** How long a member waits for a silent leader, or as the leader for a silent quorum, before it starts an election. */
export interface Patience {
  readonly limitMs: number;
  /**
   * `calm`: the shortest limit. `starved`: the member was paused, or has waited for a CPU. `lateMessages`: those of
   * another member were late. `noHeartbeats`: only `syncLimit` applies, for example beside Apache ZooKeeper.
   */
  readonly cause: (typeof PATIENCE_CAUSES)[number];
}

/** The response of `GET /status`. */
export interface AdminStatus {
  readonly serverId: number;
  /** From the variable `POD_UID`. IP addresses are reused, so the operator checks which pod has answered. */
  readonly podUid?: string | undefined;
  readonly state: (typeof MEMBER_STATES)[number];
  /** It serves clients within a quorum. */
  readonly serving: boolean;
  /** It has no quorum, and answers clients that accept a read-only server. */
  readonly readOnly: boolean;
  /** Absent while it is healthy. With `slowReplies` it may still be `serving`: it replicates and counts in quorums. */
  readonly sickness?: Sickness | undefined;
  /** Absent during an election. */
  readonly patience?: Patience | undefined;
  /** That of its leader; 0 while it has none. */
  readonly epoch: number;
  /** The epoch of the last leader that it has synchronized with, which it keeps without a leader. */
  readonly currentEpoch?: number | undefined;
  /** The first epoch of the timeline that it has, or that it waits for without data; 0 before any restore or recovery. */
  readonly timelineEpoch?: number | undefined;
  /** As `0x300000005`. */
  readonly lastZxid: string;
  /** Absent if its data was never restored or recovered. */
  readonly timeline?: TimelineJson | undefined;
  /** The newest comparison of its tree with those of the others. Absent before the first one. */
  readonly treeComparison?: TreeComparison | undefined;
  /** When a quorum last outvoted its tree, so that it was rebuilt. Absent if that never happened on this volume. */
  readonly divergence?: Divergence | undefined;
  /** Its own id if it leads; null while it has no leader. */
  readonly leaderId: number | null;
  readonly version: string;
  readonly znodes: number;
  readonly sessions: number;
  readonly bytesData: number;
  /** The estimated memory of all znodes, and its limit if there is one. */
  readonly dataSize: { readonly bytes: number; readonly bytesMax?: number | undefined };
  /** The resident memory of the process, and the limit of its container or else the memory of its machine. */
  readonly memory?: { readonly bytes: number; readonly bytesMax: number } | undefined;
  /** The fullest of its volumes. Absent before the first measurement. */
  readonly volume?: VolumeSpace | undefined;
  /** The newest configuration that it knows. */
  readonly configuration: ReportedConfiguration;
  /** What the command `peer_addresses` has set last. Absent in releases without that command. */
  readonly peerAddresses?: PeerAddresses | undefined;
  /** Its votes count: it is a participant with its complete data. */
  readonly voting: boolean;
  /** The values of these keys in zoo.cfg. */
  readonly quorumTls: { readonly sslQuorum: boolean; readonly portUnification: boolean };
  /** Only on a serving leader: the ids of all synchronized servers, including its own. */
  readonly synced?: readonly number[] | undefined;
  /** Only on a serving leader. */
  readonly learners?: readonly SyncedLearner[] | undefined;
  /** Absent if no port has TLS. */
  readonly tls?: TlsStatus | undefined;
  /** Open client connections. */
  readonly clients: number;
  readonly outstandingRequests: number;
  /** The clients that it slows because they take more than their share. */
  readonly greedyClients?: readonly GreedyClient[] | undefined;
  /** False if it accepts session passwords without a secret. Absent in releases without tenants. */
  readonly enforcesTenants?: boolean | undefined;
  /** Its table has a tenant, with or without a login. */
  readonly hasTenants?: boolean | undefined;
  /** A client of the command `snapshot` is downloading one. */
  readonly streamingSnapshot: boolean;
  readonly uptimeMs: number;
  /** Absent if it never purges its log. */
  readonly logRetention?: LogRetention | undefined;
}

/** The command `sessions` also has its session and its users. */
export interface GreedyClient extends Greed {
  readonly address: string;
}

/** A purge leaves at least this many of the newest transactions in the log, or this many bytes, whichever is less. */
export interface LogRetention {
  readonly transactions: number;
  readonly bytes?: number | undefined;
}

/** The size and free space of a volume. */
export interface VolumeSpace {
  readonly bytes: number;
  readonly freeBytes: number;
}

/** The servers of an ensemble, as in `/zookeeper/config`. */
export interface ReportedConfiguration {
  /** In hexadecimal: the zxid of the reconfiguration that led to it, 0 for the list in zoo.cfg. */
  readonly version: string;
  readonly servers: readonly ReportedServer[];
}

export interface ReportedServer {
  readonly id: number;
  /** The value of its `server.N` line. */
  readonly address: string;
  readonly role: 'participant' | 'observer';
}

/** A synchronized learner of a leader. */
export interface SyncedLearner {
  readonly id: number;
  /** `joining` means that the active configuration does not contain the server. */
  readonly role: 'follower' | 'observer' | 'joining';
  /** Number of committed transactions that the learner does not have yet. */
  readonly lag: number;
  /** Present while the learner must shed its clients, because it replies late. */
  readonly sick?: true | undefined;
}

/** The JSON of every command, in the form of ZooKeeper's AdminServer. */
export interface CommandResponse {
  readonly command: string;
  readonly error: string | null;
}

/** What a command adds to {@link CommandResponse}, or why it has failed. The server produces a long list while it sends it. */
export type CommandFields<Response, Own = Omit<Response, keyof CommandResponse>> =
  | { readonly [Name in keyof Own]: Own[Name] extends readonly (infer Item)[] ? Iterable<Item> : Own[Name] }
  | { readonly error: string };

/** What our own programs read of ZooKeeper's command `dump`. */
export interface DumpResponse extends CommandResponse {
  /** By the id of the session, in decimal. */
  readonly session_id_to_ephemeral_paths: Readonly<Record<string, readonly string[]>>;
}

/** The transfer has started. `GET /status` shows when it is done. */
export interface TransferLeadershipResponse extends CommandResponse {
  /** The ids of the followers that may take over. */
  readonly candidates: readonly number[];
}

export interface DisconnectClientsResponse extends CommandResponse {
  /** How many connections were closed. */
  readonly clients: number;
}

/** Who sent the recent transactions of this member's clients. The query parameter `after` is a zxid. */
export interface SessionOriginsResponse extends CommandResponse {
  readonly timeline: string;
  readonly origins: readonly OriginFields[];
}

/** A `SessionOrigin` in JSON, with its numbers as `0x300000005`. */
export interface OriginFields {
  readonly session: string;
  readonly firstZxid: string;
  readonly lastZxid: string;
  readonly users: readonly string[];
  readonly address: string;
}

/**
 * The sessions that are connected to this member. With the query parameter `watching`, only those that get the events of this path. With
 * `id`, only that session, and the first of its watched paths.
 */
export interface SessionsResponse extends CommandResponse {
  readonly sessions: readonly ConnectedSession[];
}

export interface ConnectedSession {
  /** As `0x1000a2b3c4d0000`. */
  readonly id: string;
  readonly address: string;
  readonly port: number;
  /** As `digest:alice`. */
  readonly users?: readonly string[] | undefined;
  /** The packets of this connection, with pings. */
  readonly received: number;
  readonly connectedAtMs: number;
  readonly timeoutMs: number;
  /** The number of watched paths. */
  readonly watches?: number | undefined;
  readonly watchedPaths?: readonly string[] | undefined;
  /** Only while the member slows the client because it takes more than its share. */
  readonly greed?: Greed | undefined;
  readonly waitsFor?: WaitReason | undefined;
  /** The most frequent first. Absent unless the client is busy enough to appear in the sample. */
  readonly operations?: readonly ClientOperation[] | undefined;
}

/** These limits keep a page below a millisecond of the event loop. Never lower them: the console takes a page that is not full for the last. */
export const SUBTREE_PAGE = {
  znodesMax: 250,
  /** Of all its paths. */
  lengthMax: 64 * 1024,
  /** What is below a path of this length is omitted, because the way back from a deep znode takes time for each level and character. */
  descendLengthMax: 1024,
} as const;

/**
 * One page of the znodes below the query parameter `path`: parents first, and siblings in the order of their creation. `after` is the last
 * path of the previous page. With `children`, it has only the first level. It omits what is below a path of 1,024 characters.
 */
export interface SubtreeResponse extends CommandResponse {
  /** Absent if `path` or `after` does not exist. Empty after the last page. */
  readonly znodes?: readonly SubtreeEntry[];
  /** From the difference between two pages, a reader can tell how busy the member is. */
  readonly eventLoop?: EventLoopTimes;
}

/** How long the main thread of a member has worked and waited since its start. */
export interface EventLoopTimes {
  readonly activeMs: number;
  readonly idleMs: number;
}

/** `owner` is the session of an ephemeral znode. */
export type SubtreeEntry = readonly [path: string, dataLength: number, numChildren: number, owner?: string];
