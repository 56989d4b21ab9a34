import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { KubeObject } from '../../../../api/objects.ts';
import type { Pod } from '../../../resources/kubernetes.ts';
import { readyCluster } from '../../testing/fake-cluster.ts';

test('a member whose pod ends for a rebuild gets no stand-in', () => {
  const cluster = readyCluster();
  cluster.hang('test-1');
  cluster.run(20);
  cluster.edit({ replacement: { afterSeconds: 15, perDayMax: 3 } });
  const deleted = <T extends KubeObject>(object: T): T =>
    object.metadata.name.endsWith('test-1')
      ? { ...object, metadata: { ...object.metadata, deletionTimestamp: cluster.now } }
      : object;
  const observed = cluster.observe();
  const ending = { ...observed, pods: observed.pods.map(deleted) };
  assert.equal(cluster.plan(ending).status?.replacements?.length, 1);
  assert.equal(cluster.plan({ ...ending, claims: observed.claims.map(deleted) }).status?.replacements, undefined);
});

test('a pod whose mounts have just succeeded gets time to start, however long it has waited for them', () => {
  const cluster = readyCluster();
  cluster.hang('test-1');
  cluster.run(600);
  cluster.edit({ replacement: { afterSeconds: 15, perDayMax: 3 } });
  const observed = cluster.observe();
  const replacementsAfter = (seconds: number) => {
    const lastTransitionTime = new Date(Date.parse(cluster.now) - 1000 * seconds).toISOString();
    const mounted = { type: 'PodReadyToStartContainers', status: 'True', lastTransitionTime } as const;
    const starting = (pod: Pod): Pod => ({
      ...pod,
      status: { phase: 'Pending', conditions: [...(pod.status?.conditions ?? []), mounted] },
    });
    const pods = observed.pods.map((pod) => (pod.metadata.name === 'test-1' ? starting(pod) : pod));
    return cluster.plan({ ...observed, pods }).status?.replacements?.length;
  };
  assert.deepEqual([replacementsAfter(2), replacementsAfter(20)], [undefined, 1]);
});
