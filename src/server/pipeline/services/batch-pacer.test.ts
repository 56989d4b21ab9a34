import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ReplyCode } from '../../../protocol/opcodes.ts';
import { Ensemble } from '../testing/ensemble.ts';
import { send } from '../testing/requests.ts';

/** A leader with this many proposals that its followers do not acknowledge. `write` returns the number of its log writes. */
function leaderWithOutstanding(count: number) {
  const ensemble = Ensemble.startServing(3);
  const { leader, followers } = ensemble;
  const client = ensemble.connectClient(leader);
  send.create(client, '/a');
  ensemble.run();
  for (const id of followers) ensemble.pause(id);
  const write = (writes: number, data = '') =>
    ensemble.countPersists(leader, () => {
      for (let i = 0; i < writes; i++) send.setData(client, '/a', data);
      ensemble.run();
    });
  assert.equal(write(count), 1);
  return { ensemble, leader, followers, client, write };
}

test('a write is proposed at once while few others are outstanding', () => {
  assert.equal(leaderWithOutstanding(7).write(1), 1);
});

test('behind many outstanding writes, the next ones gather until those are committed', () => {
  const { ensemble, leader, followers, client, write } = leaderWithOutstanding(8);
  assert.deepEqual([write(1), write(1), write(1)], [0, 0, 0]);
  for (const id of followers) ensemble.resume(id);
  assert.equal(
    ensemble.countPersists(leader, () => ensemble.run()),
    1,
  );
  assert.deepEqual(
    client.replies.map(({ error }) => error),
    Array(12).fill(ReplyCode.ok),
  );
});

test('they wait for a millisecond at most', () => {
  const { ensemble, leader, write } = leaderWithOutstanding(8);
  assert.equal(write(1), 0);
  assert.equal(
    ensemble.countPersists(leader, () => ensemble.advance(1)),
    1,
  );
});

test('a full batch does not wait', () => {
  const { write } = leaderWithOutstanding(8);
  assert.deepEqual([write(63), write(1), write(1, 'x'.repeat(70_000))], [0, 1, 1]);
});

test('a transfer of the leadership commits the writes that waited', () => {
  const { ensemble, leader, followers, client, write } = leaderWithOutstanding(8);
  write(1);
  ensemble.input(leader, { type: 'transferLeadership' });
  ensemble.run();
  for (const id of followers) ensemble.resume(id);
  ensemble.run();
  assert.equal(client.replies.length, 10);
});

test('a follower logs the proposals of one turn with one request', () => {
  const { ensemble, followers } = leaderWithOutstanding(8);
  const [follower = 0] = followers;
  ensemble.resume(follower);
  assert.equal(
    ensemble.countPersists(follower, () => ensemble.run()),
    1,
  );
});
