import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { DigestAlgorithm } from '../../../common/digest-auth.ts';
import { digestIdentity } from '../../../common/digest-hashes.ts';
import type { ConfigMap } from '../../resources/kubernetes.ts';
import type { Plan } from '../model/result.ts';
import { FakeCluster, readyCluster } from '../testing/fake-cluster.ts';

/** The steps as `Kind name`, or their type if they apply nothing. */
function summarize({ steps }: Plan): string[] {
  return steps.map((step) => {
    if (step.do !== 'apply') return step.do;
    // The rest of the name is a hash of the content.
    return `${step.kind} ${step.object.metadata.name.replace(/^test-config-[0-9a-f]{16}$/, 'test-config')}`;
  });
}

test('during the bootstrap, the client Service comes only after the objects that make an empty disk harmless', () => {
  const cluster = new FakeCluster();
  assert.deepEqual(summarize(cluster.plan()), ['setFinalizers', 'issueCertificates']);
  cluster.reconcile();
  const common = [
    'Service test-peers',
    'NetworkPolicy test-members',
    'ConfigMap test-config',
    'PodDisruptionBudget test',
  ];
  assert.deepEqual(summarize(cluster.plan()), ['create', 'create', 'create', ...common, 'StatefulSet test']);
  while (cluster.status.bootstrap?.phase !== 'Completed') cluster.run(1);
  assert.deepEqual(summarize(cluster.plan()), [
    'ConfigMap test-config',
    'ConfigMap test-bootstrapped',
    'StatefulSet test',
    'Service test-client',
    'addOwners',
    'ConfigMap test-client',
    // These exist, and do not change.
    'Service test-peers',
    'NetworkPolicy test-members',
    'PodDisruptionBudget test',
  ]);
});

test('volumes are expanded before anything else, since a full disk may be what makes a member fail', () => {
  const cluster = readyCluster({ storage: { size: '1Gi' } });
  cluster.edit({ image: 'good:2', storage: { size: '2Gi', whenDeleted: 'Retain', whenScaled: 'Retain' } });
  assert.deepEqual(summarize(cluster.plan()).slice(0, 4), [
    'expandClaim',
    'expandClaim',
    'expandClaim',
    'ConfigMap test-config',
  ]);
});

describe('the Secret of the super user', () => {
  const passwordOf = (cluster: FakeCluster): string =>
    cluster.observe().superUser?.password ?? assert.fail('no Secret');
  const digestOf = (cluster: FakeCluster, algorithm: DigestAlgorithm = 'SHA-1'): string =>
    digestIdentity(`super:${passwordOf(cluster)}`, algorithm);
  const zooCfgs = (cluster: FakeCluster): string[] =>
    [...cluster.objects.values()].flatMap((object) =>
      object.kind === 'ConfigMap' ? ((object as ConfigMap).data['zoo.cfg'] ?? []) : [],
    );

  test('is created once, and zoo.cfg has only a digest of its password', () => {
    const cluster = readyCluster();
    const password = passwordOf(cluster);
    const digest = digestOf(cluster);
    cluster.edit({ image: 'good:2' });
    cluster.run(20);
    assert.equal(passwordOf(cluster), password);
    assert.ok(zooCfgs(cluster).every((text) => text.includes(`superDigest=${digest}\n`) && !text.includes(password)));
  });

  test('has a digest in zoo.cfg with the algorithm of spec.config', () => {
    const cluster = readyCluster();
    cluster.edit({ config: { 'DigestAuthenticationProvider.digestAlg': 'SHA-256' } });
    cluster.run(20);
    const digest = digestOf(cluster, 'SHA-256');
    assert.ok(zooCfgs(cluster).some((text) => text.includes(`superDigest=${digest}\n`)));
  });

  test("keeps its password if either it or the operator's key is lost, and no member restarts", () => {
    const cluster = readyCluster();
    const password = passwordOf(cluster);
    cluster.deleteSecret();
    cluster.run(5);
    cluster.operatorKey = 'another key';
    cluster.run(5);
    assert.deepEqual([passwordOf(cluster), cluster.restarted], [password, []]);
  });

  test('gets another password if both are lost, and each member restarts once', () => {
    const cluster = readyCluster();
    const before = digestOf(cluster);
    cluster.operatorKey = 'another key';
    cluster.deleteSecret();
    cluster.run(20);
    assert.notEqual(digestOf(cluster), before);
    assert.equal(cluster.restarted.length, 3);
    assert.ok(zooCfgs(cluster).every((text) => text.includes(`superDigest=${digestOf(cluster)}\n`)));
    assert.equal(cluster.status.phase, 'Ready');
  });
});

// Under IfHealthyBudget, Kubernetes evicts a pod that is not ready only if the budget requires at least one ready pod.
test('the only voter blocks no drain while it is not ready, but one of several may', () => {
  const cluster = readyCluster({ replicas: 1 });
  const budget = (): unknown => cluster.objects.get('PodDisruptionBudget/test');
  assert.partialDeepStrictEqual(budget(), { spec: { unhealthyPodEvictionPolicy: 'AlwaysAllow' } });
  cluster.edit({ replicas: 3 });
  cluster.reconcile();
  assert.equal(cluster.statefulSet?.spec.replicas, 2);
  assert.partialDeepStrictEqual(budget(), { spec: { unhealthyPodEvictionPolicy: 'IfHealthyBudget' } });
});
