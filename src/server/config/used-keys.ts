import { ADMIN_PATHS } from '../../common/admin-api.ts';
import { ACCESS_KEYS, ADMIN_ACCESS_KEYS } from './access-keys.ts';
import { boolean, integer, port, text, type KeyInfo } from './key-info.ts';
import { PEER_SECURITY_KEYS } from './peer-security-keys.ts';
import { THROTTLE_KEYS } from './throttle-keys.ts';
import { TLS_KEYS } from './tls-keys.ts';

/** The keys that have an effect. All are ZooKeeper's keys unless their description says otherwise. */
export const USED_KEYS = {
  // Times.
  tickTime: integer(3000, 'The length of a tick in milliseconds. Other times are multiples of it.', {
    min: 1,
    isLowValueInvalid: true,
  }),
  initLimit: integer(
    10,
    'How many ticks a member may take to synchronize with a new leader. Required in an ensemble.',
    {
      min: 1,
    },
  ),
  syncLimit: integer(5, 'How many ticks a member may be without contact to its leader. Required in an ensemble.', {
    min: 1,
  }),
  cnxTimeout: integer(5000, 'The time limit for connecting to another member, in milliseconds.', { min: 1 }),
  minSessionTimeout: integer(-1, 'The shortest timeout that a session can have, in milliseconds.', {
    min: -1,
    defaultText: '2 * `tickTime`',
  }),
  maxSessionTimeout: integer(-1, 'The longest timeout that a session can have, in milliseconds.', {
    min: -1,
    defaultText: '20 * `tickTime`',
  }),

  // Data.
  dataDir: text(undefined, 'The directory of the snapshots, and of the log unless `dataLogDir` is set.', {
    defaultText: 'required',
  }),
  dataLogDir: text(undefined, 'The directory of the transaction log. A disk of its own makes writes faster.', {
    defaultText: '`dataDir`',
  }),
  'datadir.autocreate': boolean(true, 'Create missing data directories.'),
  'db.autocreate': boolean(
    true,
    'With `false`, a server with an empty disk cannot vote until it has synchronized with a leader, unless it is started with `--initialize`. This protects an ensemble whose members lose their disks.',
  ),
  'snapshot.trust.empty': boolean(false, 'Start from a transaction log that has no snapshot.'),
  snapCount: integer(100_000, 'How many transactions to log before the next snapshot.', {
    min: 2,
  }),
  snapSizeLimitInKb: integer(
    4_194_304,
    'How much to write to the log before the next snapshot, in KiB. `0` is unlimited. On a small volume, the limit is lower.',
    { min: -1 },
  ),
  'snapshot.compression.method': text(
    '',
    'Compress snapshots: `gz` is smaller, `snappy` is faster. A member that receives a snapshot from the leader stores it uncompressed until its own next one.',
    { defaultText: 'uncompressed' },
  ),
  'autopurge.snapRetainCount': integer(
    3,
    'How many snapshots to keep, with their logs, as far as the volume has room.',
    {
      min: 3,
    },
  ),
  'autopurge.purgeInterval': integer(
    1,
    'With `0`, old snapshots and logs are never deleted. With any other number, ' +
      'they are deleted at the start and after each snapshot. Apache ZooKeeper deletes nothing by default. ' +
      'In a `zoo.cfg` of your own, the number may have a unit of ZooKeeper 3.10, as in `30m`.',
  ),
  preAllocSize: integer(
    1024,
    'By how much the log file grows at a time, in KiB. Higher values than the default count as the default.',
    { min: 1, max: 2 ** 21 },
  ),
  forceSync: boolean(
    true,
    'With `no`, writes are acknowledged before they are on disk. A power failure can then lose them.',
  ),
  'fsync.warningthresholdms': integer(
    1000,
    'A sync of the log that takes longer than this many milliseconds logs a warning.',
  ),
  commitLogCount: integer(
    500,
    'How many transactions to keep in memory for members that are behind. A member that is further behind receives a snapshot.',
    { min: 1, max: 1_000_000 },
  ),
  'digest.enabled': boolean(
    false,
    'Keep a digest of the tree. The admin command `/commands/hash` shows it, to compare members. Every write becomes slower. On by default in Apache ZooKeeper.',
  ),
  treeCheckIntervalMs: integer(
    60_000,
    'How often members compare their trees, in milliseconds; a large tree less often. A member that differs from a quorum is rebuilt. The value of the leader applies. With `0`, this member takes no part. Apache ZooKeeper does not have this key.',
  ),

  // Clients.
  clientPort: port(undefined, 'The port for clients. Required, unless the `server.N` line has it.'),
  clientPortAddress: text(undefined, 'The address to listen on for clients.', { defaultText: 'all addresses' }),
  clientPortFromServerLine: boolean(
    true,
    'Whether the server listens on the client address of its `server.N` line. If false, `clientPort` decides: the address in the line is only advertised to clients, and `reconfig` accepts lines without one. Not in Apache ZooKeeper.',
  ),
  clientPortListenBacklog: integer(undefined, 'How many connections the kernel queues until they are accepted.', {
    min: 1,
    defaultText: '`511`',
  }),
  maxClientCnxns: integer(60, 'The maximum of client connections from one IP address. `0` is unlimited.'),
  maxCnxns: integer(0, 'The maximum of client connections in total. With `0`, only the limit of open files applies.'),
  'nio.sessionlessCnxnTimeout': integer(
    10_000,
    'How long a new client connection may take to send its first request, in milliseconds.',
    { min: 1 },
  ),
  globalOutstandingLimit: integer(
    1000,
    'How many client requests may be in progress before the clients with the most have to wait. A client that is alone may have eight times as many.',
    { min: 1 },
  ),
  'jute.maxbuffer': integer(
    0xfffff,
    'The maximum size of a request in bytes, and so of the data of a znode. Set the same value on all members and clients.',
    // The request that opens a session has 45 bytes.
    { min: 45, max: 1024 ** 3 },
  ),
  watchMebibytesMax: integer(
    undefined,
    'The maximum of memory for the watches of all clients, in MiB. Above it, the client with the most watches cannot add any. Apache ZooKeeper does not have this key.',
    { min: 1, max: 2 ** 20, defaultText: 'an eighth of the memory' },
  ),
  dataMebibytesMax: integer(
    undefined,
    'The maximum of memory for all znodes with their paths, data and ACLs, in MiB. Above it, writes that add to it fail with the error QuotaExceeded. The value of the leader applies. `0` is unlimited. Apache ZooKeeper does not have this key.',
    { max: 2 ** 20, isLowValueInvalid: true, defaultText: 'a quarter of the memory' },
  ),
  extendedTypesEnabled: boolean(false, 'Allow znodes with a time to live (TTL).'),
  clickHouseKeeperEnabled: boolean(
    false,
    'Offer the additional requests of ClickHouse Keeper to clients that read `/keeper/feature_flags`, as ClickHouse does. Apache ZooKeeper does not have this key.',
  ),
  enforceQuota: boolean(
    false,
    'Reject writes that exceed the hard limit of a quota, with the error QuotaExceeded. Without it, they only log a warning, as for a soft limit. Set the same value on all members.',
  ),
  'znode.container.checkIntervalMs': integer(
    60_000,
    'How often the leader deletes empty container znodes and expired TTL znodes, in milliseconds.',
    { min: 1 },
  ),
  'znode.container.maxPerMinute': integer(
    10_000,
    'How many container and TTL znodes the leader deletes in a minute at most.',
    { min: 1 },
  ),
  'znode.container.maxNeverUsedIntervalMs': integer(
    0,
    'Delete a container znode that never had a child after this time, in milliseconds. `0` keeps it. The default of Apache ZooKeeper 3.10 is `300000`.',
  ),

  localSessionsEnabled: boolean(
    false,
    'Sessions are known only to the member that opened them, so that opening and closing one needs no write. A client that reconnects to another member gets a new session. Set the same value on all members.',
  ),
  localSessionsUpgradingEnabled: boolean(
    false,
    'A local session becomes a session of the ensemble when it creates an ephemeral znode. Otherwise such a request fails with the error EphemeralOnLocalSession.',
  ),
  'readonlymode.enabled': boolean(
    false,
    'Without a quorum, answer the reads of clients that accept a read-only server, from the last state of this member. It can be outdated, and can contain writes that the ensemble discards. An explicit `localSessionsEnabled=false` turns it off, because read-only sessions are local sessions.',
  ),
  ...THROTTLE_KEYS,
  ...TLS_KEYS,
  ...PEER_SECURITY_KEYS,

  // Access.
  skipACL: boolean(false, 'Ignore all access control lists.'),
  'DigestAuthenticationProvider.enabled': boolean(
    true,
    'Accept the authentication scheme `digest`, which has users and passwords. The super user needs it.',
  ),
  'DigestAuthenticationProvider.digestAlg': text(
    'SHA-1',
    'The hash function of the scheme `digest`: `SHA-1`, `SHA-256`, `SHA-512` or `SHA3-256`. After a change, existing ACLs with `digest` no longer match, and the digest of the super user has to be created again with `zabctl digest`. Set the same value on all members.',
  ),
  'DigestAuthenticationProvider.superDigest': text(
    undefined,
    'The user and password digest of the super user, who has all permissions: `super:DIGEST`. `zabctl digest super:PASSWORD` prints it.',
    { defaultText: 'no super user' },
  ),
  ensembleAuthName: text(
    undefined,
    'Names of this ensemble, separated by commas. A client that authenticates with the scheme `ensemble` and another name is disconnected, so that it does not use the wrong ensemble by mistake. Needs `authProvider.1=org.apache.zookeeper.server.auth.EnsembleAuthenticationProvider`.',
    { defaultText: 'any name' },
  ),
  'IPAuthenticationProvider.usexforwardedfor': boolean(
    false,
    'Use the first address in the header `X-Forwarded-For` of HTTP requests for ACLs with the scheme `ip`. Only safe behind a proxy that sets it.',
  ),
  ...ACCESS_KEYS,

  // Ensemble.
  standaloneEnabled: boolean(
    true,
    'With `false`, a single server runs as an ensemble of one, to which others can be added.',
  ),
  reconfigEnabled: boolean(false, 'Allow clients to change the members of the ensemble.'),
  dynamicConfigFile: text(undefined, 'The file with the `server.N`, `group.N` and `weight.N` lines.', {
    defaultText: '`zoo.cfg`',
  }),
  quorumListenOnAllIPs: boolean(
    false,
    'Listen for other members on all addresses, not only on those of the `server.N` line.',
  ),
  observerMasterPort: integer(
    0,
    'Followers accept observers at this port, and observers replicate from them instead of the leader. Set the same port on all members. `0` is off.',
    { max: 65_535 },
  ),
  'multiAddress.enabled': boolean(false, 'Allow several addresses in a `server.N` line.'),
  peerType: text(
    undefined,
    'Accepted for compatibility, without effect: the `server.N` line says whether a server votes.',
  ),
  electionAlg: integer(3, 'Accepted for compatibility: `3` is the only election algorithm.'),

  // Monitoring and administration.
  '4lw.commands.whitelist': text('srvr', 'The four-letter words that the server answers, separated by commas, or `*`.'),
  'audit.enable': boolean(
    false,
    'Log every change that a client makes or tries to make, with its user, address and result, as JSON lines with `"log":"audit"`.',
  ),
  'admin.enableServer': boolean(
    true,
    'Start the HTTP server for administrators. The default of Apache ZooKeeper 3.10 is `false`.',
  ),
  'admin.serverAddress': text('0.0.0.0', 'The address of the HTTP server for administrators.'),
  'admin.serverPort': port(8080, 'The port of the HTTP server for administrators.'),
  ...ADMIN_ACCESS_KEYS,
  'admin.commandURL': text(ADMIN_PATHS.commands, 'The path of the commands.'),
  'admin.snapshot.enabled': boolean(true, 'Allow administrators to download a snapshot. Backups need it.'),
  'admin.rateLimiterIntervalInMS': integer(
    300_000,
    'The shortest time between two snapshot downloads from a member, in milliseconds.',
  ),
  'admin.snapshot.intervalInMS': integer(
    undefined,
    'The name of `admin.rateLimiterIntervalInMS` before ZooKeeper 3.9.1. It takes precedence.',
    { defaultText: '`admin.rateLimiterIntervalInMS`' },
  ),
  'metricsProvider.className': text(
    undefined,
    '`org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider` starts an HTTP server with metrics for Prometheus.',
    { defaultText: 'no such server' },
  ),
  'metricsProvider.httpHost': text('0.0.0.0', 'The address of the HTTP server for metrics.'),
  'metricsProvider.httpPort': port(7000, 'The port of the HTTP server for metrics.'),
} as const satisfies Readonly<Record<string, KeyInfo>>;

/** A key of {@link USED_KEYS}. */
export type UsedKey = keyof typeof USED_KEYS;

/** The used keys of one type. */
export type KeyOfType<Type extends KeyInfo['type']> = {
  [Key in UsedKey]: (typeof USED_KEYS)[Key]['type'] extends Type ? Key : never;
}[UsedKey];

/** `undefined` if the key has no default, else nothing. */
export type NoDefault<Key extends UsedKey> = Extract<(typeof USED_KEYS)[Key]['default'], undefined>;

/** The used keys that have another name as a Java system property, by that name. */
export const KEYS_BY_JAVA_NAME: ReadonlyMap<string, string> = new Map(
  Object.entries<KeyInfo>(USED_KEYS).flatMap(([key, { javaName }]) =>
    javaName === undefined ? [] : [[javaName, key]],
  ),
);
