import type { AdminStatus, VolumeSpace } from '../../../common/admin-api.ts';
import { timelineJson } from '../../../common/timeline.ts';
import { VERSION } from '../../../common/version.ts';
import { formatZxid } from '../../../common/zxid.ts';
import { intervalBytesMax, retainedLog } from '../../../state/storage/retention.ts';
import { formatServer } from '../../config/servers.ts';
import { memoryUsage } from '../../runtime/process-limits.ts';
import { isServing, serverState, type ServerView } from '../server-view.ts';

/** The response of `GET /status`. JSON leaves out the fields that are undefined. */
export function statusOf(view: ServerView, volume: VolumeSpace | undefined): AdminStatus {
  const { config, own } = view;
  const status = view.status();
  const { role } = status;
  const state = serverState(view);
  const { servers, version } = config.ensemble;
  const { sslQuorum, portUnification } = config.peerSecurity;
  const { voting, learners } = view.ensemble();
  return {
    serverId: own.id,
    podUid: view.podUid,
    state: status.isReadOnly || state === 'read-only' ? 'looking' : state,
    serving: isServing(view),
    readOnly: status.isReadOnly,
    sickness: status.sickness,
    patience: status.patience,
    epoch: status.epoch,
    currentEpoch: status.currentEpoch,
    timelineEpoch: status.timelineEpoch,
    lastZxid: formatZxid(status.lastZxid),
    timeline: status.timeline && timelineJson(status.timeline),
    treeComparison: view.treeComparison(),
    divergence: view.divergence,
    leaderId: role.state === 'looking' ? null : role.state === 'leading' ? own.id : role.leader,
    version: VERSION,
    znodes: status.znodes,
    sessions: status.sessions,
    bytesData: status.dataBytes,
    dataSize: { bytes: status.sizeBytes, bytesMax: status.sizeBytesMax },
    memory: memoryUsage(),
    volume,
    configuration: {
      version: version.toString(16),
      servers: servers.map((server) => ({ id: server.id, address: formatServer(server), role: server.role })),
    },
    peerAddresses: view.election.peerAddresses,
    voting,
    quorumTls: { sslQuorum, portUnification },
    synced: learners && [own.id, ...learners.map(({ id }) => id)].toSorted((a, b) => a - b),
    learners,
    tls: view.tls.status(),
    clients: view.connections.count,
    outstandingRequests: status.outstandingRequests,
    greedyClients: status.greedyClients,
    enforcesTenants: status.enforcesTenants,
    hasTenants: status.hasTenants,
    streamingSnapshot: view.snapshotRequests.streaming,
    uptimeMs: Date.now() - view.startedAtMs,
    logRetention: logRetentionOf(view, status.sizeBytes),
  };
}

/** A snapshot is taken after half of a limit at the earliest, and the log after the oldest one stays. */
function logRetentionOf({ config, retention }: ServerView, snapshotBytes: number): AdminStatus['logRetention'] {
  if (!retention.purge) return undefined;
  const retained = retainedLog(retention, snapshotBytes);
  const share = retained.intervals / 2;
  const intervalBytes = Math.min(config.snapshotEveryBytes, intervalBytesMax(retention.volumeBytes));
  return {
    transactions: Math.floor(share * config.snapshotEveryTransactions),
    bytes: Math.floor(Math.min(share * intervalBytes, retained.bytes)),
  };
}
