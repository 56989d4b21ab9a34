import type { DutyCondition } from '../../../api/conditions.ts';
import { completeBootstrap, decideBootstrapOnce } from './bootstrap.ts';
import { retryBootstrap } from './bootstrap-retry.ts';
import { awaitCertificates, loadCertificates, provideCertificates } from './certificates.ts';
import { routeClients } from './client-traffic.ts';
import { planDeletion } from './deletion.ts';
import type { Duty } from './duty.ts';
import { checkForeignServers } from './foreign-servers.ts';
import { planHibernation } from './hibernation.ts';
import { provideLogVolumes, replaceSetsForLog } from './log-volumes.ts';
import { advertiseClientPorts, checkClientSecrets, checkExternalAddresses } from './listeners.ts';
import { planPause } from './pause.ts';
import { retryPodCreation } from './pod-creation.ts';
import { checkPreconditions } from './preconditions.ts';
import { checkReadiness } from './readiness.ts';
import { planRebuild } from './rebuild.ts';
import { planRestore } from './restore.ts';
import { planRollout } from './rollout.ts';
import { planScaling } from './scaling.ts';
import { planStorage } from './storage.ts';
import { secureTakeOver } from './take-over.ts';

/** One row of {@link DUTIES}. */
export interface DutyEntry {
  readonly run: Duty;
  /** The condition that is False while the duty reports something; see `status/conditions.ts`. */
  readonly condition?: DutyCondition;
  /**
   * Which duties below may act at the same time.
   * - alone: none, as long as this one reports something.
   * - members: all except other `members` duties, while this one takes a member out of service. Only one member may be down at a time.
   * - together: all.
   */
  readonly runs: 'alone' | 'members' | 'together';
  /** Its steps come before the cluster's objects are applied. */
  readonly actsFirst?: true;
}

/**
 * The duties by priority. The first one that reports something determines phase and message of the cluster. To add one: write its module,
 * add it here, add its reasons to `src/api/cluster-reasons.ts`, and test it beside the module.
 */
export const DUTIES: readonly DutyEntry[] = [
  { run: planDeletion, runs: 'alone' },
  { run: planPause, runs: 'alone' },
  { run: checkPreconditions, runs: 'alone' },
  { run: planRestore, condition: 'Bootstrapped', runs: 'alone' },
  { run: decideBootstrapOnce, condition: 'Bootstrapped', runs: 'alone' },
  { run: retryBootstrap, condition: 'Bootstrapped', runs: 'alone' },
  { run: replaceSetsForLog, condition: 'Updated', runs: 'alone' },
  { run: awaitCertificates, condition: 'TlsHealthy', runs: 'alone' },
  { run: planHibernation, runs: 'members' },
  { run: provideCertificates, condition: 'TlsHealthy', runs: 'together', actsFirst: true },
  { run: checkClientSecrets, runs: 'members' },
  { run: completeBootstrap, condition: 'Bootstrapped', runs: 'together' },
  { run: planRebuild, condition: 'MembersHealthy', runs: 'members' },
  { run: checkReadiness, condition: 'MembersHealthy', runs: 'together' },
  { run: checkForeignServers, condition: 'MembersHealthy', runs: 'together' },
  { run: planRollout, condition: 'Updated', runs: 'members' },
  { run: planScaling, condition: 'AtDesiredScale', runs: 'members' },
  { run: advertiseClientPorts, condition: 'Updated', runs: 'together' },
  { run: secureTakeOver, runs: 'together' },
  { run: retryPodCreation, runs: 'together' },
  { run: provideLogVolumes, runs: 'together' },
  { run: routeClients, runs: 'together', actsFirst: true },
  { run: planStorage, condition: 'StorageHealthy', runs: 'together', actsFirst: true },
  { run: loadCertificates, condition: 'TlsHealthy', runs: 'together' },
  { run: checkExternalAddresses, runs: 'together' },
];
