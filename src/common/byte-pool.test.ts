import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { BytePool } from './byte-pool.ts';

test('copies keep their bytes when the source and later copies are written', async () => {
  await fc.assert(
    fc.property(fc.array(fc.nat({ max: 20_000 }), { maxLength: 30, size: 'max' }), (lengths) => {
      const pool = new BytePool();
      const source = Buffer.alloc(20_000);
      const copies = lengths.map((length, index) => pool.copy(source.fill(index + 1).subarray(0, length)));
      for (const [index, length] of lengths.entries())
        assert.deepEqual(copies[index], new Uint8Array(length).fill(index + 1));
    }),
  );
});

test('small copies share their memory', () => {
  const pool = new BytePool();
  assert.equal(pool.copy(new Uint8Array(100)).buffer, pool.copy(new Uint8Array(100)).buffer);
});
