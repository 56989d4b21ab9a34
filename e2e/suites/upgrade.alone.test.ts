import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { after, before, test } from 'node:test';
import { waitFor } from '../support/wait-for.ts';
import { deployOperator, installByKubectl, PREVIOUS_IMAGE } from './support/alone/deployed-operator.ts';
import { createBackup, createBackupVolume, getBackup, waitForBackup, type BackupObject } from './support/backups.ts';
import { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { countEvents } from './support/events.ts';
import { apply, get, kubectl, list, type KubernetesObject } from './support/kubectl.ts';
import { MemberWatch } from './support/member-watch.ts';
import { verifyRollingUpdate } from './support/rolling-update.ts';

// Upgrades operator and ensemble from the previous version, and rolls the ensemble back.

/** The longest time that writes may pause for an election on a busy machine, in milliseconds. */
const ELECTION_MAX_MS = 8_000;
const EACH_RESTARTED_ONCE = { 'zoo-0': 2, 'zoo-1': 2, 'zoo-2': 2 };
const PREVIOUS_VERSION = '0.1.0-previous';
const ZNODES = 30;

const cluster = new ClusterUnderTest('e2e-upgrade');
const { namespace } = cluster;
/** Restores a backup that the previous version took. */
const restored = new ClusterUnderTest(namespace, 'restored');
let client: ClientPod;
let members: MemberWatch;
let previousBackup: BackupObject;

before(async () => {
  await deployOperator('previous');
  await cluster.create();
  [client] = await Promise.all([ClientPod.start(namespace), cluster.waitUntilReady()]);
  members = new MemberWatch(namespace, cluster.name);
  await client.run('populate', cluster.address, '/before', String(ZNODES), '1000');
  await createBackupVolume(namespace, 'backups', '64Mi');
  const destination = { volume: { claimName: 'backups' } };
  await createBackup(namespace, 'before', { clusterRef: { name: cluster.name }, destination });
  previousBackup = await waitForBackup(namespace, 'before');
});

after(async () => {
  members?.stop();
  await deployOperator();
  await kubectl(['-n', namespace, 'delete', 'cb', '--all', '--timeout=120s'], { timeoutMs: 130_000 });
  await cluster.remove();
});

/** The versions of all members, then the one in the column VERSION of `kubectl get cc`. */
async function reportedVersions(): Promise<readonly (string | undefined)[]> {
  const { members: reported = [], version } = await cluster.status();
  return [...reported.map((member) => member.version), version];
}

interface Claim extends KubernetesObject {
  readonly spec: { readonly volumeName: string };
}

/** Volumes, objects, membership and number of bootstraps, which no upgrade may change. */
async function permanentState(): Promise<object> {
  const claims = await list<Claim>(namespace, 'pvc', `app.kubernetes.io/instance=${cluster.name}`);
  const names = ['statefulset zoo', 'service zoo-client', 'service zoo-peers', 'cc zoo'];
  const objects = names.map(async (each) => {
    const [kind = '', name = ''] = each.split(' ');
    return [each, (await get(namespace, kind, name))?.metadata.uid];
  });
  return {
    volumes: claims.map(({ metadata, spec }) => [metadata.name, metadata.uid, spec.volumeName]),
    objects: await Promise.all(objects),
    membership: (await cluster.status()).membership,
    bootstraps: await countEvents(namespace, 'BootstrapStarted'),
  };
}

/** Makes a change that gives all members another version, while a client writes. */
async function verifyVersionChange(what: string, version: string, change: () => Promise<unknown>): Promise<void> {
  const before = await permanentState();
  members.reset();
  const { pauseMs } = await verifyRollingUpdate(what, cluster, client, async () => {
    await change();
    await waitFor(
      'members of both versions serve together',
      async () => {
        const { members: reported = [] } = await cluster.status();
        const isMixed = new Set(reported.map((member) => member.version)).size === 2;
        return isMixed && (await cluster.condition('Available'))?.status === 'True';
      },
      { timeoutMs: 120_000, intervalMs: 200, explain: () => cluster.describe() },
    );
  });
  assert.ok(pauseMs <= ELECTION_MAX_MS, `writes paused for ${pauseMs} ms`);
  assert.deepEqual(members.podCounts, EACH_RESTARTED_ONCE);
  assert.equal(members.maxDown, 1);
  assert.deepEqual(await permanentState(), before);
  assert.deepEqual(await reportedVersions(), [version, version, version, version]);
}

test('kubectl apply upgrades the operator, which restarts each member once, the leader last', async () => {
  assert.deepEqual(new Set(await reportedVersions()), new Set([PREVIOUS_VERSION]));
  const manifest = await readFile(new URL('../../package.json', import.meta.url), 'utf8');
  const { version } = JSON.parse(manifest) as { version: string };
  await verifyVersionChange('upgrade', version, installByKubectl);
});

test('a backup of the previous version is unchanged, and a new cluster restores it', async () => {
  const bootstrap = { restore: { backup: { name: 'before' } } };
  await apply(restored.manifest({ replicas: 1, bootstrap }));
  await restored.waitUntilReady();
  const printed = (await client.run('list_children', restored.address, '/before')).split('\n');
  assert.equal(printed.filter((line) => /^\d{4}$/.test(line)).length, ZNODES, printed.join(' '));
  assert.deepEqual((await getBackup(namespace, 'before'))?.status, previousBackup.status);
});

test('spec.image rolls the servers back to the previous version, which continues with the data of the current one', async () => {
  const rollback = (): Promise<string> => apply(cluster.manifest({ image: PREVIOUS_IMAGE }));
  await verifyVersionChange('rollback', PREVIOUS_VERSION, rollback);
});

test('the operator rolls back to the previous version, and manages what the current one has left', async () => {
  // The restart makes the result independent of whether both versions write the same pod template.
  const restart = ['-n', namespace, 'annotate', 'cc', cluster.name, 'zabkeeper.dev/restarted-at=rollback'];
  const before = await permanentState();
  await verifyRollingUpdate('operator rollback', cluster, client, async () => {
    await apply(cluster.manifest({ image: PREVIOUS_IMAGE, paused: true }));
    await cluster.waitForCondition('Ready', { reason: 'Paused' });
    await kubectl(restart);
    await deployOperator('previous');
    await apply(cluster.manifest());
  });
  assert.deepEqual(await permanentState(), before);
  assert.deepEqual(new Set(await reportedVersions()), new Set([PREVIOUS_VERSION]));
});
