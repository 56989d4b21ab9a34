import assert from 'node:assert/strict';
import { test } from 'node:test';
import { writeCreateTtlRequest } from '../../../protocol/client/requests.ts';
import { CreateMode, OpCode, ReplyCode } from '../../../protocol/opcodes.ts';
import { Ensemble } from '../testing/ensemble.ts';
import { OPEN_ACL, send } from '../testing/requests.ts';
import { errorOf, startSingleMember } from '../testing/single-member.ts';

test('the leader deletes containers that lost their last child, but not new ones', () => {
  const ensemble = Ensemble.startServing(3);
  const client = ensemble.connectClient(ensemble.leader, { timeoutMs: 40_000 });
  const container = { type: OpCode.createContainer, flags: CreateMode.container };
  send.create(client, '/used', container);
  send.create(client, '/new', container);
  send.create(client, '/used/child');
  send.delete(client, '/used/child');
  ensemble.run();
  for (let i = 0; i < 7; i++) {
    ensemble.advance(10_000);
    client.ping();
  }
  const used = send.exists(client, '/used');
  const fresh = send.exists(client, '/new');
  ensemble.run();
  assert.equal(client.reply(used)?.error, ReplyCode.noNode);
  assert.equal(client.reply(fresh)?.error, ReplyCode.ok);
});

test('an empty container is not deleted while a proposal that replaces or changes it is outstanding', () => {
  const { ensemble, client } = startSingleMember();
  for (const path of ['/replaced', '/used']) {
    send.create(client, path, { type: OpCode.createContainer, flags: CreateMode.container });
    send.create(client, `${path}/child`);
    send.delete(client, `${path}/child`);
  }
  ensemble.run();
  // The next step runs the check for empty containers. It also gets these requests, which are proposed but not
  // committed.
  ensemble.nowMs += 70_000;
  send.delete(client, '/replaced');
  const created = send.create(client, '/replaced');
  const set = send.setData(client, '/used', 'x');
  assert.equal(errorOf(ensemble, client, created), ReplyCode.ok);
  assert.equal(errorOf(ensemble, client, set), ReplyCode.ok);
  for (const path of ['/replaced', '/used']) {
    assert.equal(errorOf(ensemble, client, send.exists(client, path)), ReplyCode.ok, path);
  }
});

test('TTL znodes without children are deleted after their TTL', () => {
  const ensemble = Ensemble.startServing(1, { extendedTypesEnabled: true });
  const client = ensemble.connectClient(1, { timeoutMs: 40_000 });
  const createTtl = (path: string, ttlMs: number): number =>
    client.request(OpCode.createTTL, (writer) =>
      writeCreateTtlRequest(writer, { path, data: null, acl: OPEN_ACL, flags: CreateMode.persistentTtl, ttlMs }),
    );
  const xids = [
    createTtl('/short', 1000),
    createTtl('/long', 1_000_000),
    createTtl('/none', 0),
    createTtl('/over', 2 ** 40),
  ];
  send.create(client, '/short/child');
  ensemble.run();
  const { ok, badArguments } = ReplyCode;
  assert.deepEqual(
    xids.map((xid) => client.reply(xid)?.error),
    [ok, ok, badArguments, badArguments],
  );
  const isThere = (path: string): boolean => {
    const xid = send.exists(client, path);
    ensemble.run();
    return client.reply(xid)?.error === ok;
  };
  const pass = (): void => {
    for (let i = 0; i < 7; i++) {
      ensemble.advance(10_000);
      client.ping();
    }
  };
  pass();
  assert.ok(isThere('/short'), 'a TTL znode with a child was deleted');
  send.delete(client, '/short/child');
  pass();
  assert.ok(!isThere('/short'));
  assert.ok(isThere('/long'));
});
