import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { PathTable } from './path-table.ts';

test('a table of paths behaves like a Map, while it grows and after it was emptied', async () => {
  const ranges = fc.array(fc.tuple(fc.nat(3000), fc.nat(3000)), { maxLength: 4 });
  await fc.assert(
    fc.property(fc.integer(), ranges, (seed, ranges) => {
      const [table, model] = [new PathTable<{ path: string }>(seed), new Map<string, { path: string }>()];
      // Each range twice, which leaves the table empty.
      for (const [start, count] of [...ranges, ...ranges]) {
        for (let number = start; number < start + count; number++) {
          const item = { path: `/ä€/${number}` };
          assert.equal(table.get(item.path), model.get(item.path));
          if (model.delete(item.path)) table.delete(item.path);
          else table.add(model.getOrInsert(item.path, item));
        }
        assert.equal(table.size, model.size);
        assert.deepEqual([...table.paths()].sort(), [...model.keys()].sort());
      }
    }),
    { numRuns: 20 },
  );
});
