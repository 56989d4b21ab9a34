import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OpCode, ReplyCode } from '../../protocol/opcodes.ts';
import type { Txn } from '../../protocol/transactions.ts';
import { createDatabase } from './database.ts';
import { parentOf } from './testing/model.ts';
import { parseContent, readRemaining } from './testing/snapshots.ts';
import { ACLS } from './testing/transactions.ts';

/** Enough for every table to have several pages, and for memory chunks of the largest size. */
const ZNODES = 40_000;

/** The parent of znode 1234 is znode 123. */
function pathOf(number: number): string {
  return number < 10 ? `/${number}` : `${pathOf(Math.floor(number / 10))}/${number}`;
}

function dataOf(number: number, round: number): string {
  return `${round}`.repeat((number * 7 + round) % 50);
}

test('a large tree and its snapshot stay correct while the tree grows, shrinks and grows again', () => {
  const db = createDatabase({ watchSink: () => undefined, keepDigest: true });
  const expected = new Map<string, string>();
  let zxid = 2 ** 32;
  const apply = (txn: Txn): void => {
    const header = { sessionId: 1n, cxid: 1, zxid: ++zxid, timeMs: 1, type: txn.type };
    assert.equal(db.apply(header, txn).error, ReplyCode.ok);
  };
  const put = (number: number, round: number): void => {
    const path = pathOf(number);
    const data = dataOf(number, round);
    const acl = ACLS[number % ACLS.length] ?? [];
    const bytes = Buffer.from(data);
    if (expected.has(path)) apply({ type: OpCode.setData, path, data: bytes, version: round });
    else apply({ type: OpCode.create, path, data: bytes, acl, ephemeral: false, parentCVersion: -1 });
    expected.set(path, data);
  };
  const check = (): void => {
    const childCounts = new Map<string, number>();
    for (const path of expected.keys()) childCounts.set(parentOf(path), (childCounts.get(parentOf(path)) ?? 0) + 1);
    for (const [path, data] of expected) {
      const znode = db.znode(path);
      assert.ok(znode !== undefined, `${path} is missing`);
      assert.equal(Buffer.from(znode.data ?? []).toString(), data, path);
      assert.equal(znode.children.size, childCounts.get(path) ?? 0, path);
    }
  };

  for (let number = 1; number <= ZNODES; number++) put(number, 1);
  check();

  const atSnapshot = new Map(expected);
  const snapshot = db.snapshot();
  // These have no children.
  for (let number = ZNODES; number > 10_000; number -= 2) {
    apply({ type: OpCode.delete, path: pathOf(number) });
    expected.delete(pathOf(number));
  }
  for (let number = 1; number <= ZNODES; number += 3) put(number, 2);
  check();

  const body = readRemaining(snapshot);
  const inSnapshot = [...parseContent(body).znodes].filter(([path]) => path !== '/' && !path.startsWith('/zookeeper'));
  assert.deepEqual(new Map(inSnapshot.map(([path, { data }]) => [path, data])), atSnapshot);

  // The memory that the snapshot retained is used again.
  for (let number = 1; number <= ZNODES; number++) put(number, 3);
  check();
  const loaded = createDatabase({ watchSink: () => undefined, keepDigest: true });
  const loader = loaded.loader();
  loader.push(readRemaining(db.snapshot()));
  loader.finish(zxid, db.digest());
  assert.equal(loaded.znodeCount, db.znodeCount);
});
