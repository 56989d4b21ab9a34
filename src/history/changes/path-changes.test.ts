import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeUtf8, encodeUtf8 } from '../../common/utf8.ts';
import { createDatabase } from '../../state/database/database.ts';
import { OpCode, ReplyCode } from '../../protocol/opcodes.ts';
import type { DecodedEntry } from '../../protocol/transaction-codec.ts';
import type { Txn } from '../../protocol/transactions.ts';
import { changesOf, type ZnodeValue } from './path-changes.ts';

const acl = [{ perms: 31, scheme: 'world', id: 'anyone' }];

const create = (path: string, ephemeral = false): Txn => ({
  type: OpCode.create,
  path,
  data: encodeUtf8('a'),
  acl,
  ephemeral,
  parentCVersion: -1,
});
const set = (path: string, text: string): Txn => ({ type: OpCode.setData, path, data: encodeUtf8(text), version: 1 });
const textOf = (value: ZnodeValue | undefined): string => (value?.data ? decodeUtf8(value.data) : '-');

test('each part of a multi is a change, a failed one has none, and the end of a session deletes its znodes', () => {
  const database = createDatabase({ watchSink: () => undefined });
  const transactions: Txn[] = [
    { type: OpCode.multi, parts: [create('/app'), create('/apple'), set('/app', 'b'), create('/app/lock', true)] },
    { type: OpCode.multi, parts: [set('/app', 'c'), { type: OpCode.error, error: ReplyCode.noNode }] },
    set('/app', 'd'),
    { type: OpCode.closeSession, paths: null },
  ];
  const changes = transactions.flatMap((txn, index) => {
    const header = { sessionId: 7n, cxid: index, zxid: index + 1, timeMs: 0, type: txn.type };
    const found = changesOf({ header, txn } as DecodedEntry, database, '/app', true);
    database.apply(header, txn);
    return found;
  });
  assert.deepEqual(
    changes.map(
      ({ type, path, before, after, cause }) => `${cause ?? type} ${path} ${textOf(before)} ${textOf(after)}`,
    ),
    ['create /app - a', 'setData /app a b', 'create /app/lock - a', 'setData /app b d', 'sessionEnded /app/lock a -'],
  );
});
