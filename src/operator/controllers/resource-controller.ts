import type { KubeObject, ResourceType } from '../../api/objects.ts';
import type { Logger } from '../../common/types.ts';
import type { KubeClient } from '../kube/client/kube-client.ts';
import { isConflict, isNamespaceTerminating } from '../kube/client/errors.ts';
import type { EventRecorder } from '../kube/event-recorder.ts';
import { splitKey } from '../kube/informer/object-cache.ts';
import type { WorkResult } from '../kube/queue/workers.ts';
import type { ResourcePlan } from '../plan/backup/model.ts';
import { canonicalJson } from '../resources/fingerprint.ts';
import { executeSteps } from './execute-steps.ts';
import { AppliedObjects } from './applied-objects.ts';
import { parseOrReport } from './parse-resource.ts';
import { writeStatus } from './write-status.ts';

/** When to reconcile again after a step was rejected for good, in milliseconds: a person has to change something first. */
export const REJECTED_RETRY_MS = 15_000;

/** Writes to a resource. Each write rejects with a conflict unless the resource is unchanged, and returns the new resource version. */
export interface ResourceWriter<Resource extends KubeObject = KubeObject, Status = unknown> {
  readonly setStatus: (resource: Resource, status: Status) => Promise<string>;
  readonly setFinalizers: (resource: Resource, finalizers: readonly string[]) => Promise<string>;
  /** Writes nothing: it only checks that the resource is unchanged. */
  readonly confirm: (resource: Resource) => Promise<string>;
}

/** What all controllers need. */
export interface ControllerOptions<Resource extends KubeObject = KubeObject, Status = unknown> {
  /** Writes only while this replica holds the lease. */
  readonly client: KubeClient;
  readonly resource: ResourceWriter<Resource, Status>;
  readonly events: EventRecorder;
  readonly logger: Logger;
}

/** How the resources of one kind are parsed, observed and planned. */
export interface ControlledKind<Resource extends KubeObject, Observed, Status> {
  readonly type: ResourceType;
  /** The operator's finalizer on them, if they have one. */
  readonly finalizer?: string;
  readonly parse: (object: KubeObject) => Resource;
  readonly observe: (resource: Resource) => Promise<Observed>;
  readonly plan: (resource: Resource, observed: Observed) => ResourcePlan<Status>;
}

/** Reconciles the resources of one kind: read, plan, act. */
export class ResourceController<
  Resource extends KubeObject & { readonly status?: Status },
  Observed,
  Status extends object,
> {
  readonly #kind: ControlledKind<Resource, Observed, Status>;
  readonly #options: ControllerOptions;
  /** Stays empty: these kinds create objects and apply none. */
  readonly #applied = new AppliedObjects();

  constructor(kind: ControlledKind<Resource, Observed, Status>, options: ControllerOptions) {
    this.#kind = kind;
    this.#options = options;
  }

  /** Reconciles the resource `namespace/name` once. Rejects if another attempt may succeed; the steps done so far are safe. */
  async reconcile(key: string): Promise<WorkResult> {
    const { type, parse, observe, plan: planFor, finalizer } = this.#kind;
    const { client, logger, events, resource: writer } = this.#options;
    const { namespace, name } = splitKey(key);
    const object = await client.get<KubeObject>(type, namespace, name);
    if (object === undefined) return {};
    const resource = await parseOrReport(type, object, parse, events);
    if (resource === undefined) return { requeueAfterMs: REJECTED_RETRY_MS };
    const plan = planFor(resource, await observe(resource));
    let current: KubeObject = resource;
    const setFinalizers = async (finalizers: readonly string[]) => {
      current = atVersion(current, await writer.setFinalizers(current, finalizers));
    };
    try {
      const failures = await executeSteps(
        resource,
        plan.steps,
        { existing: [] },
        {
          client,
          applied: this.#applied,
          logger,
          setFinalizers,
          confirm: async () => void (await writer.confirm(current)),
          reconfigure: async () => ({ result: 'rejected', why: `a ${type.kind} has no ensemble` }),
          issue: () => Promise.reject(new Error(`a ${type.kind} has no certificates`)),
          announce: async (event) => await events.record(type, current, event),
        },
      );
      if (failures.length > 0) {
        const message = failures.map((failure) => failure.message).join('. ');
        await events.record(type, current, { type: 'Warning', reason: 'StepRejected', message });
        const { deletionTimestamp, finalizers = [] } = resource.metadata;
        const isStuck = failures.some(({ error }) => isNamespaceTerminating(error));
        if (deletionTimestamp !== undefined && isStuck) {
          // No Job can be created any more to remove what is stored, so it stays. Waiting would block the namespace for ever.
          await setFinalizers(finalizers.filter((one) => one !== finalizer));
        } else {
          await this.#recordStatus(resource, current, plan.statusIfRejected?.(message));
        }
        return { requeueAfterMs: REJECTED_RETRY_MS };
      }
      // Before the status: after a crash in between, the same Events are recorded again for the same version, and Kubernetes merges them.
      for (const event of plan.events) await events.record(type, current, event);
      await this.#recordStatus(resource, current, plan.status);
      return { requeueAfterMs: plan.requeueAfterMs };
    } catch (error) {
      if (!isConflict(error)) throw error;
      // An object changed since it was read. That is no failure: read and plan again.
      logger.debug('conflict, reconciling again', { kind: type.kind, key, error: String(error) });
      return { requeue: true };
    }
  }

  async #recordStatus(asRead: Resource, current: KubeObject, status: Status | undefined): Promise<void> {
    if (status === undefined || canonicalJson(status) === canonicalJson(asRead.status ?? {})) return;
    const { namespace, name } = current.metadata;
    this.#options.logger.info('status', { kind: this.#kind.type.kind, namespace, name, ...phaseOf(status) });
    const { resource, events } = this.#options;
    await writeStatus(this.#kind.type, current, events, async () => await resource.setStatus(current, status));
  }
}

function phaseOf(status: object): Record<string, unknown> {
  return 'phase' in status ? { phase: status.phase } : {};
}

function atVersion(object: KubeObject, resourceVersion: string): KubeObject {
  return { ...object, metadata: { ...object.metadata, resourceVersion } };
}
