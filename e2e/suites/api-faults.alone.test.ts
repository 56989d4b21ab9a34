import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { waitFor } from '../support/wait-for.ts';
import { createBackup, createBackupVolume, waitForBackup } from './support/backups.ts';
import { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest, type PodObject } from './support/cluster.ts';
import { countEvents } from './support/events.ts';
import { killProcess } from './support/faults.ts';
import { apply, kubectl, list, type KubernetesObject } from './support/kubectl.ts';
import { MemberWatch } from './support/member-watch.ts';
import { listOwnObjects } from './support/namespaces.ts';
import { OperatorUnderTest, type Faults } from './support/operator-under-test.ts';
import { Writer } from './support/writer.ts';

// The API server rejects requests of the operator, loses and truncates responses, breaks watches, returns stale objects, and is killed.

const SLOW = { timeoutMs: 480_000, intervalMs: 500, explain: describeState };
const EACH_RESTARTED_ONCE = { 'zoo-0': 2, 'zoo-1': 2, 'zoo-2': 2 };
/** One reconcile makes about twenty requests. With these probabilities, some reconciles still succeed. */
const MANY_FAULTS: Faults = { rejectRequest: 0.03, dropResponse: 0.03, truncateResponse: 0.02, interruptWatch: 0.1 };
const NO_FAULTS: Faults = { rejectRequest: 0, dropResponse: 0, truncateResponse: 0, interruptWatch: 0 };
/** Permits a snapshot every 100 ms, so that another attempt of a backup need not wait. */
const config = { 'admin.rateLimiterIntervalInMS': 100 };
/** Enough for several reconciles of the cluster. */
const STALE_READS = 60;

const seed = Number(process.env['SEED'] ?? Math.floor(Math.random() * 1_000_000));
const cluster = new ClusterUnderTest('e2e-api-faults');
const { namespace } = cluster;
let operator: OperatorUnderTest;
let members: MemberWatch;
let writer: Writer;

before(async () => {
  process.stdout.write(`faults of SEED=${seed}\n`);
  operator = await OperatorUnderTest.start({ watchNamespace: namespace, proxySeed: seed });
  await operator.inject(MANY_FAULTS);
});
after(async () => {
  members?.stop();
  await cluster.remove();
  await operator?.stop();
});

async function describeState(): Promise<string> {
  const lastLines = async (container: string): Promise<string> =>
    (await operator.log(container)).split('\n').slice(-60).join('\n');
  return `SEED=${seed}\n${await cluster.describe()}\n${await lastLines('operator')}\n${await lastLines('api')}`;
}

async function isUpdated(): Promise<boolean> {
  return members.areAllReplaced && (await cluster.condition('Ready'))?.status === 'True';
}

async function allowsEviction(): Promise<boolean> {
  const path = 'jsonpath={.status.disruptionsAllowed}';
  return (await kubectl(['-n', namespace, 'get', 'pdb', cluster.name, '-o', path])) === '1';
}

test('three members are bootstrapped once', async () => {
  await cluster.create({ config });
  await cluster.waitUntilReady(SLOW.timeoutMs);
  const { BootstrapStarted } = await countEvents(namespace, 'BootstrapStarted');
  assert.ok(BootstrapStarted <= 1, `the bootstrap was started ${BootstrapStarted} times`);
  members = new MemberWatch(namespace, cluster.name);
  writer = await Writer.start(await ClientPod.start(namespace), cluster.address, '/api-faults', 'node');
});

interface JobObject extends KubernetesObject {
  readonly status: { readonly succeeded?: number };
}

test('a rolling update and a backup continue after the API server is killed', async () => {
  members.reset();
  await apply(cluster.manifest({ config: { ...config, snapCount: 50_000 } }));
  const hasStarted = (): boolean => Object.values(members.podCounts).some((pods) => pods === 2);
  await waitFor('the first member is restarted', hasStarted, SLOW);
  await createBackupVolume(namespace, 'backups', '64Mi');
  const destination = { volume: { claimName: 'backups' } };
  await createBackup(namespace, 'during-faults', { clusterRef: { name: cluster.name }, destination });
  const jobs = async (): Promise<JobObject[]> => list<JobObject>(namespace, 'jobs');
  await waitFor('the Job of the backup exists', async () => (await jobs()).length > 0, SLOW);
  const [apiServer] = await list<PodObject>('kube-system', 'pods', 'component=kube-apiserver');
  assert.ok(apiServer);
  await killProcess(apiServer);
  await waitFor('every member is restarted', isUpdated, SLOW);
  assert.deepEqual(members.podCounts, EACH_RESTARTED_ONCE);
  assert.equal(members.maxDown, 1);
  await writer.waitForWrites();
  const { status } = await waitForBackup(namespace, 'during-faults');
  assert.ok(status.sha256 !== undefined && (status.znodes ?? 0) > 20, JSON.stringify(status));
  const succeeded = (await jobs()).filter((job) => (job.status.succeeded ?? 0) > 0);
  assert.equal(succeeded.length, 1, 'one Job took the backup');
  const { BackupStarted, BackupCompleted } = await countEvents(namespace, 'BackupStarted', 'BackupCompleted');
  assert.ok(BackupStarted <= 1 && BackupCompleted <= 1, `${BackupStarted} and ${BackupCompleted} Events`);
});

test('an operator with stale reads does not delete a pod that was created since', async () => {
  await operator.inject({ ...NO_FAULTS, rejectDeletions: true });
  members.reset();
  const { length } = (await operator.faultReport()).rejectedDeletions;
  await apply(cluster.manifest({ config: { ...config, snapCount: 60_000 } }));
  const rejected = async (): Promise<readonly string[]> =>
    (await operator.faultReport()).rejectedDeletions.slice(length).filter((path) => path.includes('/pods/'));
  await waitFor('the operator tries to restart a member', async () => (await rejected()).length >= 3, SLOW);
  const name = (await rejected())[0]?.split('/').at(-1) ?? '';

  // The operator keeps reading the current state, while the test restarts the member itself.
  await operator.inject({ staleReads: true });
  const podBefore = await cluster.pod(name);
  await kubectl(['-n', namespace, 'delete', 'pod', name]);
  const isBack = async (): Promise<boolean> => {
    const { metadata, status } = await cluster.pod(name);
    return metadata.uid !== podBefore.metadata.uid && status.containerStatuses?.[0]?.ready === true;
  };
  await waitFor(`${name} is back`, isBack, SLOW);
  const newPod = await cluster.pod(name);

  const report = await operator.faultReport();
  await operator.inject({ rejectDeletions: false });
  const staleReads = async (): Promise<number> => (await operator.faultReport()).injected['stale read'] ?? 0;
  const enough = (report.injected['stale read'] ?? 0) + STALE_READS;
  await waitFor('the operator has reconciled with stale reads', async () => (await staleReads()) >= enough, SLOW);
  const deletions = (await operator.faultReport()).podDeletions.slice(report.podDeletions.length);
  // The first eviction spends the budget although its UID is wrong, so the next ones get 429.
  const successful = deletions.filter(({ status }) => status !== 409 && status !== 429);
  assert.deepEqual(successful, []);
  assert.equal((await cluster.pod(name)).metadata.uid, newPod.metadata.uid);

  await operator.inject({ staleReads: false });
  await waitFor('every member is restarted', isUpdated, SLOW);
  assert.deepEqual(members.podCounts, EACH_RESTARTED_ONCE, `${name} is not restarted a second time`);
  assert.equal(members.maxDown, 1);
  process.stdout.write(`stale reads: the API server rejected ${deletions.length} deletions of ${name}\n`);
});

test('a drain that evicts a member just before the operator restarts another one costs no quorum', async () => {
  await operator.inject({ holdPodDeletions: true });
  await waitFor('the budget allows an eviction', allowsEviction, SLOW);
  members.reset();
  await apply(cluster.manifest({ config: { ...config, snapCount: 70_000 } }));
  const { path } = await waitFor('a restart is under way', async () => (await operator.faultReport()).held[0], SLOW);
  const name = path.endsWith('/zoo-0') ? 'zoo-1' : 'zoo-0';
  const input = JSON.stringify({ apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } });
  await kubectl(['create', '--raw', `/api/v1/namespaces/${namespace}/pods/${name}/eviction`, '-f', '-'], { input });
  await operator.inject({ holdPodDeletions: false });
  await waitFor('every member is restarted', isUpdated, SLOW);
  assert.equal(members.maxDown, 1);
});

test('a second budget, with which Kubernetes evicts no member, does not stop an update', async (t) => {
  const selector = `--selector=app.kubernetes.io/instance=${cluster.name}`;
  await kubectl(['-n', namespace, 'create', 'pdb', 'second', selector, '--max-unavailable=1']);
  t.after(() => kubectl(['-n', namespace, 'delete', 'pdb', 'second']));
  const { length } = (await operator.faultReport()).podDeletions;
  members.reset();
  await apply(cluster.manifest({ config: { ...config, snapCount: 80_000 } }));
  await waitFor('every member is restarted', isUpdated, SLOW);
  assert.deepEqual([members.podCounts, members.maxDown], [EACH_RESTARTED_ONCE, 1]);
  const { podDeletions } = await operator.faultReport();
  assert.ok(podDeletions.slice(length).some(({ status }) => status === 500));
});

test('no acknowledged write and no session is lost', async () => {
  const written = await writer.stopAndVerify();
  process.stdout.write(`none of ${written} acknowledged writes is lost\n`);
});

test('a deleted cluster leaves only its volumes and its CA', async () => {
  await operator.inject(MANY_FAULTS);
  await kubectl(['-n', namespace, 'delete', 'cb', '--all', '--timeout=120s'], { timeoutMs: 130_000 });
  await kubectl(['-n', namespace, 'delete', 'pvc', 'backups']);
  const retained = (await listOwnObjects(namespace)).filter((name) =>
    /^persistentvolumeclaim\/|^secret\/.*-ca$/.test(name),
  );
  assert.equal(retained.length, 4, 'three volumes and the CA');
  await kubectl(['-n', namespace, 'delete', 'cc', cluster.name, '--wait=false']);
  const isDeleted = async (): Promise<boolean> => (await listOwnObjects(namespace)).length === retained.length;
  await waitFor('all objects except the volumes and the CA are deleted', isDeleted, {
    ...SLOW,
    explain: async () => (await listOwnObjects(namespace)).join(', '),
  });
  assert.deepEqual(await listOwnObjects(namespace), retained);
  const { injected } = await operator.faultReport();
  process.stdout.write(`SEED=${seed}, faults: ${JSON.stringify(injected)}\n`);
  assert.equal(await operator.exitCount(), 0, 'no fault makes the operator exit');
});
