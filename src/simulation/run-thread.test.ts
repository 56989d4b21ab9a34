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
