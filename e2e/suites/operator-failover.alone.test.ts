import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { waitFor } from '../support/wait-for.ts';
import { activeOperator, killOperators, operatorMetrics } from './support/alone/deployed-operator.ts';
import { verifyInterruptedBackup } from './support/backups.ts';
import { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { pauseProcess, resumeProcess } from './support/faults.ts';
import { apply, kubectl } from './support/kubectl.ts';
import { MemberWatch } from './support/member-watch.ts';
import { verifyRollingUpdate } from './support/rolling-update.ts';
import { S3Server } from './support/s3-server.ts';
import { applyWebhook, removeWebhook, rulesFor, withSilentWebhook } from './support/webhooks.ts';

// The deployed operator, which all clusters share, is killed and hangs.

const cluster = new ClusterUnderTest('e2e-operator-failover');
const { namespace } = cluster;
let client: ClientPod;

before(async () => {
  await removeWebhook(namespace);
  await cluster.createReady({ config: { 'admin.rateLimiterIntervalInMS': 100 } });
  client = await ClientPod.start(namespace);
});
after(async () => {
  await removeWebhook(namespace);
  await kubectl(['-n', namespace, 'delete', 'cb', '--all', '--timeout=120s'], { timeoutMs: 130_000 });
  await cluster.remove();
});

test('the operator keeps its lease while a webhook delays each renewal by 4 s', async () => {
  const operator = await activeOperator();
  const webhook = { rules: rulesFor('UPDATE', 'leases'), failurePolicy: 'Ignore', timeoutSeconds: 4 };
  const renewals = new Set<string>();
  let wasAlwaysActive = true;
  const hasRenewed = async () => {
    wasAlwaysActive &&= (await operatorMetrics(operator)).isActive;
    renewals.add(await kubectl(['-n', 'zabkeeper-system', 'get', 'leases', '-o=jsonpath={..renewTime}']));
    return renewals.size > 6;
  };
  await withSilentWebhook(client, 'zabkeeper-system', webhook, () =>
    waitFor('the lease is renewed six times', hasRenewed, { timeoutMs: 90_000, intervalMs: 500 }),
  );
  assert.ok(wasAlwaysActive);
});

test('a backup completes although all operators are killed while it runs', async () => {
  const s3 = await S3Server.start(namespace);
  await client.run('populate', cluster.address, '/bulk', '30', '900000');
  await verifyInterruptedBackup(s3, { clusterName: cluster.name, name: 'operator-killed' }, killOperators);
});

test('the standby operator replaces one that hangs, which writes nothing when it continues', async () => {
  const operator = await activeOperator();
  const before = await operatorMetrics(operator);
  await verifyRollingUpdate('operator hangs', cluster, client, async () => {
    await pauseProcess(operator);
    const uidsBefore = new Set((await cluster.pods()).map(({ metadata }) => metadata.uid));
    // When the paused operator continues, it receives this change, which the other one is already carrying out.
    await apply(cluster.manifest({ config: { snapCount: 70_000 } }));
    const hasStarted = async (): Promise<boolean> =>
      (await cluster.pods()).some(({ metadata }) => !uidsBefore.has(metadata.uid));
    try {
      await waitFor('the other operator restarts a member', hasStarted, { timeoutMs: 50_000, intervalMs: 300 });
    } finally {
      await resumeProcess(operator);
    }
    await waitFor('the paused operator has lost the lease', async () => !(await operatorMetrics(operator)).isActive);
  });
  assert.deepEqual(await operatorMetrics(operator), { isActive: false, writes: before.writes });
  assert.notEqual((await activeOperator()).metadata.name, operator.metadata.name);
});

test('a new operator updates the members while a webhook rejects the objects that do not change', async () => {
  await applyWebhook(namespace, {
    rules: ['services', 'networkpolicies', 'poddisruptionbudgets'].flatMap((plural) => rulesFor('UPDATE', plural)),
    clientConfig: { service: { namespace, name: 'missing' } },
  });
  await killOperators();
  await cluster.waitForCondition('Accepted', { reason: 'StepRejected', message: /failed calling webhook/ });

  const members = new MemberWatch(namespace, cluster.name);
  try {
    await apply(cluster.manifest({ config: { snapCount: 80_000 } }));
    const isUpdated = () => Object.values(members.podCounts).filter((count) => count === 2).length === 3;
    await waitFor('every member has restarted', isUpdated, { timeoutMs: 300_000, explain: () => cluster.describe() });
    assert.equal((await cluster.condition('Accepted'))?.reason, 'StepRejected');
    await removeWebhook(namespace);
    await cluster.waitUntilReady();
  } finally {
    members.stop();
  }
  assert.equal(members.maxDown, 1);
});
