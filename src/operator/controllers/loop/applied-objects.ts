import type { KubeObject } from '../../../api/objects.ts';
import { isSameJson } from '../../resources/fingerprint.ts';

interface Applied {
  readonly uid: string | undefined;
  content: object;
  /** The version observed before the apply, and the resulting one. */
  readonly versions: readonly (string | undefined)[];
}

/**
 * Remembers what this process applied, so that an unchanged object costs no write. If something else changes the object, its version
 * differs, and it is applied again.
 */
export class AppliedObjects {
  readonly #applied = new Map<string, Applied>();

  /** Whether applying the object again would change nothing. */
  isCurrent(desired: KubeObject, observed: KubeObject | undefined): boolean {
    const applied = this.#applied.get(keyOf(desired));
    if (applied === undefined || observed === undefined) return false;
    const content = contentOf(desired);
    if (!isSameJson(applied.content, content)) return false;
    // The next plan shares its templates with this one, and shared parts need no comparison.
    applied.content = content;
    return (
      applied.uid === observed.metadata.uid &&
      applied.versions.includes(versionOf(observed)) &&
      hasMetadata(observed, desired)
    );
  }

  /** Notes that `desired` was applied over `observed` and became `result`. */
  note(desired: KubeObject, observed: KubeObject | undefined, result: KubeObject): void {
    this.#applied.set(keyOf(desired), {
      uid: result.metadata.uid,
      content: contentOf(desired),
      // A cache may still show the object as it was before.
      versions: [versionOf(observed), versionOf(result)],
    });
  }

  /** Notes a deletion, because a cache may still show the object when it is needed again. */
  noteDeletion(uid: string): void {
    for (const [key, applied] of this.#applied) if (applied.uid === uid) this.#applied.delete(key);
  }

  /** Forgets the objects that belong to a cluster that is gone. */
  forget(ownerUid: string): void {
    for (const [key] of this.#applied) if (key.startsWith(`${ownerUid}/`)) this.#applied.delete(key);
  }
}

function keyOf({ kind, metadata }: KubeObject): string {
  return [metadata.ownerReferences?.[0]?.uid, kind, metadata.namespace, metadata.name].join('/');
}

/** Without the resource version, which is only a precondition of the apply. */
function contentOf(desired: KubeObject): object {
  return { ...desired, metadata: { ...desired.metadata, resourceVersion: undefined } };
}

/** Changes of labels, annotations and owner references do not change the generation. */
function hasMetadata({ metadata: observed }: KubeObject, { metadata: desired }: KubeObject): boolean {
  const hasAll = (name: 'labels' | 'annotations'): boolean =>
    Object.entries(desired[name] ?? {}).every(([key, value]) => observed[name]?.[key] === value);
  const owners = new Set(observed.ownerReferences?.map(({ uid }) => uid));
  const isOwned = (desired.ownerReferences ?? []).every(({ uid }) => owners.has(uid));
  return hasAll('labels') && hasAll('annotations') && isOwned;
}

/** The generation changes with the spec only; kinds without one have the resource version, which changes with every write. */
function versionOf(object: KubeObject | undefined): string | undefined {
  const { generation, resourceVersion } = object?.metadata ?? {};
  return generation === undefined ? resourceVersion : `generation ${generation}`;
}
