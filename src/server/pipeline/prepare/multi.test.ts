import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeUtf8 } from '../../../common/utf8.ts';
import { readMultiResponse } from '../../../protocol/client/multi.ts';
import { readPathResponse } from '../../../protocol/client/responses.ts';
import { CreateMode, OpCode, ReplyCode } from '../../../protocol/opcodes.ts';
import { decodeLogEntry } from '../../../protocol/transaction-codec.ts';
import { OPEN_ACL, send } from '../testing/requests.ts';
import { errorOf, replyTo, startSingleMember } from '../testing/single-member.ts';

test('a multi is atomic, and each operation sees the effects of those before it', () => {
  const { ensemble, client } = startSingleMember();
  const done = send.multi(client, [
    { type: OpCode.create, path: '/a', data: null, acl: OPEN_ACL, flags: 0 },
    { type: OpCode.create2, path: '/a/b', data: encodeUtf8('x'), acl: OPEN_ACL, flags: 0 },
    { type: OpCode.setData, path: '/a/b', data: encodeUtf8('xyz'), version: 0 },
    { type: OpCode.check, path: '/a', version: 0 },
    { type: OpCode.delete, path: '/a/b', version: 1 },
  ]);
  const results = readMultiResponse(replyTo(ensemble, client, done).body);
  assert.deepEqual(
    results.map(({ type }) => type),
    [OpCode.create, OpCode.create2, OpCode.setData, OpCode.check, OpCode.delete],
  );

  const failed = send.multi(client, [
    { type: OpCode.create, path: '/a/c', data: null, acl: OPEN_ACL, flags: CreateMode.persistentSequential },
    { type: OpCode.check, path: '/a', version: 5 },
    { type: OpCode.delete, path: '/a', version: -1 },
  ]);
  // This request is prepared in the same step, after the changes of the failed multi were reverted.
  const after = send.create(client, '/a/c', { flags: CreateMode.persistentSequential });
  const reply = replyTo(ensemble, client, failed);
  assert.equal(reply.error, ReplyCode.ok);
  assert.deepEqual(readMultiResponse(reply.body), [
    { type: OpCode.error, error: ReplyCode.ok },
    { type: OpCode.error, error: ReplyCode.badVersion },
    { type: OpCode.error, error: ReplyCode.runtimeInconsistency },
  ]);
  // /a has had one child (/a/b), so its counter is 1.
  assert.equal(readPathResponse(replyTo(ensemble, client, after).body), '/a/c0000000001');
});

test('a create2 in a multi is logged as a create, which ZooKeeper 3.5 can apply, and still returns its Stat', () => {
  const { ensemble, client } = startSingleMember();
  const xid = send.multi(client, [
    { type: OpCode.create2, path: '/a', data: encodeUtf8('abc'), acl: OPEN_ACL, flags: 0 },
    { type: OpCode.delete, path: '/a', version: 0 },
  ]);
  const [created] = readMultiResponse(replyTo(ensemble, client, xid).body);
  assert.equal(created?.type === OpCode.create2 && created.stat.dataLength, 3);
  const entry = ensemble.appended(1).at(-1);
  assert.ok(entry !== undefined);
  const { txn } = decodeLogEntry(entry.bytes);
  assert.deepEqual(txn.type === OpCode.multi && txn.parts.map(({ type }) => type), [OpCode.create, OpCode.delete]);
});

test('in a multi, the flags alone make a container, and the result has the type of the request', () => {
  const { ensemble, client } = startSingleMember();
  const container = { data: null, acl: OPEN_ACL, flags: CreateMode.container };
  const xid = send.multi(client, [
    { type: OpCode.create, path: '/a', ...container },
    { type: OpCode.create2, path: '/b', ...container },
  ]);
  assert.deepEqual(
    readMultiResponse(replyTo(ensemble, client, xid).body).map(({ type }) => type),
    [OpCode.create, OpCode.create2],
  );
  const entry = ensemble.appended(1).at(-1);
  assert.ok(entry !== undefined);
  const { txn } = decodeLogEntry(entry.bytes);
  assert.deepEqual(txn.type === OpCode.multi && txn.parts.map(({ type }) => type), [
    OpCode.createContainer,
    OpCode.createContainer,
  ]);
});

test('a multi with reads and a multiRead with writes are malformed', () => {
  const { ensemble, client } = startSingleMember();
  const reads = [{ type: OpCode.getData, path: '/', watch: false } as const];
  assert.equal(errorOf(ensemble, client, send.multi(client, reads)), ReplyCode.marshallingError);
  const writes = [{ type: OpCode.delete, path: '/a', version: -1 } as const];
  assert.equal(errorOf(ensemble, client, send.multi(client, writes, OpCode.multiRead)), ReplyCode.marshallingError);
});

test('multiRead returns a separate result or error for each read', () => {
  const { ensemble, client } = startSingleMember();
  send.create(client, '/a', { data: encodeUtf8('x') });
  const xid = send.multi(
    client,
    [
      { type: OpCode.getData, path: '/a', watch: false },
      { type: OpCode.getData, path: '/nope', watch: false },
      { type: OpCode.getChildren, path: '/', watch: false },
    ],
    OpCode.multiRead,
  );
  const [data, missing, children] = readMultiResponse(replyTo(ensemble, client, xid).body);
  assert.deepEqual(data?.type === OpCode.getData ? data.data : undefined, encodeUtf8('x'));
  assert.deepEqual(missing, { type: OpCode.error, error: ReplyCode.noNode });
  assert.deepEqual(children?.type === OpCode.getChildren ? children.children.toSorted() : [], ['a', 'zookeeper']);
});
