import type { KubeObject, ResourceType } from '../../../api/objects.ts';
import { isPermanent } from '../../kube/client/errors.ts';
import type { EventRecorder } from '../../kube/event-recorder.ts';

/**
 * Writes a status. If the API server rejects it for good, the status cannot tell so; an Event does. The rules of a CRD apply to the whole
 * object, so a manifest that an older CRD accepted can be the cause.
 *
 * @throws what `write` throws
 */
export async function writeStatus(
  type: ResourceType,
  object: KubeObject,
  events: Pick<EventRecorder, 'record'>,
  write: () => Promise<unknown>,
): Promise<void> {
  try {
    await write();
  } catch (error) {
    if (isPermanent(error)) {
      const message =
        `Status update rejected by the API server (${error.serverMessage}); the status shown is stale. Install the same version of the ` +
        'operator, its CRDs and its permissions';
      await events.record(type, object, { type: 'Warning', reason: 'StatusRejected', message });
    }
    throw error;
  }
}
