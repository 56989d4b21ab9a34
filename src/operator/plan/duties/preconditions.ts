import type { KubeObject } from '../../../api/objects.ts';
import { operatorSecretName } from '../../resources/names.ts';
import { explainTerminatingClaims, objectToVolumeLoss } from '../gate/rules.ts';
import type { Report } from '../model/result.ts';
import { findObject } from '../shared/objects.ts';
import { nameConflict } from '../shared/ownership.ts';
import { explainPruned } from '../shared/pruned-field.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { adopt, adoptable } from './adoption.ts';
import type { DutyResult } from './duty.ts';
import { serverIdConflict } from './foreign-servers.ts';

/** Stops everything while the installer's restrictions or other objects in the namespace conflict with a valid manifest, or have to be adopted. */
export function checkPreconditions(state: ClusterState): DutyResult {
  if (state.violation !== undefined) return { report: { reason: 'NotAllowed', message: state.violation } };
  const objects = [...state.observed.existing, ...tlsObjects(state)];
  const own = adoptable(state, objects);
  const others = objects.filter((object) => !own.includes(object));
  const report =
    nameConflict(state.cluster, others) ??
    prunedBootstrap(state) ??
    serverIdConflict(state) ??
    damagedSecret(state) ??
    hibernationBlocker(state);
  return report === undefined ? adopt(state, own) : { report };
}

/** A claim that was deleted under its pod goes with that pod. */
function hibernationBlocker(state: ClusterState): Report | undefined {
  if (!state.cluster.spec.hibernated || state.stage !== 'Running') return undefined;
  const ids = state.voters.flatMap((one) => (one.losesVolumeWithPod && one.hasLivePod ? one.slot.serverId : []));
  if (ids.length === 0 || objectToVolumeLoss(state, ids) === undefined) return undefined;
  const message = `Hibernation would lose data, because too few members with permanent volumes have the data. Set spec.hibernated to false. ${explainTerminatingClaims(state)}`;
  return { reason: 'HibernationBlocked', message };
}

/** An empty ensemble must not form in place of one that was to be restored, joined or taken over. */
function prunedBootstrap({ stage, cluster: { spec } }: ClusterState): Report | undefined {
  if (stage !== 'New' || spec.bootstrap === undefined || Object.keys(spec.bootstrap).length > 0) return undefined;
  return { reason: 'RestoreSourceUnavailable', message: explainPruned('spec.bootstrap') };
}

/** Their names are only needed with TLS. */
function tlsObjects({ needsCertificates, observed: { tls } }: ClusterState): readonly KubeObject[] {
  const certificates = Object.values(tls.issued).map(({ certificate }) => certificate);
  return needsCertificates ? [tls.ca, tls.members, tls.admin, ...certificates].filter((one) => one !== undefined) : [];
}

/** The operator's own Secret exists and has no password. It is not overwritten, whatever is in it. */
function damagedSecret({ cluster, observed }: ClusterState): Report | undefined {
  const name = operatorSecretName(cluster);
  const exists = findObject(observed.existing, 'Secret', name) !== undefined;
  if (!exists || observed.superUser !== undefined) return undefined;
  const message = `Secret ${name} has no password. Delete the Secret, and the operator creates it again`;
  return { reason: 'SecretDamaged', message };
}
