import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Pod } from '../../../resources/kubernetes.ts';
import { revisionOf } from '../../../resources/take-over/interim-sets.ts';
import { FakeTakeOver } from '../../testing/fake-take-over.ts';
import { SOURCE_PODS } from '../../testing/sources.ts';
import { assertHolds, assertOriginal, complete, revert, NEW_PODS } from '../../testing/take-over-checks.ts';

/** As Velero does: the objects have no owners, and the resource has another UID. */
function restoreWithoutStatus({ cluster }: FakeTakeOver): void {
  const { spec } = cluster.resource;
  cluster.orphanObjects();
  cluster.create(spec);
}

for (const situation of ['statefulSet', 'servers'] as const) {
  describe(`the take-over of ${situation}`, () => {
    /** A new take-over after each number of reconciles, up to this stage. */
    function* everyMoment(lastStage: string): Generator<FakeTakeOver> {
      for (let rounds = 0; ; rounds++) {
        const world = new FakeTakeOver(situation, 'Complete');
        world.run(rounds);
        if (world.stage === lastStage) return;
        assert.ok(rounds < 200, world.cluster.status.message ?? '');
        yield world;
      }
    }

    it('completes and reverts although the operator crashes between any two writes', () => {
      const world = new FakeTakeOver(situation, 'Trial');
      for (const [goal, stage] of [
        ['Trial', 'Trial'],
        ['Revert', 'Reverted'],
      ] as const) {
        world.setGoal(goal);
        world.runUntil(() => {
          world.crashRepeatedly();
          return world.stage === stage;
        });
      }
      assertOriginal(world);
      world.setGoal('Complete');
      complete(world, () => world.crashRepeatedly());
    });

    it('can be paused and reverted at every moment before the last step', () => {
      for (const world of everyMoment('Moving')) {
        world.cluster.edit({ paused: true });
        assert.equal(world.reconcile(), 1, 'only the status is written');
        world.cluster.edit({ paused: false });
        revert(world);
      }
    });

    it('survives the failure of one or two old servers at every moment', () => {
      let count = 0;
      for (const world of everyMoment('Retiring')) {
        const failed = new Set(SOURCE_PODS.slice(0, 1 + (count++ % 2)));
        world.crashes = ({ metadata }) => failed.has(metadata.name);
        world.tick();
        world.run(4);
        world.crashes = () => false;
        world.tick();
        complete(world);
      }
    });

    it('is completed although an old server is lost while an update is due', () => {
      const world = new FakeTakeOver(situation, 'Complete');
      world.runUntil(() => world.isFinal && world.voters.length > 3);
      world.cluster.operatorImage = 'zabkeeper:next';
      world.crashes = ({ metadata }) => metadata.name === 'zk-0';
      world.tick();
      complete(world);
    });

    it('is not reported as reverted by a copy of the resource that lacks its status', () => {
      const world = new FakeTakeOver(situation, 'Trial');
      const { cluster } = world;
      world.runUntil(() => world.stage === 'Trial');
      restoreWithoutStatus(world);
      const remedy =
        situation === 'servers'
          ? /remove spec.bootstrap/
          : /install the original StatefulSet again. If .* OnDelete, .*delete its pods/;
      assertHolds(world, 'TakeOverStalled', remedy);
      world.setGoal('Revert');
      assertHolds(world, 'TakeOverStalled', remedy);
      cluster.delete();
      world.runUntil(() => cluster.isGone);
    });

    it('is not taken for unrecorded across reverts, lost status writes and a new resource', () => {
      const world = new FakeTakeOver(situation, 'Trial');
      const { cluster } = world;
      const { spec } = cluster.resource;
      const reach = (stage: string): void =>
        world.runUntil(() => {
          world.reconcile(1);
          assert.notEqual(cluster.status.conditions?.[0]?.reason, 'TakeOverStalled', cluster.status.message ?? '');
          return world.stage === stage;
        });
      reach('Trial');
      for (const [goal, stage] of [
        ['Revert', 'Reverted'],
        ['Trial', 'Trial'],
        ['Revert', 'Reverted'],
      ] as const) {
        world.setGoal(goal);
        reach(stage);
      }
      cluster.delete();
      world.runUntil(() => cluster.isGone);
      cluster.create(spec);
      reach('Trial');
    });

    it('names the remedy for a copy of the resource after the take-over', () => {
      const world = new FakeTakeOver(situation, 'Complete');
      complete(world);
      restoreWithoutStatus(world);
      assertHolds(world, 'TakeOverStalled', /was complete, remove spec.bootstrap/);
    });

    it('is reverted when its manifest is deleted', () => {
      const world = new FakeTakeOver(situation, 'Trial');
      world.runUntil(() => world.stage === 'Trial');
      world.cluster.delete();
      world.runUntil(() => world.cluster.isGone);
      assertOriginal(world);
      assert.deepEqual(world.list('PersistentVolumeClaim', 'data-test'), []);
    });

    it('ends with a recovery if the quorum is lost while the old servers leave', () => {
      const world = new FakeTakeOver(situation, 'Complete');
      const { cluster } = world;
      world.runUntil(() => world.voters.length === 6);
      world.runUntil(() => world.voters.length === 4);
      for (const pod of ['test-10', 'test-11']) world.loseVolume(pod);
      world.run(15);
      assert.match(cluster.status.message ?? '', /kubectl zab recover/);
      const recover = (foreignServersAreOff: boolean): void => {
        const confirm = cluster.status.confirmationToken ?? '';
        cluster.edit({ recover: { survivor: 'test-12', zxid: '0x1', confirm, foreignServersAreOff } });
        world.run(1);
      };
      recover(false);
      assert.match(cluster.status.recovery?.message ?? '', /Stop these servers for good/);
      assert.equal(world.stage, 'Moving');
      world.run(1);
      recover(true);
      assert.deepEqual([cluster.status.recovery?.phase, cluster.status.bootstrap?.origin], ['Stopping', 'TakenOver']);
    });

    it('stops at a member that cannot read the data, and can be reverted', () => {
      const world = new FakeTakeOver(situation, 'Complete');
      world.crashes = (pod) => revisionOf(pod) !== undefined || NEW_PODS.includes(pod.metadata.name);
      assertHolds(world, 'TakeOverStalled', /has a damaged record|CrashLoopBackOff/);
      assert.equal(world.leader, 'zk-1');
      revert(world);
    });

    it('offers to rebuild only a replaced pod, whose server reads the annotation', () => {
      const world = new FakeTakeOver(situation, 'Complete');
      world.crashes = (pod) => revisionOf(pod) !== undefined || NEW_PODS.includes(pod.metadata.name);
      assertHolds(world, 'TakeOverStalled', /has a damaged record|CrashLoopBackOff/);
      const offered = /run: kubectl annotate pod (\S+) zabkeeper.dev\/rebuild=true$/.exec(
        world.cluster.condition('Ready').message,
      )?.[1];
      const replaced = world.list<Pod>('Pod').find((pod) => revisionOf(pod) !== undefined);
      assert.equal(offered, replaced?.metadata.name, world.cluster.condition('Ready').message);
      assert.equal(
        JSON.stringify(replaced ?? {}).includes("annotations['zabkeeper.dev/rebuild']"),
        offered !== undefined,
      );
    });

    it('creates no member with an id below those of the source', () => {
      const world = new FakeTakeOver(situation, 'Trial');
      world.cluster.edit({ serverIdOffset: 0 });
      if (situation === 'statefulSet') world.runUntil(() => world.stage === 'Trial');
      world.setGoal('Complete');
      assertHolds(world, 'ManifestUnlikeSource', /serverIdOffset to 10/);
      assert.equal(world.set('test'), undefined);
      world.cluster.edit({ serverIdOffset: 10 });
      complete(world);
    });

    it('stops when the source is replaced by another ensemble', () => {
      const world = new FakeTakeOver(situation, 'Complete');
      world.run(3);
      world.answers = () => ({ zxid: 5 });
      assertHolds(world, 'SourceInconsistent', /its data was replaced/);
    });
  });
}
