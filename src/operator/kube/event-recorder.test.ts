import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { KubeObject, ResourceType } from '../../api/objects.ts';
import type { KubeClient } from './client/kube-client.ts';
import { ApiError } from './client/errors.ts';
import { EventRecorder } from './event-recorder.ts';
import { SILENT } from '../../common/testing/silent-logger.ts';

const CLUSTER: ResourceType = {
  group: 'zabkeeper.dev',
  version: 'v1',
  plural: 'coordinationclusters',
  kind: 'Cluster',
};
const restarting = { type: 'Normal', reason: 'MemberRestarting', message: 'Restarting zoo-2' } as const;

function atVersion(resourceVersion: string): KubeObject {
  return {
    apiVersion: 'zabkeeper.dev/v1',
    kind: 'Cluster',
    metadata: { name: 'zoo', namespace: 'default', uid: 'uid-1', resourceVersion },
  };
}

/** The Events of a fake API server. `startRecorder` starts the recorder of a new operator process. */
function fakeEventApi() {
  const events = new Map<string, { count: number }>();
  const client = {
    create: async (_: unknown, event: KubeObject) => {
      if (events.has(event.metadata.name)) throw new ApiError('POST', 409, { reason: 'AlreadyExists' });
      events.set(event.metadata.name, { count: 1 });
      return event;
    },
    mergePatch: async (_: unknown, __: string, name: string, patch: { count: number }) => {
      if (!events.has(name)) throw new ApiError('PATCH', 404, { reason: 'NotFound' });
      events.set(name, patch);
    },
  } as unknown as KubeClient;
  return { events, startRecorder: () => new EventRecorder(client, 'operator', 'operator-0', SILENT) };
}

test('after a restart, the operator does not record the same Event for the same resource version again', async () => {
  const { events, startRecorder } = fakeEventApi();
  await startRecorder().record(CLUSTER, atVersion('1'), restarting);
  await startRecorder().record(CLUSTER, atVersion('1'), restarting);
  assert.deepEqual([...events.values()], [{ count: 1 }]);
});

test('an operator does not record the same Event for the same resource version again', async () => {
  const { events, startRecorder } = fakeEventApi();
  const recorder = startRecorder();
  await recorder.record(CLUSTER, atVersion('1'), restarting);
  await recorder.record(CLUSTER, atVersion('1'), restarting);
  assert.deepEqual([...events.values()], [{ count: 1 }]);
});

test('the same Event for a newer resource version increases the count, or is created again if Kubernetes has deleted it', async () => {
  const { events, startRecorder } = fakeEventApi();
  const recorder = startRecorder();
  await recorder.record(CLUSTER, atVersion('1'), restarting);
  await recorder.record(CLUSTER, atVersion('2'), restarting);
  assert.deepEqual(
    [...events.values()].map(({ count }) => count),
    [2],
  );
  events.clear();
  await recorder.record(CLUSTER, atVersion('3'), restarting);
  assert.deepEqual([...events.values()], [{ count: 1 }]);
});

test('a unique Event is not recorded again after a restart, although the object has changed', async () => {
  const { events, startRecorder } = fakeEventApi();
  const created = { type: 'Normal', reason: 'BackupScheduled', message: 'Created zoo-1', isUnique: true } as const;
  await startRecorder().record(CLUSTER, atVersion('1'), created);
  await startRecorder().record(CLUSTER, atVersion('2'), created);
  assert.deepEqual([...events.values()], [{ count: 1 }]);
});

test('a message is cut to 1,024 bytes, between two characters', async () => {
  const messages: string[] = [];
  const client = { create: async (_: unknown, { message }: { message: string }) => messages.push(message) };
  const recorder = new EventRecorder(client as unknown as KubeClient, 'operator', 'operator-0', SILENT);
  await recorder.record(CLUSTER, atVersion('1'), { ...restarting, message: `a${'🐘'.repeat(300)}` });
  assert.deepEqual(messages, [`a${'🐘'.repeat(255)}`]);
});
