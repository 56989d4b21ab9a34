import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeTakeOver } from '../../testing/fake-take-over.ts';

for (const [goal, stage] of [
  ['Trial', 'Trial'],
  ['Revert', 'Reverted'],
] as const) {
  test(`while the operator cannot log in, the way to the goal ${goal} pauses and says why`, () => {
    const takeOver = new FakeTakeOver('statefulSet', 'Trial');
    takeOver.runUntil(() => takeOver.restarted.length === 2);
    takeOver.tick();
    takeOver.setGoal(goal);
    takeOver.storeProblem = 'The KDC is down';
    takeOver.run(20);
    assert.match(takeOver.cluster.status.message ?? '', /The KDC is down/);
    assert.equal(takeOver.restarted.length, 2);
    takeOver.storeProblem = undefined;
    takeOver.runUntil(() => takeOver.stage === stage);
  });
}

test('a ready pod that rejects the login is named, and no other is restarted', () => {
  const takeOver = new FakeTakeOver('statefulSet', 'Trial');
  takeOver.runUntil(() => takeOver.restarted.length === 1);
  takeOver.answers = (pod) => (pod === 'zk-1' ? { configuration: undefined, isLoginRejected: true } : {});
  takeOver.run(20);
  assert.match(takeOver.cluster.status.message ?? '', /zk-1 does not accept the SASL login/);
  assert.equal(takeOver.restarted.length, 1);
});
