import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { AdminClient } from '../../client/admin-client.ts';
import { until } from '../../common/testing/until.ts';
import { setUp } from '../testing/archived-server.ts';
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

test('the archiver continues with the next member when it should leave one', async (t) => {
  const world = await setUp(t);
  let isFirstSick = false;
  t.mock.method(MemberStream.prototype, 'shouldLeave', (member: number) =>
    Promise.resolve(isFirstSick && member === 0),
  );
  const ask = t.mock.method(MemberStream.prototype, 'ask');
  const lastAsked = (): number | undefined => ask.mock.calls.at(-1)?.arguments[0];
  const archiver = world.startArchiver({ servers: `${world.servers},${world.servers}` });
  await archiver.untilComplete();
  assert.equal(lastAsked(), 0);
  isFirstSick = true;
  await until('the archiver reads from the second member', () => lastAsked() === 1);
  await world.create('/later');
  await archiver.untilComplete();
  assert.deepEqual(await world.archivedNames(), ['later']);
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
