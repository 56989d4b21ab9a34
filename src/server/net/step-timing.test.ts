import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MemberInput } from '../pipeline/types.ts';
import { StepTiming } from './step-timing.ts';

const PERSISTED: MemberInput = { type: 'persisted', ticket: 1 };
const frameOf = (client: number) => ({ type: 'clientFrame', client }) as MemberInput;

function calmTiming(): StepTiming {
  const timing = new StepTiming();
  for (let step = 0; step < 16; step++) timing.stepped(1, 0);
  return timing;
}

test('a member steps at once only after many steps with few inputs', () => {
  assert.equal(new StepTiming().mayStepAtOnce(PERSISTED, 1), false);
  const timing = calmTiming();
  assert.equal(timing.mayStepAtOnce(PERSISTED, 1), true);
  timing.stepped(3, 1);
  timing.stepped(1, 1);
  assert.equal(timing.mayStepAtOnce(PERSISTED, 1), false);
});

test('after a pause, and for a tick, all sockets are read first', () => {
  assert.equal(calmTiming().mayStepAtOnce(PERSISTED, 1_000), false);
  assert.equal(calmTiming().mayStepAtOnce({ type: 'tick' }, 1), false);
});

test('the requests of different clients wait for each other', () => {
  const timing = calmTiming();
  const decisions = [1, 1, 2, 1, 1].map((client) => timing.mayStepAtOnce(frameOf(client), 1));
  assert.deepEqual(decisions, [false, true, false, false, true]);
});
