import assert from 'node:assert/strict';
import { test } from 'node:test';
import { absentForeignVoters } from '../state/foreign-servers.ts';
import { readyCluster, type FakeCluster } from '../testing/fake-cluster.ts';

const SLOW_REPLIES = { sickness: { cause: 'slowReplies' } };
const SLOW_DISK = { sickness: { cause: 'slowDisk' }, state: 'looking', serving: false } as const;

function podUids({ pods }: FakeCluster): (string | undefined)[] {
  return [...pods.values()].map(({ metadata }) => metadata.uid);
}

/** The readiness probe has noticed the sickness. */
function failProbe(cluster: FakeCluster, podName: string): void {
  const conditions = [{ type: 'Ready', status: 'False', lastTransitionTime: cluster.now }] as const;
  cluster.overrideObserved((observed) => ({
    ...observed,
    pods: observed.pods.map((pod) =>
      pod.metadata.name === podName ? { ...pod, status: { ...pod.status, conditions } } : pod,
    ),
  }));
}

test('the status names a sick member before its readiness probe fails, and until it has recovered', () => {
  const cluster = readyCluster();
  cluster.reportChanges.set('test-1', SLOW_REPLIES);
  const [event, ...others] = cluster.run(5);
  assert.deepEqual([event?.type, event?.reason, others], ['Warning', 'MemberSick', []]);
  assert.match(event?.message ?? '', /^test-1 is sick: it replies late.*disconnected its clients.*CPU limit/);
  const { phase, readiness } = cluster.resource.status ?? {};
  assert.deepEqual([phase, readiness, cluster.condition('Available').status], ['Degraded', '2/3', 'True']);

  cluster.reportChanges.clear();
  cluster.run(5);
  assert.equal(cluster.condition('Ready').status, 'True');
});

test('a member that stays sick keeps its pod, and causes one Event', () => {
  for (const change of [SLOW_DISK, SLOW_REPLIES, { sickness: { cause: 'ofLaterRelease' } }]) {
    const cluster = readyCluster();
    const before = podUids(cluster);
    cluster.reportChanges.set('test-1', change);
    failProbe(cluster, 'test-1');
    const events = cluster.run(2);
    cluster.kubernetes.nowMs += 600_000;
    assert.deepEqual(
      [...events, ...cluster.run(2)].map(({ reason }) => reason),
      ['MemberSick'],
    );
    assert.deepEqual(podUids(cluster), before);
  }
});

test('an update restarts a sick member first, and no other member while that one is still sick', () => {
  const cluster = readyCluster();
  cluster.reportChanges.set('test-1', SLOW_REPLIES);
  cluster.edit({ image: 'zabkeeper:next' });
  cluster.run(15);
  assert.deepEqual(cluster.outdated.toSorted(), ['test-0', 'test-2']);
  assert.equal(cluster.condition('MembersHealthy').reason, 'MemberSick');

  cluster.reportChanges.clear();
  cluster.run();
  assert.deepEqual(cluster.outdated, []);
});

test('a voter of another cluster counts as absent while the leader reports it as sick', () => {
  const cluster = readyCluster();
  const foreignServers = [31, 32].map((id) => ({ id, role: 'participant' as const, address: '' }));
  const learners = [
    { id: 31, lag: 0, sick: true },
    { id: 32, lag: 0 },
  ] as const;
  cluster.reportChanges.set('test-0', { learners });
  const observed = cluster.observe();
  const membership = { version: '1', voters: [1, 2, 3], observers: [], foreignServers };
  assert.deepEqual(absentForeignVoters(membership, observed.reports.get('test-0'), observed), [foreignServers[0]]);
});

test('no voter is removed while one that remains is sick', () => {
  const cluster = readyCluster({ replicas: 5 });
  cluster.reportChanges.set('test-1', SLOW_REPLIES);
  cluster.edit({ replicas: 3 });
  cluster.run(10);
  assert.equal(cluster.voters.length, 5);

  cluster.reportChanges.clear();
  cluster.run();
  assert.equal(cluster.voters.length, 3);
});
