import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { fenceAnnotation } from '../../src/operator/resources/names.ts';
import { waitFor } from '../support/wait-for.ts';
import type { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { kubectl } from './support/kubectl.ts';
import { recreateNamespace } from './support/namespaces.ts';
import { enforceNetworkPolicies } from './support/network.ts';
import { APACHE_IMAGE } from './support/take-over/apache-ensemble.ts';
import { followGuide } from './support/take-over/guide.ts';
import { followUntil } from './support/take-over/progress.ts';
import {
  BROKER_TLS,
  installStrimziEnsemble,
  POD_SET_DEFINITION,
  STRIMZI_ADDRESS,
  STRIMZI_PODS,
} from './support/take-over/strimzi.ts';
import { withConnectTimeout, withoutLoss } from './support/take-over/workload.ts';

// The commands of docs/guide/migrate/strimzi.md, for a source with mutual TLS on all ports and SASL between its servers.

const cluster = new ClusterUnderTest('e2e-take-over-strimzi');
const { namespace } = cluster;
const run = (...args: string[]): Promise<string> => kubectl(['-n', namespace, ...args]);
const WITH_SASL = { 'clientTls: *stores': 'clientTls: *stores\n      quorumJaas: jaas/jaas.conf' };
let broker: ClientPod;

async function countApacheServers(): Promise<number> {
  const images = await run('get', 'pods', '-o', 'jsonpath={..containers[0].image}');
  return images.split(' ').filter((image) => image === APACHE_IMAGE).length;
}

before(async () => {
  await Promise.all([recreateNamespace(namespace), enforceNetworkPolicies('on')]);
  broker = await installStrimziEnsemble(namespace);
});
after(async () => {
  await kubectl(['delete', 'namespace', namespace, '--wait=false']);
  await kubectl(['delete', 'crd', POD_SET_DEFINITION, '--ignore-not-found']);
  await enforceNetworkPolicies('off');
});

test('trial, way back and completion lose no write and no session of clients that trust only the CA of Strimzi', async () => {
  const takeOver = async (): Promise<void> => {
    await followGuide(namespace, 'Trial of Strimzi', WITH_SASL);
    await followUntil(cluster, 'OnTrial');
    assert.equal(await countApacheServers(), 0);

    await run(
      'patch',
      'cc',
      cluster.name,
      '--type=merge',
      '-p',
      '{"spec":{"bootstrap":{"takeOver":{"goal":"Revert"}}}}',
    );
    await followUntil(cluster, 'TakeOverReverted');
    assert.equal(await countApacheServers(), STRIMZI_PODS.length);

    await followGuide(namespace, 'Complete for Strimzi');
    await followUntil(cluster, 'True');
  };
  await withoutLoss(withConnectTimeout(broker), STRIMZI_ADDRESS, takeOver, BROKER_TLS);

  assert.equal(await run('get', 'cc', cluster.name, '-o', 'jsonpath={.status.takeOver.stage}'), 'Completed');
  assert.deepEqual((await cluster.status()).membership?.voters, [11, 12, 13]);
  assert.equal(await run('get', 'pods', ...STRIMZI_PODS, '--ignore-not-found'), '');
  const configMap = await run(
    'get',
    'pod',
    'zoo-10',
    '-o',
    'jsonpath={.spec.volumes[?(@.name=="config")].configMap.name}',
  );
  const zooCfg = await run('get', 'configmap', configMap, '-o', 'jsonpath={.data}');
  assert.match(zooCfg, /sslQuorum=true/);
  assert.doesNotMatch(zooCfg, /quorum\.auth|ssl\.quorum\.[\w.]+=\/etc\/zabkeeper-source/);
});

test('the Service of Strimzi sends no clients to a fenced member', async () => {
  const slices = ['endpointslices', '-l', 'kubernetes.io/service-name=my-cluster-zookeeper-client'];
  const endpoints = async (): Promise<string> =>
    (await run('get', ...slices, '-o', 'jsonpath={..targetRef.name}')).split(' ').toSorted().join();
  const waitForEndpoints = (expected: string) =>
    waitFor(`the endpoints are ${expected}`, async () => (await endpoints()) === expected, {
      timeoutMs: 60_000,
      explain: endpoints,
    });
  await run('annotate', 'cc', cluster.name, `${fenceAnnotation('zoo-10')}=true`);
  await waitForEndpoints('zoo-11,zoo-12');
  await run('annotate', 'cc', cluster.name, `${fenceAnnotation('zoo-10')}-`);
  await waitForEndpoints('zoo-10,zoo-11,zoo-12');
});

test('without clientTls, the members no longer need the Secrets of Strimzi', async () => {
  const patch = (takeOver: object, ...options: string[]) => {
    const spec = { listeners: [{ name: 'brokers', port: 2281, tls: 'Required' }], bootstrap: { takeOver } };
    return run('patch', 'cc', cluster.name, '--type=merge', '-p', JSON.stringify({ spec }), ...options);
  };
  await assert.rejects(patch({ clientTls: null, statefulSet: 'other' }), /the source .* cannot be changed/);
  const stores = await run('get', 'cc', cluster.name, '-o', 'jsonpath={.spec.bootstrap.takeOver.clientTls}');
  await patch({ clientTls: null });
  // A user whose clients fail must be able to go back.
  await patch({ clientTls: JSON.parse(stores) as unknown }, '--dry-run=server');
  await cluster.waitUntilReady();
  assert.doesNotMatch(
    await run('get', 'pods', '-l', `app.kubernetes.io/instance=${cluster.name}`, '-o', 'jsonpath={..volumes}'),
    /my-cluster-/,
  );
});
