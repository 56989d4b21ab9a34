import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { COUNTER_MAX, makeZxid, type Zxid } from '../../common/zxid.ts';
import { ProposalBatch } from '../../protocol/quorum/proposal-batch.ts';
import type { LogEntry } from '../../protocol/transactions.ts';
import { isContiguous, History } from './history.ts';
import { emptyEntry, logZxids } from './testing/logs.ts';

const z = makeZxid;

test('an entry is contiguous if it is the next of its epoch or the first of a later epoch', () => {
  assert.ok(isContiguous(0, z(1, 1)));
  assert.ok(isContiguous(z(1, 1), z(1, 2)));
  assert.ok(isContiguous(z(1, 7), z(3, 1)));
  assert.ok(isContiguous(z(3, 0), z(3, 1)));
  assert.ok(!isContiguous(z(1, 1), z(1, 3)));
  assert.ok(!isContiguous(z(1, 1), z(1, 1)));
  assert.ok(!isContiguous(z(2, 1), z(1, 2)));
  assert.ok(!isContiguous(z(1, 7), z(2, 2)));
  assert.ok(!isContiguous(z(1, COUNTER_MAX), z(2, 0)));
});

test('recovered entries that do not end at the last zxid are ignored', () => {
  const history = new History(10, z(3, 0), [emptyEntry(z(2, 1))]);
  assert.equal(history.baseZxid, z(3, 0));
  assert.deepEqual(history.between(0, z(3, 0)), []);
});

test('fewer entries stay in memory if they are large, also after a restart', () => {
  const large = (zxid: Zxid): LogEntry => ({ zxid, bytes: new Uint8Array(1024 * 1024) });
  const history = new History(500, z(1, 0), []);
  const entries = Array.from({ length: 300 }, (_, i) => large(z(1, i + 1)));
  let bytesMax = 0;
  for (const entry of entries) {
    history.append(entry);
    history.deliverNext(entry.zxid);
    bytesMax = Math.max(bytesMax, (history.lastLoggedZxid - history.baseZxid) * 1024 * 1024);
  }
  assert.ok(bytesMax <= 72 * 1024 * 1024, `${bytesMax} bytes were kept`);
  assert.ok(history.between(history.baseZxid, history.lastLoggedZxid).length >= 32);
  assert.equal(history.baseZxid, z(1, 300) - history.between(0, z(1, 300)).length);
  const started = new History(500, z(1, 300), entries);
  assert.equal(started.between(0, z(1, 300)).length, 64);
  const huge = { zxid: z(1, 2), bytes: new Uint8Array(128 * 1024 * 1024) };
  assert.deepEqual(new History(5, z(1, 2), [large(z(1, 1)), huge]).between(0, z(1, 2)), []);
});

test('a member with little memory keeps fewer large entries, but at least 16 MiB, also after a stalled leader', () => {
  const bytes = new Uint8Array(1024 * 1024);
  const mostKeptMib = (memoryMib: number): number => {
    const history = new History(500, z(1, 0), [], { memory: { historyMemoryBytes: memoryMib * bytes.length } });
    history.postponeTrim();
    const counts = Array.from({ length: 100 }, () => {
      history.append({ zxid: history.lastLoggedZxid + 1, bytes });
      history.deliverNext(history.lastLoggedZxid);
      return history.lastLoggedZxid - history.baseZxid;
    });
    return Math.max(...counts);
  };
  assert.deepEqual([1, 32, 1000].map(mostKeptMib), [18, 36, 72]);
});

test('large entries take as much memory as the state, but 16 to 64 MiB, and the most after a stalled leader', () => {
  const bytes = new Uint8Array(1024 * 1024);
  let stateMib = 0;
  const history = new History(500, z(1, 0), [], { stateBytes: () => stateMib * bytes.length });
  const write = (): number => {
    history.append({ zxid: history.lastLoggedZxid + 1, bytes });
    history.deliverNext(history.lastLoggedZxid);
    return history.lastLoggedZxid - history.baseZxid;
  };
  const keptMib = (mib: number): number[] => {
    stateMib = mib;
    const counts = Array.from({ length: 200 }, write).slice(100);
    return [Math.min(...counts), Math.max(...counts)];
  };
  assert.deepEqual(keptMib(40), [40, 45]);
  assert.deepEqual(keptMib(1000), [64, 72]);
  assert.deepEqual(keptMib(1), [16, 18]);
  history.postponeTrim();
  assert.equal(Math.max(...Array.from({ length: 100 }, write)), 72);
  assert.deepEqual(keptMib(1), [16, 18]);
});

test('delivered entries keep their bytes while older ones are dropped, also in the hands of a caller', () => {
  const entries = Array.from({ length: 120 }, (_, index) => ({
    zxid: z(1, index + 1),
    bytes: new Uint8Array(randomBytes(997 * index)),
  }));
  const history = new History(7, z(1, 0), []);
  const answers = [];
  for (let end = 3; end <= entries.length; end += 3) {
    const part = entries.slice(end - 3, end);
    for (const segment of end % 2 === 0 ? [ProposalBatch.of(part)] : part) history.append(segment);
    for (const { zxid } of part) history.deliverNext(zxid);
    answers.push({ got: history.between(0, z(1, end)), expected: entries.slice(history.baseZxid - z(1, 0), end) });
  }
  assert.ok(history.baseZxid > z(1, 100));
  for (const { got, expected } of answers) assert.ok(isDeepStrictEqual(got, expected));
});

test('the history keeps at least the configured number of entries and drops older ones', async () => {
  await fc.assert(
    fc.property(logZxids, fc.integer({ min: 1, max: 4 }), fc.nat(40), (zxids, keep, delivered) => {
      const history = new History(keep, 0, []);
      for (const zxid of zxids) history.append(emptyEntry(zxid));
      const through = zxids[Math.min(delivered, zxids.length) - 1] ?? 0;
      const seen: Zxid[] = [];
      for (let entry = history.deliverNext(through); entry; entry = history.deliverNext(through)) seen.push(entry.zxid);
      assert.deepEqual(seen, zxids.slice(0, delivered));
      assert.equal(history.lastDeliveredZxid, through);
      assert.equal(history.lastLoggedZxid, zxids.at(-1) ?? 0);
      const held = history.between(history.baseZxid, history.lastLoggedZxid).map((entry) => entry.zxid);
      assert.deepEqual(held, zxids.slice(zxids.length - held.length));
      const deliveredHeld = held.filter((zxid) => zxid <= through).length;
      assert.ok(deliveredHeld >= Math.min(keep, seen.length) && deliveredHeld <= keep * 2);
      for (const zxid of zxids) {
        const floor = zxid < history.baseZxid ? undefined : Math.min(zxid, Math.max(through, history.baseZxid));
        assert.equal(history.floor(zxid), floor);
      }
    }),
  );
});

test('a history of batches answers like one of single entries', async () => {
  const cuts = fc.iterator(fc.boolean());
  await fc.assert(
    fc.property(logZxids, cuts, fc.integer({ min: 0, max: 6 }), fc.nat(40), (zxids, cuts, keep, delivered) => {
      const entries = zxids.map((zxid, index) => ({ zxid, bytes: new Uint8Array(index % 5).fill(index) }));
      const [single, batched] = [new History(100, 0, []), new History(keep, 0, [])];
      let part: LogEntry[] = [];
      for (const [index, entry] of entries.entries()) {
        single.append(entry);
        part.push(entry);
        if (zxids[index + 1] === entry.zxid + 1 && cuts.next().value === false) continue;
        batched.append(ProposalBatch.of(part));
        part = [];
      }
      for (const through of zxids.slice(0, delivered)) {
        assert.deepEqual(batched.deliverNext(through), single.deliverNext(through));
        assert.equal(batched.deliverNext(through), undefined);
      }
      const { baseZxid, lastDeliveredZxid } = batched;
      assert.deepEqual([lastDeliveredZxid, batched.lastLoggedZxid], [single.lastDeliveredZxid, single.lastLoggedZxid]);
      assert.ok(batched.between(baseZxid, lastDeliveredZxid).length >= Math.min(keep, delivered, zxids.length));
      for (const zxid of zxids.flatMap((each) => [each, each + 1]).filter((each) => each >= baseZxid)) {
        assert.equal(batched.floor(zxid), single.floor(zxid));
        assert.deepEqual(batched.between(zxid, zxid + 2), single.between(zxid, zxid + 2));
        assert.deepEqual(batched.between(baseZxid, zxid), single.between(baseZxid, zxid));
      }
    }),
  );
});
