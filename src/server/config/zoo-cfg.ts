import { DIGEST_ALGORITHMS, digestAlgorithmOf, type DigestAlgorithm } from '../../common/digest-auth.ts';
import { readEnsembleSettings } from './ensemble-settings.ts';
import type { Ensemble } from './ensemble.ts';
import { throwInvalidConfig } from './invalid-config.ts';
import { NO_JVM_FLAGS, type JvmFlags } from './jvm-flags.ts';
import {
  readLogins,
  readSessionPasswords,
  type JaasConfig,
  type LoginConfig,
  type SessionPasswordConfig,
} from './login-settings.ts';
import { readPeerSecurity, type PeerSecurityConfig } from './peer-security-settings.ts';
import { readAdminTls, readClientPorts, type AdminTls, type ClientPortsConfig } from './port-settings.ts';
import {
  JAVA_PREFIX,
  parseProperties,
  redactedValue,
  UNPREFIXED_KEYS,
  withoutDuplicates,
  type Property,
} from './properties.ts';
import type { MembershipRules } from './reconfiguration.ts';
import { parseRole } from './servers.ts';
import type { HostPort } from './servers.ts';
import { Settings } from './settings.ts';
import { readThrottles, type ThrottleConfig } from './throttle-settings.ts';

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
  /** How many client requests may be in progress before the server stops reading more (globalOutstandingLimit). */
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

/** The result of {@link parseZooCfg}. */
export interface ParsedZooCfg {
  readonly config: ZooConfig;
  /** One line for each key that this server ignores, for each value that it replaced, and for each risky setting. */
  readonly warnings: readonly string[];
}

/** What the environment adds to a zoo.cfg. */
export interface Additions {
  /** Count as further lines. */
  readonly properties?: readonly Property[];
  readonly jvmFlags?: JvmFlags;
  /** Applies unless a key names a JAAS file. */
  readonly jaas?: Omit<JaasConfig, 'systemProperties'> | undefined;
}

const KIB = 1024;

/**
 * Parses a zoo.cfg.
 * @param file The name of the file, for error messages.
 * @param readDynamicFile Reads the file that `dynamicConfigFile` names.
 * @throws CodedError ZK_CONFIG_INVALID that names the file, line and key, and says what to write instead.
 */
export function parseZooCfg(
  text: string,
  file: string,
  readDynamicFile: (file: string) => string,
  additions: Additions = {},
): ParsedZooCfg {
  const warnings: string[] = [];
  const lines = [...parseProperties(text, file, warnings), ...(additions.properties ?? [])];
  const { properties: flags, systemProperties } = additions.jvmFlags ?? NO_JVM_FLAGS;
  // ZooKeeper turns the lines of zoo.cfg into system properties with its prefix, which replace the flags of the same name.
  const strongFlags = flags.filter(({ key }) => UNPREFIXED_KEYS.test(key));
  const weakFlags = flags.filter((flag) => !strongFlags.includes(flag));
  const properties = withoutDuplicates([...weakFlags, ...lines, ...strongFlags], file, warnings);
  const settings = new Settings(properties, file, warnings);
  // A leading = tells Java to read no other JAAS file.
  const jaasFile = settings.text('java.security.auth.login.config')?.replace(/^=/, '');
  const jaasSource = jaasFile === undefined ? additions.jaas : { file: jaasFile };
  const jaas = jaasSource && {
    ...jaasSource,
    systemProperties: new Map([
      ...systemProperties,
      ...lines.map(({ key, value }) => [JAVA_PREFIX + key, value] as const),
    ]),
  };
  const { ensemble, standalone } = readEnsembleSettings(properties, file, settings, readDynamicFile);
  checkObsoleteKeys(settings);
  const tickTimeMs = settings.integer('tickTime');
  const minSessionTimeoutMs = orDefault(settings.integer('minSessionTimeout'), tickTimeMs * 2);
  const maxSessionTimeoutMs = orDefault(settings.integer('maxSessionTimeout'), tickTimeMs * 20);
  if (minSessionTimeoutMs > maxSessionTimeoutMs) {
    const where = settings.where(settings.has('minSessionTimeout') ? 'minSessionTimeout' : 'maxSessionTimeout');
    throwInvalidConfig(
      where,
      `makes the smallest session timeout (${minSessionTimeoutMs} ms) larger than the largest one (${maxSessionTimeoutMs} ms): ` +
        'lower minSessionTimeout or raise maxSessionTimeout',
    );
  }
  const dataDir =
    settings.text('dataDir') ?? throwInvalidConfig(`${file}: dataDir`, 'is missing: write dataDir=/var/lib/zookeeper');
  const snapSizeLimitKib = settings.integer('snapSizeLimitInKb');
  const observerMasterPort = settings.integer('observerMasterPort');
  const config: ZooConfig = {
    redactedProperties: properties.map((property) => [property.key, redactedValue(property)]),
    tickTimeMs,
    initLimitTicks: settings.integer('initLimit'),
    syncLimitTicks: settings.integer('syncLimit'),
    dataDir,
    dataLogDir: settings.text('dataLogDir') ?? dataDir,
    createDirectories: settings.boolean('datadir.autocreate'),
    clientAddress: clientAddress(settings),
    clientPorts: readClientPorts(settings),
    listensOnServerLine: settings.boolean('clientPortFromServerLine'),
    clientBacklog: settings.integer('clientPortListenBacklog'),
    connectionsPerAddressMax: settings.integer('maxClientCnxns'),
    sessionlessTimeoutMs: settings.integer('nio.sessionlessCnxnTimeout'),
    connectionsMax: settings.integer('maxCnxns'),
    minSessionTimeoutMs,
    maxSessionTimeoutMs,
    ensemble,
    standalone,
    listenOnAllAddresses: settings.boolean('quorumListenOnAllIPs'),
    observerMasterPort: observerMasterPort > 0 ? observerMasterPort : undefined,
    peerConnectTimeoutMs: settings.integer('cnxTimeout'),
    peerSecurity: readPeerSecurity(settings, jaas),
    snapshotEveryTransactions: settings.integer('snapCount'),
    snapshotEveryBytes: snapSizeLimitKib > 0 ? snapSizeLimitKib * KIB : Infinity,
    snapshotCompression: snapshotCompression(settings),
    committedLogEntries: settings.integer('commitLogCount'),
    outstandingRequestsMax: settings.integer('globalOutstandingLimit'),
    frameBytesMax: settings.integer('jute.maxbuffer'),
    watchBytesMax: mebibytes(settings.integer('watchMebibytesMax')),
    sizeBytesMax: mebibytes(settings.integer('dataMebibytesMax')),
    logPreallocationBytes: settings.integer('preAllocSize') * KIB,
    forceSync: settings.boolean('forceSync'),
    slowSyncMs: settings.integer('fsync.warningthresholdms'),
    trustEmptySnapshot: settings.boolean('snapshot.trust.empty'),
    snapshotsRetained: settings.integer('autopurge.snapRetainCount'),
    purge: settings.integer('autopurge.purgeInterval') > 0,
    mayVoteWithoutData: settings.boolean('db.autocreate'),
    membershipRules: {
      votersMin: settings.boolean('standaloneEnabled') ? 2 : 1,
      allowsMultipleAddresses: settings.boolean('multiAddress.enabled'),
      allowsNoClientAddress: !settings.boolean('clientPortFromServerLine'),
    },
    reconfigEnabled: settings.boolean('reconfigEnabled'),
    skipAcl: settings.boolean('skipACL'),
    logins: readLogins(settings),
    jaas,
    sessionPasswords: readSessionPasswords(settings),
    digestAuth: digestAuth(settings),
    ensembleNames: ensembleNames(settings),
    extendedTypesEnabled: settings.boolean('extendedTypesEnabled'),
    enforceQuota: settings.boolean('enforceQuota'),
    clickHouseKeeperEnabled: settings.boolean('clickHouseKeeperEnabled'),
    localSessionsEnabled: settings.boolean('localSessionsEnabled'),
    localSessionsUpgradingEnabled: settings.boolean('localSessionsUpgradingEnabled'),
    readOnlyModeEnabled: readOnlyMode(settings, warnings),
    throttles: readThrottles(settings),
    containers: {
      checkIntervalMs: settings.integer('znode.container.checkIntervalMs'),
      deletionsPerMinuteMax: settings.integer('znode.container.maxPerMinute'),
      neverUsedTimeoutMs: settings.integer('znode.container.maxNeverUsedIntervalMs'),
    },
    digestEnabled: settings.boolean('digest.enabled'),
    auditEnabled: settings.boolean('audit.enable'),
    fourLetterWords: fourLetterWords(settings),
    admin: {
      enabled: settings.boolean('admin.enableServer'),
      host: settings.text('admin.serverAddress'),
      port: settings.port('admin.serverPort'),
      isPortConfigured: settings.has('admin.serverPort'),
      tls: readAdminTls(settings),
      trustsRootAcl: settings.boolean('admin.trustRootAcl'),
      commandUrl: commandUrl(settings),
      snapshotsEnabled: settings.boolean('admin.snapshot.enabled'),
      usesForwardedAddress: settings.boolean('IPAuthenticationProvider.usexforwardedfor'),
      // ZooKeeper 3.9.1 renamed the first key to the second, which limits all expensive commands.
      snapshotIntervalMs:
        settings.integer('admin.snapshot.intervalInMS') ?? settings.integer('admin.rateLimiterIntervalInMS'),
    },
    metrics: {
      enabled: metricsEnabled(settings),
      host: settings.text('metricsProvider.httpHost'),
      port: settings.port('metricsProvider.httpPort'),
      isPortConfigured: settings.has('metricsProvider.httpPort'),
    },
  };
  return { config, warnings };
}

function mebibytes(count: number | undefined): number | undefined {
  return count === undefined ? undefined : count * KIB * KIB;
}

/** -1 stands for the default, as in ZooKeeper. */
function orDefault(value: number, defaultValue: number): number {
  return value === -1 ? defaultValue : value;
}

/** Checks keys that ZooKeeper still accepts but that no longer change anything. */
function checkObsoleteKeys(settings: Settings): void {
  if (settings.integer('electionAlg') !== 3) {
    throwInvalidConfig(settings.where('electionAlg'), 'must be 3, the only election algorithm: remove the line');
  }
  const role = settings.text('peerType');
  if (role !== undefined) parseRole(role, settings.where('peerType'));
}

function clientAddress(settings: Settings): HostPort | undefined {
  const port = settings.port('clientPort');
  const host = settings.text('clientPortAddress');
  if (port !== undefined) return { host: host ?? '0.0.0.0', port };
  if (host !== undefined) {
    throwInvalidConfig(settings.where('clientPortAddress'), 'is set without clientPort: write clientPort=2181');
  }
  return undefined;
}

function digestAuth(settings: Settings): DigestAuthConfig | undefined {
  const key = 'DigestAuthenticationProvider.digestAlg';
  const name = settings.text(key);
  const algorithm = digestAlgorithmOf(name);
  if (algorithm === undefined) {
    throwInvalidConfig(settings.where(key), `is '${name}': write ${DIGEST_ALGORITHMS.join(', ')}`);
  }
  if (!settings.boolean('DigestAuthenticationProvider.enabled')) return undefined;
  return { algorithm, superDigest: settings.text('DigestAuthenticationProvider.superDigest') };
}

function ensembleNames(settings: Settings): readonly string[] | undefined {
  const names = settings.text('ensembleAuthName')?.split(',') ?? [];
  if (settings.hasAuthProvider('ensemble')) return names.map((name) => name.trim());
  if (names.length > 0) {
    settings.warnings.push(
      `${settings.where('ensembleAuthName')} has no effect: add authProvider.1=org.apache.zookeeper.server.auth.EnsembleAuthenticationProvider`,
    );
  }
  return undefined;
}

function snapshotCompression(settings: Settings): SnapshotCompression {
  const key = 'snapshot.compression.method';
  const method = settings.text(key).toLowerCase();
  if (method === 'gz') return 'gzip';
  if (method === 'snappy') return 'snappy';
  if (method !== '')
    settings.warnings.push(`${settings.where(key)} is '${method}': write gz or snappy; not compressing`);
  return 'plain';
}

function fourLetterWords(settings: Settings): FourLetterWords {
  const words = settings
    .text('4lw.commands.whitelist')
    .split(',')
    .map((word) => word.trim());
  return words.includes('*') ? 'all' : new Set(words);
}

function commandUrl(settings: Settings): string {
  const url = settings.text('admin.commandURL');
  if (!url.startsWith('/')) {
    throwInvalidConfig(
      settings.where('admin.commandURL'),
      `is '${url}': write a path that starts with / (default /commands)`,
    );
  }
  return url.replace(/\/+$/, '');
}

export const PROMETHEUS_PROVIDER = 'org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider';

/** As in ZooKeeper, no port for metrics is open unless zoo.cfg names the provider. */
function metricsEnabled(settings: Settings): boolean {
  const className = settings.text('metricsProvider.className');
  if (className === undefined) {
    if (settings.has('metricsProvider.httpPort')) {
      settings.warnings.push(
        `${settings.where('metricsProvider.httpPort')} has no effect: to export metrics, add metricsProvider.className=${PROMETHEUS_PROVIDER}`,
      );
    }
    return false;
  }
  if (className.endsWith('.PrometheusMetricsProvider')) return true;
  if (className.endsWith('.NullMetricsProvider') || className.endsWith('.DefaultMetricsProvider')) return false;
  return throwInvalidConfig(
    settings.where('metricsProvider.className'),
    `is '${className}', which only the Java server can load: write ${PROMETHEUS_PROVIDER}, or remove the line`,
  );
}

/** Read-only sessions are local sessions. Apache ZooKeeper requires that they are enabled; here they must only not be disabled. */
function readOnlyMode(settings: Settings, warnings: string[]): boolean {
  if (!settings.boolean('readonlymode.enabled')) return false;
  if (!settings.has('localSessionsEnabled') || settings.boolean('localSessionsEnabled')) return true;
  warnings.push(
    `${settings.where('readonlymode.enabled')} has no effect with localSessionsEnabled=false: remove one of the two`,
  );
  return false;
}
