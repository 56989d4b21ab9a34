import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { waitFor } from '../support/wait-for.ts';
import { drain, scaleDns, startNode, stopNode, uncordon, withFullNode, withoutNode } from './support/alone/nodes.ts';
import { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { eventMessages, listEvents } from './support/events.ts';
import { PAUSE_MAX_MS, verifyFailover } from './support/failover.ts';
import { get, kubectl } from './support/kubectl.ts';
import { Writer } from './support/writer.ts';

// Nodes are drained, full, stopped and lost.

const cluster = new ClusterUnderTest('e2e-nodes');
/** Selects the pods that `kubectl drain` evicts. */
const podLabels = { 'e2e-nodes': 'member' };

before(() => cluster.createReady({ podLabels }));
after(() => cluster.remove());

test('kubectl drain evicts one member at a time, and clients keep writing', async () => {
  const leader = await cluster.leader();
  const pods = await cluster.pods();
  const nodeOf = (name: string): string => pods.find(({ metadata }) => metadata.name === name)?.spec.nodeName ?? '';
  const follower = pods.map(({ metadata }) => metadata.name).find((name) => nodeOf(name) !== nodeOf(leader)) ?? '';
  const client = await ClientPod.start(cluster.namespace);
  const writer = await Writer.start(client, cluster.address, '/drain');
  const drained = [nodeOf(leader), nodeOf(follower)];
  try {
    const uid = (await cluster.pod(leader)).metadata.uid;
    const pauseMs = await writer.measurePause(async () => {
      await drain(nodeOf(leader), podLabels, 120);
      const pod = await get(cluster.namespace, 'pod', leader);
      assert.notEqual(pod?.metadata.uid, uid, `${leader} was evicted`);
      // The volume of the evicted member is on the drained node, so it stays absent, and no other member may be evicted.
      await assert.rejects(drain(nodeOf(follower), podLabels, 5), /disruption budget/);
    });
    assert.equal((await cluster.condition('Available'))?.status, 'True');
    await cluster.waitForCondition('MembersHealthy', { status: 'False', reason: 'Unschedulable' }, 30_000);
    await uncordon(drained);
    await cluster.waitUntilReady();
    const written = await writer.stopAndVerify();
    process.stdout.write(
      `drain: writes paused for at most ${pauseMs} ms; none of ${written} acknowledged writes is lost\n`,
    );
  } finally {
    await uncordon(drained);
  }
});

test('the status names a kubelet that rejects every pod of a member, and stays as it is', async () => {
  const { nodeName = '' } = (await cluster.pod('zoo-1')).spec;
  const podUids = new Set<string | undefined>();
  const waitForPods = (count: number): Promise<boolean> =>
    waitFor(
      `the StatefulSet has created ${count} pods`,
      async () => podUids.add((await get(cluster.namespace, 'pod', 'zoo-1'))?.metadata.uid).size > count,
      { timeoutMs: 120_000, explain: () => cluster.describe() },
    );
  // A member requests 256 MiB, and the other pods less than this.
  await withFullNode(nodeName, 200 * 2 ** 20, async () => {
    await cluster.waitForCondition('MembersHealthy', { reason: 'PodRejected', message: /OutOfmemory.*cordon/ });
    await waitForPods(3);
    const { length } = await listEvents(cluster.namespace);
    const { message, conditions } = await cluster.status();
    await waitForPods(20);
    const status = await cluster.status();
    assert.deepEqual([status.message, status.conditions], [message, conditions]);
    assert.equal((await listEvents(cluster.namespace)).length, length);
  });
  await cluster.waitUntilReady();
});

test("another member takes over when the leader's node stops, also with a new address and without DNS", async () => {
  const leader = await cluster.leader();
  // The follower with the highest id usually wins the election.
  const restarted = leader === 'zoo-2' ? 'zoo-1' : 'zoo-2';
  await kubectl(['-n', cluster.namespace, 'delete', 'pod', restarted]);
  await waitFor(
    `${restarted} is ready again`,
    async () => (await cluster.pod(restarted)).status.containerStatuses?.[0]?.ready === true,
    { timeoutMs: 120_000, intervalMs: 300 },
  );
  const { nodeName = '' } = (await cluster.pod(leader)).spec;
  try {
    await scaleDns(0);
    await verifyFailover('node stopped', cluster, () => stopNode(nodeName));
  } finally {
    await startNode(nodeName);
    await scaleDns(2);
  }
  await cluster.waitUntilReady(300_000);
});

test('a member whose node is deleted is rebuilt on another node, and clients keep writing', async () => {
  const leader = await cluster.leader();
  const pods = await cluster.pods();
  const leaderNode = pods.find(({ metadata }) => metadata.name === leader)?.spec.nodeName;
  const member = pods.find(({ spec }) => spec.nodeName !== leaderNode);
  assert.ok(member);
  const { name } = member.metadata;
  const { nodeName = '' } = member.spec;
  const claimUid = async (): Promise<string | undefined> => (await cluster.claims()).get(`data-${name}`);
  const uidBefore = await claimUid();
  const client = await ClientPod.start(cluster.namespace, { name: 'writer-node-deleted', notOn: nodeName });
  const writer = await Writer.start(client, cluster.address, '/node-deleted');
  const pauseMs = await writer.measurePause(() =>
    withoutNode(nodeName, async () => {
      await waitFor(`${name} has a new volume`, async () => ![uidBefore, undefined].includes(await claimUid()), {
        timeoutMs: 90_000,
        intervalMs: 300,
        explain: () => cluster.describe(),
      });
      await cluster.waitUntilReady();
      assert.notEqual((await cluster.pod(name)).spec.nodeName, nodeName);
    }),
  );
  const written = await writer.stopAndVerify({ mayExpire: true });
  process.stdout.write(
    `node deleted: writes paused for at most ${pauseMs} ms; none of ${written} acknowledged writes is lost\n`,
  );
  assert.ok(pauseMs <= PAUSE_MAX_MS);
  assert.match(
    await eventMessages(cluster.namespace, 'RebuildingMember'),
    new RegExp(
      `Rebuilding ${name} from the other members.*: its volume data-${name} is on a node that no longer exists`,
    ),
  );
});
