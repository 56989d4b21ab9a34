import assert from 'node:assert/strict';
import { test } from 'node:test';
import { clientAuthentication } from '../../../api/listeners.ts';
import { FakeCluster, readyCluster } from '../testing/fake-cluster.ts';
import { FakeTakeOver } from '../testing/fake-take-over.ts';

const MISSING_PART = 'RULE:[1:$2]';

function setRules(cluster: FakeCluster, ...authToLocal: string[]): void {
  const kerberos = { secret: { name: 'keys' }, authToLocal };
  cluster.edit({ clientAuthentication: clientAuthentication.parse({ kerberos }) });
  const clientSecrets = { hasUsers: false, hasCa: false, hasKeytab: true };
  cluster.overrideObserved((observed) => ({ ...observed, clientSecrets }));
}

for (const [rule, problem] of [
  [MISSING_PART, "has the format '$2'"],
  [String.raw`RULE:[1:$1](\Qa.b\E)`, 'has the pattern'],
  ['RULE:[1:$1]s/[/x/', "has the pattern '['"],
] as const) {
  test(`the rule ${rule} reaches no pod template, and the update continues once it is corrected`, () => {
    const cluster = readyCluster();
    const before = cluster.objects.get('StatefulSet/test');
    setRules(cluster, 'DEFAULT', rule);
    cluster.run();
    assert.deepEqual(cluster.restarted, []);
    assert.deepEqual(cluster.objects.get('StatefulSet/test'), before);
    const { status, reason, message } = cluster.condition('Accepted');
    assert.deepEqual([cluster.status.phase, status, reason], ['Blocked', 'False', 'AuthToLocalInvalid']);
    assert.ok(message.startsWith(`spec.clientAuthentication.kerberos.authToLocal[1] ${problem}`), message);
    setRules(cluster, 'DEFAULT', String.raw`RULE:[1:$1](a\.b)`);
    cluster.run();
    assert.deepEqual([cluster.status.phase, cluster.restarted.length], ['Ready', 3]);
  });
}

test('a new cluster with an invalid rule gets no objects', () => {
  const cluster = new FakeCluster();
  setRules(cluster, MISSING_PART);
  cluster.run();
  assert.deepEqual([cluster.condition('Accepted').reason, [...cluster.objects.keys()]], ['AuthToLocalInvalid', []]);
});

test('an invalid rule still lets the status report a member that fails', () => {
  const cluster = readyCluster();
  setRules(cluster, MISSING_PART);
  cluster.run(3);
  cluster.hang('test-1');
  cluster.run(5);
  assert.equal(cluster.condition('MembersHealthy').reason, 'MembersNotReady');
});

test('with an invalid rule, a cluster hibernates and can be deleted, but does not wake up', () => {
  const cluster = readyCluster();
  setRules(cluster, MISSING_PART);
  cluster.edit({ hibernated: true });
  cluster.run();
  assert.equal(cluster.status.phase, 'Hibernated');
  cluster.edit({ hibernated: false });
  cluster.run();
  assert.deepEqual([cluster.condition('Accepted').reason, cluster.pods.size], ['AuthToLocalInvalid', 0]);
  cluster.delete();
  cluster.run();
  assert.ok(cluster.isGone);
});

for (const situation of ['statefulSet', 'servers'] as const) {
  test(`an invalid rule stops a take-over of ${situation}, but not its way back`, () => {
    const world = new FakeTakeOver(situation, 'Trial');
    world.runUntil(() => world.cluster.status.conditions?.some(({ reason }) => reason === 'OnTrial') === true);
    setRules(world.cluster, MISSING_PART);
    world.run(5);
    assert.equal(world.cluster.condition('Accepted').reason, 'AuthToLocalInvalid');
    world.setGoal('Revert');
    world.runUntil(() => world.stage === 'Reverted');
  });
}
