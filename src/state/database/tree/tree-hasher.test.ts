import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { OpCode } from '../../../protocol/opcodes.ts';
import type { Txn, TxnHeader } from '../../../protocol/transactions.ts';
import { createDatabase } from '../database.ts';
import { readRemaining } from '../testing/snapshots.ts';
import { transactions } from '../testing/transactions.ts';
import type { Database, StateHasher } from '../types.ts';
import { DataTree } from './data-tree.ts';
import { IntField } from './node-records.ts';
import { TreeHasher } from './tree-hasher.ts';

type Create = Extract<Txn, { type: typeof OpCode.create | typeof OpCode.create2 }>;

function create(path: string, changes: Partial<Create> = {}): Txn {
  const acl = [{ perms: 31, scheme: 'world', id: 'anyone' }];
  return { type: OpCode.create, path, data: Uint8Array.of(1), acl, ephemeral: false, parentCVersion: -1, ...changes };
}

/** All transactions have the same zxid, so that their order leaves no trace in a stat. */
function databaseOf(txns: readonly Txn[], header: Partial<TxnHeader> = {}): Database {
  const database = createDatabase({ watchSink: () => undefined });
  for (const txn of txns)
    database.apply({ sessionId: 1n, cxid: 1, zxid: 1, timeMs: 1, type: txn.type, ...header }, txn);
  return database;
}

function finish(hasher: StateHasher): bigint | undefined {
  const hash = hasher.advance(Infinity);
  hasher.close();
  return hash;
}

function hashOf(txns: readonly Txn[], header: Partial<TxnHeader> = {}): bigint | undefined {
  return finish(databaseOf(txns, header).hasher());
}

test('the hash is that of the state at its beginning, and a snapshot preserves it', async () => {
  await fc.assert(
    fc.property(transactions, fc.nat(), (all, position) => {
      const [database, loaded] = [databaseOf([]), createDatabase({ watchSink: () => undefined, hashSeed: 7 })];
      const split = position % (all.length + 1);
      for (const { header, txn } of all.slice(0, split)) database.apply(header, txn);
      const loader = loaded.loader();
      loader.push(readRemaining(database.snapshot()));
      loader.finish(database.lastZxid, undefined);
      const hasher = database.hasher();
      for (const { header, txn } of all.slice(split)) {
        database.apply(header, txn);
        database.compact();
        if (header.zxid % 3 === 0) hasher.advance(1);
      }
      assert.equal(finish(hasher), finish(loaded.hasher()));
    }),
  );
});

test('a znode that comes and goes during the hash does not count, although its memory is reused', () => {
  const txns = [create('/a'), create('/a/b')];
  const database = databaseOf(txns);
  const hasher = database.hasher();
  const later: Txn[] = [
    ...['/x', '/y'].map((path) => create(path, { ephemeral: true })),
    ...['/y', '/x'].map((path): Txn => ({ type: OpCode.delete, path })),
    { type: OpCode.setData, path: '/a/b', data: null, version: 1 },
  ];
  for (const txn of later) database.apply({ sessionId: 1n, cxid: 1, zxid: 2, timeMs: 1, type: txn.type }, txn);
  assert.equal(finish(hasher), hashOf(txns));
});

test('the order of children and the numbers of ACLs do not count', () => {
  const txns = ['a', 'b'].map((id) => create(`/${id}`, { acl: [{ perms: 1, scheme: 'digest', id }] }));
  assert.equal(hashOf(txns), hashOf(txns.toReversed()));
});

test('what members write below /zookeeper by themselves does not count', () => {
  const database = databaseOf([create('/a')]);
  database.setConfig('version=1', 1, 1234);
  assert.equal(finish(database.hasher()), hashOf([create('/a')]));
});

test('every part of a znode and of a session counts', () => {
  const session = (timeoutMs: number): Txn => ({ type: OpCode.createSession, timeoutMs });
  const siblings = [create('/a'), create('/b'), create('/a/x'), create('/b/y')];
  const hashes = [
    hashOf([]),
    hashOf([create('/a')]),
    hashOf([create('/b')]),
    ...[Uint8Array.of(3), Uint8Array.of(), null].map((data) => hashOf([create('/a', { data })])),
    ...['x', 'y'].flatMap((id) =>
      [1, 2].map((perms) => hashOf([create('/a', { acl: [{ perms, scheme: 'ip', id }] })])),
    ),
    hashOf([create('/a', { parentCVersion: 5 })]),
    ...[1n, 1n << 40n].map((sessionId) => hashOf([create('/a', { ephemeral: true })], { sessionId })),
    ...[{ zxid: 2 }, { zxid: 2 ** 32 + 1 }, { timeMs: 2 }].map((header) => hashOf([create('/a')], header)),
    hashOf([create('/a'), { type: OpCode.setData, path: '/a', data: Uint8Array.of(1), version: 1 }]),
    hashOf(siblings),
    hashOf([...siblings.slice(0, 2), create('/a/y'), create('/b/x')]),
    hashOf([session(1)]),
    hashOf([session(2)]),
    hashOf([session(1)], { sessionId: -1n }),
  ];
  assert.equal(new Set(hashes).size, hashes.length);
});

test('a damaged link between znodes counts', () => {
  const hashes = [undefined, IntField.nextSibling, IntField.firstChild, IntField.parent].map((field) => {
    const tree = new DataTree({ keepDigest: false, hashSeed: 1 });
    const key = tree.paths.newKey();
    const [first = 0] = ['/a', '/b', '/a/c'].map((path) => {
      key.set(path);
      return tree.create(key, { data: null, acl: [], ownerHigh: 0, ownerLow: 0, parentCversion: -1 }, 1, 1);
    });
    // Each of these forms a cycle.
    if (field !== undefined) tree.records.setInt(first, field, first);
    return finish(new TreeHasher(tree, new Map()));
  });
  assert.equal(new Set(hashes).size, hashes.length);
});

test('the hash is the one that members of other releases compute', () => {
  assert.equal(hashOf([create('/a'), create('/a/b'), { type: OpCode.createSession, timeoutMs: 1 }]), 9603887843n);
});
