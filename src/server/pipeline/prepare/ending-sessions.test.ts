import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CreateMode, OpCode } from '../../../protocol/opcodes.ts';
import { decodeLogEntry } from '../../../protocol/transaction-codec.ts';
import type { Txn } from '../../../protocol/transactions.ts';
import { createDatabase } from '../../../state/database/database.ts';
import { Ensemble } from '../testing/ensemble.ts';
import { OPEN_ACL, send } from '../testing/requests.ts';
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
  return { changes, create, hasChildren, zxid: database.lastZxid + 1 };
}

const pathOf = (session: bigint, child: number) => `/${session}/${String(child).padStart(997, 'x')}`;

test('znodes that are too many for a list are gone without a record for each', () => {
  const { changes, hasChildren, zxid } = start([300, 2, 1]);
  assert.equal(changes.recordSessionEnd(1n, zxid, 2000), null);
  assert.equal(changes.hasManyEndingSessions, true);
  assert.deepEqual(changes.recordSessionEnd(2n, zxid + 1, 2000), [pathOf(2n, 0), pathOf(2n, 1)]);
  for (const path of [pathOf(1n, 0), pathOf(1n, 299)])
    assert.deepEqual([changes.get(path), changes.has(path)], [undefined, false]);
  assert.deepEqual(['/1', '/2', '/3'].map(hasChildren), [false, false, true]);
  assert.deepEqual(changes.recordSessionEnd(1n, zxid + 2, 2000), []);
});

test('a live child behind the znodes of an ending session is searched once', (t) => {
  const { changes, create, hasChildren, zxid } = start([300]);
  create(2n, '/1/live', false);
  changes.recordSessionEnd(1n, zxid + 1, 2000);
  const searches = t.mock.method(changes, 'possibleChildren');
  assert.deepEqual([hasChildren('/1'), hasChildren('/1'), searches.mock.callCount()], [true, true, 1]);
});

test('sessions with many znodes expire a few at a time, each with its list', () => {
  const ensemble = Ensemble.startServing(3);
  const owners = Array.from({ length: 12 }, () => ensemble.connectClient(ensemble.leader, { timeoutMs: 4000 }));
  for (const [at, owner] of owners.entries()) {
    const create = { type: OpCode.create, data: null, acl: OPEN_ACL, flags: CreateMode.ephemeral } as const;
    send.multi(
      owner,
      Array.from({ length: 2000 }, (_, child) => ({ ...create, path: `/${at}-${child}` })),
    );
  }
  ensemble.run();
  for (const owner of owners) owner.disconnect();
  ensemble.advance(10_000);
  const counts = ensemble.logs.flatMap(({ message, fields }) =>
    message === 'sessions expired' ? fields?.['count'] : [],
  );
  assert.deepEqual(counts, [7, 5]);
  const txns = ensemble.appended(ensemble.leader).map(({ bytes }) => decodeLogEntry(bytes).txn);
  const lists = txns.flatMap((txn) => (txn.type === OpCode.closeSession ? [txn.paths?.length] : []));
  assert.deepEqual(
    lists,
    owners.map(() => 2000),
  );
});
