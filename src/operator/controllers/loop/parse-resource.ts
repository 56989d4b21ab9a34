import { z } from 'zod';
import type { KubeObject, ResourceType } from '../../../api/objects.ts';
import type { EventRecorder } from '../../kube/event-recorder.ts';

/** A resource, or what of the object does not match the schema of this operator. */
export type ParseResult<Resource> = { readonly resource: Resource } | { readonly schemaErrors: string };

/**
 * Parses an object of the API server. If it does not match the schema, an Event says so, and the result is undefined: operator and CRDs
 * were upgraded or rolled back one without the other.
 */
export async function parseOrReport<Resource>(
  type: ResourceType,
  object: KubeObject,
  parse: (object: KubeObject) => Resource,
  events: Pick<EventRecorder, 'record'>,
): Promise<Resource | undefined> {
  const result = parseResource(object, parse);
  if ('resource' in result) return result.resource;
  const message = `This resource does not match the schema of the operator (${result.schemaErrors}). Install the same version of the operator and its CRDs`;
  await events.record(type, object, { type: 'Warning', reason: 'UnsupportedSchema', message });
  return undefined;
}

/** Parses an object of the API server. @param parse Throws a ZodError if the object does not match. */
export function parseResource<Resource>(
  object: KubeObject,
  parse: (object: KubeObject) => Resource,
): ParseResult<Resource> {
  try {
    return { resource: parse(object) };
  } catch (error) {
    if (!(error instanceof z.ZodError)) throw error;
    return { schemaErrors: error.issues.map(({ path, message }) => `${path.join('.')}: ${message}`).join('; ') };
  }
}
