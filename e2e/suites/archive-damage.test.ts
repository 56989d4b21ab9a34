import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { waitFor } from '../support/wait-for.ts';
import { archiveStatus, startArchivedCluster } from './support/archived-cluster.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { runCommands } from './support/guide.ts';

// What the archiver finds out about its bucket reaches the status of the cluster.

const cluster = new ClusterUnderTest('e2e-archive-damage');

const shell = (commands: string): Promise<string> => runCommands(cluster.namespace, commands);
const archiveField = (name: string): Promise<string> =>
  shell(`kubectl get cc/zoo -o 'jsonpath={.status.archive.${name}}'`);

before(() => startArchivedCluster(cluster, {}));

after(() => cluster.remove());

test('the status says when the archive was proved, and how long the archiver may be away', async () => {
  const isReported = async (): Promise<boolean> =>
    Date.parse(await archiveField('verifiedAt')) > 0 && Number(await archiveField('outageToleranceSeconds')) > 0;
  await waitFor('the status has both fields', isReported, { timeoutMs: 150_000, intervalMs: 2000 });
});

test('a base snapshot that is deleted raises the condition, and is replaced', async () => {
  const [{ timeline, fromZxid, fromTime } = assert.fail('the archive has no range')] = (await archiveStatus(cluster))
    .ranges;
  const name = `base-${fromZxid.slice(2).padStart(16, '0')}-${fromTime.replaceAll(/[-:.]/g, '')}.gz`;
  const location = `${await archiveField('location')}timelines/${timeline}/${name}`;
  await shell(`kubectl exec deploy/zoo-archiver -- zabctl remove-backup ${location}`);
  await cluster.waitForCondition('ArchiveHealthy', {
    status: 'False',
    reason: 'ArchiveDamaged',
    message: /has vanished/,
  });
  const hasNewBase = async (): Promise<boolean> =>
    ((await archiveStatus(cluster)).ranges[0]?.fromTime ?? '') > fromTime;
  await waitFor('the range begins at a new base', hasNewBase, { timeoutMs: 60_000, intervalMs: 1000 });
  await shell('kubectl exec deploy/zoo-archiver -- zabctl archive verify');
});
