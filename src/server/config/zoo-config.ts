import type { DigestAlgorithm } from '../../common/digest-auth.ts';
import type { Ensemble } from './ensemble.ts';
import type { JaasConfig, LoginConfig, SessionPasswordConfig } from './login-settings.ts';
import type { PeerSecurityConfig } from './peer-security-settings.ts';
import type { AdminTls, ClientPortsConfig } from './port-settings.ts';
import type { MembershipRules } from './reconfiguration.ts';
import type { HostPort } from './servers.ts';
import type { ThrottleConfig } from './throttle-settings.ts';

/**
 * The content of a zoo.cfg, with defaults filled in. Times are in milliseconds, except for those that ZooKeeper counts in ticks.
 * The names in parentheses are the keys of zoo.cfg.
 */
export interface ZooConfig {
  /** All keys and values of the file as they were written, with secrets replaced by `***`. */
  readonly redactedProperties: readonly (readonly [key: string, value: string])[];
  readonly tickTimeMs: number;
  readonly initLimitTicks: number;
  readonly syncLimitTicks: number;
  readonly dataDir: string;
  readonly dataLogDir: string;
  /** Whether to create missing data directories (datadir.autocreate). */
  readonly createDirectories: boolean;
  /** The address for clients (clientPort, clientPortAddress); undefined if only the `server.N` line has it. */
  readonly clientAddress: HostPort | undefined;
  readonly clientPorts: ClientPortsConfig;
  /** The client address of the `server.N` line is listened on, not only advertised (clientPortFromServerLine). */
  readonly listensOnServerLine: boolean;
  /** How many connections the kernel queues until they are accepted (clientPortListenBacklog); undefined for Node's default. */
  readonly clientBacklog: number | undefined;
  /** The most client connections from one IP address (maxClientCnxns); 0 for no limit. */
  readonly connectionsPerAddressMax: number;
  /** A new client connection is closed if no complete request arrives within this time (nio.sessionlessCnxnTimeout). */
  readonly sessionlessTimeoutMs: number;
  /** The most client connections in total (maxCnxns); 0 for no limit. */
  readonly connectionsMax: number;
  readonly minSessionTimeoutMs: number;
  readonly maxSessionTimeoutMs: number;
  readonly ensemble: Ensemble;
  /** True for a server that is not part of an ensemble: no `server.N` lines, or a single one with standaloneEnabled. */
  readonly standalone: boolean;
  /** Listen for peers on all addresses of the machine, not only on those of the `server.N` line (quorumListenOnAllIPs). */
  readonly listenOnAllAddresses: boolean;
  /** The port at which followers accept observers (observerMasterPort); undefined if observers connect to the leader. */
  readonly observerMasterPort: number | undefined;
  /** The time limit for connecting to a peer (cnxTimeout). */
  readonly peerConnectTimeoutMs: number;
  readonly peerSecurity: PeerSecurityConfig;
  /** How many transactions to log before the next snapshot (snapCount). */
  readonly snapshotEveryTransactions: number;
  /** The same limit in bytes of the log (snapSizeLimitInKb); Infinity for none. */
  readonly snapshotEveryBytes: number;
  /** How snapshots are compressed (snapshot.compression.method). */
  readonly snapshotCompression: SnapshotCompression;
  /** How many committed transactions to keep in memory for learners that are behind (commitLogCount). */
  readonly committedLogEntries: number;
  /** How many client requests may be in progress before the clients with the most have to wait (globalOutstandingLimit). */
  readonly outstandingRequestsMax: number;
  /** The largest request, in bytes (jute.maxbuffer). */
  readonly frameBytesMax: number;
  /** The most memory for the watches of all clients (watchMebibytesMax); undefined for a fraction of the available memory. */
  readonly watchBytesMax: number | undefined;
  /** The same for all znodes (dataMebibytesMax); 0 for no limit. */
  readonly sizeBytesMax: number | undefined;
  /** The size by which log files are extended (preAllocSize). */
  readonly logPreallocationBytes: number;
  /** False to acknowledge transactions before they are on disk (forceSync=no). A power failure can then lose them. */
  readonly forceSync: boolean;
  /** A sync of the log that takes longer logs a warning (fsync.warningthresholdms). */
  readonly slowSyncMs: number;
  /** Start from a log that has no snapshot (snapshot.trust.empty). */
  readonly trustEmptySnapshot: boolean;
  /** How many snapshots to keep when old ones are purged (autopurge.snapRetainCount). */
  readonly snapshotsRetained: number;
  /** Purge old snapshots and logs (autopurge.purgeInterval). On by default, unlike in ZooKeeper, where the volume fills up. */
  readonly purge: boolean;
  /** False if a server with an empty disk may only vote after it has synchronized with a leader (db.autocreate). */
  readonly mayVoteWithoutData: boolean;
  /** Whether clients may change the members of the ensemble (reconfigEnabled). */
  readonly reconfigEnabled: boolean;
  readonly membershipRules: MembershipRules;
  readonly skipAcl: boolean;
  readonly logins: LoginConfig;
  readonly jaas: JaasConfig | undefined;
  /** Undefined without a secret. */
  readonly sessionPasswords: SessionPasswordConfig | undefined;
  /** The settings of the `digest` scheme (DigestAuthenticationProvider.*); undefined if it is disabled. */
  readonly digestAuth: DigestAuthConfig | undefined;
  /** The names that the `ensemble` scheme accepts (ensembleAuthName): empty for any, undefined if it is disabled. */
  readonly ensembleNames: readonly string[] | undefined;
  readonly extendedTypesEnabled: boolean;
  /** Reject writes that exceed the hard limit of a quota (enforceQuota). */
  readonly enforceQuota: boolean;
  /** Offer the requests of ClickHouse Keeper (clickHouseKeeperEnabled). */
  readonly clickHouseKeeperEnabled: boolean;
  /** Sessions are known only to the member that opened them (localSessionsEnabled). */
  readonly localSessionsEnabled: boolean;
  /** They become sessions of the ensemble when they need it (localSessionsUpgradingEnabled). */
  readonly localSessionsUpgradingEnabled: boolean;
  /** Serve clients that accept a read-only server while there is no quorum (readonlymode.enabled). */
  readonly readOnlyModeEnabled: boolean;
  readonly throttles: ThrottleConfig;
  /** When container znodes are deleted (znode.container.*). */
  readonly containers: ContainerConfig;
  /** Keep a digest of the tree (digest.enabled). Off by default, unlike in ZooKeeper: it makes every write slower. */
  readonly digestEnabled: boolean;
  /** How often members compare their trees; 0 if this member takes no part. */
  readonly treeCheckIntervalMs: number;
  /** Log the changes of clients (audit.enable). */
  readonly auditEnabled: boolean;
  /** The four-letter words that the server answers (4lw.commands.whitelist). */
  readonly fourLetterWords: FourLetterWords;
  readonly admin: AdminConfig;
  readonly metrics: HttpConfig;
}

export interface ContainerConfig {
  readonly checkIntervalMs: number;
  readonly deletionsPerMinuteMax: number;
  /** A container that never had a child is deleted after this time; 0 for never. */
  readonly neverUsedTimeoutMs: number;
}

/** The same values as in the storage. */
export type SnapshotCompression = 'plain' | 'gzip' | 'snappy';

export interface DigestAuthConfig {
  readonly algorithm: DigestAlgorithm;
  readonly superDigest: string | undefined;
}

/** `all` stands for the whitelist `*`. */
export type FourLetterWords = ReadonlySet<string> | 'all';

/** The address of an HTTP server. */
export interface HttpConfig extends HostPort {
  readonly enabled: boolean;
  /** Whether zoo.cfg sets the port. If it does and the port is in use, the server must not start without it. */
  readonly isPortConfigured: boolean;
}

export interface AdminConfig extends HttpConfig {
  /** Undefined for plaintext. */
  readonly tls: AdminTls | undefined;
  /** Whether the ACL of `/` names further administrators (admin.trustRootAcl). */
  readonly trustsRootAcl: boolean;
  /** The path of the admin commands (admin.commandURL), by default `/commands`. */
  readonly commandUrl: string;
  /** Whether administrators may download snapshots (admin.snapshot.enabled). */
  readonly snapshotsEnabled: boolean;
  /** Whether `ip` in ACLs refers to the address in the header X-Forwarded-For (IPAuthenticationProvider.usexforwardedfor). */
  readonly usesForwardedAddress: boolean;
  /** The shortest time between the starts of two such downloads (admin.rateLimiterIntervalInMS). */
  readonly snapshotIntervalMs: number;
}
