import assert from 'node:assert/strict';
import { test } from 'node:test';
import { coordinationClusterSpec } from '../../../api/coordination-cluster.ts';
import { withMemoryForTree, zabctlResources } from './zabctl-resources.ts';

function forTree(members: object, resources: object) {
  const spec = coordinationClusterSpec.parse({ resources: members, jobs: { resources } });
  const cluster = {
    apiVersion: 'zabkeeper.dev/v1alpha1',
    kind: 'CoordinationCluster',
    metadata: { name: 'zoo' },
    spec,
  };
  return zabctlResources(withMemoryForTree(cluster, spec.jobs)?.resources);
}

test('an amount that is not set keeps its default', () => {
  assert.deepEqual(zabctlResources(), { requests: { cpu: '50m', memory: '128Mi' }, limits: { memory: '512Mi' } });
  assert.deepEqual(zabctlResources({ requests: { memory: '256Mi' }, limits: { cpu: 1 } }), {
    requests: { cpu: '50m', memory: '256Mi' },
    limits: { cpu: 1, memory: '512Mi' },
  });
});

test('a request above the default limit raises that limit', () => {
  assert.deepEqual(zabctlResources({ requests: { memory: '1Gi' } }).limits, { memory: '1Gi' });
  assert.deepEqual(zabctlResources({ requests: { memory: 2e9 } }).limits, { memory: 2e9 });
});

test('a limit below the default request lowers that request', () => {
  const limits = { cpu: '20m', memory: '100Mi' };
  assert.deepEqual(zabctlResources({ limits }), { requests: limits, limits });
});

test('amounts that are both set stay, so that Kubernetes reports their conflict', () => {
  const given = { requests: { cpu: 2, memory: '2Gi' }, limits: { cpu: 1, memory: '1Gi' } };
  assert.deepEqual(zabctlResources(given), given);
});

test("the members' limit is a default too", () => {
  const members = { limits: { memory: '2Gi' } };
  assert.deepEqual(forTree(members, { requests: { memory: '1Gi' } }).limits, { memory: '2Gi' });
  assert.deepEqual(forTree(members, { requests: { memory: '4Gi' } }).limits, { memory: '4Gi' });
  assert.deepEqual(forTree(members, { limits: { memory: '1Gi' } }).limits, { memory: '1Gi' });
  assert.deepEqual(forTree({}, {}).limits, { memory: '512Mi' });
});
