import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { SeededRandom } from '../../../common/testing/seeded-random.ts';
import { DirectAppender } from './direct-appender.ts';
import { NodeDisk } from './node-disk.ts';
import { CACHED_BYTES } from './page-cache.ts';

const LINUX_ONLY = { skip: process.platform !== 'linux' };

/** Not in /tmp, which may be in memory. */
function openFile(t: TestContext) {
  const directory = mkdtempSync('/var/tmp/append-');
  const file = new NodeDisk(directory).open('log');
  t.after(() => {
    file.close();
    rmSync(directory, { recursive: true });
  });
  const append = (offset: number, bytes: Uint8Array) => file.appendAndSync?.(offset, bytes);
  return { file, append, path: join(directory, 'log') };
}

test('after each append of any size, a reader sees all bytes and then only zeros', (t) => {
  const { file, append, path } = openFile(t);
  const random = new SeededRandom(1);
  const expected = Buffer.alloc(4_000_000);
  const sizes = [20, 20, 100, 300, 1_000, 4_095, 4_096];
  let offset = 0;
  for (let index = 0; index < 600; index++) {
    const bytes = Buffer.alloc(index % 100 === 99 ? 10_000 : random.pick(sizes), `${index},`);
    if (index % 70 === 69) file.write(offset, [bytes, new Uint8Array(20_000)]);
    else append(offset, bytes);
    expected.set(bytes, offset);
    const actual = readFileSync(path);
    assert.ok(actual.length >= offset + bytes.length, `append ${index} is incomplete`);
    assert.ok(actual.equals(expected.subarray(0, actual.length)), `the file differs after append ${index}`);
    // The next batch of a log overwrites the mark at the end of this one. Some begin exactly at a block.
    const end = offset + bytes.length;
    offset = end % 4_096 < 16 ? end - (end % 4_096) : end - (index % 2) * 16;
  }
});

test('only a run of small appends bypasses the page cache', LINUX_ONLY, (t) => {
  const { file, path } = openFile(t);
  file.write(0, [new Uint8Array(100_000)]);
  const direct = new DirectAppender(path);
  t.after(() => direct.close());
  const appendSmall = (count: number) => Array.from({ length: count }, () => direct.tryAppend(0, new Uint8Array(100)));
  assert.equal(appendSmall(20).indexOf(true), 16);
  assert.equal(direct.tryAppend(0, new Uint8Array(5_000)), false);
  assert.equal(appendSmall(20).indexOf(true), 16);
});

test('a file without direct I/O is left to the caller', LINUX_ONLY, () => {
  const direct = new DirectAppender('/dev/null');
  for (let index = 0; index < 20; index++) assert.equal(direct.tryAppend(0, new Uint8Array(100)), false);
});

test('only the end of a long log stays in the page cache', LINUX_ONLY, (t) => {
  const { append, path } = openFile(t);
  const batch = new Uint8Array(CACHED_BYTES / 8);
  for (let index = 0; index < 24; index++) append(index * batch.length, batch);
  const sectorsBefore = process.resourceUsage().fsRead;
  readFileSync(path);
  const uncachedBytes = (process.resourceUsage().fsRead - sectorsBefore) * 512;
  assert.ok(uncachedBytes >= 1.5 * CACHED_BYTES, `only ${uncachedBytes} bytes came from the disk`);
});
