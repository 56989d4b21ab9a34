import type { KubeObject } from '../../../api/objects.ts';
import type { Logger } from '../../../common/types.ts';
import { isConflict } from '../../kube/client/errors.ts';
import type { KubeClient } from '../../kube/client/kube-client.ts';
import type { EventRecorder } from '../../kube/event-recorder.ts';
import { splitKey } from '../../kube/informer/object-cache.ts';
import type { WorkResult } from '../../kube/queue/workers.ts';
import type { PlannedEvent } from '../../plan/model/result.ts';
import { isSameJson } from '../../resources/fingerprint.ts';
import { AppliedObjects } from './applied-objects.ts';
import { REJECTED_RETRY_MS, type ControlledKind, type ExecutablePlan } from './controlled-kind.ts';
import { executeSteps, OutdatedPlanError, type StepWriters } from './execute-steps.ts';
import { parseOrReport } from './parse-resource.ts';
import { writeStatus } from './write-status.ts';

/** Writes to a resource. Each write rejects with a conflict unless the resource is unchanged, and returns the new resource version. */
export interface ResourceWriter<Resource extends KubeObject = KubeObject, Status = unknown> {
  readonly setStatus: (resource: Resource, status: Status) => Promise<string>;
  readonly setFinalizers: (resource: Resource, finalizers: readonly string[]) => Promise<string>;
  /** Writes nothing: it only checks that the resource is unchanged. */
  readonly confirm: (resource: Resource) => Promise<string>;
}

/** What a {@link Controller} writes with. */
export interface ControllerOptions<Resource extends KubeObject = KubeObject, Status = unknown> {
  /** Writes only while this replica holds the lease. */
  readonly client: KubeClient;
  readonly resource: ResourceWriter<Resource, Status>;
  readonly events: EventRecorder;
  readonly logger: Logger;
  /** Measures how long a step takes. Default: `performance`. */
  readonly clock?: StepWriters['clock'];
}

/** The fields of a status that the log shows, where a kind has them. */
const LOGGED_STATUS_FIELDS: ReadonlySet<string> = new Set(['phase', 'readiness', 'leader', 'message']);

/** Reconciles the resources of one kind: read, plan, act. */
export class Controller<Resource extends KubeObject & { readonly status?: Status | undefined }, Status extends object> {
  readonly #kind: ControlledKind<Resource, Status>;
  readonly #options: ControllerOptions<Resource, Status>;
  readonly #applied = new AppliedObjects();

  constructor(kind: ControlledKind<Resource, Status>, options: NoInfer<ControllerOptions<Resource, Status>>) {
    this.#kind = kind;
    this.#options = options;
  }

  /** Reconciles the resource `namespace/name` once. Rejects if another attempt may succeed; the steps done so far are safe. */
  async reconcile(key: string): Promise<WorkResult> {
    const { type, parse } = this.#kind;
    const { client, logger, events } = this.#options;
    const { namespace, name } = splitKey(key);
    const object = await client.get<KubeObject>(type, namespace, name);
    if (object === undefined) return {};
    const resource = await parseOrReport(type, object, parse, events);
    if (resource === undefined) return { requeueAfterMs: REJECTED_RETRY_MS };
    const plan = await this.#kind.plan(resource);
    try {
      return await this.#execute(resource, plan);
    } catch (error) {
      if (!isConflict(error) && !(error instanceof OutdatedPlanError)) throw error;
      // An object has changed since it was read, or may have. That is no failure: read and plan again.
      logger.debug('conflict, reconciling again', { kind: type.kind, key, error: String(error) });
      return { requeue: true };
    }
  }

  async #execute(resource: Resource, plan: ExecutablePlan<Status>): Promise<WorkResult> {
    const { type } = this.#kind;
    const { client, logger, events, resource: writer, clock = performance } = this.#options;
    let current = resource;
    const setFinalizers = async (finalizers: readonly string[]): Promise<void> => {
      const resourceVersion = await writer.setFinalizers(current, finalizers);
      current = { ...current, metadata: { ...current.metadata, resourceVersion } };
    };
    const announce = async (event: PlannedEvent): Promise<void> => await events.record(type, current, event);
    const failures = await executeSteps(resource, plan.steps, plan, {
      client,
      applied: this.#applied,
      logger,
      clock,
      setFinalizers,
      announce,
      confirm: async () => void (await writer.confirm(current)),
      reconfigure: plan.reconfigure ?? (async () => ({ result: 'rejected', why: `a ${type.kind} has no ensemble` })),
      askMember: plan.askMember ?? (async () => `a ${type.kind} has no members`),
      issue: plan.issue ?? (() => Promise.reject(new Error(`a ${type.kind} has no certificates`))),
    });
    if (!failures.some(({ stopsPlan }) => stopsPlan)) await plan.afterSteps?.();
    const conclusion = plan.conclude(failures);
    // Before the status: after a crash in between, the same Events are recorded again for the same version, and Kubernetes merges them.
    for (const event of conclusion.events) await announce(event);
    if (conclusion.finalizers !== undefined) await setFinalizers(conclusion.finalizers);
    if (conclusion.status === undefined) this.#forget(resource);
    else await this.#recordStatus(current, conclusion.status);
    return { requeueAfterMs: conclusion.requeueAfterMs };
  }

  #forget({ metadata: { uid = '' } }: Resource): void {
    this.#applied.forget(uid);
    this.#kind.forget?.(uid);
  }

  async #recordStatus(resource: Resource, status: Status): Promise<void> {
    if (isSameJson(status, resource.status ?? {})) return;
    const { type } = this.#kind;
    const { resource: writer, events, logger } = this.#options;
    const { namespace, name } = resource.metadata;
    const summary = Object.fromEntries(Object.entries(status).filter(([field]) => LOGGED_STATUS_FIELDS.has(field)));
    logger.info('status', { kind: type.kind, namespace, name, ...summary });
    await writeStatus(type, resource, events, async () => await writer.setStatus(resource, status));
  }
}
