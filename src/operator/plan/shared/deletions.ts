import type { ObjectMeta } from '../../../api/objects.ts';
import type { Kind } from '../../resources/kubernetes.ts';
import type { PlannedEvent } from '../model/report.ts';
import type { Step } from '../model/step.ts';

/** A step that deletes an object. */
export type Deletion = Extract<Step, { readonly do: 'delete' }>;

interface ObservedObject {
  readonly metadata: Omit<ObjectMeta, 'resourceVersion'> & { readonly resourceVersion?: string | undefined };
}

/** Deletes an object only if it is unchanged since it was observed. No step if there is none, or if it is terminating already. */
export function deleteIfUnchanged(
  kind: Kind,
  object: ObservedObject | undefined,
  announce?: PlannedEvent,
): readonly Deletion[] {
  const { name, uid, resourceVersion, deletionTimestamp } = object?.metadata ?? {};
  if (name === undefined || uid === undefined || deletionTimestamp !== undefined) return [];
  return [{ do: 'delete', kind, name, uid, resourceVersion, ...(announce === undefined ? {} : { announce }) }];
}

/** Deletes this very object even if it has changed: the status of a pod, for instance, changes with every probe. */
export function deleteByUid(kind: Kind, { metadata }: ObservedObject): readonly Deletion[] {
  return deleteIfUnchanged(kind, { metadata: { ...metadata, resourceVersion: undefined } });
}
