import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { CoordinationClusterStatus } from '../../../../api/cluster-status.ts';
import { DNS_CACHE_MS } from '../../../../client/take-over/source-ensemble.ts';
import type { SourceSet } from '../../../resources/take-over/source-objects.ts';
import { readyCluster } from '../../testing/fake-cluster.ts';
import { FakeTakeOver, TICK_MS } from '../../testing/fake-take-over.ts';
import { SOURCE_PODS } from '../../testing/sources.ts';

const MEMBER_PODS = ['test-10', 'test-11', 'test-12'];

function onTrial(): FakeTakeOver {
  const world = new FakeTakeOver('servers', 'Trial');
  world.runUntil(() => world.stage === 'Trial');
  return world;
}

function runUntilOnTrial(world: FakeTakeOver): void {
  world.run(2);
  world.runUntil(() => world.cluster.condition('Ready').reason === 'OnTrial');
}

/** Half of the voters are members, and all of those have an image that crashes. */
function withCrashingVoters(): FakeTakeOver {
  const world = new FakeTakeOver('servers', 'Complete');
  world.runUntil(() => world.voters.length === 6);
  world.crashes = ({ spec }) => JSON.stringify(spec ?? {}).includes('crashing:1');
  world.cluster.edit({ image: 'crashing:1' });
  world.run(1);
  for (const name of MEMBER_PODS) world.cluster.killPod(name);
  return world;
}

describe('the members of a take-over', () => {
  it('do not exist before the source is recorded', () => {
    const world = new FakeTakeOver('statefulSet', 'Trial');
    world.run(1);
    assert.deepEqual(world.cluster.status.members, []);
  });

  it('are restarted only while every old server serves', () => {
    const world = onTrial();
    world.crashes = ({ metadata }) => metadata.name === 'zk-0';
    world.tick();
    world.cluster.edit({ image: 'good:2' });
    world.run(10);
    assert.deepEqual(world.restarted, []);
    world.crashes = () => false;
    runUntilOnTrial(world);
    assert.deepEqual(world.restarted, ['test-12', 'test-11', 'test-10']);
  });

  it('are not restarted while the source is another ensemble', () => {
    const world = onTrial();
    world.answers = () => ({ zxid: 5 });
    world.cluster.edit({ image: 'good:2' });
    world.run(10);
    assert.equal(world.cluster.condition('Ready').reason, 'SourceInconsistent');
    assert.deepEqual(world.restarted, []);
  });

  it('are repaired by a corrected manifest', () => {
    const world = onTrial();
    world.crashes = ({ spec }) => JSON.stringify(spec ?? {}).includes('crashing:1');
    world.cluster.edit({ image: 'crashing:1' });
    world.run(15);
    assert.equal(world.cluster.condition('Ready').reason, 'TakeOverStalled');
    assert.deepEqual(world.restarted, ['test-12']);
    world.cluster.edit({ image: 'good:2' });
    runUntilOnTrial(world);
    assert.deepEqual(world.restarted, ['test-12', 'test-12', 'test-11', 'test-10']);
  });

  for (const isReverted of [false, true])
    it(`are repaired if they have cost the source its quorum${isReverted ? ', also on the way back' : ''}`, () => {
      const world = withCrashingVoters();
      if (isReverted) world.setGoal('Revert');
      world.run(15);
      assert.equal(world.leader, undefined);
      assert.match(world.cluster.status.message ?? '', /^test-10 does not serve: /);
      world.cluster.edit({ image: 'good:2' });
      if (isReverted) {
        assert.match(world.cluster.status.message ?? '', /set takeOver.goal to Trial until the members serve$/);
        world.setGoal('Trial');
      }
      world.runUntil(() => world.leader !== undefined);
    });

  it('are repaired by hand if the cluster was deleted without a quorum, and then leave the source', () => {
    const world = withCrashingVoters();
    world.cluster.delete();
    world.run(15);
    assert.match(world.cluster.status.message ?? '', /correct StatefulSet test itself, and delete the pods/);
    world.put(JSON.parse(JSON.stringify(world.set('test')).replaceAll('crashing:1', 'good:2')) as SourceSet);
    for (const name of MEMBER_PODS) world.cluster.killPod(name);
    world.runUntil(() => world.cluster.isGone);
    assert.deepEqual(world.voters, SOURCE_PODS);
    assert.notEqual(world.leader, undefined);
  });

  it('keep their volumes on the way back while the source has no leader, whose absent server is named', () => {
    const world = onTrial();
    world.setGoal('Revert');
    world.runUntil(() => world.set('test') === undefined);
    world.crashes = ({ metadata }) => ['zk-0', 'zk-1'].includes(metadata.name);
    world.tick();
    world.run(5);
    assert.match(world.cluster.status.message ?? '', /^zk-0\S* does not answer/);
    assert.ok(world.cluster.claims.has('data-test-10'));
  });

  it('are restarted with the leader last, after DNS caches have expired, and before any old server leaves', () => {
    const world = new FakeTakeOver('servers', 'Complete');
    world.runUntil(() => world.voters.length === 6);
    world.leader = 'test-12';
    world.cluster.edit({ image: 'good:2' });
    world.runUntil(() => world.restarted.length === 3);
    assert.deepEqual(world.restarted, ['test-11', 'test-10', 'test-12']);
    const startedAt = world.pod('test-10')?.metadata.creationTimestamp ?? '';
    const endedAtMs = world.cluster.kubernetes.nowMs - TICK_MS;
    assert.ok(endedAtMs - Date.parse(startedAt) >= DNS_CACHE_MS);
    assert.equal(world.voters.length, 6);
  });

  it('get larger volumes, and new ones for lost ones, during a trial', () => {
    const world = onTrial();
    world.cluster.editStorage({ size: '20Gi' });
    world.loseVolume('test-10');
    runUntilOnTrial(world);
    const sizes = ['test-10', 'test-11'].map(
      (pod) => world.cluster.claims.get(`data-${pod}`)?.status?.capacity?.storage,
    );
    assert.deepEqual(sizes, ['20Gi', '20Gi']);
    assert.deepEqual(world.restarted, ['test-10']);
  });

  it('accept the session passwords of Apache ZooKeeper until all of them have restarted', () => {
    const { takeOver } = onTrial().cluster.status;
    assert.ok(takeOver);
    const cluster = readyCluster();
    const record = { ...takeOver, id: cluster.resource.metadata.uid ?? '', stage: 'Securing' } as const;
    const status: CoordinationClusterStatus = { ...cluster.status, takeOver: record };
    cluster.resource = { ...cluster.resource, status };
    for (let second = 0; second < 100 && cluster.status.takeOver?.stage === 'Securing'; second++) cluster.run(1);
    assert.equal(cluster.status.takeOver?.stage, 'Completed');
    assert.equal(cluster.restarted.length, 3);
    assert.equal(cluster.condition('Ready').status, 'False');
    cluster.run(40);
    assert.equal(cluster.restarted.length, 6);
    assert.equal(cluster.condition('Ready').status, 'True');
  });
});
