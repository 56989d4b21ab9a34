import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { BlockStore } from './block-store.ts';

test('a block keeps its content until it is freed', async () => {
  const length = fc.oneof(fc.nat(300), fc.integer({ min: 7000, max: 9000 }), fc.constantFrom(0, 8192, 8193, 100_000));
  const steps = fc.array(fc.record({ length, free: fc.option(fc.nat()) }), { maxLength: 200 });
  await fc.assert(
    fc.property(steps, (steps) => {
      const store = new BlockStore();
      const stored: { ref: number; bytes: Uint8Array }[] = [];
      let fill = 0;
      for (const { length, free } of steps) {
        const bytes = new Uint8Array(length).fill(++fill & 0xff);
        stored.push({ ref: store.store(bytes), bytes });
        const freed = free === null ? undefined : stored.splice(free % stored.length, 1)[0];
        if (freed !== undefined) store.free(freed.ref);
        for (const { ref, bytes } of stored) {
          const start = store.offset(ref);
          assert.equal(Buffer.compare(store.memory(ref).subarray(start, start + bytes.length), bytes), 0);
        }
      }
    }),
    { numRuns: 30 },
  );
});

test('a chunk is released with its last block, and a freed slot is used again', () => {
  const store = new BlockStore();
  const bytes = new Uint8Array(100);
  for (let round = 0; round < 10; round++) {
    const refs = Array.from({ length: 5000 }, () => store.store(bytes));
    assert.ok(store.chunkCount > 0);
    for (const ref of refs.filter((_, i) => i % 2 === 0)) store.free(ref);
    for (const ref of refs.filter((_, i) => i % 2 === 1)) store.free(ref);
    assert.equal(store.chunkCount, 0);
  }
  const [ref, other] = [store.store(bytes), store.store(bytes)];
  store.free(ref);
  assert.equal(store.store(bytes), ref);
  assert.notEqual(ref, other);
});

test('a large block is a copy, also of a Buffer, and is overwritten in place by data of its length', () => {
  const store = new BlockStore();
  const source = Buffer.alloc(10_000, 1);
  const ref = store.store(source);
  source.fill(2);
  assert.deepEqual(store.memory(ref), new Uint8Array(10_000).fill(1));
  assert.equal(store.overwrite(ref, 10_000, source.subarray(1)), false);
  assert.equal(store.overwrite(ref, 10_000, source), true);
  assert.deepEqual(store.memory(ref), new Uint8Array(10_000).fill(2));
});

test('a block that comes and goes does not allocate a chunk each time', () => {
  const store = new BlockStore();
  const chunks = new Set<Uint8Array>();
  for (let round = 0; round < 100; round++) {
    const ref = store.store(new Uint8Array(100));
    chunks.add(store.memory(ref));
    store.free(ref);
  }
  assert.ok(chunks.size <= 3, `${chunks.size} chunks`);
});
