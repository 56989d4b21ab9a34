import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { createDatabase } from '../database.ts';
import { readRemaining } from '../testing/snapshots.ts';
import { transactions } from '../testing/transactions.ts';

test('a snapshot is the same if its chunks share a buffer, whether or not they fit into it', async () => {
  const size = fc.integer({ min: 1, max: 2000 });
  await fc.assert(
    fc.property(transactions, size, size, (history, chunkBytes, bufferBytes) => {
      const db = createDatabase({ watchSink: () => undefined });
      for (const { header, txn } of history) db.apply(header, txn);
      const snapshot = db.snapshot();
      const buffer = new Uint8Array(3 + bufferBytes).fill(0xff).subarray(3);
      const chunks: Uint8Array[] = [];
      for (let chunk = snapshot.next(chunkBytes, buffer); chunk; chunk = snapshot.next(chunkBytes, buffer)) {
        assert.equal(chunk.buffer === buffer.buffer, chunk.length <= bufferBytes);
        chunks.push(chunk.slice());
      }
      assert.equal(Buffer.compare(Buffer.concat(chunks), readRemaining(db.snapshot())), 0);
    }),
  );
});
