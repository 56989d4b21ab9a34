import { DIGEST_ALGORITHMS, digestAlgorithmOf } from '../../common/digest-auth.ts';
import { readEnsembleSettings } from './ensemble-settings.ts';
import { throwInvalidConfig } from './invalid-config.ts';
import { NO_JVM_FLAGS, type JvmFlags } from './jvm-flags.ts';
import { readLogins, readSessionPasswords, readSuperDigest, type JaasConfig } from './login-settings.ts';
import { readPeerSecurity } from './peer-security-settings.ts';
import { readAdminTls, readClientPorts } from './port-settings.ts';
import {
  JAVA_PREFIX,
  parseProperties,
  redactedValue,
  UNPREFIXED_KEYS,
  withoutDuplicates,
  type Property,
} from './properties.ts';
import { parseRole } from './servers.ts';
import type { HostPort } from './servers.ts';
import { Settings } from './settings.ts';
import { readThrottles } from './throttle-settings.ts';
import type { DigestAuthConfig, FourLetterWords, SnapshotCompression, ZooConfig } from './zoo-config.ts';

// Users of the parser import its result from here.
export type { HttpConfig, ZooConfig } from './zoo-config.ts';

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
    treeCheckIntervalMs: settings.integer('treeCheckIntervalMs'),
    auditEnabled: settings.boolean('audit.enable'),
    fourLetterWords: fourLetterWords(settings),
    admin: {
      enabled: settings.boolean('admin.enableServer'),
      host: settings.host('admin.serverAddress'),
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
      host: settings.host('metricsProvider.httpHost'),
      port: settings.port('metricsProvider.httpPort'),
      isPortConfigured: settings.has('metricsProvider.httpPort'),
    },
  };
  // A key that several settings read warns each time.
  return { config, warnings: [...new Set(warnings)] };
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
  const host = settings.host('clientPortAddress');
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
  const isEnabled = settings.boolean('DigestAuthenticationProvider.enabled');
  const superDigest = readSuperDigest(settings, isEnabled ? algorithm : undefined);
  return isEnabled ? { algorithm, superDigest } : undefined;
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
