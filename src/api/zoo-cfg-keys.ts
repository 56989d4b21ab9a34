/** The maximum of an integer in Java, for configurations that work with both servers. */
const INT_MAX = 2 ** 31 - 1;

/** The configurable keys with whole numbers, and their ranges. */
export const NUMERIC_KEYS = {
  'admin.rateLimiterIntervalInMS': [0, INT_MAX],
  'admin.snapshot.intervalInMS': [0, INT_MAX],
  'autopurge.purgeInterval': [0, INT_MAX],
  // The server raises lower values to 3, as ZooKeeper does.
  'autopurge.snapRetainCount': [3, INT_MAX],
  clientPortListenBacklog: [1, INT_MAX],
  cnxTimeout: [1, INT_MAX],
  commitLogCount: [1, 1_000_000],
  connectionFreezeTime: [-1, INT_MAX],
  connectionMaxTokens: [0, INT_MAX],
  connectionTokenFillCount: [1, INT_MAX],
  connectionTokenFillTime: [1, INT_MAX],
  connection_throttle_global_session_weight: [1, INT_MAX],
  connection_throttle_local_session_weight: [1, INT_MAX],
  connection_throttle_renew_session_weight: [1, INT_MAX],
  'fsync.warningthresholdms': [0, INT_MAX],
  globalOutstandingLimit: [1, INT_MAX],
  'jute.maxbuffer': [1024, 1024 ** 3],
  largeRequestMaxBytes: [1, INT_MAX],
  largeRequestThreshold: [-1, INT_MAX],
  maxClientCnxns: [0, INT_MAX],
  maxCnxns: [0, INT_MAX],
  maxSessionTimeout: [1, INT_MAX],
  minSessionTimeout: [1, INT_MAX],
  'nio.sessionlessCnxnTimeout': [1, INT_MAX],
  preAllocSize: [1, 2 ** 21],
  requestThrottleLimit: [0, INT_MAX],
  requestThrottleStallTime: [1, INT_MAX],
  snapCount: [2, INT_MAX],
  snapSizeLimitInKb: [0, INT_MAX],
  throttledOpWaitTime: [0, INT_MAX],
  treeCheckIntervalMs: [0, INT_MAX],
  dataMebibytesMax: [0, 2 ** 20],
  watchMebibytesMax: [1, 2 ** 20],
  'znode.container.checkIntervalMs': [1, INT_MAX],
  'znode.container.maxNeverUsedIntervalMs': [0, INT_MAX],
  'znode.container.maxPerMinute': [1, INT_MAX],
} satisfies Readonly<Record<string, readonly [min: number, max: number]>>;

/** The configurable keys with a number from 0 to 1. */
export const FRACTION_KEYS = ['connectionDecreaseRatio', 'connectionDropDecrease', 'connectionDropIncrease'] as const;

/** The configurable keys that accept only certain values. */
export const CHOICE_KEYS = {
  'DigestAuthenticationProvider.digestAlg': ['SHA-1', 'SHA-256', 'SHA-512', 'SHA3-256'],
  'snapshot.compression.method': ['gz', 'snappy'],
} satisfies Readonly<Record<string, readonly string[]>>;

const TRUE_OR_FALSE = ['true', 'false', 'yes', 'no'];

/** The words with which the configurable switches are set. The server, like ZooKeeper, only obeys `skipACL` with `yes`. */
export const BOOLEAN_KEYS = {
  'IPAuthenticationProvider.usexforwardedfor': TRUE_OR_FALSE,
  'admin.snapshot.enabled': TRUE_OR_FALSE,
  'audit.enable': TRUE_OR_FALSE,
  connection_throttle_weight_enabled: TRUE_OR_FALSE,
  clickHouseKeeperEnabled: TRUE_OR_FALSE,
  'digest.enabled': TRUE_OR_FALSE,
  enforceQuota: TRUE_OR_FALSE,
  extendedTypesEnabled: TRUE_OR_FALSE,
  localSessionsEnabled: TRUE_OR_FALSE,
  localSessionsUpgradingEnabled: TRUE_OR_FALSE,
  'readonlymode.enabled': TRUE_OR_FALSE,
  requestStaleConnectionCheck: TRUE_OR_FALSE,
  requestStaleLatencyCheck: TRUE_OR_FALSE,
  requestThrottleDropStale: TRUE_OR_FALSE,
  skipACL: ['yes', 'no'],
} satisfies Readonly<Record<string, readonly string[]>>;

/** The configurable key with a list of four-letter words. */
export const WHITELIST_KEY = '4lw.commands.whitelist';

/** Keys of zoo.cfg that `spec.config` may set: those that the server uses, except the operator's own. The table of a key validates it. */
export const CONFIGURABLE_KEYS = (
  [...keysOf(NUMERIC_KEYS), ...FRACTION_KEYS, ...keysOf(CHOICE_KEYS), ...keysOf(BOOLEAN_KEYS), WHITELIST_KEY] as const
).toSorted();

/** A key has either a field or a place in `spec.config`. */
type NotConfigurable = Partial<Record<(typeof CONFIGURABLE_KEYS)[number], never>>;

/** Keys of zoo.cfg that have their own field in `spec`, with the name of the field. The operator copies its value. */
export const KEYS_WITH_A_FIELD = {
  tickTime: 'tickTimeMs',
  initLimit: 'initLimitTicks',
  syncLimit: 'syncLimitTicks',
} as const satisfies Readonly<Record<string, string>> & NotConfigurable;

/** The key of the super user's digest. The operator creates the super user; a rule of its own rejects this key. */
export const SUPER_DIGEST_KEY = 'DigestAuthenticationProvider.superDigest';

/** Keys of zoo.cfg that the operator sets itself. */
export const OWNED_KEYS = [
  // The operator logs in as the super user with the scheme digest.
  'DigestAuthenticationProvider.enabled',
  'admin.commandURL',
  'admin.enableServer',
  'admin.serverAddress',
  'admin.serverPort',
  'clientPort',
  'clientPortAddress',
  'clientPortFromServerLine',
  'dataDir',
  'dataLogDir',
  'datadir.autocreate',
  'db.autocreate',
  'dynamicConfigFile',
  'electionAlg',
  // Stays unset, like the key authProvider.N that it needs.
  'ensembleAuthName',
  'forceSync',
  'metricsProvider.className',
  'metricsProvider.httpHost',
  'metricsProvider.httpPort',
  'multiAddress.enabled',
  // Stays unset: the operator learns from the leader whether an observer is synchronized.
  'observerMasterPort',
  'peerType',
  'quorumListenOnAllIPs',
  'reconfigEnabled',
  'snapshot.trust.empty',
  'standaloneEnabled',
] as const;

/** Prefixes of further keys that the operator sets itself. */
export const OWNED_PREFIXES = ['server.', 'group.', 'weight.'] as const;

function keysOf<Key extends string>(table: Readonly<Record<Key, unknown>>): Key[] {
  return Object.keys(table) as Key[];
}
