import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { OpCode } from '../../protocol/opcodes.ts';
import type { Txn } from '../../protocol/transactions.ts';
import { SnapshotBodyWriter } from './snapshot/snapshot-writer.ts';
import { initialState, type State } from './state.ts';
import { SESSIONS, transactions } from './testing/transactions.ts';
import { TransactionApplier } from './transaction-applier.ts';
import { OPEN_ACL_UNSAFE } from './tree/acl-table.ts';
import { ClientWatches } from './watches/client-watches.ts';

function createState(): { readonly state: State; readonly applier: TransactionApplier } {
  const hashSeed = 7;
  const state = initialState({ keepDigest: false, hashSeed });
  return { state, applier: new TransactionApplier(new ClientWatches(() => {}, hashSeed), hashSeed) };
}

test('deleted znodes and replaced data leave no memory allocated, with or without open snapshots', async () => {
  const snapshots = fc.array(fc.boolean(), { minLength: 60, maxLength: 60 });
  await fc.assert(
    fc.property(transactions, snapshots, (history, opensSnapshot) => {
      const { state, applier } = createState();
      const allocated = (): unknown => [
        state.tree.records.size,
        state.tree.blocks.chunkCount,
        state.tree.acls.list().length,
      ];
      const initially = allocated();
      const open: SnapshotBodyWriter[] = [];
      for (const [i, { header, txn }] of history.entries()) {
        if (opensSnapshot[i] === true) open.push(new SnapshotBodyWriter(state, () => false));
        applier.apply(state, header, txn);
        if (open.length > 3) open.splice(i % open.length, 1)[0]?.close();
      }
      const header = { sessionId: 1n, cxid: 1, zxid: 2 ** 50, timeMs: 1, type: OpCode.delete };
      for (const path of ['/a', '/b', '/é', '/zookeeper/own']) {
        applier.apply(state, header, { type: OpCode.delete, path });
      }
      applier.apply(state, header, { type: OpCode.setACL, path: '/', acl: OPEN_ACL_UNSAFE, version: 1 });
      applier.apply(state, header, { type: OpCode.setData, path: '/', data: null, version: 1 });
      for (const snapshot of open) snapshot.close();
      assert.deepEqual(allocated(), initially);
      for (const session of SESSIONS) assert.equal(state.tree.owners.ephemerals(session).size, 0);
    }),
    { numRuns: 300 },
  );
});

test('a snapshot that is read slowly does not retain znodes and data that are newer than itself', () => {
  const { state, applier } = createState();
  let zxid = 1;
  const apply = (txn: Txn): void => {
    const header = { sessionId: 1n, cxid: 1, zxid: ++zxid, timeMs: 1, type: txn.type };
    assert.equal(applier.apply(state, header, txn).error, 0);
  };
  const data = new Uint8Array(1000);
  const create = (path: string): void =>
    apply({ type: OpCode.create, path, data, acl: OPEN_ACL_UNSAFE, ephemeral: false, parentCVersion: -1 });
  create('/hot');
  create('/old');
  const snapshot = new SnapshotBodyWriter(state, () => false);
  for (let i = 1; i <= 20_000; i++) {
    apply({ type: OpCode.setData, path: '/hot', data, version: i });
    create('/short');
    apply({ type: OpCode.delete, path: '/short' });
    if (i === 10_000) apply({ type: OpCode.delete, path: '/old' });
  }
  // The transactions wrote 40 MB of data.
  assert.ok(state.tree.records.size < 50, `${state.tree.records.size} records`);
  assert.ok(state.tree.blocks.chunkCount < 20, `${state.tree.blocks.chunkCount} chunks`);
  snapshot.close();
});
