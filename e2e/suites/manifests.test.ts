import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import type { InvalidManifests } from './manifests/cases.ts';
import { BOOTSTRAP, COORDINATION_BACKUP, COORDINATION_BACKUP_SCHEDULE } from './manifests/coordination-backup.ts';
import { COORDINATION_CLUSTER } from './manifests/coordination-cluster.ts';
import { LISTENERS } from './manifests/listeners.ts';
import { RECOVERY } from './manifests/recovery.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { eventMessages } from './support/events.ts';
import { apply, kubectl, KubectlError } from './support/kubectl.ts';
import { recreateNamespace } from './support/namespaces.ts';

const cluster = new ClusterUnderTest('e2e-manifests');

before(async () => {
  await recreateNamespace(cluster.namespace);
  // The pods of members satisfy the strictest of Kubernetes' pod security standards.
  const label = 'pod-security.kubernetes.io/enforce=restricted';
  await kubectl(['label', 'namespace', cluster.namespace, label]);
});
after(() => cluster.remove());

const INVALID: Readonly<Record<string, InvalidManifests>> = {
  CoordinationCluster: { ...COORDINATION_CLUSTER, ...BOOTSTRAP, ...RECOVERY, ...LISTENERS },
  CoordinationBackup: COORDINATION_BACKUP,
  CoordinationBackupSchedule: COORDINATION_BACKUP_SCHEDULE,
};

for (const [kind, cases] of Object.entries(INVALID)) {
  describe(`the API server rejects a ${kind} with`, () => {
    for (const [what, { spec, name = 'invalid', previousSpec, message }] of Object.entries(cases)) {
      test(what, async () => {
        const manifest = (content: object): object => ({
          apiVersion: 'zabkeeper.dev/v1alpha1',
          kind,
          metadata: { name, namespace: cluster.namespace },
          spec: content,
        });
        // The operator creates nothing for a paused cluster.
        const paused = kind === 'CoordinationCluster' ? { paused: true } : {};
        if (previousSpec !== undefined) await apply(manifest({ ...paused, ...previousSpec }));
        try {
          await assert.rejects(apply(manifest(spec)), (error) => {
            assert.ok(error instanceof KubectlError);
            assert.match(error.output, message);
            return true;
          });
        } finally {
          if (previousSpec !== undefined) await kubectl(['-n', cluster.namespace, 'delete', kind, name]);
        }
      });
    }
  });
}

/** The manifest with which the ensemble is formed in the end. */
const VALID = { storage: { size: '512Mi' } };

/** Manifests that the API server accepts and that cannot work in this cluster, with the condition that explains why. */
const IMPOSSIBLE: Readonly<Record<string, readonly [spec: object, reason: string, message: RegExp]>> = {
  'a missing StorageClass': [
    { storage: { size: '256Mi', storageClassName: 'missing' } },
    'Unschedulable',
    /zoo-0 cannot join the new ensemble: no node can run the pod \(.*unbound immediate PersistentVolumeClaims.*\)\. .*spec\.storage\.storageClassName/,
  ],
  'a node selector without a matching node': [
    { scheduling: { nodeSelector: { disk: 'missing' } } },
    'Unschedulable',
    /zoo-0 cannot join the new ensemble: no node can run the pod \(.*node affinity\/selector.*\)\. .*spec\.scheduling/,
  ],
  'a missing PriorityClass': [
    { scheduling: { priorityClassName: 'missing' } },
    'PodRejected',
    /zoo-0 cannot join the new ensemble: Kubernetes does not create the pod \(.*no PriorityClass with name missing.*\)/,
  ],
};

test('conditions and Events explain why a bootstrap cannot complete, and it completes with a corrected manifest', async () => {
  for (const [what, [spec, reason, message]] of Object.entries(IMPOSSIBLE)) {
    await apply(cluster.manifest(spec));
    const explanation = await cluster.waitForCondition('Bootstrapped', { status: 'False', reason, message }, 90_000);
    process.stdout.write(`${what}: ${explanation}\n`);
    assert.match(await eventMessages(cluster.namespace, reason), message);
  }
  await apply(cluster.manifest(VALID));
  await cluster.waitUntilReady();
});

test('the API server rejects changes of fields that cannot change once the ensemble is formed', async () => {
  const changes: readonly [spec: object, message: RegExp][] = [
    [{ storage: { size: '256Mi' } }, /storage\.size cannot shrink/],
    [{ storage: { size: '512Mi', storageClassName: 'other' } }, /storage\.storageClassName cannot be changed/],
    [{ ...VALID, clusterDomain: 'example.org' }, /clusterDomain cannot be changed: it is part of the addresses/],
    [{ ...VALID, serverIdOffset: 10 }, /serverIdOffset cannot be changed/],
  ];
  for (const [spec, message] of changes) await assert.rejects(apply(cluster.manifest(spec)), message);
});

test('the detected DNS domain is recorded, and the manifest may name only that one', async () => {
  const run = (...args: string[]): Promise<string> => kubectl(['-n', cluster.namespace, ...args]);
  const patch = (change: object, ...options: string[]): Promise<string> =>
    run('patch', 'cc', cluster.name, '--type=merge', '-p', JSON.stringify(change), ...options);
  const setDomain = (clusterDomain: string | null): Promise<string> => patch({ spec: { clusterDomain } });
  const domains = (): Promise<string> =>
    run('get', 'cc', cluster.name, '-o', 'jsonpath={.spec.clusterDomain}/{.status.clusterDomain}');
  const podUids = (): Promise<string> => run('get', 'pods', '-o', 'jsonpath={.items[*].metadata.uid}');
  const uids = await podUids();
  assert.equal(await domains(), '/cluster.local');

  // Earlier releases stored the default in the manifest.
  await setDomain('cluster.local');
  await assert.rejects(setDomain('example.org'), /clusterDomain cannot be changed/);
  await setDomain(null);
  await cluster.waitUntilReady();
  assert.equal(await podUids(), uids);

  // The cluster as another Kubernetes cluster would have recorded it. The pause keeps the members as they are.
  await patch({ spec: { paused: true } });
  await cluster.waitForCondition('Ready', { reason: 'Paused' });
  await patch({ status: { clusterDomain: 'corp.example' } }, '--subresource=status');
  await assert.rejects(setDomain('cluster.local'), /keep the value of status\.clusterDomain/);
  await setDomain('corp.example');
  await setDomain(null);
  assert.equal(await domains(), '/corp.example');
});
