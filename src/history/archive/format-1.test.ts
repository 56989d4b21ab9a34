import assert from 'node:assert/strict';
import { test } from 'node:test';
import { reachableBytes } from '../../common/testing/retained-bytes.ts';
import { formatZxid, makeZxid } from '../../common/zxid.ts';
import { loadTimeline } from './catalog.ts';
import type { ArchiveObjects } from './objects.ts';

const GROUPS = 50;

/** Numbered segments with one transaction each. Their names and headers are made on demand, and so take no memory. */
const OBJECTS: ArchiveObjects = {
  location: 'memory/',
  decompress: (bytes) => bytes,
  async list(directory) {
    const named = (length: number, nameOf: (index: number) => string) =>
      Array.from({ length }, (_, index) => ({ name: nameOf(index), bytes: 1 }));
    if (directory === 'timelines/initial/') return named(1, () => 'segments/');
    if (directory.endsWith('/segments/')) return named(GROUPS, (group) => `${String(group).padStart(7, '0')}/`);
    const group = /(\d{7})\/$/.exec(directory)?.[1];
    return group === undefined ? [] : named(1000, (index) => `${group}${String(index).padStart(3, '0')}.zst`);
  },
  async read(key) {
    const number = Number(/(\d+)\.zst$/.exec(key)?.[1]);
    const [after, last] = [number, number + 1].map((counter) => formatZxid(makeZxid(1, counter)));
    const times = { lastTimeMs: 0, maxTimeMs: 0, completeUntilMs: 0 };
    const header = { format: 1, timeline: 'initial', number, range: 0, after, last, ...times, recordBytes: 0 };
    return Buffer.from(`${JSON.stringify(header)}\n`);
  },
};

test('a listed segment of format 1 takes less than 100 bytes, because a week has 600,000 of them', async () => {
  const before = reachableBytes();
  const { stretches } = await loadTimeline(OBJECTS, 'initial');
  const bytesEach = (reachableBytes() - before) / (GROUPS * 1000);
  assert.equal(stretches[0]?.segments.length, GROUPS * 1000);
  assert.equal(stretches[0].final.key, 'timelines/initial/segments/0000049/0000049999.zst');
  assert.ok(bytesEach < 100, `${bytesEach} bytes for each segment`);
});
