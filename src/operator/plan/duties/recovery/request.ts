import type { PodProblem } from '../../../../api/cluster-reasons.ts';
import type { RecoverRequest, RecoveryStatus } from '../../../../api/recovery.ts';
import { EPOCH_MARGIN, FIRST_EPOCH_MAX, highestFirstEpoch } from '../../../../common/first-epoch.ts';
import { chooseSurvivor, reportedEpoch } from '../../../../common/survivor.ts';
import { epochOf } from '../../../../common/zxid.ts';
import { recoveryRecord, timelineEpoch } from '../../../resources/backup/recovery-record.ts';
import { markedEpochs } from '../../../resources/backup/recovery.ts';
import { sourceAccess } from '../../../resources/backup/snapshot-access.ts';
import { memberSlots } from '../../../resources/names.ts';
import { objectToStop } from '../../gate/rules.ts';
import { reachedEpoch } from '../../model/member-report.ts';
import { deleteIfHeld } from '../../shared/job-progress.ts';
import { stuckPodRemedy } from '../../shared/pod-explanation.ts';
import { confirmationToken, requestHash } from '../../shared/recovery-requests.ts';
import type { ClusterState } from '../../state/cluster-state.ts';
import { listForeign } from '../../state/foreign-servers.ts';
import { firstFailure, listAbsent, notReadyReason } from '../../state/member-health.ts';
import { wasEmpty, type Member } from '../../state/members.ts';
import { INITIAL_VERSION, isListed } from '../../state/membership.ts';
import { hold, NOTHING_TO_DO, type DutyResult, type StatusFields } from '../duty.ts';
import { clientSecretProblem } from '../listeners.ts';
import { checkSource } from '../restore.ts';
import { unreachableMajority } from './unreachable-volumes.ts';

const DATA_PROBLEMS = new Set<PodProblem | undefined>(['DataCorrupt', 'DiskFull', 'OutOfMemory']);

const NO_MAJORITY =
  'a majority of the voters could not start, because no node could use their volumes. Repeat the request once a majority can start';

/** Decides about `spec.restore` or `spec.recover`. The ensemble is left alone until the request is recorded. */
export function acceptRequest(state: ClusterState): DutyResult {
  const { cluster } = state;
  const { restore, recover, hibernated } = cluster.spec;
  const { confirm } = restore ?? recover ?? {};
  if (confirm === undefined) return NOTHING_TO_DO;
  const field = restore === undefined ? 'spec.recover' : 'spec.restore';
  const last = recoveryRecord(cluster);
  if (last !== undefined && last.request === requestHash(cluster)) {
    return last.phase === 'Rejected' ? rejection(state, last.message ?? '') : NOTHING_TO_DO;
  }
  const token = confirmationToken(cluster);
  if (confirm !== token) {
    return hold(
      'RecoveryRejected',
      `${field}.confirm differs from status.confirmationToken, so the request is ignored. To replace the data that the ensemble has now, set ${field}.confirm to ${token}. Otherwise remove ${field}`,
    );
  }
  if (hibernated)
    return reject(state, 'the ensemble is hibernated. Set spec.hibernated to false, and repeat the request');
  const problem = clientSecretProblem(state);
  if (problem !== undefined) return reject(state, `no member could start again. ${problem}. Then repeat the request`);
  return recover === undefined ? acceptRestore(state) : acceptRecovery(state, recover);
}

/** The token, for `kubectl zab` and for people. */
export function tokenStatus({ cluster }: ClusterState): StatusFields {
  return { confirmationToken: confirmationToken(cluster) };
}

function acceptRestore(state: ClusterState): DutyResult {
  const { foreignServers, hasQuorum, snapshotCheck, observed } = state;
  if (foreignServers.length > 0) {
    const how = hasQuorum
      ? ''
      : '. Without a quorum, only a recovery can do that. If no member has data, restore into a new cluster';
    return reject(
      state,
      `${listForeign(foreignServers)} would keep the present data. Remove the servers outside this cluster from the ensemble first${how}`,
    );
  }
  if (unreachableMajority(state) !== undefined) return reject(state, NO_MAJORITY);
  const objection = objectToStop(state);
  if (objection?.isLasting === true)
    return reject(
      state,
      `every pod has to end first, and these may not: ${objection.awaited}. ${stuckPodRemedy([...state.members, ...state.setAside])}. Then repeat the request`,
    );
  if (snapshotCheck?.result.is !== 'valid') return checkSource(state);
  if (objection !== undefined)
    return hold('CheckingRestore', `The restore begins once every pod can end. Waiting for ${objection.awaited}`);
  const unread = unreadVoters(state);
  if (unread.length > 0) {
    const failed = firstFailure(unread);
    const why = failed ? `${failed.podName} cannot start: ${failed.why}` : `Waiting for ${listAbsent(unread)}`;
    return hold(
      failed?.reason ?? 'CheckingRestore',
      `The restore begins once a majority of the voters has read its volumes. ${why}`,
    );
  }
  const { source } = snapshotCheck.result;
  if (source.checked === undefined) {
    return reject(state, "the members' image cannot restore in place. Remove spec.image, or set a newer image");
  }
  const epoch = Math.max(source.checked.epoch, nextEpoch(state));
  const restoreFrom = { ...source, checked: { ...source.checked, epoch } };
  const what = `Restoring ${sourceAccess(source).url} up to ${source.checked.zxid}`;
  const accepted = accept(state, { epoch, restoreFrom }, what);
  return { ...accepted, steps: deleteIfHeld(snapshotCheck.job, observed.restoreCheck?.pods ?? []) };
}

/**
 * The voters to wait for, while the epoch on the volumes of an earlier cluster is unknown. A member that has reached the epoch of a restore
 * takes it for done, and would serve its old data. One that fails on its data cannot do that, and needs the restore.
 */
function unreadVoters({ cluster, voters }: ClusterState): readonly Member[] {
  if ((cluster.status?.membership?.version ?? INITIAL_VERSION) !== INITIAL_VERSION) return [];
  const unread = voters.filter(
    (one) =>
      (one.report ?? one.dataLoss) === undefined &&
      !DATA_PROBLEMS.has(one.diagnosis?.problem) &&
      !wasEmpty(cluster, one),
  );
  return unread.length < voters.length / 2 ? [] : unread;
}

/** A request that does not fit the facts is rejected for good: kept pending, it would be carried out at some later outage. */
function acceptRecovery(
  state: ClusterState,
  { survivor: name, zxid, foreignServersAreOff }: RecoverRequest,
): DutyResult {
  const { voters, hasQuorum, foreignServers } = state;
  if (hasQuorum)
    return reject(state, 'the ensemble has a quorum, and nothing needs to be recovered. Remove spec.recover');
  // A leader may have followers whose new pods the operator has not seen yet. Without a quorum, it soon steps down.
  if (state.leaderId !== undefined)
    return reject(
      state,
      'the ensemble still has a leader, so it may have a quorum. Repeat the request if no member serves',
    );
  if (state.isQuorumUnknown)
    return reject(
      state,
      'Kubernetes counts members as ready that do not answer the operator, so the ensemble may have a quorum. Repeat the request if the condition Available becomes False',
    );
  const best = chooseSurvivor(
    voters.flatMap(({ slot, report }) => (report ? [{ ...report, name: slot.podName }] : [])),
  );
  const advice =
    best === undefined
      ? 'None of the voters that answer has data. Restore a backup or the archive instead'
      : `The newest data is on ${best.name}, at zxid ${best.lastZxid}. Run kubectl zab recover to compare the members`;
  const member = voters.find(({ slot }) => slot.podName === name);
  if (member === undefined) return reject(state, `${name} is not a voter of this cluster. ${advice}`);
  const { report, losesVolumeWithPod } = member;
  if (report === undefined) return reject(state, `${name} does not answer (${notReadyReason(member)}). ${advice}`);
  if (Number(report.lastZxid) !== Number(zxid))
    return reject(state, `${name} is at zxid ${report.lastZxid}, but the request names ${zxid}. ${advice}`);
  if (best?.lastZxid !== report.lastZxid || reportedEpoch(best) !== reportedEpoch(report)) {
    return reject(state, `${name} does not have the newest data. ${advice}`);
  }
  if (losesVolumeWithPod) {
    return reject(
      state,
      `the volume of ${name} is marked for deletion, and would be deleted when the pod stops. Copy the data with zabctl backup --from-dir, and restore that backup`,
    );
  }
  if (foreignServers.length > 0 && foreignServersAreOff !== true) {
    return reject(
      state,
      `${listForeign(foreignServers)} could form a quorum with the old data. Stop these servers for good, and confirm that with spec.recover.foreignServersAreOff`,
    );
  }
  if (unreachableMajority(state) !== undefined) return reject(state, NO_MAJORITY);
  const survivor = { name, zxid: report.lastZxid };
  return accept(state, { epoch: nextEpoch(state), survivor }, `Recovering from ${name} at ${survivor.zxid}`);
}

/** Above every epoch that a member, the status or the archive has shown, and above that of every earlier request. */
function nextEpoch({ cluster, members, observed }: ClusterState): number {
  const { members: recorded = [], archive, membership } = cluster.status ?? {};
  const zxids = [
    ...recorded.map(({ zxid = '0' }) => zxid),
    ...(observed.archiver?.report ?? archive ?? { ranges: [] }).ranges.map(({ toZxid }) => toZxid),
    `0x${membership?.version ?? '0'}`,
  ];
  const epochs = [
    ...members.map(({ report }) => (report ? reachedEpoch(report) : 0)),
    ...zxids.map((zxid) => epochOf(Number(zxid))),
    ...markedEpochs(cluster, observed.existing),
  ];
  return Math.max(recoveryRecord(cluster)?.epoch ?? 0, ...epochs) + EPOCH_MARGIN;
}

function accept(
  state: ClusterState,
  plan: Pick<RecoveryStatus, 'epoch' | 'restoreFrom' | 'survivor'>,
  what: string,
): DutyResult {
  // In a recovery, and in a restore from a volume, all members but one begin without data, and so know no branch point.
  const { volume, checked } = plan.restoreFrom ?? {};
  const highest = checked === undefined || volume ? FIRST_EPOCH_MAX : highestFirstEpoch(Number(checked.zxid));
  if (plan.epoch > highest)
    return reject(state, `the ensemble has used up the epochs up to ${highest}. Restore a backup into a new cluster`);
  // The voters stay the same. A pod that waits for a node, or that is set aside, must not count for the quorum.
  const { listed = [], unlisted = [] } = Object.groupBy(
    memberSlots(state.cluster, { ...state.currentSizes, observer: 0 }),
    (slot) => (isListed(state.membership, slot) ? 'listed' : 'unlisted'),
  );
  const withoutVote = listed.length > 0 &&
    unlisted.length > 0 && { withoutVote: unlisted.map(({ podName }) => podName) };
  return {
    records: { recovery: { ...newRecord(state), ...plan, ...withoutVote, phase: 'Stopping' } },
    report: { reason: 'RecoveryAccepted', message: `${what}. The operator stops all members next` },
    occupiesMembers: true,
  };
}

function reject(state: ClusterState, why: string): DutyResult {
  const message = why.slice(0, 1024);
  const recovery = { ...newRecord(state), phase: 'Rejected', message } as const;
  return { ...rejection(state, message), records: { recovery } };
}

/** The advice to delete volumes is not part of the record, because the record stays after their nodes have returned. */
function rejection(state: ClusterState, why: string): DutyResult {
  const field = state.cluster.spec.restore === undefined ? 'spec.recover' : 'spec.restore';
  const unreachable = unreachableMajority(state);
  return hold(
    'RecoveryRejected',
    `${field} was rejected: ${why}${unreachable === undefined ? '' : `. At present ${unreachable}`}`,
  );
}

function newRecord({ cluster, currentSizes, now }: ClusterState): Omit<RecoveryStatus, 'phase'> {
  const { epoch = 0, toReinstate } = recoveryRecord(cluster) ?? {};
  return {
    ...(toReinstate && { toReinstate }),
    id: cluster.metadata.uid ?? '',
    token: confirmationToken(cluster),
    request: requestHash(cluster) ?? '',
    epoch,
    previousEpoch: timelineEpoch(cluster),
    replicas: currentSizes.participant,
    observers: currentSizes.observer,
    startedAt: now,
  };
}
