import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { KubeClient, Scope } from '../../kube/client/kube-client.ts';
import { readyCluster } from '../../plan/testing/fake-cluster.ts';
import { NodeReader, type Taint } from './node-reader.ts';
import { observeTopology } from './observe-topology.ts';

/** Three voters on nodes of their own in one zone. @param taints Those of the node that a search finds. */
async function observe(scheduling: object, taints: readonly Taint[]) {
  const cluster = readyCluster({ scheduling });
  const pods = [...cluster.pods.values()].map(({ apiVersion, kind, metadata }) => {
    return { apiVersion, kind, metadata, spec: { nodeName: metadata.name } };
  });
  const searches: string[] = [];
  const topology = await observeTopology(cluster.resource, pods, {
    find: async ({ fieldSelector = '', labelSelector }) => {
      if (labelSelector !== undefined) searches.push(labelSelector);
      return [{ labels: { 'kubernetes.io/hostname': fieldSelector, 'topology.kubernetes.io/zone': 'a' }, taints }];
    },
  });
  return { vacant: [...topology.vacant], searches };
}

test('another zone counts only if the manifest allows one of its nodes', async () => {
  const matchExpressions = [{ key: 'spot', operator: 'DoesNotExist' }];
  const nodeAffinity = {
    requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions }] },
  };
  assert.deepEqual(await observe({ nodeSelector: { pool: 'zoo' }, affinity: { nodeAffinity } }, []), {
    vacant: ['zone'],
    searches: ['topology.kubernetes.io/zone,topology.kubernetes.io/zone notin (a),pool=zoo,!spot'],
  });
  const taints = [{ key: 'team', value: 'data', effect: 'NoSchedule' }];
  assert.deepEqual((await observe({ tolerations: [{ key: 'team', value: 'web' }] }, taints)).vacant, []);
  assert.deepEqual((await observe({ tolerations: [{ key: 'team', value: 'data' }] }, taints)).vacant, ['zone']);
});

test('nodes are read once in five minutes, also if that is forbidden', async () => {
  const requests: Scope[] = [];
  let nowMs = 0;
  const list: KubeClient['list'] = async (_, scope) => {
    requests.push(scope);
    throw new Error('forbidden');
  };
  const nodes = new NodeReader({ list, now: () => new Date(nowMs) });
  for (nowMs of [0, 299_000, 300_000]) assert.deepEqual(await nodes.find({ labelSelector: 'a' }), []);
  assert.equal(requests.length, 2);
});
