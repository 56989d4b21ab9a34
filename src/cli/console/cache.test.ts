import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Cached } from './cache.ts';

test('viewers share a load, and a large value is kept longer', async (t) => {
  let [nowMs, loads] = [0, 0];
  t.mock.method(performance, 'now', () => nowMs);
  const cached = new Cached({ keepMs: 1000, extraMs: () => 4000 }, async () => ++loads);
  assert.deepEqual(await Promise.all([cached.get(), cached.get()]), [1, 1]);
  nowMs += 4999;
  assert.equal(await cached.get(), 1);
  nowMs += 1;
  assert.equal(await cached.get(), 2);
});
