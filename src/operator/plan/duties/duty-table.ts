import {
  ALL_STAGES,
  ARCHIVED_STAGES,
  FORMED_STAGES,
  OWN_STAGES,
  SERVING_STAGES,
  SHARED_STAGES,
  TAKE_OVER_STAGES,
} from '../state/stage.ts';
import { archiveSummary, checkArchive } from './archive.ts';
import { checkAuthToLocal } from './auth-to-local.ts';
import { retryBootstrap } from './bootstrap-retry.ts';
import { completeBootstrap, decideBootstrapOnce } from './bootstrap.ts';
import { awaitCertificates, certificateStatus, loadCertificates, provideCertificates } from './certificates.ts';
import { routeClients } from './client-traffic.ts';
import { checkCopiedVolumes } from './copied-volumes.ts';
import { planDeletion } from './deletion.ts';
import { duty, type Duty } from './duty.ts';
import { awaitSecretPasswords, checkImage, imageStatus } from './first-release.ts';
import { checkForeignServers } from './foreign-servers.ts';
import { planHibernation } from './hibernation.ts';
import { advertiseClientPorts, checkClientSecrets, checkExternalAddresses } from './listeners.ts';
import { correctLogClaims, replaceSetsForLog } from './log-volumes.ts';
import { planPause } from './pause.ts';
import { sendPeerAddresses } from './peer-addresses.ts';
import { leaderMoveStatus, placeLeader } from './placement/leader-zone.ts';
import { balanceSessions, balancingStatus } from './placement/session-balance.ts';
import { provideSkippedPods, retryPodCreation } from './pod-creation.ts';
import { checkPreconditions } from './preconditions.ts';
import { checkReachability, checkReadiness, checkStuckPods } from './readiness.ts';
import { checkDataLoss, planRebuild } from './rebuild.ts';
import { advanceRecovery } from './recovery/phases.ts';
import { trackReinstatement } from './recovery/reinstatement.ts';
import { acceptRequest, tokenStatus } from './recovery/request.ts';
import { planReplacement } from './replacement/replacement.ts';
import { planRestore, restoreStatus } from './restore.ts';
import { retainWithData } from './retained-objects.ts';
import { evictRival } from './rival-pods.ts';
import { replaceRolledBackSets } from './rolled-back-sets.ts';
import { planRollout } from './rollout.ts';
import { membershipStatus, planScaling, postponeScaling } from './scaling.ts';
import { planStorage, storageStatus } from './storage.ts';
import { resultOf } from './take-over/action.ts';
import { assessSource, prepareTakeOver } from './take-over/assessment.ts';
import { redirectServices, repairRedirectedServices } from './take-over/client-services.ts';
import {
  closeWayBack,
  completeTakeOver,
  recordAttachment,
  recoverWhileMoving,
  reportAttachment,
  retireServers,
  secureSessions,
} from './take-over/completion.ts';
import { awaitOwnCertificates, renewOwnCertificates } from './take-over/credentials.ts';
import { checkUnrecorded } from './take-over/identity.ts';
import { holdTrialInPlace, replaceInPlace, restoreServers } from './take-over/in-place.ts';
import { admitMembers, awaitSource, checkSource, removeOldServers } from './take-over/membership.ts';
import { awaitMembers } from './take-over/own-members.ts';
import {
  cleanUpAfterRevert,
  deleteMembers,
  finishRevert,
  releaseTakeOver,
  withdrawMembers,
} from './take-over/revert.ts';

/**
 * The duties by priority, each with the stages in which it runs and with why it stands where it does. The first one that reports something
 * determines phase and message of the cluster.
 */
export const DUTIES: readonly Duty[] = [
  // ---- What overrides everything else.

  // Above the pause, which must not keep a deleted resource forever.
  duty(planDeletion, OWN_STAGES, 'alone'),
  // The same for a take-over, but only once nothing is left to revert.
  duty(releaseTakeOver, TAKE_OVER_STAGES, 'alone'),
  // Above everything that writes.
  duty(planPause, ALL_STAGES, 'alone'),
  // Above the row that would take the members of such a take-over for objects of something else.
  duty(checkUnrecorded, ['Assessing', 'Reverted'], 'alone'),
  // Nothing is created under a name that is taken, or for a manifest that is not allowed.
  duty(checkPreconditions, ALL_STAGES, 'alone'),
  // Before the StatefulSets are applied: a pod that ends meanwhile would return with this image.
  duty(checkImage, ['Running'], 'alone', { status: imageStatus }),
  // The same for a zoo.cfg that the server rejects. The way back of a take-over does not need the rules.
  duty(checkAuthToLocal, [...OWN_STAGES, 'Assessing', ...SHARED_STAGES], 'alone'),

  // ---- The bootstrap. No object is applied while it is undecided or retried.

  // The latch records the checksum of the snapshot, so the check comes first.
  duty(planRestore, ['New', 'Forming'], 'alone', { condition: 'Bootstrapped', status: restoreStatus }),
  // The latch is written before the steps that it permits.
  duty(decideBootstrapOnce, ['New', 'Forming'], 'alone', { condition: 'Bootstrapped' }),
  // Applying the StatefulSet would create new volumes beside those that it deletes.
  duty(retryBootstrap, ['Forming'], 'alone', { condition: 'Bootstrapped' }),

  // ---- The part of a take-over in which the objects of the members must not be applied.

  // The old pods mount these Secrets too. The way back needs none of them.
  duty(checkClientSecrets, ['Assessing', ...SHARED_STAGES], 'alone'),
  // Without the finalizer, a deletion would not revert the first change of the source.
  duty(prepareTakeOver, TAKE_OVER_STAGES, 'alone'),
  // The last row of its stage: it records the source, which begins the next one.
  duty(assessSource, ['Assessing'], 'alone'),
  // The members leave the configuration before their pods end.
  duty(withdrawMembers, ['Reverting'], 'alone'),
  // The source serves by itself again before the copies of its data are deleted.
  duty((state) => resultOf(state, restoreServers(state)), ['Reverting'], 'alone'),
  // The last row of its stage: it records Reverted.
  duty(deleteMembers, ['Reverting'], 'alone'),
  // Above the rows that would take the restored StatefulSet for the work of another tool.
  duty(finishRevert, ['Replacing'], 'alone'),
  // The saved manifest is deleted only after Reverted is recorded.
  duty(cleanUpAfterRevert, ['Reverted'], 'alone'),
  // The old pods trust the CA of the members from their first start, so that they need no restart for it.
  duty(awaitOwnCertificates, SHARED_STAGES, 'alone'),
  // Members can join only servers that run zabkeeper: the original ones may not allow reconfiguration.
  duty(replaceInPlace, ['Replacing'], 'alone'),
  // The trial begins when all pods are replaced. Only the goal Complete leads further.
  duty(holdTrialInPlace, ['Replacing'], 'alone'),
  // No member is created for a source that could not list it.
  duty(awaitSource, ['Joining'], 'alone'),

  // ---- What the objects of the members depend on.

  // A pod without valid certificates could not start. Above the rows whose StatefulSet would not be created again meanwhile.
  duty(awaitCertificates, ['Forming', 'Running'], 'alone', { condition: 'TlsHealthy' }),
  // The API server would reject a StatefulSet with other claim templates.
  duty(replaceSetsForLog, OWN_STAGES, 'alone', { condition: 'Updated' }),
  // Above the rows that would wait for a template without the restore.
  duty(replaceRolledBackSets, ['Running'], 'alone', { condition: 'Updated' }),

  // ---- The members. Of the duties that take a server out of service, the higher one acts.

  // Below nothing that waits for members: they may all be lost. It only records; the objects follow the recorded phase.
  duty(advanceRecovery, ['Recovering'], 'together', { status: tokenStatus }),
  // The same. It changes nothing in the ensemble, so a request that is rejected holds up no other duty.
  duty(acceptRequest, ['Running'], 'together', {
    status: (state) => ({ ...tokenStatus(state), ...restoreStatus(state) }),
  }),
  // The same once a take-over cannot be reverted.
  duty(recoverWhileMoving, ['Moving'], 'together', { status: tokenStatus }),
  // It only records, and below the rows above, whose record of a new request must win.
  duty(trackReinstatement, ['Running'], 'together'),
  // It stops all members, which makes restarting one of them pointless.
  duty(planHibernation, OWN_STAGES, 'members'),
  // A certificate that fails explains an absent member better than the rows below. Pods need the Secrets when they are created.
  duty(provideCertificates, OWN_STAGES, 'together', {
    condition: 'TlsHealthy',
    status: certificateStatus,
    actsFirst: true,
  }),
  // The same beside a source with TLS.
  duty(renewOwnCertificates, SHARED_STAGES, 'together', { actsFirst: true }),
  // Above all restarts: a restarted member could not start.
  duty(checkClientSecrets, OWN_STAGES, 'members'),
  // Above the rollout, whose replacements during a bootstrap are only a detail of it.
  duty(completeBootstrap, ['Forming'], 'together', { condition: 'Bootstrapped', status: membershipStatus }),
  // No member changes while the source is not the ensemble that was examined, or cannot be reconfigured.
  duty(checkSource, ['Joining', 'Moving'], 'inTurn'),
  // Stopping the old servers must not wait for a member: they have left, and may serve outdated data.
  duty(retireServers, ['Retiring'], 'inTurn'),
  // Above all rows that would take the silence of the members for an outage.
  duty(checkReachability, ['Running'], 'members', { condition: 'MembersHealthy' }),
  // Above the rows that would wait for the voter, or replace it. It acts first, so that a rejected object does not keep the voter out.
  duty(evictRival, ['Running', 'Recovering', 'Joining', 'Moving'], 'members', {
    condition: 'MembersHealthy',
    actsFirst: true,
  }),
  // Above the rows that would only report these members as absent. Its reconfiguration precedes those of scaling.
  duty(checkCopiedVolumes, ['Running'], 'together', { condition: 'StorageHealthy' }),
  // Above the rows that would blame the members that still have the data.
  duty(checkDataLoss, ['Running'], 'together', { condition: 'StorageHealthy' }),
  // Above rebuild and rollout, which would wait for a pod that never ends. It leaves them the members that they can repair.
  duty(planReplacement, ['Running'], 'members', { condition: 'MembersHealthy' }),
  // Above the rows that would only wait for the member. Not while the old servers stop: a member with an empty disk knows no others.
  duty(planRebuild, ['Running', 'Joining', 'Attached', 'Moving'], 'members', { condition: 'MembersHealthy' }),

  // ---- The sequence of a take-over. It occupies the members only where it changes the ensemble.

  // The rest of the sequence needs members that serve and are up to date. The rollout below restarts them meanwhile.
  // Not once the old servers have left: only the stage Running can repair a member then.
  duty(awaitMembers, ['Replacing', 'Joining', 'Attached', 'Moving'], 'inTurn'),
  // Recorded here, so that a problem of a volume does not delay it.
  duty(recordAttachment, ['Attached'], 'inTurn'),
  // The members vote before any old server loses its vote.
  duty(admitMembers, ['Joining', 'Moving'], 'inTurn'),
  // The last row of the stages that can be reverted.
  duty(closeWayBack, ['Replacing', 'Joining'], 'inTurn'),
  // Clients move before the servers behind their Service leave.
  duty((state) => resultOf(state, redirectServices(state)), ['Moving'], 'inTurn'),
  // The last row of its stage: it records Retiring.
  duty(removeOldServers, ['Moving'], 'inTurn'),
  // The last row of its stage: it records the latch, and the cluster is Running.
  duty(completeTakeOver, ['Retiring'], 'inTurn'),

  // ---- Keeping the members as the manifest asks.

  // An absent member is the reason why updates and scaling wait, so it is reported first.
  duty(checkReadiness, SERVING_STAGES, 'together', { condition: 'MembersHealthy' }),
  // The same for a pod that is not expected to serve.
  duty(checkStuckPods, ALL_STAGES, 'together'),
  // The same for voters elsewhere, after those that this operator can repair.
  duty(checkForeignServers, OWN_STAGES, 'together', { condition: 'MembersHealthy' }),
  // Above rollout and scaling: the clients of a member that they stop would lose their sessions. It acts first, as routeClients does.
  duty(repairRedirectedServices, ['Running'], 'together', { actsFirst: true }),
  // Above scaling: a member without the current password would reject a reconfiguration.
  duty(planRollout, ['Forming', ...SERVING_STAGES], 'members', { condition: 'Updated' }),
  // It stands in for the next row until there is an ensemble to reconfigure.
  duty(postponeScaling, ['Forming'], 'members', { condition: 'AtDesiredScale' }),
  // The last duty that takes members out of service.
  duty(planScaling, ['Running'], 'members', { condition: 'AtDesiredScale', status: membershipStatus }),
  // Below scaling: of two reconfigurations of one version only the first succeeds.
  duty(advertiseClientPorts, ['Running'], 'together', { condition: 'Updated' }),
  // Below rollout and scaling, whose end it waits for. Above the rows that can report something for days.
  duty(secureSessions, ['Running'], 'inTurn'),
  // The same after an upgrade from version 0.1.
  duty(awaitSecretPasswords, ['Running'], 'inTurn', { condition: 'Updated' }),
  // It reports nothing. Its patch follows the apply of the StatefulSet, whose version it changes.
  duty(retryPodCreation, [...OWN_STAGES, ...SHARED_STAGES], 'together'),
  // It reports nothing, and only fills in for the StatefulSet controller, so no row depends on it.
  duty(provideSkippedPods, OWN_STAGES, 'together'),
  // It reports nothing, and concerns only claims without a volume.
  duty(correctLogClaims, OWN_STAGES, 'together'),
  // It reports nothing, and acts first so that a rejected object does not leave clients with a frozen member.
  duty(routeClients, ['New', 'Forming', 'Running'], 'together', { actsFirst: true }),
  // It reports nothing, and only shortens the wait for DNS.
  duty(sendPeerAddresses, OWN_STAGES, 'together'),

  // Only in a calm ensemble, but above the rows that can report something for days.
  duty(placeLeader, ['Running'], 'inTurn', { status: leaderMoveStatus }),
  // The same.
  duty(balanceSessions, ['Running'], 'inTurn', { status: balancingStatus }),

  // ---- What needs attention while all members serve.

  // It acts first: a full disk may be what makes a member fail.
  duty(planStorage, [...OWN_STAGES, ...SHARED_STAGES], 'together', {
    condition: 'StorageHealthy',
    status: storageStatus,
    actsFirst: true,
  }),
  // Below storage, which is more urgent: a rotation takes hours by design.
  duty(loadCertificates, ['Forming', 'Running'], 'together', { condition: 'TlsHealthy' }),
  // Below what concerns clients: they never wait for the archive.
  duty(checkArchive, ARCHIVED_STAGES, 'together', {
    condition: 'ArchiveHealthy',
    status: archiveSummary,
  }),
  // It concerns only clients outside.
  duty(checkExternalAddresses, ['Running'], 'together'),
  // It reports nothing, and no member waits for its steps.
  duty(retainWithData, FORMED_STAGES, 'together'),
  // The last row: it makes the condition Ready True.
  duty(reportAttachment, ['Attached'], 'inTurn'),
];
