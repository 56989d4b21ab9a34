import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { OpCode } from '../../protocol/opcodes.ts';
import type { Txn } from '../../protocol/transactions.ts';
import { createDatabase } from './database.ts';
import { Model, parentOf } from './testing/model.ts';
import { contentOf, FuzzySnapshotWriter, modelContent } from './testing/snapshots.ts';
import { ACLS, data, SESSIONS, type Transaction } from './testing/transactions.ts';

/*
 * Apache ZooKeeper writes a snapshot while it applies transactions, so each znode is from another moment. Such a fuzzy
 * snapshot is only correct together with the transactions since its start: loading it and replaying them must lead to
 * the same state as the transactions alone.
 */

const request = fc.record({
  kind: fc.constantFrom(
    'create',
    'create',
    'create',
    'ephemeral',
    'delete',
    'delete',
    'setData',
    'setAcl',
    'close',
    'multi',
  ),
  path: fc.constantFrom('/a', '/a/b', '/a/c', '/a/b/d', '/a/b/e', '/f', '/f/g'),
  session: fc.constantFrom(...SESSIONS),
  data,
  acl: fc.constantFrom(...ACLS),
});
type Request = typeof request extends fc.Arbitrary<infer T> ? T : never;

/**
 * The transaction that a leader would propose for a request in this state; undefined if it would reply with an error.
 */
function propose(model: Model, { kind, path, session, data, acl }: Request): Txn | undefined {
  const znode = model.znodes.get(path);
  const parent = model.znodes.get(parentOf(path));
  switch (kind) {
    case 'create':
    case 'ephemeral':
      if (parent === undefined || parent.ephemeralOwner !== 0n || znode !== undefined) return undefined;
      return {
        type: OpCode.create,
        path,
        data,
        acl,
        ephemeral: kind === 'ephemeral',
        parentCVersion: parent.cversion + 1,
      };
    case 'delete':
      if (znode === undefined || model.childrenOf(path).length > 0) return undefined;
      return { type: OpCode.delete, path };
    case 'setData':
      return znode && { type: OpCode.setData, path, data, version: znode.version + 1 };
    case 'setAcl':
      return znode && { type: OpCode.setACL, path, acl, version: znode.aversion + 1 };
    case 'close':
      return { type: OpCode.closeSession, paths: model.ephemeralsOf(session) };
    default: {
      const deletion = propose(model, { kind: 'delete', path, session, data, acl });
      if (deletion === undefined || parent === undefined) return undefined;
      const creation = {
        type: OpCode.create,
        path,
        data,
        acl,
        ephemeral: false,
        parentCVersion: parent.cversion + 1,
      } as const;
      return { type: OpCode.multi, parts: [deletion, creation] };
    }
  }
}

/** Turns requests into transactions and applies them to a model. */
class History {
  readonly model = new Model();
  readonly transactions: Transaction[] = [];

  apply(request: Request): void {
    const txn = propose(this.model, request);
    if (txn === undefined) return;
    const zxid = 2 ** 32 + this.transactions.length + 1;
    const header = { sessionId: request.session, cxid: 1, zxid, timeMs: zxid % 1000, type: txn.type };
    this.model.apply(header, txn);
    this.transactions.push({ header, txn });
  }
}

test('replaying the transactions since the start of a fuzzy snapshot leads to the exact state', async () => {
  const requests = fc.array(request, { maxLength: 40 });
  const counts = fc.array(fc.nat(4), { minLength: 12, maxLength: 12 });
  await fc.assert(
    fc.property(requests, requests, counts, (before, during, requestsPerZnode) => {
      const history = new History();
      for (const request of before) history.apply(request);
      const start = history.transactions.length;
      const { model } = history;
      const writer = new FuzzySnapshotWriter(
        model.sessions,
        [...model.znodes.values()].map((znode) => znode.acl),
      );
      let znodesWritten = 0;
      const pending = [...during];
      const writeSubtree = (path: string): void => {
        const znode = model.znodes.get(path);
        if (znode === undefined) return;
        const children = model.childrenOf(path);
        writer.znode(path, znode);
        const count = requestsPerZnode[znodesWritten++ % requestsPerZnode.length] ?? 0;
        for (const request of pending.splice(0, count)) history.apply(request);
        for (const child of children) writeSubtree(child);
      };
      writeSubtree('/');
      const body = writer.end();
      for (const request of pending) history.apply(request);

      const db = createDatabase({ watchSink: () => {}, keepDigest: true });
      const loader = db.loader();
      loader.push(body);
      loader.finish(2 ** 32 + start, undefined);
      for (const { header, txn } of history.transactions.slice(start)) db.apply(header, txn);
      assert.deepEqual(contentOf(db), modelContent(model));
      assert.equal(db.digest(), model.digest());
    }),
    { numRuns: 500 },
  );
});
