import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { makeZxid } from '../../../common/zxid.ts';
import { entry, HistoryReceiver, snapshotOf } from '../testing/test-storage.ts';
import { openStorage } from './open.ts';
import { CACHED_BYTES } from './page-cache.ts';

const ON_LINUX = { skip: process.platform !== 'linux' };

/** Logs entries one by one. Returns the path of the log file, which stays open. */
async function writeLog(t: TestContext, count: number, entryBytes: number, forceSync = true): Promise<string> {
  // Not in /tmp, which may be in memory.
  const dataDir = mkdtempSync('/var/tmp/append-');
  const events = { initialState: () => snapshotOf([]), onFailure: assert.ifError, onWarning: () => undefined };
  const storage = openStorage({ ...events, dataDir, settings: { forceSync } });
  t.after(async () => {
    await storage.close();
    rmSync(dataDir, { recursive: true });
  });
  storage.recover(new HistoryReceiver());
  for (let counter = 1; counter <= count; counter++) {
    const entries = [entry(makeZxid(1, counter), entryBytes)];
    await new Promise<void>((resolve) => storage.persist([{ type: 'append', entries }], resolve));
  }
  return join(dataDir, 'version-2', 'log.100000001');
}

/** Empties a file, and returns how much of it had not reached the disk; see proc_pid_io(5). */
function unwrittenBytes(path: string): number {
  const cancelled = (): number =>
    Number(/cancelled_write_bytes: (\d+)/.exec(readFileSync('/proc/self/io', 'utf8'))?.[1]);
  const before = cancelled();
  truncateSync(path);
  return cancelled() - before;
}

test('no byte of a durable entry is only in the page cache', ON_LINUX, async (t) => {
  // Into preallocated space, with the zeros of the next MiB, and into a growing file.
  for (const [count, entryBytes] of [
    [3, 100],
    [105, 10_000],
    [3, 500_000],
  ] as const) {
    assert.equal(unwrittenBytes(await writeLog(t, count, entryBytes)), 0);
  }
  assert.ok(unwrittenBytes(await writeLog(t, 3, 500_000, false)) > 0, 'the kernel does not count such bytes');
});

test('only the end of a long log stays in the page cache', ON_LINUX, async (t) => {
  const path = await writeLog(t, 24, CACHED_BYTES / 8);
  const sectorsBefore = process.resourceUsage().fsRead;
  readFileSync(path);
  const uncachedBytes = (process.resourceUsage().fsRead - sectorsBefore) * 512;
  assert.ok(uncachedBytes >= 1.5 * CACHED_BYTES, `only ${uncachedBytes} bytes came from the disk`);
});

test('a small write does not make all preallocated pages dirty', ON_LINUX, async (t) => {
  const sectorsBefore = process.resourceUsage().fsWrite;
  await writeLog(t, 50, 100);
  const dirtyBytes = ((process.resourceUsage().fsWrite - sectorsBefore) * 512) / 50;
  assert.ok(dirtyBytes < 128 * 1024, `each write made ${dirtyBytes} bytes dirty`);
});
