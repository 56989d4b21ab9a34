import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { HashTable } from './hash-table.ts';
import { RecordPool } from './record-pool.ts';

function createTable(): { table: HashTable; add: (hash: number) => number; findAll: (hash: number) => number[] } {
  const records = new RecordPool(2);
  const table = new HashTable(records, 0, 1);
  const add = (hash: number): number => {
    const id = records.allocate();
    table.add(id, hash);
    return id;
  };
  const findAll = (hash: number): number[] => {
    const found: number[] = [];
    for (let id = table.first(hash); id !== 0; id = table.next()) found.push(id);
    return found;
  };
  return { table, add, findAll };
}

test('a large table finds exactly the records that were added and not removed', () => {
  const { table, add, findAll } = createTable();
  const hashOf = (id: number): number => Math.imul(id, 0x9e3779b1) ^ 77;
  for (let id = 1; id <= 20_000; id++) assert.equal(add(hashOf(id)), id);
  for (let id = 1; id <= 20_000; id += 3) table.remove(id);
  for (let id = 1; id <= 20_000; id++) assert.deepEqual(findAll(hashOf(id)), id % 3 === 1 ? [] : [id]);
  assert.equal(table.size, 13_333);
});

test('a table shrinks with its content, and grows again', () => {
  const { table, add, findAll } = createTable();
  const empty = table.bucketCount;
  // Ten records share each hash, so that merged buckets have overflow records.
  const hashOf = (index: number): number => Math.imul(index % 6000, 0x9e3779b1);
  for (let round = 0; round < 2; round++) {
    const ids = Array.from({ length: 60_000 }, (_, index) => add(hashOf(index)));
    const grown = table.bucketCount;
    const isKept = (index: number): boolean => index % 100 === 0;
    for (const id of ids.filter((_, index) => !isKept(index))) table.remove(id);
    assert.ok(table.bucketCount < grown / 40, `${table.bucketCount} of ${grown} buckets`);
    for (const [index, id] of ids.entries()) assert.equal(findAll(hashOf(index)).includes(id), isKept(index));
    for (const id of ids.filter((_, index) => isKept(index))) table.remove(id);
    assert.equal(table.bucketCount, empty);
  }
});

test('records with equal hashes, or with hashes of the same bucket, are all found', async () => {
  const hash = fc.oneof(
    fc.nat(3),
    fc.nat(3).map((n) => n * 2 ** 20),
    fc.integer(),
  );
  const steps = fc.array(fc.record({ hash, remove: fc.option(fc.nat()) }), { maxLength: 300 });
  await fc.assert(
    fc.property(steps, (steps) => {
      const { table, add, findAll } = createTable();
      const hashes = new Map<number, number>();
      for (const { hash, remove } of steps) {
        hashes.set(add(hash), hash);
        const removed = remove === null ? undefined : [...hashes.keys()][remove % hashes.size];
        if (removed !== undefined) {
          table.remove(removed);
          hashes.delete(removed);
        }
        const expected = [...hashes].filter(([, other]) => other === hash).map(([id]) => id);
        assert.deepEqual(new Set(findAll(hash)), new Set(expected));
        assert.equal(table.size, hashes.size);
      }
      for (const [id, hash] of hashes) assert.ok(findAll(hash).includes(id));
    }),
    { numRuns: 200 },
  );
});
