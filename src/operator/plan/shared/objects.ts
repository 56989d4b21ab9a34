import type { KubeObject } from '../../../api/objects.ts';
import type { Kind } from '../../resources/kubernetes.ts';
import type { Branch, PlannedEvent, Step } from '../model/result.ts';

/** Whether the deletion of the object has been requested. */
export function isTerminating({ metadata }: KubeObject): boolean {
  return metadata.deletionTimestamp !== undefined;
}

/** Kubernetes cuts off the milliseconds of the creation time. */
export function isCreatedSince(object: KubeObject | undefined, time: string): boolean {
  return Date.parse(object?.metadata.creationTimestamp ?? '') > Date.parse(time) - 1000;
}

export function findObject(objects: readonly KubeObject[], kind: Kind, name: string): KubeObject | undefined {
  return objects.find((object) => object.kind === kind && object.metadata.name === name);
}

/** Names of objects for a message, separated by commas. */
export function listNames(objects: readonly KubeObject[]): string {
  return objects.map(({ metadata }) => metadata.name).join(', ');
}

/** A step that deletes an object. */
export type Deletion = Extract<Step, { readonly do: 'delete' }>;

/** Deletes an object only if it is unchanged since it was observed. No step if there is none, or if it is terminating already. */
export function deleteIfUnchanged(
  kind: Kind,
  object: KubeObject | undefined,
  announce?: PlannedEvent,
): readonly Deletion[] {
  const { name, uid, resourceVersion, deletionTimestamp } = object?.metadata ?? {};
  if (name === undefined || uid === undefined || deletionTimestamp !== undefined) return [];
  return [{ do: 'delete', kind, name, uid, resourceVersion, ...(announce === undefined ? {} : { announce }) }];
}

/** Deletes this very object even if it has changed: the status of a pod, for instance, changes with every probe. */
export function deleteByUid(kind: Kind, object: KubeObject | undefined): readonly Deletion[] {
  return deleteIfUnchanged(kind, object).map((step) => Object.assign(step, { resourceVersion: undefined }));
}

/** Changes the metadata of this very object. No step if there is none. */
export function patchMetadata(
  object: KubeObject | undefined,
  change: Omit<Extract<Step, { readonly do: 'patchMetadata' }>, 'do' | 'kind' | 'name' | 'uid'>,
): readonly Step[] {
  const { name = '', uid } = object?.metadata ?? {};
  return uid === undefined ? [] : [{ do: 'patchMetadata', kind: object?.kind as Kind, name, uid, ...change }];
}

/** A server-side apply of an object that the operator has generated. */
export function apply(object: KubeObject): Step {
  return { do: 'apply', kind: object.kind as Kind, object };
}

export function inBranch(branch: Branch, steps: readonly Step[]): readonly Step[] {
  return steps.map((step) => ({ ...step, branch }));
}

export function hasFinalizer({ metadata }: KubeObject, finalizer: string): boolean {
  return metadata.finalizers?.includes(finalizer) === true;
}

/** Adds a finalizer if it is missing. The API server rejects that for a terminating resource. */
export function addFinalizer(resource: KubeObject, finalizer: string): readonly Step[] {
  if (hasFinalizer(resource, finalizer) || isTerminating(resource)) return [];
  return [{ do: 'setFinalizers', finalizers: [...(resource.metadata.finalizers ?? []), finalizer] }];
}

export function removeFinalizer({ metadata }: KubeObject, finalizer: string, announce?: PlannedEvent): Step {
  const finalizers = (metadata.finalizers ?? []).filter((name) => name !== finalizer);
  return { do: 'setFinalizers', finalizers, ...(announce && { announce }) };
}
