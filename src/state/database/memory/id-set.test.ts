import assert from 'node:assert/strict';
import { test } from 'node:test';
import { IdSet } from './id-set.ts';

test('a set of several segments keeps the order of insertion, and can be emptied while it is iterated', () => {
  const ids = Array.from({ length: 200_000 }, (_, index) => ((index * 7919) % 200_000) + 1);
  const set = new IdSet();
  for (const id of ids) set.add(id);
  for (const id of ids) if (id % 3 === 0) assert.ok(set.delete(id));
  assert.equal(set.delete(3), false);
  const expected = ids.filter((id) => id % 3 !== 0);
  assert.equal(set.size, expected.length);
  const seen: number[] = [];
  for (const id of set) if (set.delete(id)) seen.push(id);
  assert.deepEqual(seen, expected);
  assert.deepEqual([set.size, ...set], [0]);
});
