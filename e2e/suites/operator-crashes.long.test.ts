import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { waitFor } from '../support/wait-for.ts';
import { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { countEvents } from './support/events.ts';
import { loseVolume } from './support/faults.ts';
import { apply, kubectl, list, type KubernetesObject } from './support/kubectl.ts';
import { MemberWatch } from './support/member-watch.ts';
import { listOwnObjects } from './support/namespaces.ts';
import { OperatorUnderTest } from './support/operator-under-test.ts';
import { Writer } from './support/writer.ts';

// Everything that can be done with a cluster, from creation to deletion, with an operator that crashes after every write that changes
// something. So each state between two steps occurs, and the next run of the operator has to continue from it.

/** Enough for tens of restarts of the operator on a busy machine. */
const SLOW = { timeoutMs: 480_000, intervalMs: 500, explain: describeState };
const NONE_RESTARTED = { 'zoo-0': 1, 'zoo-1': 1, 'zoo-2': 1 };

const cluster = new ClusterUnderTest('e2e-operator-crashes');
/** Permits volumes to grow. */
const storageClass = {
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  metadata: { name: 'e2e-operator-crashes' },
  provisioner: 'rancher.io/local-path',
  volumeBindingMode: 'WaitForFirstConsumer',
  allowVolumeExpansion: true,
};
const storage = {
  size: '256Mi',
  storageClassName: storageClass.metadata.name,
  whenDeleted: 'Delete',
  whenScaled: 'Delete',
};
const larger = { ...storage, size: '300Mi' };
const config = { snapCount: 50_000 };

let operator: OperatorUnderTest;
let members: MemberWatch;
let writer: Writer;
let crashesBefore = 0;

interface Claim extends KubernetesObject {
  readonly spec: { readonly resources: { readonly requests: { readonly storage: string } } };
}

before(async () => {
  await apply(storageClass);
  operator = await OperatorUnderTest.start({
    watchNamespace: cluster.namespace,
    failpoints: 'crash-after-every-write=/state/changes',
  });
});
after(async () => {
  members?.stop();
  await kubectl(['delete', 'storageclass', storageClass.metadata.name, '--ignore-not-found']);
  await cluster.remove();
  await operator?.stop();
});

async function describeState(): Promise<string> {
  return `${await cluster.describe()}\n${(await operator.log()).split('\n').slice(-80).join('\n')}`;
}

/** Prints how often the operator has crashed during a change, and checks that this was often enough for the test to mean something. */
async function reportCrashes(what: string, min: number): Promise<void> {
  const total = await operator.exitCount();
  const crashes = total - crashesBefore;
  process.stdout.write(`${what}: the operator crashed ${crashes} times\n`);
  assert.ok(crashes >= min, `the operator crashed only ${crashes} times`);
  crashesBefore = total;
}

test('three members are bootstrapped once', async () => {
  await cluster.create({ storage });
  await cluster.waitUntilReady(SLOW.timeoutMs);
  await reportCrashes('bootstrap', 10);
  const reasons = ['BootstrapStarted', 'EnsembleFormed', 'Updating', 'MemberRestarting'] as const;
  assert.deepEqual(await countEvents(cluster.namespace, ...reasons), {
    BootstrapStarted: 1,
    EnsembleFormed: 1,
    Updating: 0,
    MemberRestarting: 0,
  });
  const args = ['-o', 'jsonpath={.spec.template.spec.containers[0].args}'];
  const template = await kubectl(['-n', cluster.namespace, 'get', 'sts', cluster.name, ...args]);
  assert.doesNotMatch(template, /--initialize/, 'later pods cannot bootstrap another ensemble');
  members = new MemberWatch(cluster.namespace, cluster.name);
  writer = await Writer.start(await ClientPod.start(cluster.namespace), cluster.address, '/crashes');
});

test('a paused cluster is not changed, and afterwards each member is restarted once, one at a time', async () => {
  const objectsBefore = await listOwnObjects(cluster.namespace);
  await apply(cluster.manifest({ storage, config, paused: true }));
  await cluster.waitForCondition('Ready', { reason: 'Paused' }, SLOW.timeoutMs);
  await apply(cluster.manifest({ storage, config: { ...config, maxClientCnxns: 50 }, paused: true }));
  await cluster.waitForCondition('Ready', { reason: 'Paused' }, SLOW.timeoutMs);
  assert.deepEqual(await listOwnObjects(cluster.namespace), objectsBefore, 'not even a ConfigMap is created');
  members.reset();

  await apply(cluster.manifest({ storage, config }));
  const isUpdated = async (): Promise<boolean> =>
    members.areAllReplaced && (await cluster.condition('Ready'))?.status === 'True';
  await waitFor('every member is restarted', isUpdated, SLOW);
  await writer.waitForWrites();
  writer.assertSameSession();
  await reportCrashes('rolling update', 10);
  assert.deepEqual(members.podCounts, { 'zoo-0': 2, 'zoo-1': 2, 'zoo-2': 2 });
  assert.equal(members.maxDown, 1);
  assert.deepEqual(await countEvents(cluster.namespace, 'Updating', 'MemberRestarting', 'UpToDate'), {
    Updating: 1,
    MemberRestarting: 3,
    UpToDate: 1,
  });
});

test('two voters and an observer join and leave once, without a restart of any member', async () => {
  members.reset();
  for (const [replicas, observers] of [
    [5, 1],
    [3, 0],
  ] as const) {
    await apply(cluster.manifest({ storage, config, replicas, observers: { replicas: observers } }));
    const isScaled = async (): Promise<boolean> => {
      const { membership } = await cluster.status();
      return (
        membership?.voters.length === replicas &&
        membership.observers.length === observers &&
        (await cluster.pods()).length === replicas + observers &&
        (await cluster.claims()).size === replicas + observers &&
        (await cluster.condition('Ready'))?.status === 'True'
      );
    };
    await waitFor(`there are ${replicas} voters and ${observers} observers`, isScaled, SLOW);
  }
  await writer.waitForWrites();
  await reportCrashes('scaling', 15);
  assert.ok(
    Object.values(members.podCounts).every((pods) => pods === 1),
    JSON.stringify(members.podCounts),
  );
  assert.deepEqual(await countEvents(cluster.namespace, 'MemberJoining', 'MemberLeaving'), {
    MemberJoining: 3,
    MemberLeaving: 3,
  });
  writer.assertSameSession();
});

test('a member whose volume is lost is rebuilt once', async () => {
  members.reset();
  const uidsBefore = new Set((await cluster.claims()).values());
  await loseVolume(cluster.namespace, 'zoo-2');
  const isRebuilt = async (): Promise<boolean> =>
    [...(await cluster.claims()).values()].filter((uid) => !uidsBefore.has(uid)).length === 1 &&
    // An operator that has just crashed leaves an old status.
    (await cluster.pod('zoo-2')).status.containerStatuses?.[0]?.ready === true &&
    (await cluster.condition('Ready'))?.status === 'True';
  await waitFor('zoo-2 is rebuilt', isRebuilt, SLOW);
  await writer.waitForWrites();
  assert.deepEqual(await countEvents(cluster.namespace, 'RebuildingMember'), { RebuildingMember: 1 });
  assert.equal(members.maxDown, 1);
  await reportCrashes('rebuilding', 3);
});

test('all volumes are expanded without a restart', async () => {
  members.reset();
  const claimsBefore = await cluster.claims();
  await apply(cluster.manifest({ storage: larger, config }));
  const areExpanded = async (): Promise<boolean> =>
    (await list<Claim>(cluster.namespace, 'pvc')).every(({ spec }) => spec.resources.requests.storage === larger.size);
  await waitFor('all claims request the larger size', areExpanded, SLOW);
  await cluster.waitForCondition('StorageHealthy', { reason: 'VolumesExpanding' }, SLOW.timeoutMs);
  // The provisioner of this cluster cannot resize volumes, so the test reports the new size in its place.
  const status = JSON.stringify({ status: { capacity: { storage: larger.size } } });
  for (const name of claimsBefore.keys())
    await kubectl([
      '-n',
      cluster.namespace,
      'patch',
      'pvc',
      name,
      '--subresource=status',
      '--type=merge',
      '-p',
      status,
    ]);
  await cluster.waitUntilReady(SLOW.timeoutMs);
  assert.deepEqual(await cluster.claims(), claimsBefore);
  assert.deepEqual(members.podCounts, NONE_RESTARTED);
  await reportCrashes('larger volumes', 3);
});

test('a hibernated cluster wakes up with the same volumes and all data', async () => {
  const before = { claims: await cluster.claims(), bootstrap: (await cluster.status()).bootstrap };
  await apply(cluster.manifest({ storage: larger, config, hibernated: true }));
  await cluster.waitForCondition('Ready', { reason: 'Hibernated' }, SLOW.timeoutMs);
  assert.deepEqual(await cluster.pods(), []);
  await apply(cluster.manifest({ storage: larger, config }));
  await cluster.waitUntilReady(SLOW.timeoutMs);
  assert.deepEqual(await cluster.claims(), before.claims);
  assert.deepEqual((await cluster.status()).bootstrap, before.bootstrap);
  await reportCrashes('hibernation', 4);
  const written = await writer.stopAndVerify({ mayExpire: true });
  process.stdout.write(`none of ${written} acknowledged writes is lost\n`);
});

test('a cluster that is deleted with its volumes leaves nothing', async () => {
  await kubectl(['-n', cluster.namespace, 'delete', 'cc', cluster.name, '--wait=false']);
  await waitFor('all objects are deleted', async () => (await listOwnObjects(cluster.namespace)).length === 0, {
    ...SLOW,
    explain: async () => (await listOwnObjects(cluster.namespace)).join(', '),
  });
  await reportCrashes('deletion', 4);
});
