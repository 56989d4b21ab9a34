import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { loseVolume } from './support/faults.ts';
import { runCommands } from './support/guide.ts';
import { apply } from './support/kubectl.ts';
import { recreateNamespace } from './support/namespaces.ts';
import { OperatorUnderTest } from './support/operator-under-test.ts';
import { S3Server } from './support/s3-server.ts';
import { Writer } from './support/writer.ts';

// A recovery and a restore in place, with an observer, and with an operator that crashes after every write that changes something.

const TIMEOUT_MS = 480_000;

const cluster = new ClusterUnderTest('e2e-recovery-crashes');
const { namespace, address } = cluster;
const shell = (commands: string): Promise<string> => runCommands(namespace, commands, TIMEOUT_MS);
let operator: OperatorUnderTest;
let client: ClientPod;

async function withCrashes(command: string): Promise<void> {
  const before = await operator.exitCount();
  await shell(command);
  await cluster.waitUntilReady(TIMEOUT_MS);
  const crashes = (await operator.exitCount()) - before;
  assert.ok(crashes >= 10, `the operator crashed only ${crashes} times`);
}

before(async () => {
  await recreateNamespace(namespace);
  let s3: S3Server;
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
