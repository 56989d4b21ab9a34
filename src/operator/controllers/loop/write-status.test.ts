import assert from 'node:assert/strict';
import { test } from 'node:test';
import { COORDINATION_CLUSTER } from '../../../api/coordination-cluster.ts';
import { ApiError } from '../../kube/client/errors.ts';
import type { EventContent } from '../../kube/event-recorder.ts';
import { writeStatus } from './write-status.ts';

const resource = { apiVersion: 'zabkeeper.dev/v1alpha1', kind: 'CoordinationCluster', metadata: { name: 'books' } };

/** The Events that are recorded if the API server answers a status update with this HTTP status. */
async function eventsAfter(httpStatus: number): Promise<readonly EventContent[]> {
  const recorded: EventContent[] = [];
  const events = { record: async (_: unknown, __: unknown, event: EventContent) => void recorded.push(event) };
  const error = new ApiError('PUT books/status', httpStatus, { message: 'storage.size cannot shrink' });
  await assert.rejects(
    writeStatus(COORDINATION_CLUSTER, resource, events, async () => Promise.reject(error)),
    error,
  );
  return recorded;
}

test('a status that is rejected for good is reported by an Event', async () => {
  const [event, ...others] = await eventsAfter(422);
  assert.deepEqual([event?.reason, others], ['StatusRejected', []]);
  assert.match(
    event?.message ?? '',
    /\(storage\.size cannot shrink\).*Install the same version of the operator, its CRDs and its permissions/,
  );
});

test('a conflict or an overloaded API server is not reported, since the next attempt may succeed', async () => {
  assert.deepEqual([await eventsAfter(409), await eventsAfter(429), await eventsAfter(500)], [[], [], []]);
});
