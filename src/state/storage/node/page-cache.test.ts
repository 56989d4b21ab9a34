import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { COUNTERS_BYTES, StorageCounters } from '../counters.ts';
import { DEFAULT_SETTINGS } from '../engine.ts';
import { TransactionLog } from '../transaction-log.ts';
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

test('a small write does not make all preallocated pages dirty', { skip: process.platform !== 'linux' }, (t) => {
  const directory = mkdtempSync('/var/tmp/append-');
  const options = { ...DEFAULT_SETTINGS, onSync: () => undefined, nowMs: () => 0 };
  const counters = new StorageCounters(new Float64Array(new ArrayBuffer(COUNTERS_BYTES)));
  const log = new TransactionLog(new NodeDisk(directory), 0, options, counters);
  t.after(() => {
    log.close();
    rmSync(directory, { recursive: true });
  });
  const sectorsBefore = process.resourceUsage().fsWrite;
  for (let zxid = 1; zxid <= 50; zxid++) {
    log.append({ zxid, bytes: new Uint8Array(100) });
    log.commit();
  }
  const dirtyBytes = ((process.resourceUsage().fsWrite - sectorsBefore) * 512) / 50;
  assert.ok(dirtyBytes < 128 * 1024, `each write made ${dirtyBytes} bytes dirty`);
});
