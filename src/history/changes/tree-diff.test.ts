import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OpCode } from '../../protocol/opcodes.ts';
import { encodeLogEntry } from '../../protocol/transaction-codec.ts';
import type { Txn } from '../../protocol/transactions.ts';
import { Replay } from '../../state/replay/replay.ts';
import { diffTrees } from './tree-diff.ts';
import { walkTree } from '../../state/replay/tree.ts';

const OPEN = [{ perms: 31, scheme: 'world', id: 'anyone' }];

function create(path: string): Txn {
  return { type: OpCode.create, path, data: Buffer.from('old'), acl: OPEN, ephemeral: false, parentCVersion: -1 };
}

function setData(path: string, data: string | null): Txn {
  return { type: OpCode.setData, path, data: data === null ? null : Buffer.from(data), version: 1 };
}

function apply(replay: Replay, txns: readonly Txn[]): void {
  for (const txn of txns) {
    const header = { sessionId: 1n, cxid: 1, zxid: replay.tree.lastZxid + 1, timeMs: 0, type: txn.type };
    replay.entry(encodeLogEntry(header, txn));
  }
}

test('a subtree differs from the later tree in data, ACLs and existence', () => {
  const [earlier, replay] = [new Replay(), new Replay()];
  const paths = ['/a', '/a/acl', '/a/again', '/a/data', '/a/gone', '/a/gone/child', '/a/null', '/a/same'];
  for (const each of [earlier, replay]) apply(each, ['/a', '/a/same', ...paths.slice(1, -1), '/outside'].map(create));
  const before = earlier.tree;
  assert.deepEqual(
    [...walkTree(before, '/a')].map(([path]) => path),
    paths,
  );
  apply(replay, [
    { type: OpCode.setACL, path: '/a/acl', acl: [{ perms: 1, scheme: 'world', id: 'anyone' }], version: 1 },
    ...['/a/again', '/a/gone/child', '/a/gone'].map((path): Txn => ({ type: OpCode.delete, path })),
    ...['/a/again', '/a/added', '/a/added/child'].map(create),
    setData('/a/data', 'new'),
    setData('/a/null', null),
    setData('/a/same', 'old'),
    setData('/outside', 'new'),
  ]);
  assert.deepEqual(
    [...diffTrees(before, replay.tree, '/a')].map(
      (one) => `${one.path} ${one.type === 'changed' ? one.aspects.join() : one.type}`,
    ),
    [
      '/a/acl acl',
      '/a/added created',
      '/a/added/child created',
      '/a/again recreated',
      '/a/data data',
      '/a/gone deleted',
      '/a/gone/child deleted',
      '/a/null data',
    ],
  );
  assert.deepEqual([...diffTrees(replay.tree, replay.tree, '/')], []);
});
