import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { deployEarlierOperator, deployOperator, installByKubectl } from './support/alone/deployed-operator.ts';
import { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { runCommands } from './support/guide.ts';
import { MemberWatch } from './support/member-watch.ts';
import { verifyRollingUpdate } from './support/rolling-update.ts';

// Upgrades operator and ensemble from version 0.2, the first with TLS and a session secret.

const cluster = new ClusterUnderTest('e2e-upgrade-from-0-2');
const { namespace } = cluster;
let client: ClientPod;
let members: MemberWatch;

before(async () => {
  await deployEarlierOperator('0.2', namespace);
  await cluster.create();
  [client] = await Promise.all([ClientPod.start(namespace), cluster.waitUntilReady()]);
  members = new MemberWatch(namespace, cluster.name);
});

after(async () => {
  members?.stop();
  await deployOperator();
  await cluster.remove();
});

test('the upgrade restarts each member once, and keeps sessions, volumes, the CA and the passwords', async () => {
  const secrets = "kubectl get secret zoo-ca zoo-operator -o 'jsonpath={.items[*].data}'";
  const permanentState = () => Promise.all([cluster.claims(), runCommands(namespace, secrets)]);
  const kept = await permanentState();
  await verifyRollingUpdate('upgrade from 0.2', cluster, client, installByKubectl);
  assert.deepEqual(members.podCounts, { 'zoo-0': 2, 'zoo-1': 2, 'zoo-2': 2 });
  assert.equal(members.maxDown, 1);
  assert.deepEqual(await permanentState(), kept);
});
