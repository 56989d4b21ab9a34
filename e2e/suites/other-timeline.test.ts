import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { epochOf } from '../../src/common/zxid.ts';
import { createBackup, waitForBackup } from './support/backups.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { volumeShell } from './support/faults.ts';
import { runCommands } from './support/guide.ts';
import { apply, kubectl } from './support/kubectl.ts';
import { S3Server } from './support/s3-server.ts';

const cluster = new ClusterUnderTest('e2e-other-timeline');
const { namespace } = cluster;
const shell = (commands: string): Promise<string> => runCommands(namespace, commands);

// Short sessions shorten each restore, and the second backup need not wait.
const VOTER = { replicas: 1, config: { maxSessionTimeout: 5000, 'admin.rateLimiterIntervalInMS': 0 } };
const WITH_OBSERVER = { ...VOTER, observers: { replicas: 1 } };

/** Only the volume of the observer keeps its data. The record of the used epochs is lost too. */
async function loseClusterAndVoter(): Promise<void> {
  const onVolume = await volumeShell(namespace, 'zoo-0');
  await shell('kubectl delete cc zoo --cascade=foreground && kubectl delete configmap zoo-recovered');
  await onVolume('rm -r ./*');
  await apply(cluster.manifest(WITH_OBSERVER));
  await cluster.waitForCondition('StorageHealthy', { reason: 'MajorityLostData' });
}

after(async () => {
  await kubectl(['-n', namespace, 'delete', 'cb', '--all', '--timeout=120s'], { timeoutMs: 130_000 });
  await cluster.remove();
});

test('a retained volume of a forgotten timeline is named, and giving it up keeps what the ensemble has served', async () => {
  await cluster.createReady(VOTER);
  const s3 = await S3Server.start(namespace, { tls: true });
  await S3Server.createCredentials(namespace, 'backup-credentials');
  for (const name of ['first', 'second', 'third']) {
    await createBackup(namespace, name, { clusterRef: { name: cluster.name }, destination: s3.destination() });
    await waitForBackup(namespace, name);
  }
  await shell('kubectl zab restore zoo --backup first --yes');
  // The reconfiguration leaves a version on the observer's volume that is above the first one of the next timeline.
  await apply(cluster.manifest(WITH_OBSERVER));
  await cluster.waitUntilReady();

  await loseClusterAndVoter();
  await shell('kubectl zab restore zoo --backup second --yes');
  await shell('kubectl exec zoo-0 -c server -- zabctl create /served value');

  const advice = /zoo-observer-9 cannot join.*different timelines.* (kubectl delete [^.]+)\./;
  await cluster.waitForStatus('the observer is named', ({ message = '' }) => advice.test(message));
  const [, command = ''] = advice.exec((await cluster.status()).message ?? '') ?? [];
  assert.equal(command, 'kubectl delete pvc/data-zoo-observer-9 pod/zoo-observer-9');
  await shell(command);
  await cluster.waitUntilReady();
  assert.match(await shell('kubectl exec zoo-observer-9 -- zabctl get /served'), /^value/);
});

test('with minEpoch, a restore from a backup without a mark repeats no zxid of the earlier restores', async () => {
  const epochOfNewZnode = async (): Promise<number> => {
    await shell('kubectl exec zoo-0 -c server -- zabctl create /token value');
    const [, czxid] =
      /czxid\W+(0x[0-9a-f]+)/i.exec(await shell('kubectl exec zoo-0 -c server -- zabctl stat /token')) ?? [];
    return epochOf(Number(czxid));
  };
  await loseClusterAndVoter();
  await shell('kubectl zab restore zoo --backup third --min-epoch 10000 --yes');
  // The observer's volume is now older than the timeline, so the operator needs no help with it.
  await cluster.waitUntilReady();
  const restored = await epochOfNewZnode();
  assert.ok(restored >= 10_000, `epoch ${restored}`);

  await shell('kubectl delete cc zoo --cascade=foreground && kubectl delete pvc data-zoo-0 data-zoo-observer-9');
  await apply(cluster.manifest({ ...VOTER, bootstrap: { restore: { backup: { name: 'first' }, minEpoch: 20_000 } } }));
  await cluster.waitUntilReady();
  const bootstrapped = await epochOfNewZnode();
  assert.ok(bootstrapped >= 20_000, `epoch ${bootstrapped}`);
});
