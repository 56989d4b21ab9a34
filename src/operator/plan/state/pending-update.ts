import { findCondition } from '../../../api/conditions.ts';
import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import type { PendingUpdate } from '../../../api/maintenance.ts';
import { VERSION } from '../../../common/version.ts';
import type { Ensemble } from '../../resources/ensemble.ts';
import { TEMPLATE_HASH_ANNOTATION } from '../../resources/names.ts';
import { templateFingerprint } from '../../resources/pod-template.ts';
import type { Observed, PlanSettings } from '../model/observed.ts';
import { nextOpening } from '../shared/maintenance-window.ts';
import type { Member } from './members.ts';
import { wantedAnnotations } from './observed-member.ts';
import { observedSet } from './stateful-sets.ts';

/** What the status records of the operator. Either part can change the pod template of an unchanged manifest. */
export function operatorIdentity({ defaultImage }: PlanSettings): string {
  return `${VERSION} ${defaultImage}`;
}

/**
 * The update that has to wait, for the maintenance window or for other ensembles. Only one that a new operator has caused does: whoever
 * changes the manifest or asks for a restart has chosen the time. An update that has begun is finished, also after the window has closed.
 */
export function pendingUpdate(
  ensemble: Ensemble,
  members: readonly Member[],
  observed: Observed,
  settings: PlanSettings,
): PendingUpdate | undefined {
  const { cluster } = ensemble;
  const outdated = members.filter(({ isOutdated }) => isOutdated);
  if (outdated.length === 0 || cluster.status?.operation === 'Update') return undefined;
  const template = templateFingerprint(ensemble, 'participant');
  const isUnrequested = cluster.status?.pendingUpdate?.template === template || isNewOperatorsDoing(cluster, settings);
  if (!isUnrequested || !outdated.every((member) => lacksOnlyTemplate(member, ensemble, observed))) return undefined;
  const { maintenanceWindow } = cluster.spec;
  const notBefore = maintenanceWindow && nextOpening(maintenanceWindow, observed.now);
  if (notBefore !== undefined) return { template, notBefore };
  return observed.areOthersUpdating === true ? { template } : undefined;
}

/** Whether another operator has seen this manifest last, and had no update to carry out for it. */
function isNewOperatorsDoing({ metadata, status }: CoordinationCluster, settings: PlanSettings): boolean {
  if (status?.operator === operatorIdentity(settings) || status?.observedGeneration !== metadata.generation)
    return false;
  return status?.pendingUpdate !== undefined || findCondition(status?.conditions, 'Updated')?.status === 'True';
}

/** A pod is also outdated after a request for a restart, and while it holds the source of a restore. */
function lacksOnlyTemplate({ pod, slot }: Member, ensemble: Ensemble, observed: Observed): boolean {
  const wanted = wantedAnnotations(ensemble, slot.role, observedSet(observed, slot.role));
  return Object.entries(wanted).every(
    ([key, value]) => (pod?.metadata.annotations?.[key] === value) !== (key === TEMPLATE_HASH_ANNOTATION),
  );
}
