import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OpCode } from '../../../protocol/opcodes.ts';
import type { Txn } from '../../../protocol/transactions.ts';
import { createDatabase } from '../../../state/database/database.ts';
import { OPEN_ACL } from '../testing/requests.ts';
import { OutstandingChanges } from './outstanding-changes.ts';

/** Each session owns so many znodes below `/SESSION`, with paths of about a thousand characters. */
function start(counts: readonly number[]) {
  const database = createDatabase({ watchSink: () => undefined });
  const changes = new OutstandingChanges(database);
  const apply = (sessionId: bigint, txn: Txn, zxid = database.lastZxid + 1) => {
    database.apply({ sessionId, cxid: 0, zxid, timeMs: 0, type: txn.type }, txn);
    changes.discardApplied(zxid);
  };
  const create = (session: bigint, path: string, ephemeral: boolean) =>
    apply(session, { type: OpCode.create, path, data: null, acl: OPEN_ACL, ephemeral, parentCVersion: -1 });
  for (const [at, count] of counts.entries()) {
    const session = BigInt(at + 1);
    create(session, `/${session}`, false);
    for (let child = 0; child < count; child++) create(session, pathOf(session, child), true);
  }
  const hasChildren = (path: string) => changes.hasChildren(changes.get(path) ?? assert.fail(`${path} is missing`));
  return { changes, apply, hasChildren, zxid: database.lastZxid + 1 };
}

const pathOf = (session: bigint, child: number) => `/${session}/${String(child).padStart(997, 'x')}`;

test('the znodes of an ending session are gone without a record for each, also if they are too many for a list', () => {
  const { changes, hasChildren, zxid } = start([300, 2, 1]);
  assert.equal(changes.recordSessionEnd(1n, zxid), null);
  assert.deepEqual(changes.recordSessionEnd(2n, zxid + 1), [pathOf(2n, 0), pathOf(2n, 1)]);
  for (const path of [pathOf(1n, 0), pathOf(1n, 299), pathOf(2n, 1)])
    assert.deepEqual([changes.get(path), changes.has(path)], [undefined, false]);
  assert.deepEqual(['/1', '/2', '/3'].map(hasChildren), [false, false, true]);
  assert.deepEqual(changes.recordSessionEnd(1n, zxid + 2), []);
});

test('sessions that end together list a bounded number of paths', () => {
  const { changes, apply, zxid } = start([250, 250, 250, 250, 250, 250]);
  const lists = [1n, 2n, 3n, 4n, 5n].map((session, at) => changes.recordSessionEnd(session, zxid + at));
  assert.deepEqual(
    lists.map((paths) => paths?.length),
    [250, 250, 250, 250, undefined],
  );
  apply(1n, { type: OpCode.closeSession, paths: lists[0] ?? null }, zxid);
  assert.equal(changes.recordSessionEnd(6n, zxid + 5)?.length, 250);
});
