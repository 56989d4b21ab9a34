import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { waitFor } from '../support/wait-for.ts';
import {
  deployEarlierOperator,
  deployOperator,
  installByKubectl,
  OPERATOR_NAMESPACE,
} from './support/alone/deployed-operator.ts';
import { uncordon } from './support/alone/nodes.ts';
import { archivedNow, archiveStatus, startArchivedCluster } from './support/archived-cluster.ts';
import type { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest, type ClusterStatus } from './support/cluster.ts';
import { runCommands } from './support/guide.ts';
import { kubectl } from './support/kubectl.ts';
import { verifyRollingUpdate } from './support/rolling-update.ts';
import { TenantUnderTest } from './support/tenants.ts';
import { Writer } from './support/writer.ts';

// Upgrades from version 0.4.0 with a tenant, an archive and a stand-in that votes, and rolls back to that version.

const cluster = new ClusterUnderTest('e2e-upgrade-from-0-4');
const { namespace } = cluster;
const tenant = new TenantUnderTest(cluster, namespace, 'shop');
let client: ClientPod;
let cordoned: string[] = [];
/** The Secret that version 0.4.0 has written. */
let login: Record<string, string>;

const shell = (commands: string) => runCommands(namespace, commands);
const zabctl = (line: string) => shell(`kubectl exec zoo-0 -c server -- zabctl ${line}`);
const asTenant = (line: string) => zabctl(`--auth 'digest:${tenant.user}:${login['password']}' ${line}`);
const isReadyWith = (voters: string) => (status: ClusterStatus) =>
  status.phase === 'Ready' && status.membership?.voters.join() === voters;

async function assertTenantAndArchive(): Promise<void> {
  await tenant.waitFor('AsExpected');
  assert.deepEqual(await tenant.secret(), login);
  assert.match(await asTenant(`get ${tenant.root}/order`), /^paid/);
  await assert.rejects(zabctl(`get ${tenant.root}/order`), /auth/i);
  await shell('kubectl rollout status deploy/zoo-archiver');
  await archivedNow(cluster);
  assert.deepEqual((await archiveStatus(cluster)).gaps, []);
  await shell('kubectl exec deploy/zoo-archiver -- zabctl archive verify');
}

before(async () => {
  await deployEarlierOperator('0.4', namespace);
  client = await startArchivedCluster(cluster, {});
  const spec = { tenants: { namespaces: [{ name: namespace }] }, replacement: { afterSeconds: 15 } };
  await kubectl(['-n', namespace, 'patch', 'cc', cluster.name, '--type=merge', '-p', JSON.stringify({ spec })]);
  await tenant.applyReady();
  login = await tenant.secret();
  await asTenant(`create ${tenant.root}/order paid`);
  cordoned = [(await cluster.pod('zoo-2')).spec.nodeName ?? ''];
  await kubectl(['cordon', ...cordoned]);
  await kubectl(['-n', namespace, 'delete', 'pod', 'zoo-2']);
  await cluster.waitForStatus('the stand-in votes', isReadyWith('1,2,4'));
});

after(async () => {
  if (cordoned.length > 0) await uncordon(cordoned);
  await deployOperator();
  await cluster.remove();
});

test('the upgrade keeps the stand-in, the tenant and the archive, and the member returns afterwards', async () => {
  const writer = await Writer.start(client, cluster.address, '/upgrade');
  try {
    const uids = new Set((await cluster.pods()).map(({ metadata }) => metadata.uid));
    await installByKubectl();
    await waitFor('all pods are new', async () => !(await cluster.pods()).some((pod) => uids.has(pod.metadata.uid)), {
      timeoutMs: 300_000,
      intervalMs: 1000,
      explain: () => cluster.describe(),
    });
    await cluster.waitForStatus('the stand-in still votes', isReadyWith('1,2,4'));
    await uncordon(cordoned);
    await cluster.waitForStatus(
      'the member has its place back',
      (status) => isReadyWith('1,2,3')(status) && status.members?.length === 3,
    );
  } finally {
    await writer.stop();
  }
  await writer.stopAndVerify();
  await assertTenantAndArchive();
});

test('the values of its immutable Secret are replaced while the ensemble hibernates', async () => {
  const hibernate = (hibernated: boolean) =>
    shell(`kubectl patch cc zoo --type=merge -p '${JSON.stringify({ spec: { hibernated } })}'`);
  await hibernate(true);
  await waitFor('all pods have ended', async () => !(await shell('kubectl get pods -o name')).includes('/zoo-'), {
    timeoutMs: 120_000,
    intervalMs: 500,
  });
  await kubectl(['-n', OPERATOR_NAMESPACE, 'delete', 'secret', 'zabkeeper-operator-key']);
  await kubectl(['-n', OPERATOR_NAMESPACE, 'delete', 'pods', '--all']);
  await shell('kubectl delete secret zoo-operator');
  await hibernate(false);
  await cluster.waitUntilReady();

  await waitFor(
    'the tenant has a new password',
    async () => (await tenant.secret())['password'] !== login['password'],
    {
      timeoutMs: 120_000,
      intervalMs: 500,
    },
  );
  login = await tenant.secret();
  await assertTenantAndArchive();
});

test('a rollback of the operator keeps the sessions, the tenant and the archive', async () => {
  await verifyRollingUpdate('rollback to 0.4', cluster, client, () => deployEarlierOperator('0.4', namespace));
  await assertTenantAndArchive();
});
