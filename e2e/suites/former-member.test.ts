import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { ClusterUnderTest } from './support/cluster.ts';
import { eventMessages } from './support/events.ts';
import { volumeShell } from './support/faults.ts';
import { apply, kubectl } from './support/kubectl.ts';

const cluster = new ClusterUnderTest('e2e-former-member');
const { namespace } = cluster;
const run = (...args: string[]) => kubectl(['-n', namespace, ...args]);

before(() => cluster.createReady());
after(() => cluster.remove());

/** Runs `work` while a stand-in votes for zoo-0. A finalizer keeps zoo-0 from getting its new volume. */
async function whileReplaced(work: () => Promise<void>): Promise<void> {
  const patchClaim = (metadata: object) => run('patch', 'pvc', 'data-zoo-0', '-p', JSON.stringify({ metadata }));
  await patchClaim({ finalizers: ['example.com/test'] });
  try {
    await run('annotate', 'cc/zoo', `replace.zabkeeper.dev/zoo-0=${(await cluster.claims()).get('data-zoo-0')}`);
    await cluster.waitForStatus('zoo-3 votes', ({ membership }) => membership?.voters.join() === '2,3,4');
    await work();
  } finally {
    await patchClaim({ '$deleteFromPrimitiveList/finalizers': ['example.com/test'] });
  }
}

async function scaleTo(voters: readonly number[]): Promise<void> {
  await run('scale', 'cc/zoo', `--replicas=${voters.length}`);
  await cluster.waitForStatus(
    `only the servers ${voters.join()} run`,
    ({ phase, members, membership }) =>
      phase === 'Ready' && members?.length === voters.length && membership?.voters.join() === voters.join(),
  );
}

test('a former member joins again, although all voters that it knows have left', async () => {
  const onVolume = await volumeShell(namespace, 'zoo-1');
  await whileReplaced(async () => {
    await run('exec', 'zoo-1', '--', 'zabctl', 'create', '/kept', 'value');
    await onVolume('mkdir saved && cp -a version-2 zoo.cfg.dynamic.* saved');
  });
  await scaleTo([1, 2, 3]);
  await scaleTo([1]);
  // The files are now those of a member whose node died during the replacement.
  await onVolume('rm -r version-2 zoo.cfg.dynamic.* && mv saved/* . && rmdir saved');
  // Until its restart, the leader may still try to deliver a vote of an earlier election to zoo-1.
  await run('delete', 'pod', 'zoo-0');
  const retained = await cluster.claims();

  await scaleTo([1, 2, 3]);
  assert.match(await eventMessages(namespace, 'RebuildingMember'), /zoo-1 .*all voters that it knows have left/);
  assert.equal((await run('exec', 'zoo-1', '--', 'zabctl', 'get', '/kept')).trim(), 'value');
  assert.equal((await cluster.claims()).get('data-zoo-2'), retained.get('data-zoo-2'));
});

test('one of three volumes does not serve alone, although the cluster starts with one member', async () => {
  await run('delete', 'cc/zoo');
  await run('delete', 'pvc', 'data-zoo-1', 'data-zoo-2');
  await apply(cluster.manifest({ replicas: 1 }));
  await cluster.waitForStatus(
    'the three stored voters look for a leader',
    ({ members }) => members?.map(({ role }) => role).join() === 'looking,looking,looking',
  );
  await cluster.waitForCondition('Available', { status: 'False' });
  assert.equal((await cluster.status()).membership, undefined, 'no leader has reported a configuration');
});
