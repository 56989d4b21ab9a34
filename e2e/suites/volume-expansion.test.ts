import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { waitFor } from '../support/wait-for.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { apply, kubectl, list, type KubernetesObject } from './support/kubectl.ts';

interface Claim extends KubernetesObject {
  readonly spec: { readonly resources: { readonly requests: { readonly storage: string } } };
}

const cluster = new ClusterUnderTest('e2e-volume-expansion');
const { namespace } = cluster;
const storage = { size: '256Mi', storageClassName: namespace };
const larger = { ...storage, size: '300Mi' };

before(async () => {
  await apply({
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name: storage.storageClassName },
    provisioner: 'rancher.io/local-path',
    volumeBindingMode: 'WaitForFirstConsumer',
    allowVolumeExpansion: true,
  });
  await cluster.createReady({ storage });
});
after(async () => {
  await cluster.remove();
  await kubectl(['delete', 'storageclass', storage.storageClassName, '--ignore-not-found']);
});

async function doAllRequest(size: string): Promise<boolean> {
  return (await list<Claim>(namespace, 'pvc')).every(({ spec }) => spec.resources.requests.storage === size);
}

const podUids = async () => (await cluster.pods()).map(({ metadata }) => metadata.uid);

test('all volumes are expanded without a restart, but not while the cluster is paused', async () => {
  const [claims, pods] = [await cluster.claims(), await podUids()];
  await apply(cluster.manifest({ storage: larger, paused: true }));
  await cluster.waitForStatus('the cluster is paused', ({ phase }) => phase === 'Paused');
  assert.ok(await doAllRequest(storage.size));

  await apply(cluster.manifest({ storage: larger }));
  await cluster.waitForCondition('StorageHealthy', { reason: 'VolumesExpanding' });
  await waitFor('all claims request the larger size', () => doAllRequest(larger.size));
  // The provisioner of this cluster cannot resize volumes, so the test reports the new size in its place.
  const status = JSON.stringify({ status: { capacity: { storage: larger.size } } });
  for (const name of claims.keys())
    await kubectl(['-n', namespace, 'patch', 'pvc', name, '--subresource=status', '--type=merge', '-p', status]);
  await cluster.waitUntilReady();
  assert.deepEqual([await cluster.claims(), await podUids()], [claims, pods]);
});
