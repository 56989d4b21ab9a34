import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { apply, kubectl } from './support/kubectl.ts';
import { MemberWatch } from './support/member-watch.ts';
import { Writer } from './support/writer.ts';

const cluster = new ClusterUnderTest('e2e-rejected-writes');
const { namespace } = cluster;

const WEBHOOK_KIND = 'ValidatingWebhookConfiguration';
const listeners = [{ name: 'client', port: 2181, type: 'NodePort', advertisedHost: 'zoo.example.com' }];
const config = { snapCount: 50_000 };
let client: ClientPod;

/** By default for new Services of this namespace, as a controller of load balancers has one. */
async function applyWebhook(settings: object) {
  const webhook = {
    name: 'policy.example.com',
    admissionReviewVersions: ['v1'],
    sideEffects: 'None',
    namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': namespace } },
    rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['services'] }],
    ...settings,
  };
  const metadata = { name: namespace };
  await apply({ apiVersion: 'admissionregistration.k8s.io/v1', kind: WEBHOOK_KIND, metadata, webhooks: [webhook] });
}
const removeWebhook = () => kubectl(['delete', WEBHOOK_KIND, namespace, '--ignore-not-found']);

/** Runs the work while a webhook has an address at which nothing answers, as after the failure of its node. */
async function withSilentWebhook(settings: object, work: () => Promise<unknown>) {
  const server = await client.background('silent_server');
  try {
    await server.waitForLines('the server listens', (lines) => lines.length > 0);
    await applyWebhook({ clientConfig: { url: `https://${server.lines[0]}` }, timeoutSeconds: 5, ...settings });
    await work();
  } finally {
    await removeWebhook();
    await server.finish();
  }
}

before(async () => {
  await removeWebhook();
  await cluster.createReady();
  client = await ClientPod.start(namespace);
});
after(async () => {
  await removeWebhook();
  await cluster.remove();
});

test('the status names a webhook that does not answer', async () => {
  const rules = [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['configmaps'] }];
  await withSilentWebhook({ rules }, async () => {
    await apply(cluster.manifest({ config: { snapCount: 40_000 } }));
    await cluster.waitForCondition('Accepted', { reason: 'StepRejected', message: /policy.example.com/ });
    await apply(cluster.manifest());
    await cluster.waitUntilReady();
  });
});

test('an update is completed while a webhook that may be ignored delays every write of the operator', async () => {
  const rules = [{ apiGroups: ['*'], apiVersions: ['*'], operations: ['*'], resources: ['*/*'], scope: 'Namespaced' }];
  const matchConditions = [
    { name: 'operator', expression: 'request.userInfo.username.contains("zabkeeper-operator")' },
  ];
  const writer = await Writer.start(client, cluster.address, '/slow', 'node');
  const members = new MemberWatch(namespace, cluster.name);
  await withSilentWebhook({ rules, matchConditions, failurePolicy: 'Ignore' }, async () => {
    await apply(cluster.manifest({ config }));
    await cluster.waitUntilReady(600_000);
  }).finally(() => members.stop());
  assert.deepEqual([members.podCounts, members.maxDown], [{ 'zoo-0': 2, 'zoo-1': 2, 'zoo-2': 2 }, 1]);
  await writer.stopAndVerify();
});

test('a member is replaced while a webhook keeps an external Service from being created', async () => {
  await applyWebhook({ clientConfig: { service: { namespace, name: 'missing' } } });
  const writer = await Writer.start(client, cluster.address, '/rejected', 'node');
  await apply(cluster.manifest({ config, listeners }));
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
