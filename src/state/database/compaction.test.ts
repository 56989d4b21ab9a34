import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { OpCode } from '../../protocol/opcodes.ts';
import type { Txn } from '../../protocol/transactions.ts';
import { createDatabase } from './database.ts';
import { BlockStore } from './memory/block-store.ts';
import { OPEN_ACL_UNSAFE } from './tree/acl-table.ts';
import { PathKey } from './tree/path-key.ts';
import type { Database, DatabaseSnapshot } from './types.ts';
import { WatchMode, WatchTable } from './watches/watch-table.ts';

const MIB = 1024 * 1024;

/** A database, and the data that its znodes must have. */
class Subject {
  readonly database = createDatabase({ watchSink: () => undefined });
  readonly expected = new Map<string, Uint8Array>();
  #zxid = 0;

  /** Creates znodes. With `hasLongNames`, their names have about this size too. */
  create(bytes: number, size: number, hasLongNames = false): string[] {
    return Array.from({ length: bytes / size }, () => {
      const path = `/${this.#zxid}`.padEnd(hasLongNames ? size : 0, '-');
      const data = this.#newData(path, size);
      this.#apply({ type: OpCode.create, path, data, acl: OPEN_ACL_UNSAFE, ephemeral: false, parentCVersion: -1 });
      return path;
    });
  }

  set(path: string, size: number): void {
    this.#apply({ type: OpCode.setData, path, data: this.#newData(path, size), version: 1 });
  }

  /** Deletes all but every nth znode. */
  thinOut(paths: readonly string[], n: number): void {
    for (const path of paths.filter((_, index) => index % n !== 0)) {
      this.#apply({ type: OpCode.delete, path });
      this.expected.delete(path);
    }
  }

  rest(): void {
    while (this.database.needsCompaction) this.database.compact();
  }

  /** The memory in which the data of the znodes lies. */
  get heldBytes(): number {
    const chunks = new Set(this.expected.keys().map((path) => this.database.znode(path)?.data?.buffer));
    return chunks.values().reduce((sum, chunk) => sum + (chunk?.byteLength ?? 0), 0);
  }

  #newData(path: string, size: number): Uint8Array {
    const data = Buffer.alloc(size, `${this.#zxid} `);
    this.expected.set(path, data);
    return data;
  }

  #apply(txn: Txn): void {
    const header = { sessionId: 1n, cxid: 1, zxid: ++this.#zxid, timeMs: 1, type: txn.type };
    assert.equal(this.database.apply(header, txn).error, 0);
  }
}

function assertContains(database: Database, expected: ReadonlyMap<string, Uint8Array>): void {
  assert.equal(database.znode('/')?.children.size, expected.size + 1);
  for (const [path, data] of expected)
    assert.ok(Buffer.from(database.znode(path)?.data ?? []).equals(data), path.slice(0, 10));
}

function load(snapshot: DatabaseSnapshot): Database {
  const database = createDatabase({ watchSink: () => undefined });
  const loader = database.loader();
  for (let chunk = snapshot.next(MIB); chunk !== undefined; chunk = snapshot.next(MIB)) loader.push(chunk);
  loader.finish(snapshot.zxid, undefined);
  return database;
}

test('writes alone keep the gaps between values of many sizes small, also while a snapshot is open', () => {
  for (const opensSnapshot of [false, true]) {
    const subject = new Subject();
    const snapshot = opensSnapshot ? subject.database.snapshot() : undefined;
    for (const size of [8192, 7168, 6144, 5120, 4096, 3584]) subject.thinOut(subject.create(9 * MIB, size), 30);
    assert.ok(subject.database.sizeBytes < 2 * MIB);
    assert.ok(subject.heldBytes < 8 * MIB, `${subject.heldBytes} bytes`);
    assertContains(subject.database, subject.expected);
    snapshot?.close();
  }
});

test('what a snapshot has kept is released without a further write', () => {
  const subject = new Subject();
  const paths = subject.create(9 * MIB, 512);
  const snapshot = subject.database.snapshot();
  subject.thinOut(paths, 30);
  subject.rest();
  snapshot.close();
  subject.rest();
  assert.ok(subject.heldBytes < 2 * MIB, `${subject.heldBytes} bytes`);
  assert.ok(subject.database.releasedBytes > 6 * MIB);
});

test('a compaction changes neither the tree nor the snapshots that are open', async (t) => {
  const move = t.mock.method(BlockStore.prototype, 'move');
  const step = fc.record({
    size: fc.constantFrom(4000, 8000),
    hasLongNames: fc.boolean(),
    n: fc.integer({ min: 2, max: 9 }),
    snapshot: fc.constantFrom('open', 'read', 'none'),
    rests: fc.boolean(),
  });
  await fc.assert(
    fc.property(fc.array(step, { minLength: 4, maxLength: 6 }), (steps) => {
      const subject = new Subject();
      const open: (() => void)[] = [];
      for (const { size, hasLongNames, n, snapshot, rests } of steps) {
        subject.create(2 * MIB, size, hasLongNames);
        if (snapshot === 'open') {
          const [source, expected] = [subject.database.snapshot(), new Map(subject.expected)];
          open.push(() => assertContains(load(source), expected));
        }
        const paths = [...subject.expected.keys()];
        for (const path of paths.filter((_, index) => index % 5 === 0)) subject.set(path, size);
        subject.thinOut(paths, n);
        if (snapshot === 'read') open.splice(n % open.length, 1)[0]?.();
        if (rests) subject.rest();
      }
      for (const read of open) read();
      subject.rest();
      assertContains(subject.database, subject.expected);
    }),
    { numRuns: 6 },
  );
  assert.ok(move.mock.callCount() > 0);
});

test('the paths of watches are compacted too', (t) => {
  const move = t.mock.method(BlockStore.prototype, 'move');
  const table = new WatchTable();
  const key = new PathKey(0);
  const paths = Array.from({ length: 600 }, (_, index) => `/${index}`.padEnd(8000, '-'));
  for (const [index, path] of paths.entries()) {
    key.set(path);
    table.add(key, index % 30 === 0 ? 1 : 2, WatchMode.data);
  }
  table.removeWatcher(2);
  while (table.compaction.hasWork) table.compaction.step(MIB);
  assert.ok(move.mock.callCount() > 10);
  assert.deepEqual(new Set(table.pathsOf(1)), new Set(paths.filter((_, index) => index % 30 === 0)));
});
