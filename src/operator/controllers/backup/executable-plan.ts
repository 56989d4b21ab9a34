import type { KubeObject } from '../../../api/objects.ts';
import { isNamespaceTerminating } from '../../kube/client/errors.ts';
import type { ResourcePlan } from '../../plan/backup/model.ts';
import type { PlannedEvent } from '../../plan/model/result.ts';
import { isTerminating } from '../../plan/shared/objects.ts';
import { BACKUP_FINALIZER } from '../../resources/names.ts';
import { REJECTED_RETRY_MS, type ExecutablePlan } from '../loop/controlled-kind.ts';

/** Adds to the plan of a backup or a schedule what happens if the API server rejects a step. */
export function executablePlan<Status>(resource: KubeObject, plan: ResourcePlan<Status>): ExecutablePlan<Status> {
  return {
    steps: plan.steps,
    // These kinds create objects and apply none.
    existing: [],
    conclude: (failures) => {
      if (failures.length === 0) return plan;
      const message = failures.map((failure) => failure.message).join('. ');
      const event: PlannedEvent = { type: 'Warning', reason: 'StepRejected', message };
      const rejected = { events: [event], requeueAfterMs: REJECTED_RETRY_MS };
      if (isTerminating(resource) && failures.some(({ error }) => isNamespaceTerminating(error))) {
        // No Job can be created any more to remove what is stored, so it stays. Waiting would block the namespace for ever.
        const finalizers = (resource.metadata.finalizers ?? []).filter((one) => one !== BACKUP_FINALIZER);
        return { ...rejected, finalizers };
      }
      return { ...rejected, status: plan.statusIfRejected?.(message) };
    },
  };
}
