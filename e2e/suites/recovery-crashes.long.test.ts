import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { waitFor } from '../support/wait-for.ts';
import { createBackup, createBackupVolume, waitForBackup } from './support/backups.ts';
import { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { loseVolume } from './support/faults.ts';
import { runCommands } from './support/guide.ts';
import { apply, kubectl } from './support/kubectl.ts';
import { recreateNamespace } from './support/namespaces.ts';
import { OperatorUnderTest } from './support/operator-under-test.ts';
import { S3Server } from './support/s3-server.ts';
import { Writer } from './support/writer.ts';

// A recovery, restores in place and their cancellation, with an observer, and with an operator that crashes after every write that changes something.

const TIMEOUT_MS = 480_000;

const cluster = new ClusterUnderTest('e2e-recovery-crashes');
const { namespace, address } = cluster;
const shell = (commands: string): Promise<string> => runCommands(namespace, commands, TIMEOUT_MS);
let operator: OperatorUnderTest;
let s3: S3Server;
let client: ClientPod;

async function withCrashes(command: string): Promise<void> {
  const before = await operator.exitCount();
  await shell(command);
  await cluster.waitUntilReady(TIMEOUT_MS);
  const crashes = (await operator.exitCount()) - before;
  assert.ok(crashes >= 10, `the operator crashed only ${crashes} times`);
}

const field = (path: string): Promise<string> => shell(`kubectl get cc zoo -o 'jsonpath={${path}}'`);
const patch = (spec: object): Promise<string> =>
  shell(`kubectl patch cc zoo --type=merge -p '${JSON.stringify({ spec })}'`);

async function until(what: string, condition: () => Promise<boolean>): Promise<void> {
  await waitFor(what, condition, { timeoutMs: TIMEOUT_MS, intervalMs: 200, explain: () => cluster.describe() });
}

const inPhase = (phase: string): Promise<void> =>
  until(`the request is ${phase}`, async () => (await field('.status.recovery.phase')) === phase);

async function assertValue(value: string): Promise<void> {
  await cluster.waitUntilReady(TIMEOUT_MS);
  for (const { metadata } of await cluster.pods()) {
    assert.equal(
      (await shell(`kubectl exec ${metadata.name} -c server -- zabctl get /v`)).trim(),
      value,
      metadata.name,
    );
  }
}

before(async () => {
  await recreateNamespace(namespace);
  [operator, s3, client] = await Promise.all([
    OperatorUnderTest.start({ watchNamespace: namespace, failpoints: 'crash-after-every-write=/state/changes' }),
    S3Server.start(namespace),
    ClientPod.start(namespace),
  ]);
  const archive = { destination: s3.destination() };
  await apply(cluster.manifest({ archive, observers: { replicas: 1 }, config: { maxSessionTimeout: 6000 } }));
  await cluster.waitUntilReady(TIMEOUT_MS);
});

after(async () => {
  await kubectl(['-n', namespace, 'delete', 'cb', '--all', '--timeout=180s'], { timeoutMs: 190_000 });
  await cluster.remove();
  await operator?.stop();
});

test('a lost quorum is recovered from the last voter, and the archive then restores the end of the old timeline', async () => {
  const writer = await Writer.start(client, address, '/written');
  await writer.stopAndVerify();
  await Promise.all(['zoo-0', 'zoo-1'].map((name) => loseVolume(namespace, name)));
  await cluster.waitForCondition(
    'StorageHealthy',
    { reason: 'MajorityLostData', message: /only zoo-2 may/ },
    TIMEOUT_MS,
  );
  const plan = JSON.parse(await shell('kubectl zab recover -o json')) as {
    survivor: { zxid: string };
    archive: { ranges: { timeline: string }[] };
  };
  await withCrashes(`kubectl zab recover --survivor zoo-2 --zxid ${plan.survivor.zxid}`);
  assert.equal(await writer.missingMs(), 0);

  await shell('kubectl exec zoo-0 -- zabctl create /after-recovery');
  await withCrashes(`kubectl zab restore --to latest --timeline ${plan.archive.ranges[0]?.timeline} --yes`);
  assert.equal(await writer.missingMs(), 0);
  for (const { metadata } of await cluster.pods()) {
    assert.doesNotMatch(await shell(`kubectl exec ${metadata.name} -- zabctl ls /`), /after-recovery/);
  }
});

test('a bucket and a volume get a backup that is older than the data', async () => {
  await cluster.waitUntilReady(TIMEOUT_MS);
  await shell('kubectl exec zoo-0 -c server -- zabctl create /v backed-up');
  await createBackupVolume(namespace, 'backups', '64Mi');
  for (const [name, destination] of Object.entries({
    bucket: s3.destination(),
    volume: { volume: { claimName: 'backups' } },
  })) {
    await createBackup(namespace, name, { clusterRef: { name: cluster.name }, destination });
    await waitForBackup(namespace, name);
  }
  await shell('kubectl exec zoo-0 -c server -- zabctl set /v newest');
  await assertValue('newest');
});

const hasPods = async (): Promise<boolean> => (await cluster.pods()).length > 0;

async function membersStart(): Promise<void> {
  await inPhase('Starting');
  await until('the first pod exists', hasPods);
}

/** Each returns at a step of a restore. A pause keeps the operator from going further, and the cancellation ends the pause. */
const STEPS: readonly (readonly [step: string, backup: string, reach: () => Promise<void>])[] = [
  ['while the members stop', 'bucket', () => inPhase('Stopping')],
  ['when the phase Starting is recorded', 'bucket', () => inPhase('Starting')],
  ['when the first pod exists', 'bucket', membersStart],
  [
    'when a majority serves the restored data',
    'bucket',
    async () => {
      await membersStart();
      await patch({ paused: true });
      await shell('kubectl wait pod zoo-0 zoo-1 zoo-2 --for=create --timeout=3m');
      await shell('kubectl wait pod zoo-0 zoo-1 zoo-2 --for=condition=Ready --timeout=3m');
    },
  ],
  [
    'when one member has read the volume',
    'volume',
    async () => {
      await inPhase('Starting');
      await until('a member has restored', async () => (await field('.status.recovery.survivor.name')) !== '');
    },
  ],
];

for (const [step, backup, reach] of STEPS) {
  test(`a restore that is cancelled ${step} leaves the old data`, async () => {
    await shell(`kubectl zab restore --backup ${backup} --yes --no-wait`);
    await reach();
    await patch({ restore: null, paused: false });
    await inPhase('Cancelled');
    await assertValue('newest');
  });
}

test('all members are restored from a volume that only one node can mount', async () => {
  await withCrashes('kubectl zab restore --backup volume --yes');
  await assertValue('backed-up');
  assert.doesNotMatch(JSON.stringify(await cluster.pods()), /"claimName":"backups"/);
});
