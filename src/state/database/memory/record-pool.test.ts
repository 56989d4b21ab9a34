import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { RecordPool } from './record-pool.ts';

test('records keep their content while pages are added, released and added again', async () => {
  const step = fc.record({ add: fc.nat(10_000), from: fc.nat(20_000), count: fc.nat(20_000), stride: fc.nat(1) });
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 8 }), (steps) => {
      const pool = new RecordPool(3);
      const contents = new Map<number, number>();
      let content = 0;
      for (const { add, from, count, stride } of steps) {
        for (let i = 0; i < add; i++) {
          const record = pool.allocate();
          assert.ok(record > 0 && !contents.has(record) && pool.int(record, 0) === 0 && pool.int(record, 2) === 0);
          for (const field of [0, 2]) pool.setInt(record, field, content + 1);
          contents.set(record, ++content);
        }
        for (let record = from; record < from + count; record += stride + 1) {
          if (contents.delete(record)) pool.free(record);
        }
        for (const [record, kept] of contents) assert.ok(pool.int(record, 0) === kept && pool.int(record, 2) === kept);
        assert.equal(pool.size, contents.size);
      }
    }),
    { numRuns: 30 },
  );
});

test('an emptied pool keeps two pages', () => {
  const pool = new RecordPool(16);
  const records = Array.from({ length: 100_000 }, () => pool.allocate());
  assert.ok(pool.allocatedBytes >= 100_000 * 64);
  for (const record of records) pool.free(record);
  assert.equal(pool.allocatedBytes, 2 * 256 * 1024);
});

test('a record that comes and goes at the start of a page does not allocate the page again', () => {
  const pool = new RecordPool(2);
  let record = pool.allocate();
  while (pool.offset(record) !== 0) record = pool.allocate();
  const page = pool.ints(record);
  pool.free(record);
  assert.equal(pool.ints(pool.allocate()), page);
});
