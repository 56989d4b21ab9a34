import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeCluster } from '../testing/fake-cluster.ts';
import { FakeTakeOver } from '../testing/fake-take-over.ts';
import { SOURCE_PODS } from '../testing/sources.ts';
import { stageOf, type Stage } from './stage.ts';

/** The stages that a cluster passes through in this many rounds. */
function stagesOf(cluster: FakeCluster, rounds: number, runRound: () => unknown): Stage[] {
  const stages: Stage[] = [];
  for (let round = 0; round < rounds; round++) {
    const stage = stageOf(cluster.resource);
    if (stage !== stages.at(-1)) stages.push(stage);
    runRound();
  }
  return stages;
}

test('a new ensemble is formed, and then runs', () => {
  const cluster = new FakeCluster();
  assert.deepEqual(
    stagesOf(cluster, 12, () => cluster.run(1)),
    ['New', 'Forming', 'Running'],
  );
});

for (const [situation, joining] of [
  ['statefulSet', 'Replacing'],
  ['servers', 'Joining'],
] as const) {
  test(`the take-over of ${situation} ends in the same stage`, () => {
    const world = new FakeTakeOver(situation, 'Complete');
    world.crashes = ({ metadata }) => world.stage === 'Retiring' && SOURCE_PODS.includes(metadata.name);
    assert.deepEqual(
      stagesOf(world.cluster, 100, () => world.run(1)),
      ['Assessing', joining, 'Moving', 'Retiring', 'Running'],
    );
  });
}

test('an attached cluster stays in its stage until it is reverted', () => {
  const world = new FakeTakeOver('servers', 'Attach');
  assert.deepEqual(
    stagesOf(world.cluster, 15, () => world.run(1)),
    ['Assessing', 'Attached'],
  );
  world.setGoal('Revert');
  assert.deepEqual(
    stagesOf(world.cluster, 15, () => world.run(1)),
    ['Reverting', 'Reverted'],
  );
});

test('a status that was copied from another resource does not count', () => {
  const world = new FakeTakeOver('servers', 'Trial');
  world.run(5);
  const { resource } = world.cluster;
  assert.equal(stageOf({ ...resource, metadata: { ...resource.metadata, uid: 'another' } }), 'Assessing');
});
