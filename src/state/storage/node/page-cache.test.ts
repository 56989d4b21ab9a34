import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { NodeDisk } from './node-disk.ts';
import { CACHED_BYTES } from './page-cache.ts';

test('only the end of a long log stays in the page cache', { skip: process.platform !== 'linux' }, (t) => {
  // Not in /tmp, which may be in memory.
  const directory = mkdtempSync('/var/tmp/append-');
  const file = new NodeDisk(directory).open('log');
  t.after(() => {
    file.close();
    rmSync(directory, { recursive: true });
  });
  const batch = new Uint8Array(CACHED_BYTES / 8);
  for (let index = 0; index < 24; index++) {
    file.write(index * batch.length, [batch]);
    file.sync();
  }
  const sectorsBefore = process.resourceUsage().fsRead;
  readFileSync(join(directory, 'log'));
  const uncachedBytes = (process.resourceUsage().fsRead - sectorsBefore) * 512;
  assert.ok(uncachedBytes >= 1.5 * CACHED_BYTES, `only ${uncachedBytes} bytes came from the disk`);
});
