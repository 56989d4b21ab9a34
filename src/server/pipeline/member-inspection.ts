import type { SyncedLearner } from '../../common/admin-api.ts';
import type { SessionId } from '../../common/types.ts';
import { counterOf, epochOf } from '../../common/zxid.ts';
import { readTimeline } from '../../state/database/timeline-znode.ts';
import type { Database } from '../../state/database/types.ts';
import type { LearnerStatus, ZabPeer } from '../zab/types.ts';
import type { ClientId } from './client-connection.ts';
import type { MemberParts } from './member-parts.ts';
import type { EnsembleStatus, Inspection, MemberStatus, StateSummary } from './member-status.ts';
import { enforcesTenants } from './tenant-support.ts';

const ROLES = { participant: 'follower', observer: 'observer' } as const;

export function summarizeState(database: Database): StateSummary {
  return {
    lastZxid: database.lastZxid,
    timeline: readTimeline(database),
    znodes: database.znodeCount,
    ephemerals: database.ephemeralCount,
    dataBytes: database.dataBytes,
    sizeBytes: database.sizeBytes,
    sessions: database.sessions.size,
    hasTenants: database.tenants.exist,
  };
}

/** The state and the counts of a member, for `/status` and metrics. */
export function memberStatus(
  { config, step, database, replies, clients, readOnlyMode, gate, role }: MemberParts,
  zab: ZabPeer | undefined,
  state = summarizeState(database),
): MemberStatus {
  const { current } = role;
  return {
    ...state,
    role: current,
    isReadOnly: readOnlyMode.isActive,
    sickness: gate.sickness,
    epoch: current.state === 'looking' ? 0 : current.epoch,
    currentEpoch: zab?.currentEpoch() ?? 0,
    timelineEpoch: zab?.timelineEpoch() ?? 0,
    patience: zab?.patience(),
    watches: database.watches.count,
    releasedBytes: database.releasedBytes,
    sizeBytesMax: config.memory.sizeBytesMax,
    clients: clients.count,
    outstandingRequests: clients.outstandingRequests,
    greedyClients: clients.listGreedy(),
    enforcesTenants: enforcesTenants(config),
    connectionDropProbability: clients.admission.dropProbability,
    pendingSyncs: role.leader?.pendingSyncs ?? 0,
    packetsReceived: clients.framesReceived,
    packetsSent: replies.framesSent,
    counts: step.counts,
  };
}

/** What a member knows about its ensemble. */
export function ensembleStatus(parts: MemberParts, zab: ZabPeer | undefined): EnsembleStatus {
  const { current } = parts.role;
  const serving = zab?.learners().filter(({ serving }) => serving) ?? [];
  const learners = serving.map((each) => syncedLearner(each, parts)).toSorted((a, b) => a.id - b.id);
  const leads = current.state === 'leading' && current.serving;
  return { voting: zab?.isVoting() ?? false, learners: leads ? learners : undefined };
}

function syncedLearner(learner: LearnerStatus, { role, database: { lastZxid } }: MemberParts): SyncedLearner {
  const { serverId: id, replicatedZxid, isLagging } = learner;
  const member = role.membership.members.find((each) => each.id === id);
  // Synchronization gave the learner everything from earlier epochs, so it can only lack transactions of the leader's own epoch.
  const isSameEpoch = epochOf(replicatedZxid) === epochOf(lastZxid);
  const lag = isSameEpoch ? Math.max(0, lastZxid - replicatedZxid) : counterOf(lastZxid);
  return { id, role: member === undefined ? 'joining' : ROLES[member.role], lag, ...(isLagging && { sick: true }) };
}

/** Read access to the sessions, watches and znodes of a member, for administrative commands. */
export function inspectMember({ database, clients, role }: MemberParts): Inspection {
  const sessionOf = (client: ClientId): SessionId => clients.get(client)?.sessionId ?? 0n;
  return {
    sessions: database.sessions,
    ephemerals: (session) => database.ephemerals(session),
    watchedPaths: (client) => database.watches.pathsOf(client),
    watchedPathCountOf: (client) => database.watches.pathCountOf(client),
    hasWatch: (type, path, client) => database.watches.has(type, path, client),
    znode: (path) => database.znode(path),
    *watchesByPath() {
      for (const [path, watchers] of database.watches.byPath()) yield [path, watchers.map(sessionOf)];
    },
    watchedPathCount: database.watches.pathCount,
    watcherCount: database.watches.watcherCount,
    localSessionCount: () => role.localSessionCount,
    sessionExpiries: () => role.leader?.sessionExpiries(),
    sessionOrigins: (after) => role.origins.after(after),
    longestChildLists: (count) => database.longestChildLists(count),
    quotas: () => database.quotas(),
    tenants: () => clients.tenants.list(),
  };
}
