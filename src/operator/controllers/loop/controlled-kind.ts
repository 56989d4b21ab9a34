import type { KubeObject, ResourceType } from '../../../api/objects.ts';
import type { PlannedEvent, Step } from '../../plan/model/result.ts';
import type { ExecutionFailure, StepWriters } from './execute-steps.ts';

/** When to reconcile again after a step was rejected for good, in milliseconds: a person has to change something first. */
export const REJECTED_RETRY_MS = 15_000;

/** What differs between the kinds of custom resources in a reconcile. */
export interface ControlledKind<Resource extends KubeObject, Status> {
  readonly type: ResourceType;
  /** Throws a ZodError if the object does not match the schema. */
  readonly parse: (object: KubeObject) => Resource;
  /** Observes what is around the resource, and passes it to the pure plan. */
  readonly plan: (resource: Resource) => Promise<ExecutablePlan<Status>>;
  /** Drops what the kind keeps in memory for a resource that is gone. */
  readonly forget?: (uid: string) => void;
}

/** The steps of one reconcile, with what they need and what follows them. */
export interface ExecutablePlan<Status> extends Partial<Pick<StepWriters, 'reconfigure' | 'askMember' | 'issue'>> {
  readonly steps: readonly Step[];
  /** The observed objects. One that is up to date is not applied again. */
  readonly existing: readonly KubeObject[];
  /** Writes to the tree of an ensemble, or others that only this kind has. It runs unless a rejection has stopped the plan. */
  readonly afterSteps?: () => Promise<void>;
  /** @param failures The steps that were rejected for good. */
  readonly conclude: (failures: readonly ExecutionFailure[]) => ReconcileConclusion<Status>;
}

/** What the controller writes after the steps, in this order. */
export interface ReconcileConclusion<Status> {
  readonly events: readonly PlannedEvent[];
  /** Replaces the finalizers of the resource. */
  readonly finalizers?: readonly string[];
  /** Undefined if the resource is gone, or if its status stays as it is. */
  readonly status?: Status | undefined;
  /** When to reconcile again without a change that a watch reports; never if it is undefined. */
  readonly requeueAfterMs?: number | undefined;
}
