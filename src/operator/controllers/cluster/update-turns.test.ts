import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readyCluster } from '../../plan/testing/fake-cluster.ts';
import { UpdateTurns } from './update-turns.ts';

function statusAfter(seconds: number, image: string) {
  const cluster = readyCluster();
  cluster.edit({ image });
  cluster.run(seconds);
  return cluster.status;
}

const updating = statusAfter(2, 'zabkeeper:new');

test('others wait until an update ends, is blocked, or is no longer seen', () => {
  const turns = new UpdateTurns(2);
  const waiting = (nowMs: number) => ['a', 'b', 'c'].filter((uid) => turns.areTaken(uid, nowMs));
  turns.note('a', updating, 0);
  assert.deepEqual(waiting(0), []);
  for (const end of [statusAfter(30, 'zabkeeper:new'), statusAfter(30, 'missing:new'), undefined]) {
    turns.note('b', updating, 0);
    assert.deepEqual(waiting(0), ['c']);
    turns.note('b', end, 0);
    assert.deepEqual(waiting(0), []);
  }
  turns.note('b', updating, 30_000);
  assert.deepEqual([waiting(60_000), waiting(61_000)], [['c'], []]);
});

test('an update that restarts no further member for a quarter of an hour gives its turn back', () => {
  const turns = new UpdateTurns(1);
  const isTakenAfter = (minutes: number, updatedReplicas: number): boolean => {
    turns.note('a', { ...updating, updatedReplicas }, minutes * 60_000);
    return turns.areTaken('b', minutes * 60_000);
  };
  assert.deepEqual(
    [isTakenAfter(0, 1), isTakenAfter(10, 2), isTakenAfter(24, 2), isTakenAfter(25, 2)],
    [true, true, true, false],
  );
});
