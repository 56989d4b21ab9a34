import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { waitFor } from '../support/wait-for.ts';
import { drain, startNode, stopNode, uncordon } from './support/alone/nodes.ts';
import { ProductionCluster } from './support/alone/production-cluster.ts';
import { archivedNow } from './support/archived-cluster.ts';
import type { ClusterStatus } from './support/cluster.ts';
import { eventMessages } from './support/events.ts';
import { docker } from './support/faults.ts';
import { runCommands } from './support/guide.ts';
import { apply, kubectl } from './support/kubectl.ts';

// Where a replacement meets other operations, with the manifest for production.

const cluster = new ProductionCluster('e2e-stand-ins');
const { namespace } = cluster;
const MEMBERS = { 'app.kubernetes.io/instance': 'example', 'app.kubernetes.io/component': 'server' };

before(() => cluster.start());
after(() => cluster.remove());

const nodeOf = async (name: string) => (await cluster.pod(name)).spec.nodeName ?? '';
const podUids = async () => (await cluster.pods()).map(({ metadata }) => metadata.uid);
const isReadyWith = (voters: number[]) => (status: ClusterStatus) =>
  status.phase === 'Ready' && status.membership?.voters.join() === voters.join();
const isAsBefore = (status: ClusterStatus) => isReadyWith([1, 2, 3])(status) && status.members?.length === 3;
const restore = () => runCommands(namespace, 'kubectl zab restore example --to latest --yes', 600_000);

test('an operator that cannot reach the members reports Unknown, and restarts none', async () => {
  const nft = (rules: string) => Promise.all(cluster.workers.map((node) => docker('exec', node, 'nft', rules)));
  const uids = await podUids();
  await cluster.whileWriting('/unreachable', async (writer) => {
    await nft(
      'add table inet e2e; add chain inet e2e cut { type filter hook forward priority -10; }; add rule inet e2e cut tcp dport 8080 drop',
    );
    try {
      await cluster.waitForCondition('Available', { status: 'Unknown', reason: 'MembersUnreachable' });
      await apply(cluster.manifest({ podLabels: { changed: 'yes' } }));
      await cluster.waitForStatus('the phase is Unknown', ({ phase }) => phase === 'Unknown');
      await writer.waitForWrites(300);
      assert.deepEqual(await podUids(), uids);
      await apply(cluster.manifest());
    } finally {
      await nft('delete table inet e2e');
    }
    await cluster.waitUntilReady();
  });
});

test('after a long drain of one of three nodes, a rolling restart keeps three voters and the quorum', async () => {
  const node = await nodeOf('example-2');
  await cluster.whileWriting('/drain', async () => {
    await drain(node, MEMBERS, 90);
    await cluster.waitForCondition('MembersHealthy', { message: /example-3 \(no node/ });
    await uncordon([node]);
    await cluster.waitUntilReady(300_000);
    const uids = await podUids();
    await kubectl(['-n', namespace, 'annotate', 'cc', cluster.name, 'zabkeeper.dev/restarted-at=now']);
    await waitFor('all pods are new', async () => !(await podUids()).some((uid) => uids.includes(uid)), {
      timeoutMs: 300_000,
      intervalMs: 1000,
      explain: () => cluster.describe(),
    });
    await cluster.waitForStatus('the first three members vote', isAsBefore);
  });
  assert.doesNotMatch(await eventMessages(namespace, 'MemberLeaving'), /2 voters remain/);
  assert.doesNotMatch(await eventMessages(namespace, 'MemberRestarting'), /no quorum/);
});

test('with a pod on a dead node, a restore is rejected before any member stops, and a new resource knows the stand-in', async () => {
  const node = await nodeOf('example-0');
  await uncordon([cluster.controlPlane]);
  await cluster.whileWriting('/dead', async () => {
    await stopNode(node);
    try {
      // Kubernetes would evict the pods itself, after five minutes.
      await kubectl(['cordon', node]);
      await kubectl(['-n', namespace, 'delete', 'pods', `--field-selector=spec.nodeName=${node}`, '--wait=false']);
      await cluster.waitForStatus('the stand-in votes', isReadyWith([2, 3, 4]));
      const uids = await podUids();
      await assert.rejects(restore(), /example-0 .*kubectl .*delete node/);
      assert.deepEqual(await podUids(), uids);

      await kubectl(['-n', namespace, 'delete', 'cc', cluster.name]);
      await apply(cluster.manifest());
      await cluster.waitForStatus('the stand-in votes again', isReadyWith([2, 3, 4]));
      assert.equal((await cluster.status()).replacements?.[0]?.member, 'example-0');
    } finally {
      await startNode(node);
    }
  });
});

test('a restore keeps the stand-in as a voter, and the member that was set aside returns afterwards', async () => {
  await waitFor('example-0 waits for its cordoned node', async () => (await nodeOf('example-0')) === '', {
    timeoutMs: 180_000,
    intervalMs: 1000,
  });
  await archivedNow(cluster);
  await restore();
  await cluster.waitForStatus('the stand-in votes', isReadyWith([2, 3, 4]));
  await cluster.whileWriting('/restored', async () => {
    await uncordon(cluster.workers);
    await cluster.waitForStatus('example-0 has its place back', isAsBefore);
  });
});

test('with one spare node, a voter and a member that is set aside both get the new volumes that were requested', async () => {
  const [node, claims] = [await nodeOf('example-1'), await cluster.claims()];
  const request = (name: string) =>
    kubectl([
      '-n',
      namespace,
      'annotate',
      'cc',
      cluster.name,
      `replace.zabkeeper.dev/${name}=${claims.get(`data-${name}`)}`,
    ]);
  await uncordon([cluster.controlPlane]);
  await cluster.whileWriting('/two-requests', async () => {
    await drain(node, MEMBERS, 90);
    await cluster.waitForStatus('the stand-in votes', isReadyWith([1, 3, 4]));
    await request('example-2');
    await cluster.waitForCondition('MembersHealthy', { message: /example-4 \(no node/ });
    await request('example-1');
    const isNew = async (name: string) => (await cluster.claims()).get(name) !== claims.get(name);
    const slowly = { timeoutMs: 300_000, intervalMs: 1000, explain: () => cluster.describe() };
    await waitFor('example-1 has given up its volume', () => isNew('data-example-1'), slowly);
    await uncordon([node]);
    await waitFor('example-2 has given up its volume', () => isNew('data-example-2'), slowly);
    await cluster.waitUntilReady(300_000);
  });
});
