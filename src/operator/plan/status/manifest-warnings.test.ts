import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Plan } from '../model/result.ts';
import { planCluster } from '../plan.ts';
import { FakeCluster, readyCluster } from '../testing/fake-cluster.ts';

test('resources without a memory limit get one warning', () => {
  const warningsOf = (spec: object): string[] =>
    new FakeCluster(spec).run(12).flatMap(({ type, reason }) => (type === 'Warning' ? [reason] : []));
  assert.deepEqual(warningsOf({ resources: { requests: { cpu: '100m' } } }), ['NoMemoryLimit']);
  assert.deepEqual(warningsOf({}), []);
});

test('the condition Accepted keeps the warning about the memory limit', () => {
  const { status, message } = readyCluster({ resources: { requests: { cpu: '100m' } } }).condition('Accepted');
  assert.equal(status, 'True');
  assert.match(message, /Set spec\.resources\.limits\.memory$/);
});

test('a clusterDomain other than that of the operator gets a warning with the right value', () => {
  const settings = {
    defaultImage: 'zabkeeper:test',
    operatorNamespace: 'zabkeeper-system',
    clusterDomain: 'corp.example',
  };
  const plan = (cluster: FakeCluster): Plan => planCluster(cluster.resource, cluster.observe(), settings);
  const { events, status } = plan(new FakeCluster({ clusterDomain: 'cluster.local' }));
  assert.match(events[0]?.message ?? '', /^The members use the DNS domain cluster\.local, .* to corp\.example$/);
  assert.match(status?.message ?? '', /set spec\.clusterDomain to corp\.example$/);
  for (const cluster of [new FakeCluster({ clusterDomain: 'corp.example' }), new FakeCluster(), readyCluster()])
    assert.doesNotMatch(JSON.stringify([plan(cluster).events, plan(cluster).status]), /spec\.clusterDomain/);
});
