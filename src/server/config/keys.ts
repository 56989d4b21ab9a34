import { USED_KEYS } from './used-keys.ts';

/**
 * How this server treats a key of zoo.cfg:
 * - `used`: it has the effect that ZooKeeper documents.
 * - `ignored`: it is accepted with a warning that gives the reason.
 * - `unsupported`: the feature is missing, and ignoring the key would leave the server less protected than its administrator
 *   believes. The server does not start, unless the value is one of `harmlessValues`, which ask for something that it has.
 */
export type KeyRule =
  | { readonly effect: 'used' }
  | { readonly effect: 'ignored'; readonly reason: string }
  | { readonly effect: 'unsupported'; readonly reason: string; readonly harmlessValues: readonly string[] };

const JAVA_ONLY = 'it tunes threads and caches that only the Java server has';
const JAVA_TLS = 'only the TLS implementation of Java has this setting';
const PLAIN_METRICS = 'this server exports metrics only in plaintext';
const EVENT_LOOP_BATCHES = 'this server batches all requests of one event loop turn';

/** The ignored keys by the reason that the warning gives. */
const IGNORED: Readonly<Record<string, readonly string[]>> = {
  'synchronizing a learner needs no thread and no lock here, so their number is not limited': [
    'maxConcurrentSnapSyncs',
    'maxConcurrentDiffSyncs',
    'leader.maxConcurrentSnapSyncs',
    'leader.maxConcurrentDiffSyncs',
  ],
  [JAVA_ONLY]: [
    'serverCnxnFactory',
    'watchManagerName',
    'watcherCleanThreadsNum',
    'watcherCleanThreshold',
    'watcherCleanIntervalInSeconds',
    'maxInProcessingDeadWatchers',
    'bitHashCacheSize',
    'maxResponseCacheSize',
    'maxGetChildrenResponseCacheSize',
    'outstandingHandshake.limit',
    'netty.server.outstandingHandshake.limit',
    'netty.server.earlyDropSecureConnectionHandshakes',
    'netty.advancedFlowControl.enabled',
    'advancedFlowControlEnabled',
    'nio.numSelectorThreads',
    'nio.numWorkerThreads',
    'nio.directBufferBytes',
    'nio.shutdownTimeout',
    'commitProcessor.numWorkerThreads',
    'commitProcessor.maxReadBatchSize',
    'commitProcessor.maxCommitBatchSize',
    'commitProcessor.shutdownTimeout',
    'learner.closeSocketAsync',
    'leader.closeSocketAsync',
    'learner.asyncSending',
    'leader.nodelay',
    'follower.nodelay',
    'leader.ackLoggingFrequency',
    'leader.maxTimeToWaitForEpoch',
    'maxTimeToWaitForEpoch',
    'leaderConnectDelayDuringRetryMs',
    'forward_learner_requests_to_commit_processor_disabled',
    'follower.skipLearnerRequestToNextProcessor',
    'quorum.cnxn.threads.size',
    'quorumCnxnTimeoutMs',
    'electionPortBindRetry',
    'intBufferStartingSizeBytes',
    'jute.maxbuffer.extrasize',
    'jvm.pause.monitor',
    'jvm.pause.warn-threshold.ms',
    'jvm.pause.info-threshold.ms',
    'jvm.pause.sleep.time.ms',
    'messageTracker.BufferSize',
    'messageTracker.Enabled',
    'pathStats.enabled',
    'pathStats.initialDelay',
    'pathStats.delay',
    'pathStats.slotCapacity',
    'pathStats.slotDuration',
    'pathStats.maxDepth',
    'pathStats.sampleRate',
    'pathStats.topPathMax',
    'jmx.log4j.disable',
    'jmx.log4j.mbean',
    'admin.idleTimeout',
    'admin.httpVersion',
    'metricsProvider.exportJvmInfo',
    'metricsProvider.numWorkerThreads',
    'metricsProvider.maxQueueSize',
    'metricsProvider.workerShutdownTimeoutMs',
    'multiAddress.reachabilityCheckEnabled',
    'multiAddress.reachabilityCheckTimeoutMs',
    'observerMaster.sizeLimit',
    'request.timeout',
  ],
  'the reply to a multiRead may have at most 64 MiB, and the number of its operations has no limit': [
    'multiRead.maxOps',
    'multiRead.maxResponseBytes',
  ],
  [JAVA_TLS]: ['ssl.sslProvider', 'ssl.quorum.sslProvider'],
  'the Kerberos principals of members have the hosts exactly as the server.N lines do': [
    'kerberos.canonicalizeHostNames',
  ],
  'the Kerberos library gets and replaces tickets by itself, with the keytab and krb5.conf': [
    'jaasLoginRenew',
    'java.security.krb5.kdc',
    'kinit',
    'kerberos.minReLoginTimeMs',
    'requireKerberosConfig',
  ],
  'no name of a SASL user has a special meaning here, use superUser instead': [
    'SASLAuthenticationProvider.superPassword',
  ],
  [EVENT_LOOP_BATCHES]: ['flushDelay', 'maxBatchSize', 'maxWriteQueuePollTime'],
  'a stopping server does not accept further requests': ['request_throttler.shutdownTimeout'],
  'a running server cannot restore a snapshot, use zabctl restore instead': ['admin.restore.enabled'],
  'this server always reloads certificates when their files change': ['sslQuorumReloadCertFiles', 'client.certReload'],
  'this server always uses TCP keepalive': ['tcpKeepAlive', 'clientTcpKeepAlive'],
  'this server logs the ephemeral znodes that a closing session deletes, unless their paths exceed 262,144 characters':
    ['closeSessionTxn.enabled'],
  'this server always writes the audit log as JSON lines to stdout': ['audit.impl.class'],
  'the leader always serves clients': ['leaderServes'],
  'the leader checks the ACL of every write, so an earlier check changes no answer': ['enableEagerACLCheck'],
  'observers always write their log to disk, so that they restart quickly': ['syncEnabled', 'observer.syncEnabled'],
  'this server has fixed intervals for elections and reconnections': [
    'fastleader.minNotificationInterval',
    'fastleader.maxNotificationInterval',
    'connectToLearnerMasterLimit',
    'observer.reconnectDelayMs',
    'observer.election.DelayMs',
  ],
  'a log file ends at the next snapshot, use snapSizeLimitInKb instead': ['txnLogSizeLimitInKb'],
  'this server uses fixed rules for the files that it writes and checks': [
    'serializeLastProcessedZxid.enabled',
    'snapshotSizeFactor',
    'forceSnapshotSync',
    'emulate353TTLNodes',
  ],
};

const NO_AUTH_PLUGIN =
  'this server has no authentication plugins. Remove the key, and use the schemes world, digest, ip, sasl and x509 in ACLs';

/**
 * The unsupported keys by the reason that the error gives. Only those that switch a protection on: keys that merely configure it are
 * ignored, because ZooKeeper starts without the protection too.
 */
const UNSUPPORTED: Readonly<Record<string, readonly string[]>> = {
  'this server exports metrics only in plaintext. Remove the key, and restrict access to the port': [
    'metricsProvider.httpsPort',
  ],
  'ZooKeeper ignores this key and serves every client. Add sessionRequireClientSASLAuth=true, or remove the key': [
    'requireClientAuthScheme',
  ],
  'this server has no quorum oracle, and servers that disagree on what a quorum is can lose data. Remove the key': [
    'oraclePath',
  ],
  'this server would verify clients with the CAs of ssl.trustStore.location instead. Name the file there, and remove the key':
    ['ssl.server.trustStore.location'],
  'this server verifies members in both directions with ssl.quorum.trustStore.location. Put their CAs into that file, and remove the key':
    ['ssl.quorum.server.trustStore.location'],
  'this server presents the certificate of ssl.quorum.keyStore.location in both directions. Issue it for serverAuth and clientAuth, and remove the key':
    ['ssl.quorum.client.keyStore.location'],
};

/** The Java class that provides a scheme in ZooKeeper, in lower case. */
export function authProviderClass(scheme: string): string {
  return `org.apache.zookeeper.server.auth.${scheme}authenticationprovider`;
}

/** The rules for all keys that start with a prefix. */
export const KEY_FAMILIES: readonly (readonly [string, KeyRule])[] = [
  ['listener.', { effect: 'used' }],
  ['superUser.', { effect: 'used' }],
  ['ssl.authProvider', { effect: 'unsupported', reason: NO_AUTH_PLUGIN, harmlessValues: ['x509'] }],
  ['ssl.', { effect: 'ignored', reason: JAVA_TLS }],
  ['metricsProvider.ssl', { effect: 'ignored', reason: PLAIN_METRICS }],
  ['metricsProvider.keyStore', { effect: 'ignored', reason: PLAIN_METRICS }],
  ['metricsProvider.trustStore', { effect: 'ignored', reason: PLAIN_METRICS }],
  [
    'authProvider',
    {
      effect: 'unsupported',
      reason: NO_AUTH_PLUGIN,
      harmlessValues: ['digest', 'ip', 'ensemble', 'sasl', 'x509'].map(authProviderClass),
    },
  ],
];

const RULES = new Map<string, KeyRule>([
  ...Object.keys(USED_KEYS).map((key): [string, KeyRule] => [key, { effect: 'used' }]),
  ...rulesOf(IGNORED, (reason) => ({ effect: 'ignored', reason })),
  ...rulesOf(UNSUPPORTED, (reason) => ({ effect: 'unsupported', reason, harmlessValues: ['false', 'no'] })),
]);

function rulesOf(table: Readonly<Record<string, readonly string[]>>, rule: (reason: string) => KeyRule) {
  return Object.entries(table).flatMap(([reason, keys]) => keys.map((key): [string, KeyRule] => [key, rule(reason)]));
}

/** The rule for a key without its prefix `zookeeper.`; undefined for a key that ZooKeeper does not have either. */
export function ruleOf(key: string): KeyRule | undefined {
  return RULES.get(key) ?? KEY_FAMILIES.find(([prefix]) => key.startsWith(prefix))?.[1];
}

/** Whether a key, even a misspelled one, seems to be about who may do what. */
export function isSecurityKey(key: string): boolean {
  return /auth|sasl|ssl|tls|x509|kerberos|krb5|jaas|secur|super|acl|enforce\.|https|portUnification/i.test(key);
}

/** Whether a key is known by its whole name, and not only by its prefix. */
export function isKnownKey(key: string): boolean {
  return RULES.has(key);
}

/** All keys with a fixed name: not `server.N`, `group.N` and `weight.N`, nor those known only by their prefix. */
export function knownKeys(): Iterable<string> {
  return RULES.keys();
}
