import { PATIENCE_CAUSES } from '../../../common/admin-api.ts';
import { GREED_CAUSES } from '../../../common/greed.ts';
import { FULL_VERSION } from '../../version.ts';
import { votersOf } from '../../config/ensemble.ts';
import type { Quota, QuotaAmount } from '../../../state/database/types.ts';
import { NamespaceMap, namespaceOf, QUOTA_NAMESPACES_MAX } from '../../pipeline/namespaces.ts';
import { fileDescriptors } from '../../runtime/process-limits.ts';
import { isServing, serverState } from '../server-view.ts';
import type { ServerView } from '../server-view.ts';
import { MetricList, type Metric } from './metric.ts';
import { addTenants } from './tenant-metrics.ts';
import { addTls } from './tls-metrics.ts';

/**
 * The metrics that `mntr`, `/commands/monitor` and `/metrics` have in common, under ZooKeeper's names. Latencies are in milliseconds.
 * Metrics of a leader are only present on the leader.
 */
export function serverMetrics(view: ServerView): readonly Metric[] {
  const list = new MetricList();
  addState(view, list);
  addClients(view, list);
  addData(view, list);
  addQuotas(view, list);
  addThrottles(view, list);
  addEnsemble(view, list);
  const state = serverState(view);
  if (state === 'leader') addLeader(view, list);
  else if (state === 'follower' && view.config.observerMasterPort !== undefined) addObservers(view, list);
  addLog(view, list);
  const descriptors = fileDescriptors();
  if (descriptors !== undefined) {
    list.gauge('open_file_descriptor_count', descriptors.open, 'Open file descriptors');
    list.gauge('max_file_descriptor_count', descriptors.max, 'Limit of open file descriptors');
  }
  return list.metrics;
}

/** Metrics that ZooKeeper does not have, or has only as text. They are only in `/metrics`. */
export function zabkeeperMetrics(view: ServerView): readonly Metric[] {
  const list = new MetricList();
  const { connections, meter } = view;
  const serving = isServing(view);
  const leading = serving && view.status().role.state === 'leading';
  const { voting } = view.ensemble();
  list.gauge('zabkeeper_serving', Number(serving), '1 if the server is part of a quorum and answers clients, else 0');
  list.gauge('zabkeeper_leading', Number(leading), '1 if the server is the leader of a quorum, else 0');
  list.gauge('zabkeeper_voter', Number(voting), '1 if the server counts in quorums, else 0');
  const { sizeBytes, sizeBytesMax = 0, counts, sickness, patience, greedyClients } = view.status();
  const sicknesses = Object.entries(counts.sicknesses);
  list.gauges(
    'zabkeeper_sick',
    sicknesses.map(([cause]) => [cause, Number(cause === sickness?.cause)]),
    '1 while the server sheds its clients because it is sick, else 0; by cause: slowDisk, slowReplies or noContact',
  );
  list.counters('zabkeeper_sicknesses_total', sicknesses, 'Times that the server has become sick, by cause');
  list.decimalGauges(
    'zabkeeper_patience_seconds',
    PATIENCE_CAUSES.map((cause) => [cause, cause === patience?.cause ? patience.limitMs / 1000 : 0]),
    'Silence after which the server starts an election, by cause: calm, starved, lateMessages or noHeartbeats; 0 for the other causes',
  );
  list.gauge('zabkeeper_data_size_bytes', sizeBytes, 'Estimated memory of all znodes with their paths, data and ACLs');
  list.gauge('zabkeeper_data_size_limit_bytes', sizeBytesMax, 'Limit for the memory of all znodes, or 0 without one');
  list.counter(
    'zabkeeper_data_size_rejections_total',
    counts.dataSizeRejections,
    'Writes that this server rejected as the leader, because the znodes had reached their limit',
  );
  list.gauge(
    'zabkeeper_child_list_max_bytes',
    view.inspect().longestChildLists(1)[0]?.bytes ?? 0,
    'Length of the names in the longest list of children, or 0 if no znode has 64 children',
  );
  list.gauge(
    'zabkeeper_child_list_limit_bytes',
    view.config.frameBytesMax,
    'The jute.maxbuffer of this server; a client with the same value cannot read a longer list of children',
  );
  list.gauges(
    'zabkeeper_greedy_clients',
    GREED_CAUSES.map((cause) => [cause, greedyClients.filter((client) => client.cause === cause).length]),
    'Connections that the server slows because they take more than their share, by cause',
  );
  list.counter(
    'zabkeeper_tree_confirmations_total',
    counts.treesConfirmed,
    'Comparisons in which a quorum had the same tree as this server',
  );
  list.gauge(
    'zabkeeper_trees_undecided',
    Number(view.treeComparison()?.outcome === 'undecided'),
    '1 if trees differed in the last comparison and no quorum agreed on one, else 0',
  );
  list.gauge(
    'zabkeeper_last_divergence_timestamp_seconds',
    (view.divergence?.atMs ?? 0) / 1000,
    'When this server was last rebuilt because its tree differed from that of a quorum, or 0',
  );
  const byName = connections.latencies.byName();
  list.distributions('zabkeeper_request_latency', byName, 'Latency of sampled requests in ms, by type of request');
  const { durationMs } = meter.syncs;
  list.summary(
    'zabkeeper_learner_sync_time',
    durationMs,
    'Time from the connection of a learner until it is up to date, in ms',
  );
  list.summary('zabkeeper_turn_time', meter.turnMs, 'Processing time of an event loop turn, in ms');
  list.summary('zabkeeper_turn_inputs', meter.turnInputs, 'Inputs processed together in an event loop turn');
  addTenants(view.inspect().tenants(), list);
  addTls(view.tls, list);
  return list.metrics;
}

function addState(view: ServerView, list: MetricList): void {
  const { role } = view.status();
  list.text('version', FULL_VERSION, 'Version');
  list.text('server_state', serverState(view), 'State of the server');
  if (!view.config.standalone) {
    const phase = role.state === 'looking' ? '' : ` - ${role.serving ? 'broadcast' : 'synchronization'}`;
    list.text('peer_state', `${role.state}${phase}`, 'State of the server and phase of ZAB');
  }
  if (role.state === 'observing') {
    list.gauge(
      'observer_master_id',
      role.observerMaster ?? role.leader,
      'Id of the server from which this observer gets its data',
    );
  }
  list.gauge('uptime', Date.now() - view.startedAtMs, 'Time since the start of the server, in ms');
  const voters = votersOf(view.config.ensemble.servers).length;
  list.gauge('quorum_size', Math.max(voters, 1), 'Voters in the current configuration');
}

function addClients(view: ServerView, list: MetricList): void {
  const { outstandingRequests, packetsReceived, packetsSent, sessions, counts: events } = view.status();
  const { connections, meter, stateMeter } = view;
  const { counts, latencies } = connections;
  const { all: latency } = latencies;
  list.gauge('min_latency', latency.min, 'Smallest latency of sampled requests, in ms');
  list.decimalGauge('avg_latency', latency.average, 'Average latency of sampled requests, in ms');
  list.gauge('max_latency', latency.max, 'Largest latency of sampled requests, in ms');
  list.distribution('readlatency', latencies.reads, 'Latency of sampled reads, in ms');
  list.distribution('updatelatency', latencies.updates, 'Latency of sampled writes, in ms');
  list.gauge('num_alive_connections', connections.count, 'Open client connections');
  list.counter(
    'connection_rejected',
    counts.rejected + events.connectionsThrottled,
    'Client connections rejected because of a connection limit',
  );
  list.counter('connection_request_count', counts.requested, 'Client connections with at least one request');
  list.counter('connection_drop_count', counts.dropped, 'Client connections not closed by the server');
  list.counter(
    'sessionless_connections_expired',
    counts.sessionlessExpired,
    'Client connections closed because no request arrived in time',
  );
  list.counter('bytes_received_count', counts.bytesReceived, 'Bytes received from clients');
  const { watchBytes, replyBytes } = stateMeter;
  list.gauge('last_client_response_size', replyBytes.last, 'Bytes of the last response');
  list.gauge('min_client_response_size', replyBytes.min, 'Bytes of the smallest response');
  list.gauge('max_client_response_size', replyBytes.max, 'Bytes of the largest response');
  list.counter('response_bytes', counts.bytesSent - watchBytes, 'Bytes of responses sent to clients');
  list.counter('watch_bytes', watchBytes, 'Bytes of watch events sent to clients');
  list.counter(
    'cnxn_closed_without_zk_server_running',
    meter.closedWhileNotServing,
    'Client connections closed because the server was not part of a quorum',
  );
  list.counter(
    'connection_revalidate_count',
    events.sessionsRenewed,
    'Reconnections of clients with an existing session',
  );
  list.counter('stale_sessions_expired', events.sessionsExpired, 'Sessions expired by this server as the leader');
  list.gauge('auth_failed_count', events.authFailures, 'Failed authentications');
  list.counter('ensemble_auth_success', events.ensembleNamesAccepted, 'Clients that expected this ensemble');
  list.counter('ensemble_auth_fail', events.ensembleNamesRejected, 'Clients that expected another ensemble');
  list.counter('ensemble_auth_skip', events.ensembleNamesSkipped, 'Ensemble checks without a name to compare');
  list.gauge('outstanding_requests', outstandingRequests, 'Client requests in progress');
  list.gauge('packets_received', packetsReceived, 'Requests received from clients');
  list.gauge('packets_sent', packetsSent, 'Responses and watch events sent to clients');
  list.gauge('global_sessions', sessions, 'Sessions of the ensemble');
  list.gauge('local_sessions', view.inspect().localSessionCount(), 'Sessions that only this server knows');
}

function addData(view: ServerView, list: MetricList): void {
  const { znodes, watches, ephemerals, dataBytes, lastZxid } = view.status();
  const { stateMeter } = view;
  list.gauge('znode_count', znodes, 'Znodes');
  list.gauge('watch_count', watches, 'Watches of the clients of this server');
  list.gauge('ephemerals_count', ephemerals, 'Ephemeral znodes');
  list.gauge('approximate_data_size', dataBytes, 'Bytes of paths and data of all znodes');
  list.gauge('last_zxid', lastZxid, 'Zxid of the last applied transaction');
  list.distribution(
    'propagation_latency',
    stateMeter.propagationMs,
    'Time from the creation of a transaction on the leader until it is applied here, in ms, affected by clock skew',
  );
  const { reads, writes } = stateMeter.namespaces;
  list.summaries('read_per_namespace', reads, 'Bytes read by clients of this server, by the first name in the path');
  list.summaries('write_per_namespace', writes, 'Bytes written in the ensemble, by the first name in the path');
  list.summary('node_created_watch_count', stateMeter.createdWatchers, 'Clients notified per created znode');
  list.summary('node_deleted_watch_count', stateMeter.deletedWatchers, 'Clients notified per deleted znode');
  list.summary('node_changed_watch_count', stateMeter.changedWatchers, 'Clients notified per change of data');
  list.summary('node_children_watch_count', stateMeter.childrenWatchers, 'Clients notified per change of children');
}

/** Quotas are grouped by the first name of their path, which ZooKeeper calls the namespace. */
function addQuotas(view: ServerView, list: MetricList): void {
  const quotas = [...view.inspect().quotas()];
  const add = (name: string, help: string, valueOf: (quota: Quota) => number): void => {
    const sums = new NamespaceMap<number>(QUOTA_NAMESPACES_MAX);
    for (const quota of quotas) {
      const namespace = namespaceOf(quota.path);
      sums.set(namespace, (sums.get(namespace) ?? 0) + valueOf(quota));
    }
    list.gauges(`quota_${name}_per_namespace`, sums, help);
  };
  const limitOf = ({ hardLimits, softLimits }: Quota, unit: keyof QuotaAmount): number =>
    hardLimits[unit] > -1 ? hardLimits[unit] : softLimits[unit];
  add('count_limit', 'Limit of znodes, hard or else soft, -1 for none', (quota) => limitOf(quota, 'znodes'));
  add('bytes_limit', 'Limit of data in bytes, hard or else soft, -1 for none', (quota) => limitOf(quota, 'bytes'));
  add('count_usage', 'Znodes below the paths of quotas', ({ usage }) => usage.znodes);
  add('bytes_usage', 'Bytes of data below the paths of quotas', ({ usage }) => usage.bytes);
  list.counters(
    'quota_exceeded_error_per_namespace',
    view.status().counts.quotaRejections,
    'Writes rejected by this server as the leader because of a hard quota',
  );
}

/** What the keys `connectionMaxTokens`, `requestThrottleLimit` and those after them do. */
function addThrottles(view: ServerView, list: MetricList): void {
  const { counts, connectionDropProbability } = view.status();
  const { stateMeter } = view;
  list.summary(
    'connection_token_deficit',
    stateMeter.tokenDeficit,
    'Tokens that are missing until the bucket for new sessions is full, measured for each session',
  );
  list.decimalGauge(
    'connection_drop_probability',
    connectionDropProbability,
    'How likely a client that connects is rejected at random',
  );
  list.counter(
    'request_throttle_wait_count',
    counts.requestsDelayed,
    'Times that a client had to wait because too many requests or heavy writes were outstanding',
  );
  list.distribution('request_throttle_queue_time_ms', stateMeter.delayMs, 'Time that delayed requests waited, in ms');
  list.counter('throttled_ops', counts.requestsThrottled, 'Requests that failed because they had waited too long');
  list.counter('stale_requests_dropped', counts.requestsDropped, 'Requests dropped because they were stale');
  list.counter(
    'large_requests_rejected',
    counts.largeRequestsRejected,
    'Requests rejected because of the limit for large ones',
  );
}

function addEnsemble(view: ServerView, list: MetricList): void {
  const { meter } = view;
  list.gauge('election_epoch', view.status().epoch, 'Epoch of the current leader');
  list.counter('looking_count', meter.lookingCount, 'Times that the server started to look for a leader');
  list.summary('election_time', meter.electionMs, 'Time from looking for a leader until one is elected, in ms');
  list.summary('unavailable_time', meter.unavailableMs, 'Time without service, in ms');
  list.summary(
    'leader_unavailable_time',
    meter.leaderUnavailableMs,
    'Time without service until this server served as the leader, in ms',
  );
  list.summary('follower_sync_time', meter.followerSyncMs, 'Time from the election until serving as a follower, in ms');
  list.summary(
    'observer_sync_time',
    meter.observerSyncMs,
    'Time from the election until serving as an observer, in ms',
  );
  list.counter('learner_proposal_received_count', meter.proposalsReceived, 'Proposals received from the leader');
  list.counter('learner_commit_received_count', meter.commitsReceived, 'Commits received from the leader');
  list.distribution(
    'proposal_latency',
    meter.proposalLatencyMs,
    'Time from the creation of a proposal until it arrives here, in ms, affected by clock skew',
  );
  list.distribution(
    'proposal_ack_creation_latency',
    meter.ackCreationMs,
    'Time from the creation of a proposal until it is durable here, in ms, affected by clock skew',
  );
  list.counter('proposal_count', meter.proposals, 'Transactions proposed as the leader');
  list.counter('commit_count', meter.commits, 'Transactions committed as the leader');
  const { startedCount, inFlight } = meter.syncs;
  list.counter('diff_count', startedCount.diff, 'Learners synchronized with transactions (DIFF)');
  list.counter('snap_count', startedCount.snapshot, 'Learners synchronized with a snapshot (SNAP)');
  list.summary(
    'inflight_diff_count',
    inFlight.diff,
    'Concurrent synchronizations with transactions, at the start of each',
  );
  list.summary(
    'inflight_snap_count',
    inFlight.snapshot,
    'Concurrent synchronizations with a snapshot, at the start of each',
  );
  list.counter('revalidate_count', meter.revalidations, 'Sessions validated for reconnecting clients of learners');
  list.distribution('quorum_ack_latency', meter.quorumAckMs, 'Time from proposal to commit of a batch, in ms');
  addAckLatencies(view, list);
}

function addAckLatencies(view: ServerView, list: MetricList): void {
  const serverIds = new Map(view.learners().map(({ connection, serverId }) => [connection, serverId]));
  const summaries = [...view.meter.ackMs].flatMap(([connection, summary]) => {
    const id = serverIds.get(connection);
    return id === undefined ? [] : [[String(id), summary] as const];
  });
  if (view.config.ensemble.servers.length > 1 && summaries.length > 0) {
    list.distributions('ack_latency', summaries, 'Time until a learner acknowledges a batch, in ms, by server id');
  }
}

function addObservers(view: ServerView, list: MetricList): void {
  const observers = view.learners().filter(({ serving, isObserver }) => serving && isObserver);
  list.gauge('synced_observers', observers.length, 'Synchronized observers');
}

function addLeader(view: ServerView, list: MetricList): void {
  const learners = view.learners();
  const { meter } = view;
  const { proposalBytes } = meter;
  const followers = learners.filter(({ serving, isObserver }) => serving && !isObserver);
  const nonVoting = followers.filter(({ isVoter }) => !isVoter);
  list.gauge('learners', learners.length, 'Connected learners');
  list.gauge('synced_followers', followers.length, 'Synchronized followers');
  list.gauge('synced_non_voting_followers', nonVoting.length, 'Synchronized followers that do not vote');
  addObservers(view, list);
  list.gauge('pending_syncs', view.status().pendingSyncs, 'Sync requests in progress');
  if (meter.leadingSinceMs !== undefined) {
    list.gauge('leader_uptime', performance.now() - meter.leadingSinceMs, 'Time since this server leads, in ms');
  }
  list.gauge('last_proposal_size', proposalBytes.last, 'Bytes of the last proposal');
  list.gauge('min_proposal_size', proposalBytes.min, 'Bytes of the smallest proposal');
  list.gauge('max_proposal_size', proposalBytes.max, 'Bytes of the largest proposal');
}

function addLog(view: ServerView, list: MetricList): void {
  const { meter, recoveryMeter: recovery } = view;
  const storage = view.storage();
  list.summary('fsynctime', storage.syncMs, 'Duration of a sync of the transaction log, in ms');
  list.counter('fsync_threshold_exceed_count', storage.slowSyncs, 'Syncs slower than fsync.warningthresholdms');
  list.counter('sync_processor_request_queued', meter.entriesQueued, 'Transactions passed to the log');
  list.summary('sync_processor_batch_size', meter.batchEntries, 'Transactions passed to the log in one batch');
  list.summary(
    'sync_processor_queue_size',
    meter.queueLength,
    'Batches not yet durable when a new one is passed to the log',
  );
  list.distribution('sync_processor_queue_and_flush_time_ms', meter.persistMs, 'Time until a batch is durable, in ms');
  list.distribution(
    'sync_processor_queue_flush_time_ms',
    storage.syncMs,
    'Duration of a sync of the transaction log, in ms, which is also fsynctime',
  );
  list.counter('log_entries_appended', storage.entriesAppended, 'Transactions written to the log');
  list.counter('log_bytes_appended', storage.bytesAppended, 'Bytes written to the log');
  list.summary('snapshottime', storage.snapshotMs, 'Duration of a snapshot, in ms');
  list.counter('snapshot_error_count', storage.snapshotsFailed, 'Failed snapshots');
  list.gauge('snapshot_last_bytes', storage.snapshotLastBytes, 'Bytes of the last snapshot');
  list.counter(
    'snapshot_rate_limited_count',
    view.snapshotRequests.rateLimited,
    'Snapshot requests of administrators rejected by the rate limit',
  );
  list.summary('dbinittime', recovery.totalMs, 'Duration of the recovery at the start, in ms');
  list.summary('startup_snap_load_time', recovery.snapshotMs, 'Duration of loading the snapshot at the start, in ms');
  list.summary('startup_txns_load_time', recovery.transactionsMs, 'Duration of replaying the log at the start, in ms');
  list.summary('startup_txns_loaded', recovery.transactions, 'Transactions replayed from the log at the start');
}
