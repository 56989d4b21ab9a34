import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hasMemory } from './spare-memory.ts';

const MIB = 1024 * 1024;

test('in a container, the page cache does not count as used, and a reserve stays free', (t) => {
  t.mock.method(process, 'constrainedMemory', () => 512 * MIB);
  t.mock.method(process, 'availableMemory', () => 0);
  t.mock.method(process.memoryUsage, 'rss', () => 200 * MIB);
  assert.deepEqual([hasMemory(200 * MIB), hasMemory(300 * MIB)], [true, false]);
});
