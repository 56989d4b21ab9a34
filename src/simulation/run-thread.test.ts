import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RunThread } from './run-thread.ts';

test('a run in an endless loop fails, and names the command that repeats it', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const thread = new RunThread(new URL('data:text/javascript,for(;;);'));
  t.after(() => thread.close());
  const run = thread.run(7);
  t.mock.timers.runAll();
  await assert.rejects(run, /does not end.*make sim SEED=7$/);
});

test('a run in which the simulator throws names that command too', async (t) => {
  const thread = new RunThread(new URL('data:text/javascript,throw new Error("a checker is broken")'));
  t.after(() => thread.close());
  await assert.rejects(thread.run(8), /a checker is broken.*make sim SEED=8$/);
});
