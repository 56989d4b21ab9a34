import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { PAGE_BYTES, PagedBytes } from './paged-bytes.ts';

test('bytes come back unchanged until they are dropped, and a copy outlasts the reuse of its pages', async () => {
  const length = fc.oneof(fc.nat(3), fc.nat(3 * PAGE_BYTES), fc.constantFrom(PAGE_BYTES - 1, PAGE_BYTES));
  await fc.assert(
    fc.property(fc.array(fc.tuple(length, fc.nat(6)), { maxLength: 30, size: 'max' }), (steps) => {
      const queue = new PagedBytes();
      const pieces: { bytes: Buffer; start: number; end: number; copy: Uint8Array }[] = [];
      let first = 0;
      for (const [length, keep] of steps) {
        const bytes = randomBytes(length);
        const start = queue.append(bytes);
        const end = start + length;
        pieces.push({ bytes, start, end, copy: queue.copy(start, end) });
        first = Math.max(first, pieces.length - keep);
        queue.dropBefore(pieces[first]?.start ?? end);
        for (const piece of pieces.slice(first)) assert.ok(piece.bytes.equals(queue.copy(piece.start, piece.end)));
      }
      for (const { bytes, copy } of pieces) assert.ok(bytes.equals(copy));
    }),
  );
});

test('a steady queue allocates nothing, and a queue that has shrunk keeps few pages', (t) => {
  const bytes = new Uint8Array(10 * PAGE_BYTES);
  const allocation = t.mock.method(globalThis, 'Uint8Array');
  const queue = new PagedBytes();
  const newPagesToKeep = (pages: number) => {
    allocation.mock.resetCalls();
    queue.dropBefore(queue.append(bytes) + bytes.length - pages * PAGE_BYTES);
    return allocation.mock.callCount();
  };
  assert.deepEqual([10, 10, 10, 10, 1, 10].map(newPagesToKeep), [10, 10, 0, 0, 0, 9]);
});
