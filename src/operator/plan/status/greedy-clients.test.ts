import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readyCluster } from '../testing/fake-cluster.ts';

test('greedy clients are named in a condition and an Event, in any order of the report, and the cluster stays ready', () => {
  const cluster = readyCluster();
  const greedyClients = [4, 3, 2, 2, 1].map((host) => ({ address: `10.1.0.${host}`, cause: 'requests' }));
  cluster.reportChanges.set('test-1', { greedyClients });
  const [event, ...others] = cluster.reconcile();
  assert.deepEqual([event?.type, event?.reason, others], ['Warning', 'GreedyClient', []]);
  const named = /test-1 slows .*: 10.1.0.1 \(outstanding requests\), 10.1.0.2 [^,]*, 10.1.0.3 [^,]* and others/;
  assert.match(event?.message ?? '', named);
  assert.match(cluster.condition('MembersHealthy').message, named);
  assert.equal(cluster.condition('Ready').status, 'True');

  cluster.reportChanges.set('test-1', { greedyClients: greedyClients.toReversed() });
  assert.equal(cluster.plan().status, cluster.resource.status);
});
