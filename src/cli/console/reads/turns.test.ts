import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Turns } from './turns.ts';

const queue = (...paths: string[]) => paths.map((path, index) => ({ path, isActive: index === 0 }));

test('a lock is held since the change that was observed, and since an unknown time otherwise', () => {
  const turns = new Turns();
  turns.observe(queue('a', 'b', 'c'), 240_000);
  assert.equal(turns.sinceMs('a'), undefined);
  turns.observe(queue('b', 'c'), 242_000);
  turns.observe(queue('b', 'c'), 300_000);
  assert.equal(turns.sinceMs('b'), 242_000);
  turns.observe(queue('c'), 400_000);
  assert.deepEqual([turns.sinceMs('b'), turns.sinceMs('c')], [undefined, undefined]);
});
