import type { KubeObject } from '../../../api/objects.ts';
import { isSameJson } from '../../resources/fingerprint.ts';
import type { Kind } from '../../resources/kubernetes.ts';
import type { Step } from '../model/result.ts';
import { findObject } from '../shared/objects.ts';

/** Not StatefulSets and their ConfigMaps: a replacement has to change those anyway. */
const SUPPORTING_KINDS: ReadonlySet<Kind> = new Set([
  'Service',
  'NetworkPolicy',
  'PodDisruptionBudget',
  'ServiceAccount',
]);

type WithSpec = KubeObject & { readonly spec?: unknown };

/**
 * Whether the step applies an object that already has all that the members need of it. A new process of the operator applies each
 * object once, because only that removes fields. Admission also runs for a write that changes nothing, and may reject it.
 */
export function isRepeatedApply(step: Step, existing: readonly KubeObject[]): boolean {
  if (step.do !== 'apply' || !SUPPORTING_KINDS.has(step.kind)) return false;
  const wanted: WithSpec = step.object;
  const found: WithSpec | undefined = findObject(existing, step.kind, wanted.metadata.name);
  if (found === undefined || !contains(found.metadata, wanted.metadata)) return false;
  // Kubernetes adds addresses and defaults to a Service. In a NetworkPolicy, a further field can shut out a peer.
  return step.kind === 'Service' ? contains(found.spec, wanted.spec) : isSameJson(found.spec, wanted.spec);
}

/** Objects may have further fields, but lists no further items. */
function contains(found: unknown, wanted: unknown): boolean {
  if (typeof wanted !== 'object' || wanted === null) return wanted === undefined || found === wanted;
  // The API server leaves out empty maps and lists.
  const fields = (found ?? []) as Readonly<Record<string, unknown>>;
  if (Array.isArray(wanted) && fields['length'] !== wanted.length) return false;
  return Object.entries(wanted).every(([key, value]) => contains(fields[key], value));
}
