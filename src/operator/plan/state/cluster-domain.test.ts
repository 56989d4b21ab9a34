import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ConfigMap } from '../../resources/kubernetes.ts';
import { memberAddress } from '../../resources/names.ts';
import { FakeCluster, readyCluster } from '../testing/fake-cluster.ts';
import { FakeTakeOver } from '../testing/fake-take-over.ts';

/** The domains in the zoo.cfg of the running members. */
function domainsInUse({ pods, objects }: FakeCluster): string[] {
  const domains = [...pods.values()].flatMap(({ spec }) => {
    const { data } = objects.get(`ConfigMap/${spec?.volumes?.[0]?.configMap?.name}`) as ConfigMap;
    return data['zoo.cfg']?.match(/(?<=\.svc\.)[^:,\s]+/g) ?? [];
  });
  return [...new Set(domains)];
}

function formedIn(operatorDomain: string | undefined, spec: object = {}): FakeCluster {
  const cluster = new FakeCluster(spec);
  cluster.operatorDomain = operatorDomain;
  cluster.run(12);
  assert.equal(cluster.status.phase, 'Ready');
  return cluster;
}

function assertKeeps(cluster: FakeCluster, domain: string): void {
  cluster.run(12);
  assert.deepEqual([cluster.status.clusterDomain, ...domainsInUse(cluster)], [domain, domain]);
  assert.deepEqual([cluster.status.phase, cluster.restarted], ['Ready', []]);
  assert.equal(memberAddress(cluster.resource, 'test-0'), `test-0.test-peers.default.svc.${domain}`);
}

test('a new cluster has the domain of its manifest, or else that of the operator, or else cluster.local', () => {
  assertKeeps(formedIn('corp.example', { clusterDomain: 'alias.example' }), 'alias.example');
  assertKeeps(formedIn('corp.example'), 'corp.example');
  assertKeeps(formedIn(undefined), 'cluster.local');
});

test('a formed cluster keeps its domain whatever a later operator detects, and when the manifest names it', () => {
  const cluster = formedIn('corp.example');
  for (const detected of ['other.example', undefined]) {
    cluster.operatorDomain = detected;
    assertKeeps(cluster, 'corp.example');
  }
  for (const clusterDomain of ['corp.example', undefined]) {
    cluster.edit({ clusterDomain });
    assertKeeps(cluster, 'corp.example');
  }
});

test('a cluster of an earlier release keeps cluster.local, also if the stored default is removed first', () => {
  for (const clusterDomain of ['cluster.local', undefined]) {
    const cluster = readyCluster({ clusterDomain: 'cluster.local' });
    cluster.resource = { ...cluster.resource, status: { ...cluster.status, clusterDomain: undefined } };
    cluster.edit({ clusterDomain });
    cluster.operatorDomain = 'corp.example';
    assertKeeps(cluster, 'cluster.local');
  }
});

test('a bootstrap with a wrong domain continues with the detected one once the field is removed', () => {
  const cluster = new FakeCluster({ clusterDomain: 'cluster.local' });
  cluster.operatorDomain = 'corp.example';
  for (const node of [1, 2]) cluster.stopNode(node);
  cluster.run(5);
  cluster.edit({ clusterDomain: undefined });
  cluster.run(5);
  for (const node of [1, 2]) cluster.startNode(node);
  cluster.run(12);
  assert.deepEqual([cluster.status.phase, ...domainsInUse(cluster)], ['Ready', 'corp.example']);
});

test('a take-over keeps the domain with which it started', () => {
  const world = new FakeTakeOver('servers', 'Trial');
  world.cluster.operatorDomain = 'corp.example';
  world.runUntil(() => world.stage !== undefined);
  world.cluster.operatorDomain = 'other.example';
  world.runUntil(() => world.stage === 'Trial');
  assert.equal(world.configuration.servers.at(-1)?.host, 'test-12.test-peers.default.svc.corp.example');
});
