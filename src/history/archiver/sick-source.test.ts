import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { AdminClient } from '../../client/admin-client.ts';
import { MemberStream } from './member-stream.ts';

const HEALTHY = { serving: true };
const SICK = { serving: true, sickness: { cause: 'slowReplies' } };

/** Two decisions in a row about the first of two members, after one answer of it. */
async function decisionsAfter(t: TestContext, answerMs: number, statuses: object[]): Promise<boolean[]> {
  const { signal } = t;
  let nowMs = 0;
  t.mock.method(performance, 'now', () => nowMs);
  t.mock.method(AdminClient.prototype, 'status', () => Promise.resolve(statuses.shift()));
  t.mock.method(AdminClient.prototype, 'changes', () => {
    nowMs += answerMs;
    return Promise.resolve({ type: 'ahead' });
  });
  const members = new MemberStream({ servers: 'first:1,second:1', auth: undefined, timeoutMs: 10_000 });
  await members.ask(0, { timeline: undefined, after: undefined }, signal);
  return [await members.shouldLeave(0, signal), await members.shouldLeave(0, signal)];
}

test('the archiver leaves a sick member once for each late answer', async (t) => {
  assert.deepEqual(await decisionsAfter(t, 500, [SICK, HEALTHY, SICK, HEALTHY]), [true, false]);
});

for (const [why, answerMs, statuses] of [
  ['answers in time', 10, [SICK, HEALTHY]],
  ['is late but healthy', 500, [HEALTHY, HEALTHY]],
  ['is sick while no other member serves', 500, [SICK, { serving: false }]],
] as const) {
  test(`the archiver stays with a member that ${why}`, async (t) => {
    assert.deepEqual(await decisionsAfter(t, answerMs, [...statuses]), [false, false]);
  });
}
