import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readyCluster, type FakeCluster } from '../testing/fake-cluster.ts';
import { DAY_MS } from '../tls/validity.ts';

const transactionLog = { size: '1Gi' };
const logClaims = ({ claims }: FakeCluster): string[] =>
  [...claims.keys()].filter((name) => name.startsWith('txnlog-'));

test('log volumes are added with one restart of each member, wherever the operator crashes', () => {
  for (let writes = 1; writes <= 14; writes++) {
    const cluster = readyCluster();
    cluster.edit({ replicas: 5, observers: { replicas: 1 } });
    cluster.run();
    cluster.editStorage({ transactionLog });
    for (let second = 0; second < 25; second++) {
      cluster.reconcile(writes);
      cluster.runUnderWrites(1);
    }
    assert.deepEqual([cluster.status.phase, cluster.restarted.length, logClaims(cluster).length], ['Ready', 6, 6]);
  }
});

test('a claim of a wrong StorageClass is replaced when the manifest is corrected, and the data stay', () => {
  const cluster = readyCluster();
  const data = [...cluster.claims.values()];
  cluster.editStorage({ transactionLog: { ...transactionLog, storageClassName: 'missing' } });
  cluster.run();
  cluster.editStorage({ transactionLog });
  cluster.run();
  assert.deepEqual(
    logClaims(cluster).map((name) => cluster.claims.get(name)?.status?.capacity?.storage),
    ['1Gi', '1Gi', '1Gi'],
  );
  for (const claim of data) assert.deepEqual(cluster.claims.get(claim.metadata.name), claim);
});

test('log volumes grow without a restart, and are deleted like the other volumes', () => {
  const cluster = readyCluster({
    replicas: 5,
    storage: { transactionLog, whenScaled: 'Delete', whenDeleted: 'Delete' },
  });
  cluster.editStorage({ transactionLog: { size: '2Gi' } });
  cluster.run(5);
  assert.equal(cluster.claims.get('txnlog-test-0')?.spec.resources?.requests?.storage, '2Gi');
  assert.deepEqual(cluster.restarted, []);
  cluster.edit({ replicas: 3 });
  cluster.run();
  assert.equal(logClaims(cluster).length, 3);
  cluster.delete();
  cluster.run(5);
  assert.equal(cluster.claims.size, 0);
});

test('no new ensemble is formed on the logs of an earlier one', () => {
  const cluster = readyCluster({ replicas: 1, storage: { transactionLog } });
  cluster.delete();
  cluster.run(5);
  cluster.claims.delete('data-test-0');
  cluster.create({ replicas: 1, storage: { transactionLog } });
  cluster.run(5);
  assert.equal(cluster.condition('Ready').reason, 'ExistingVolumesUnusable');
});

test('a cluster that is deleted while its StatefulSet is being replaced leaves no pod running', () => {
  const cluster = readyCluster();
  cluster.editStorage({ transactionLog });
  cluster.reconcile();
  assert.equal(cluster.statefulSet, undefined);
  cluster.delete();
  assert.deepEqual(
    cluster.plan().steps.map((step) => step.do === 'delete' && step.name),
    ['test-0', 'test-1', 'test-2'],
  );
  cluster.run(3);
  assert.deepEqual([cluster.isGone, cluster.claims.size], [true, 3]);
});

test('a member that only the operator can create again is deleted only if the API server would accept its new pod', () => {
  const cluster = readyCluster();
  cluster.editStorage({ transactionLog });
  const checked = new Map<string, string[]>();
  for (let second = 0; second < 30; second++) {
    for (const step of cluster.plan().steps) {
      if (step.do === 'delete' && step.kind === 'Pod')
        checked.set(
          step.name,
          (step.successors ?? []).map(({ metadata }) => metadata.name),
        );
    }
    cluster.run(1);
  }
  assert.deepEqual(Object.fromEntries(checked), { 'test-0': [], 'test-1': ['test-1'], 'test-2': ['test-2'] });
});

test('members with an injected container restart from the first to the last, so that Kubernetes creates every pod', () => {
  const cluster = readyCluster({ replicas: 5 });
  cluster.hasInjector = true;
  cluster.editStorage({ transactionLog });
  for (let second = 0; second < 40; second++) {
    const deletions = cluster.plan().steps.filter((step) => step.do === 'delete' && step.kind === 'Pod');
    for (const step of deletions) assert.ok(!('successors' in step), 'no pod depends on the operator');
    cluster.runUnderWrites(1);
  }
  assert.deepEqual([cluster.status.phase, cluster.restarted], ['Ready', [0, 1, 2, 3, 4].map((id) => `test-${id}`)]);
});

test('volumes are expanded and certificates renewed before the StatefulSet is replaced, which a policy may reject', () => {
  const cluster = readyCluster();
  cluster.editStorage({ size: '20Gi', transactionLog });
  cluster.kubernetes.nowMs += 76 * DAY_MS;
  const steps = cluster.plan().steps.map((step) => ('kind' in step ? `${step.do} ${step.kind}` : step.do));
  assert.equal(steps.at(-1), 'delete StatefulSet');
  for (const step of ['issueCertificates', 'expandClaim']) assert.ok(steps.includes(step), step);
});

test('a log volume that no node can use is named, and given up together with the data', () => {
  const cluster = readyCluster({ storage: { transactionLog } });
  cluster.overrideObserved((observed) => ({ ...observed, unreachableClaims: new Set(['txnlog-test-1']) }));
  cluster.hang('test-1');
  cluster.runUnderWrites(30);
  assert.match(
    cluster.condition('MembersHealthy').message,
    /^No node can use the volume txnlog-test-1 .* kubectl delete pvc data-test-1 txnlog-test-1\. /,
  );
});
