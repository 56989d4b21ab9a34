import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { apply, kubectl } from './support/kubectl.ts';
import { MemberWatch } from './support/member-watch.ts';
import { applyWebhook, removeWebhook, rulesFor, withSilentWebhook } from './support/webhooks.ts';
import { Writer } from './support/writer.ts';

const cluster = new ClusterUnderTest('e2e-rejected-writes');
const { namespace } = cluster;

const listeners = [{ name: 'client', port: 2181, type: 'NodePort', advertisedHost: 'zoo.example.com' }];
const config = { snapCount: 50_000 };
let client: ClientPod;

before(async () => {
  await removeWebhook(namespace);
  await cluster.createReady();
  client = await ClientPod.start(namespace);
});
after(async () => {
  await removeWebhook(namespace);
  await cluster.remove();
});

test('the status names a webhook that does not answer', async () => {
  await withSilentWebhook(client, namespace, { rules: rulesFor('CREATE', 'configmaps') }, async () => {
    await apply(cluster.manifest({ config: { snapCount: 40_000 } }));
    await cluster.waitForCondition('Accepted', { reason: 'StepRejected', message: /policy.example.com/ });
    await apply(cluster.manifest());
    await cluster.waitUntilReady();
  });
});

test('an update is completed while a webhook that may be ignored delays every write of the operator', async () => {
  const matchConditions = [
    { name: 'operator', expression: 'request.userInfo.username.contains("zabkeeper-operator")' },
  ];
  const writer = await Writer.start(client, cluster.address, '/slow', 'node');
  const members = new MemberWatch(namespace, cluster.name);
  const webhook = { rules: rulesFor('*', '*/*'), matchConditions, failurePolicy: 'Ignore', timeoutSeconds: 5 };
  await withSilentWebhook(client, namespace, webhook, async () => {
    await apply(cluster.manifest({ config }));
    await cluster.waitUntilReady(600_000);
  }).finally(() => members.stop());
  assert.deepEqual([members.podCounts, members.maxDown], [{ 'zoo-0': 2, 'zoo-1': 2, 'zoo-2': 2 }, 1]);
  await writer.stopAndVerify();
});

test('a member is replaced while a webhook keeps an external Service from being created', async () => {
  await applyWebhook(namespace, {
    rules: rulesFor('CREATE', 'services'),
    clientConfig: { service: { namespace, name: 'missing' } },
  });
  const writer = await Writer.start(client, cluster.address, '/rejected', 'node');
  await apply(cluster.manifest({ config, listeners }));
  await cluster.waitForCondition('Accepted', { reason: 'StepRejected', message: /failed calling webhook/ }, 300_000);

  const request = `replace.zabkeeper.dev/zoo-1=${(await cluster.claims()).get('data-zoo-1')}`;
  await kubectl(['-n', namespace, 'annotate', 'cc', cluster.name, request]);
  await cluster.waitForStatus('the stand-in has the vote', ({ replacements = [] }) =>
    replacements.some(({ phase }) => phase === 'SetAside'),
  );
  assert.equal((await cluster.condition('Accepted'))?.reason, 'StepRejected');

  await removeWebhook(namespace);
  await cluster.waitForCondition('Accepted', { status: 'True' });
  assert.match(await kubectl(['-n', namespace, 'get', 'services']), /NodePort/);
  await writer.stopAndVerify();
});

test('the StatefulSet stays while its successor would be rejected, and is replaced within a full quota', async () => {
  const setUid = (): Promise<string> =>
    kubectl(['-n', namespace, 'get', 'statefulset', cluster.name, '-o', 'jsonpath={.metadata.uid}']);
  const limitSets = (count: number) =>
    apply({
      apiVersion: 'v1',
      kind: 'ResourceQuota',
      metadata: { name: 'team', namespace },
      spec: { hard: { 'count/statefulsets.apps': count } },
    });
  await cluster.waitUntilReady(600_000);
  const uid = await setUid();
  await limitSets(0);
  const manifest = cluster.manifest({
    config,
    listeners,
    storage: { size: '256Mi', transactionLog: { size: '128Mi' } },
  });
  await kubectl(['-n', namespace, 'wait', 'quota/team', '--for=jsonpath={.status.used.count/statefulsets\\.apps}=1']);
  await apply(manifest);
  await cluster.waitForCondition('Accepted', { reason: 'StepRejected', message: /exceeded quota/ });
  assert.equal(await setUid(), uid);

  await limitSets(1);
  await cluster.waitUntilReady(600_000);
  assert.notEqual(await setUid(), uid);
  assert.equal((await cluster.claims()).size, 6);
});
