import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { waitFor } from '../support/wait-for.ts';
import { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { eventMessages } from './support/events.ts';
import { onVolume, pauseProcess, resumeProcess } from './support/faults.ts';
import { apply, kubectl } from './support/kubectl.ts';
import { recreateNamespace } from './support/namespaces.ts';
import { OperatorUnderTest } from './support/operator-under-test.ts';
import {
  countApacheServers,
  installApacheEnsemble,
  SOURCE_PODS,
  sourceStatefulSet,
} from './support/take-over/apache-ensemble.ts';
import { followGuide } from './support/take-over/guide.ts';
import { GOAL_TIMEOUT_MS, reachGoal, withConnectTimeout, withoutLoss } from './support/take-over/workload.ts';

// One take-over in which everything goes wrong, with an operator that crashes after every write that changes something.

const cluster = new ClusterUnderTest('e2e-take-over-faults');
const { namespace } = cluster;
const SERVICE = 'zookeeper:2181';
const VARIABLES = { OWN_HOST: '0.0.0.0' };
/** Not snapshot.0: that is the empty tree, which a member writes again if it is damaged. */
const DAMAGED = 'snapshot.100000001';
const run = (...args: string[]): Promise<string> => kubectl(['-n', namespace, ...args]);
const patch = (spec: object) => run('patch', 'cc', cluster.name, '--type=merge', '-p', JSON.stringify({ spec }));
const holdsWith = (reason: string, message = /./) =>
  cluster.waitForCondition('Ready', { reason, message }, GOAL_TIMEOUT_MS);
const podUids = (): Promise<string> => run('get', 'pods', ...SOURCE_PODS, '-o', 'jsonpath={.items[*].metadata.uid}');
const runRemedy = (message: string) => run(...(/run: kubectl (.+)$/.exec(message)?.[1] ?? '').split(' '));
let operator: OperatorUnderTest;
let client: ClientPod;

async function inDataDirectories(script: string): Promise<void> {
  await Promise.all(SOURCE_PODS.map((pod) => onVolume(namespace, pod, `cd data/version-2; ${script}`)));
}

before(async () => {
  await recreateNamespace(namespace);
  [operator, client] = await Promise.all([
    OperatorUnderTest.start({ watchNamespace: namespace, failpoints: 'crash-after-every-write=/state/changes' }),
    ClientPod.start(namespace),
    installApacheEnsemble(namespace, VARIABLES),
  ]);
});
after(async () => {
  await kubectl(['delete', 'namespace', namespace, '--timeout=180s'], { timeoutMs: 190_000 });
  await operator.stop();
});

test('a member that cannot read its snapshots stops the take-over, and the old servers keep serving', async () => {
  await withoutLoss(withConnectTimeout(client), SERVICE, async () => {
    // A server that joins late gets a snapshot from the leader, and writes its epoch afterwards.
    const haveJoined = () =>
      inDataDirectories('test "$(cat currentEpoch)" -gt 0').then(
        () => true,
        () => false,
      );
    await waitFor('all servers have synchronized', haveJoined, { timeoutMs: 120_000, intervalMs: 500 });
    await inDataDirectories(`for file in snapshot.*; do mv $file ../$file.intact; done; echo damaged >${DAMAGED}`);
    await followGuide(namespace, 'Trial');
    await holdsWith('TakeOverStalled', /snapshot/);
    assert.equal(await countApacheServers(namespace), 2);
  });
});

test('a second take-over of the same source does not start', async () => {
  const second = new ClusterUnderTest(namespace, 'second');
  await apply(second.manifest({ bootstrap: { takeOver: { statefulSet: 'zookeeper' } } }));
  await second.waitForCondition('Ready', { reason: 'SourceClaimed' });
  await run('delete', 'cc', second.name);
});

test('no pod is replaced and no write is lost while the source has lost its quorum', async () => {
  const uids = await podUids();
  const leader = await cluster.pod(await cluster.leader());
  await withoutLoss(client, SERVICE, async () => {
    await pauseProcess(leader);
    try {
      await cluster.waitForCondition('Available', { reason: 'NoQuorum' });
    } finally {
      await resumeProcess(leader);
    }
    await cluster.leader();
  });
  assert.equal(await podUids(), uids);
});

test('a StatefulSet that a GitOps tool creates again stops the take-over, and the status has the remedy', async () => {
  await withoutLoss(withConnectTimeout(client), SERVICE, async () => {
    await inDataDirectories(`rm ${DAMAGED}; for file in ../*.intact; do mv $file $(basename $file .intact); done`);
    // Otherwise the operator could create its own StatefulSet first.
    await patch({ paused: true });
    await holdsWith('Paused');
    await run('delete', 'statefulset', 'zookeeper', '--cascade=orphan');
    await apply(sourceStatefulSet(namespace, VARIABLES));
    await patch({ paused: false });
    const message = await holdsWith('SourceRecreated');
    const isRolledBack = async (): Promise<boolean> => (await countApacheServers(namespace)) === SOURCE_PODS.length;
    await waitFor('Kubernetes has restored the old pods', isRolledBack, { timeoutMs: 300_000, intervalMs: 2000 });
    await runRemedy(message);
    await holdsWith('OnTrial');
  });
});

test('a pod whose files cannot be read is rebuilt on request, and keeps them', async () => {
  const leader = await cluster.leader();
  const pod = SOURCE_PODS.find((name) => name !== leader) ?? '';
  await withoutLoss(client, SERVICE, async () => {
    await onVolume(namespace, pod, `cd data/version-2; rm snapshot.*; echo damaged >${DAMAGED}`);
    await run('delete', 'pod', pod);
    await runRemedy(await holdsWith('TakeOverStalled', /rebuild it from the others/));
    await holdsWith('OnTrial');
    await onVolume(namespace, pod, `test -f data/unreadable.*/${DAMAGED}`);
  });
});

test('the take-over completes with a Service of another name, and the original StatefulSet cannot return', async (t) => {
  await run('expose', 'service', 'zookeeper', '--name=coordination', '--port=2181');
  await withoutLoss(client, 'coordination:2181', async () => {
    await reachGoal(cluster, 'Complete', 'ManifestUnlikeSource');
    await patch({ serverIdOffset: 10, tls: { enabled: false } });
    await assert.rejects(patch({ serverIdOffset: 20 }), /serverIdOffset cannot be changed/);
    const message = await holdsWith('TakeOverStalled', /Service coordination/);
    await runRemedy(message);
    // Only the Event tells of a restart: the operator crashes after deleting the pod, before it writes that status.
    const isRestarting = async () => (await eventMessages(namespace, 'TakingOver')).includes('reconfigEnabled=true');
    await waitFor('an old server restarts with reconfiguration', isRestarting, {
      timeoutMs: GOAL_TIMEOUT_MS,
      intervalMs: 500,
    });
    const input = JSON.stringify(sourceStatefulSet(namespace));
    await assert.rejects(kubectl(['create', '-f', '-'], { input }), /second ensemble/);
    await cluster.waitUntilReady(GOAL_TIMEOUT_MS);
  });
  assert.deepEqual((await cluster.status()).membership?.voters, [11, 12, 13]);
  const crashes = await operator.exitCount();
  t.diagnostic(`the operator crashed ${crashes} times`);
  assert.ok(crashes > 50, `${crashes} crashes`);
});
