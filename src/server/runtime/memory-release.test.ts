import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryRelease } from './memory-release.ts';

const MIB = 1024 * 1024;

test('a quiet server starts one collection for each few MiB that it has released', (t) => {
  t.mock.timers.enable({ apis: ['setInterval'] });
  // The allocation that makes V8 start a full collection.
  const collection = t.mock.method(Buffer, 'allocUnsafeSlow', () => Buffer.alloc(0));
  let releasedBytes = 0;
  new MemoryRelease('').watch(() => releasedBytes);
  const collections = [0, 3, 3, 0].map((mebibytes) => {
    releasedBytes += mebibytes * MIB;
    t.mock.timers.tick(60_000);
    return collection.mock.callCount();
  });
  assert.deepEqual(collections, [0, 0, 1, 1]);
});
