import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { RENEW_ANNOTATION } from '../../src/operator/resources/tls/secrets.ts';
import { waitFor } from '../support/wait-for.ts';
import { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { apply, kubectl } from './support/kubectl.ts';
import { Writer } from './support/writer.ts';

const cluster = new ClusterUnderTest('e2e-deletion');
const storage = (size: string, whenDeleted: 'Retain' | 'Delete'): object => ({ storage: { size, whenDeleted } });

after(() => cluster.remove());

async function deleteCluster(cascade = 'background'): Promise<void> {
  await kubectl(['-n', cluster.namespace, 'delete', 'cc', cluster.name, `--cascade=${cascade}`, '--timeout=120s'], {
    timeoutMs: 130_000,
  });
  await waitFor('the pods are deleted', async () => (await cluster.pods()).length === 0, {
    timeoutMs: 120_000,
    intervalMs: 500,
  });
}

async function ca() {
  const name = `${cluster.name}-ca`;
  const json = await kubectl(['-n', cluster.namespace, 'get', 'secret', name, '--ignore-not-found', '-o', 'json']);
  return json.trim() === '' ? undefined : JSON.parse(json);
}

test('volumes are retained or deleted with the cluster, and a new cluster of the same name continues with retained ones', async () => {
  await cluster.createReady(storage('256Mi', 'Retain'));
  const pod = await ClientPod.start(cluster.namespace);
  const writer = await Writer.start(pod, cluster.address, '/written');
  await writer.waitForWrites();
  await writer.stopAndVerify();
  const written = await pod.run('list_children', cluster.address, '/written');
  const authorities = (await cluster.status()).tls?.authorities;

  await deleteCluster();
  assert.equal((await cluster.claims()).size, 3, 'the volumes are retained');

  await apply(cluster.manifest(storage('256Mi', 'Retain')));
  await cluster.waitUntilReady();
  // The operator applies the Secret of the CA, which must keep the owners that it has added.
  const renewal = `${RENEW_ANNOTATION}=1`;
  await kubectl(['-n', cluster.namespace, 'annotate', 'cc', cluster.name, renewal]);
  await waitFor(
    'the certificates are renewed',
    async () => (await ca())?.metadata.annotations[RENEW_ANNOTATION] === '1',
    {
      timeoutMs: 60_000,
      intervalMs: 500,
    },
  );
  await deleteCluster('foreground');

  // The volumes are larger than the new manifest asks for.
  await apply(cluster.manifest(storage('128Mi', 'Delete')));
  await cluster.waitUntilReady();
  assert.equal(await pod.run('list_children', cluster.address, '/written'), written, 'the data is the same');
  assert.deepEqual((await cluster.status()).tls?.authorities, authorities, 'the CA is the same');

  const podUids = async (): Promise<string[]> => (await cluster.pods()).map(({ metadata }) => metadata.uid);
  const running = await podUids();
  await kubectl(['-n', cluster.namespace, 'delete', 'cc', cluster.name, '--cascade=orphan', '--timeout=120s'], {
    timeoutMs: 130_000,
  });
  await apply(cluster.manifest(storage('128Mi', 'Delete')));
  await cluster.waitUntilReady();
  assert.deepEqual(await podUids(), running, 'orphaned members are adopted without a restart');

  await deleteCluster();
  await waitFor('the volumes are deleted', async () => (await cluster.claims()).size === 0, {
    timeoutMs: 60_000,
    intervalMs: 500,
  });
  await waitFor('the CA is deleted', async () => (await ca()) === undefined, { timeoutMs: 60_000, intervalMs: 500 });
});
