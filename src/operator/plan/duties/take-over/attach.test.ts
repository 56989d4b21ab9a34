import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { isFormerCondition } from '../../../../api/former-names.ts';
import { FakeTakeOver } from '../../testing/fake-take-over.ts';

function attached(): FakeTakeOver {
  const world = new FakeTakeOver('servers', 'Attach');
  world.runUntil(() => world.stage === 'Attached');
  return world;
}

function assertAttached({ cluster, configuration, stage }: FakeTakeOver): void {
  const { status, reason } = cluster.condition('Ready');
  assert.deepEqual([status, reason, cluster.status.phase, stage], ['True', 'Attached', 'Attached', 'Attached']);
  assert.equal(configuration.version, '1', 'the source is not reconfigured');
}

describe('an attached observer', () => {
  it('gets a larger volume without a restart', () => {
    const world = attached();
    world.cluster.editStorage({ size: '20Gi' });
    world.run(3);
    assert.equal(world.cluster.claims.get('data-test-10')?.status?.capacity?.storage, '20Gi');
    assert.equal(world.cluster.status.volumeSize, '20Gi');
    assert.deepEqual(world.restarted, []);
    assertAttached(world);
  });

  it('is rebuilt on a new volume when its own is lost', () => {
    const world = attached();
    const lost = world.cluster.claims.get('data-test-11')?.metadata.uid;
    world.loseVolume('test-11');
    world.run(1);
    assert.equal(world.cluster.condition('Ready').reason, 'RebuildingMember');
    world.run(10);
    assert.notEqual(world.cluster.claims.get('data-test-11')?.metadata.uid, lost);
    assert.deepEqual(world.restarted, ['test-11']);
    assertAttached(world);
  });

  it('is rebuilt although the operator crashes between any two writes', () => {
    const world = attached();
    const lost = world.cluster.claims.get('data-test-11')?.metadata.uid;
    world.loseVolume('test-11');
    world.runUntil(() => {
      world.crashRepeatedly();
      return (world.cluster.claims.get('data-test-11')?.metadata.uid ?? lost) !== lost;
    });
    world.run(3);
    assertAttached(world);
  });

  it('keeps its claim while the source has no quorum', () => {
    const world = attached();
    world.crashes = ({ metadata }) => ['zk-0', 'zk-1'].includes(metadata.name);
    world.loseVolume('test-11');
    world.run(5);
    assert.equal(world.cluster.condition('MembersHealthy').reason, 'RebuildBlocked');
    assert.equal(world.cluster.claims.get('data-test-11')?.metadata.deletionTimestamp, undefined);
    world.crashes = () => false;
    world.run(10);
    assertAttached(world);
  });

  it('is restarted for a new manifest, one at a time', () => {
    const world = attached();
    world.cluster.edit({ image: 'good:2' });
    world.run(1);
    assert.equal(world.cluster.condition('Updated').reason, 'Updating');
    assert.equal(world.cluster.status.phase, 'TakingOver');
    world.runUntil(() => {
      assert.ok((world.cluster.status.readyReplicas ?? 0) >= 2, 'two of three serve');
      return world.cluster.condition('Ready').status === 'True';
    });
    assert.deepEqual(world.restarted, ['test-12', 'test-11', 'test-10']);
    assertAttached(world);
  });

  it('has the conditions of its members, and no configuration in the status', () => {
    const { status } = attached().cluster;
    const unknown = status.conditions
      ?.filter((one) => one.status !== (isFormerCondition(one) ? 'False' : 'True'))
      .map((one) => `${one.type}=${one.status}`);
    assert.deepEqual(unknown, ['Bootstrapped=Unknown', 'AtDesiredScale=Unknown', 'TlsHealthy=Unknown']);
    assert.deepEqual([status.readiness, status.leader], ['3/3', 'zk-1.zk-headless:2181']);
    assert.deepEqual(status.members?.map(({ role, voting }) => [role, voting])[0], ['observer', false]);
    // With foreign servers in it, the admission policy would reject a foreground deletion.
    assert.equal(status.membership, undefined);
  });
});
