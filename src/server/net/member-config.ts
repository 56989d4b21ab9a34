import { hash } from 'node:crypto';
import type { Logger } from '../../common/types.ts';
import { SASL_CRYPTO } from '../../security/sasl-crypto.ts';
import { intervalBytesMax } from '../../state/storage/retention.ts';
import { membershipOf } from '../config/membership.ts';
import type { OwnServer } from '../config/own-server.ts';
import { changeMembership, readMembership } from '../config/reconfiguration.ts';
import type { ZooConfig } from '../config/zoo-cfg.ts';
import type { ChangeMembership, MemberConfig } from '../pipeline/member-config.ts';
import { loadSessionPasswords } from './auth/session-secrets.ts';
import { loadUsers } from './auth/users.ts';
import { readRetention } from './data-directory.ts';
import { memoryBytes } from '../runtime/process-limits.ts';

/**
 * The fraction of the available memory that watches may use if zoo.cfg does not set watchMebibytesMax. Clients that reconnect with
 * existing watches may use as much again.
 */
const WATCH_MEMORY_FRACTION = 1 / 8;

/** The same for znodes (dataMebibytesMax). They can take 1.5 times their estimate, and an open snapshot keeps their old versions. */
const DATA_MEMORY_FRACTION = 1 / 4;

/** The same for requests that wait. A few of the largest size always fit. */
const WAITING_MEMORY_FRACTION = 1 / 8;
const WAITING_FRAMES_MIN = 4;

/** The same for replies that clients have not received. */
const UNSENT_MEMORY_FRACTION = 1 / 16;

/** The same for watch events that wait for leases. */
const WITHHELD_MEMORY_FRACTION = 1 / 8;

/** The same for the reply to one multiRead. */
const REPLY_MEMORY_FRACTION = 1 / 4;

/** The same for the heavy writes in progress. On the leader, a multi of short operations takes many times its size. */
const HEAVY_MEMORY_FRACTION = 1 / 128;
/** The same for the recent transactions from which a learner catches up. */
const HISTORY_MEMORY_FRACTION = 1 / 16;

/** The same for {@link backlogBytesMax}. */
const BACKLOG_MEMORY_FRACTION = 1 / 4;

/** A server without a quorum becomes read-only after a tick, but not before this time. An election is usually faster. */
const READ_ONLY_AFTER_MIN_MS = 2000;

/** The memory for the transactions that wait for a slow disk, or for one slow learner. */
export function backlogBytesMax(): number {
  return memoryBytes() * BACKLOG_MEMORY_FRACTION;
}

/** The limits for all clients together, which the member and its client port share. */
export function clientMemory({ frameBytesMax }: ZooConfig): { waitingBytesMax: number; unsentBytesMax: number } {
  return {
    waitingBytesMax: Math.max(Math.floor(memoryBytes() * WAITING_MEMORY_FRACTION), WAITING_FRAMES_MIN * frameBytesMax),
    unsentBytesMax: Math.floor(memoryBytes() * UNSENT_MEMORY_FRACTION),
  };
}

/** Converts the settings of zoo.cfg into those of the member, and chooses the ones that depend on the machine. */
export function memberConfig(config: ZooConfig, own: OwnServer, logger: Logger): MemberConfig {
  const { ensemble, reconfigEnabled, standalone, membershipRules, digestAuth } = config;
  const change: ChangeMembership = (current, request, version) =>
    changeMembership(current, request, version, membershipRules);
  return {
    zab: {
      serverId: own.id,
      // A standalone server ignores its server.N line. Otherwise it would store the line in its data, and still use it after
      // an administrator has changed zoo.cfg to make the server part of an ensemble.
      membership: membershipOf(standalone ? { ...ensemble, servers: [] } : ensemble, own.id),
      tickTimeMs: config.tickTimeMs,
      initLimitTicks: config.initLimitTicks,
      syncLimitTicks: config.syncLimitTicks,
      // Only learners need them, and large transactions would keep many MiB.
      committedLogEntries: standalone ? 1 : config.committedLogEntries,
      historyMemoryBytes: memoryBytes() * HISTORY_MEMORY_FRACTION,
      backlogBytesMax: backlogBytesMax(),
      requestBytesMax: config.frameBytesMax,
      hasObserverMasters: config.observerMasterPort !== undefined,
      offersCumulativePackets: true,
      detectsSickMembers: !standalone,
      readMembership: reconfigEnabled && !standalone ? readMembership : undefined,
    },
    changeMembership: reconfigEnabled ? change : undefined,
    minSessionTimeoutMs: config.minSessionTimeoutMs,
    maxSessionTimeoutMs: config.maxSessionTimeoutMs,
    maxFrameBytes: config.frameBytesMax,
    outstandingRequestsMax: config.outstandingRequestsMax,
    snapshotEveryTransactions: config.snapshotEveryTransactions,
    snapshotEveryBytes: Math.min(config.snapshotEveryBytes, intervalBytesMax(readRetention(config).volumeBytes)),
    watchBytesMax: config.watchBytesMax ?? memoryBytes() * WATCH_MEMORY_FRACTION,
    ...clientMemory(config),
    withheldBytesMax: Math.floor(memoryBytes() * WITHHELD_MEMORY_FRACTION),
    affordableHeavyBytes: memoryBytes() * HEAVY_MEMORY_FRACTION,
    affordableReplyBytes: memoryBytes() * REPLY_MEMORY_FRACTION,
    sizeBytesMax:
      config.sizeBytesMax === 0 ? undefined : (config.sizeBytesMax ?? Math.floor(memoryBytes() * DATA_MEMORY_FRACTION)),
    logins: { ...config.logins, users: loadUsers(config, logger) },
    saslCrypto: SASL_CRYPTO,
    sessionPasswords: config.sessionPasswords && loadSessionPasswords(config.sessionPasswords),
    trustsRootAcl: config.admin.trustsRootAcl,
    skipAcl: config.skipAcl,
    digestAuth: digestAuth && {
      hash: (bytes) => hash(digestAuth.algorithm, bytes, 'buffer'),
      superDigest: digestAuth.superDigest,
    },
    ensembleNames: config.ensembleNames,
    extendedTypesEnabled: config.extendedTypesEnabled,
    enforceQuota: config.enforceQuota,
    clickHouseKeeperEnabled: config.clickHouseKeeperEnabled,
    // As in ZooKeeper, a standalone server has no local sessions.
    localSessions:
      config.localSessionsEnabled && !standalone ? { canUpgrade: config.localSessionsUpgradingEnabled } : undefined,
    readOnlyAfterMs: config.readOnlyModeEnabled ? Math.max(config.tickTimeMs, READ_ONLY_AFTER_MIN_MS) : undefined,
    containers: config.containers,
    ...config.throttles,
    digestEnabled: config.digestEnabled,
    treeCheck: standalone || config.treeCheckIntervalMs === 0 ? undefined : { intervalMs: config.treeCheckIntervalMs },
  };
}
