import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { OwnerReference } from '../../src/api/objects.ts';
import { waitFor } from '../support/wait-for.ts';
import { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { loseVolume, onVolume } from './support/faults.ts';
import { commandsOf, manifestOf, runCommands } from './support/guide.ts';
import { apply } from './support/kubectl.ts';
import { Writer } from './support/writer.ts';

// docs/guide/disaster-recovery.md as it stands there, with the default session timeouts. nodes.alone.test.ts loses a node.

const GUIDE = 'disaster-recovery.md';
const EXAMPLE_ZXID = '0x400000008';
const SPEC = { storage: { size: '256Mi', transactionLog: { size: '256Mi' } } };

const cluster = new ClusterUnderTest('e2e-recovery', 'example');
const { namespace, address } = cluster;
let client: ClientPod;

const shell = (commands: string): Promise<string> => runCommands(namespace, commands);
const follow = async (heading: string, placeholders = {}): Promise<string> =>
  shell(await commandsOf(GUIDE, heading, placeholders));
const field = (path: string): Promise<string> => shell(`kubectl get cc example -o 'jsonpath={${path}}'`);

/** The zxid of example-0, once the plan names it. */
async function survivorZxid(): Promise<string> {
  await cluster.waitForCondition('StorageHealthy', { reason: 'MajorityLostData', message: /only example-0 may/ });
  const plan = await follow('A lost quorum');
  const [, zxid] =
    /kubectl zab .*--namespace=e2e-recovery .*recover example --survivor example-0 --zxid (0x[0-9a-f]+)$/m.exec(plan) ??
    [];
  assert.ok(zxid, plan);
  return zxid;
}

async function loseTwoVolumes(): Promise<void> {
  await Promise.all(['example-1', 'example-2'].map((name) => loseVolume(namespace, name)));
}

before(async () => {
  await cluster.create(SPEC);
  [client] = await Promise.all([ClientPod.start(namespace), cluster.waitUntilReady()]);
});
after(() => cluster.remove());

test('an ensemble with a quorum is not recovered', async () => {
  await assert.rejects(follow('A lost quorum'), /has a quorum; nothing needs to be recovered/);
  await assert.rejects(follow('Confirm the recovery'), /nothing was changed.*has a quorum/);
  await cluster.waitUntilReady();
});

test('after the loss of two volumes of three, clients are served within two minutes of the confirmation', async (t) => {
  const writer = await Writer.start(client, address, '/written');
  await loseTwoVolumes();
  const zxid = await survivorZxid();
  await assert.rejects(
    follow('Confirm the recovery'),
    new RegExp(`example-0 is at zxid ${zxid}, but the request names ${EXAMPLE_ZXID}`),
  );
  await onVolume(namespace, 'example-0', 'sha256sum version-2/snapshot.* | cut -c1-64 > checksums');

  const confirmedMs = performance.now();
  await follow('Confirm the recovery', { [EXAMPLE_ZXID]: zxid });
  await writer.waitForWrites(10);
  const elapsedMs = Math.round(performance.now() - confirmedMs);
  t.diagnostic(`clients are served after ${elapsedMs} ms`);
  assert.ok(elapsedMs < 120_000);

  // The survivor may lack the last writes that only the other two had.
  await writer.stop();
  assert.ok((await writer.missingMs()) < 1000);
  assert.throws(() => writer.assertSameSession(), /a session expired/);
  const unchanged = 'for sum in $(cat checksums); do find . -type f -exec sha256sum {} + | grep -q $sum; done';
  await onVolume(namespace, 'example-0', unchanged);
  await cluster.waitUntilReady();
});

test('a member that loses its volume afterwards is rebuilt from the others', async () => {
  const writer = await Writer.start(client, address, '/afterwards');
  const claims = await cluster.claims();
  await shell('kubectl delete pvc data-example-1 --wait=false');
  await follow('A deleted volume claim');
  await waitFor(
    'the claim is replaced',
    async () => ![undefined, claims.get('data-example-1')].includes((await cluster.claims()).get('data-example-1')),
    { timeoutMs: 120_000, intervalMs: 500 },
  );
  await cluster.waitUntilReady();
  await writer.stopAndVerify();
});

test('a request in the manifest can be cancelled, is carried out once, and does nothing to a new cluster', async () => {
  await loseTwoVolumes();
  const zxid = await survivorZxid();
  const request = async () =>
    manifestOf(GUIDE, 'Confirm the recovery', {
      [EXAMPLE_ZXID]: zxid,
      t1a2b3c4d: await field('.status.confirmationToken'),
    });
  const inPhase = (phase: string) =>
    waitFor(`the request is ${phase}`, async () => (await field('.status.recovery.phase')) === phase, {
      timeoutMs: 180_000,
      intervalMs: 300,
      explain: () => cluster.describe(),
    });
  const spec = { ...SPEC, config: { maxSessionTimeout: 6000 } };
  // The members set their data aside, and then cannot start.
  await apply(
    cluster.manifest({ ...spec, ...(await request()), initContainers: [{ name: 'stuck', image: 'missing:1' }] }),
  );
  await cluster.waitForCondition(
    'Progressing',
    { reason: 'RecoveryBlocked', message: /To return to the old data, remove spec\.restore or spec\.recover/ },
    180_000,
  );
  await apply(cluster.manifest(spec));
  await inPhase('Cancelled');
  await waitFor(
    'example-0 has its old data',
    async () => (await shell('kubectl zab recover')).includes(`--zxid ${zxid}`),
    { timeoutMs: 90_000, intervalMs: 1000 },
  );

  const manifest = cluster.manifest({ ...spec, ...(await request()) });
  await apply(manifest);
  await inPhase('Completed');
  await cluster.waitUntilReady();
  const epoch = await field('.status.recovery.epoch');
  await shell('kubectl exec example-0 -- zabctl create /kept && kubectl delete cc example');
  await waitFor('the members have ended', async () => (await cluster.pods()).length === 0, {
    timeoutMs: 90_000,
    intervalMs: 500,
  });
  await follow('A deleted CoordinationCluster', { 'example.yaml': `- <<'END'\n${JSON.stringify(manifest)}\nEND` });
  await cluster.waitForCondition('Available', { status: 'True' });
  await cluster.waitForCondition('Accepted', {
    reason: 'RecoveryRejected',
    message: /differs from status\.confirmationToken/,
  });
  await shell('kubectl exec svc/example-client -- zabctl stat /kept');
  const marks = JSON.parse(await shell('kubectl get configmap example-recovered -o json'));
  assert.ok(`used-${epoch}` in marks.data, 'the used epochs have stayed with the volumes');
  assert.deepEqual(
    marks.metadata.ownerReferences
      .filter(({ controller }: OwnerReference) => controller)
      .map(({ uid }: { uid: string }) => uid),
    [await field('.metadata.uid')],
  );
});

test('the operator can be inspected', async () => {
  assert.match(await shell(await commandsOf('troubleshoot.md', 'Nothing happens')), /zabkeeper-operator-/);
});
