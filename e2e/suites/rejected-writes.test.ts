import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { apply, kubectl } from './support/kubectl.ts';
import { Writer } from './support/writer.ts';

const cluster = new ClusterUnderTest('e2e-rejected-writes');
const { namespace } = cluster;

/** A webhook for new Services of this namespace, as a controller of load balancers has one. Nothing serves it. */
const deadWebhook = {
  apiVersion: 'admissionregistration.k8s.io/v1',
  kind: 'ValidatingWebhookConfiguration',
  metadata: { name: namespace },
  webhooks: [
    {
      name: 'services.example.com',
      admissionReviewVersions: ['v1'],
      sideEffects: 'None',
      clientConfig: { service: { namespace, name: 'missing' } },
      namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': namespace } },
      rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['services'] }],
    },
  ],
};
const removeWebhook = () => kubectl(['delete', deadWebhook.kind, namespace, '--ignore-not-found']);

before(async () => {
  await removeWebhook();
  await cluster.createReady();
});
after(async () => {
  await removeWebhook();
  await cluster.remove();
});

test('a member is replaced while a webhook keeps an external Service from being created', async () => {
  await apply(deadWebhook);
  const writer = await Writer.start(await ClientPod.start(namespace), cluster.address, '/rejected', 'node');
  const listeners = [{ name: 'client', port: 2181, type: 'NodePort', advertisedHost: 'zoo.example.com' }];
  await apply(cluster.manifest({ listeners }));
  await cluster.waitForCondition('Accepted', { reason: 'StepRejected', message: /failed calling webhook/ }, 300_000);

  const request = `replace.zabkeeper.dev/zoo-1=${(await cluster.claims()).get('data-zoo-1')}`;
  await kubectl(['-n', namespace, 'annotate', 'cc', cluster.name, request]);
  await cluster.waitForStatus('the stand-in has the vote', ({ replacements = [] }) =>
    replacements.some(({ phase }) => phase === 'SetAside'),
  );
  assert.equal((await cluster.condition('Accepted'))?.reason, 'StepRejected');

  await removeWebhook();
  await cluster.waitForCondition('Accepted', { status: 'True' });
  assert.match(await kubectl(['-n', namespace, 'get', 'services']), /NodePort/);
  await writer.stopAndVerify();
});
