import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { deployEarlierOperator, deployOperator, installByKubectl } from './support/alone/deployed-operator.ts';
import { archivedNow, archiveStatus, startArchivedCluster } from './support/archived-cluster.ts';
import type { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { onVolume } from './support/faults.ts';
import { runCommands } from './support/guide.ts';
import { verifyRollingUpdate } from './support/rolling-update.ts';

// Upgrades from version 0.3 with all that this version added: an archive, a second timeline, and data that a restore has set aside.

const cluster = new ClusterUnderTest('e2e-upgrade-from-0-3');
const { namespace } = cluster;
let client: ClientPod;
/** A time at which /value was `restored`, in the timeline that version 0.3 began. */
let beforeUpgrade: string;

const shell = (commands: string): Promise<string> => runCommands(namespace, commands);
const zabctl = (line: string): Promise<string> => shell(`kubectl exec zoo-0 -c server -- zabctl ${line}`);

async function restoreTo(time: string): Promise<void> {
  await shell(`kubectl zab restore zoo --to ${time} --yes`);
  await cluster.waitUntilReady();
}

before(async () => {
  await deployEarlierOperator('0.3', namespace);
  client = await startArchivedCluster(cluster, { maxSessionTimeout: 15_000 });
  await zabctl('create /value first');
  await restoreTo(await archivedNow(cluster));
  await zabctl('set /value restored');
  beforeUpgrade = await archivedNow(cluster);
});

after(async () => {
  await deployOperator();
  await cluster.remove();
});

test('the upgrade keeps the timeline and the data that was set aside, and the archive continues without a gap', async () => {
  const timeline = await zabctl('get /zookeeper/timeline');
  await verifyRollingUpdate('upgrade from 0.3', cluster, client, installByKubectl);
  assert.equal(await zabctl('get /zookeeper/timeline'), timeline);
  await onVolume(namespace, 'zoo-0', 'ls set-aside.*/version-2/snapshot.*');
  await zabctl('set /value upgraded');
  await archivedNow(cluster);
  assert.deepEqual((await archiveStatus(cluster)).gaps, []);
  assert.notEqual(await shell('kubectl exec deploy/zoo-archiver -- zabctl --version'), '0.1.0\n');
  await shell('kubectl exec deploy/zoo-archiver -- zabctl archive verify');
});

test('a time before the upgrade is restored from what version 0.3 has archived', async () => {
  await restoreTo(beforeUpgrade);
  assert.match(await zabctl('get /value'), /^restored/);
});
