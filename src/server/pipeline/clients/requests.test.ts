import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as requests from '../../../protocol/client/requests.ts';
import { OpCode, ReplyCode } from '../../../protocol/opcodes.ts';
import { send } from '../testing/requests.ts';
import { errorOf, replyTo, startSingleMember } from '../testing/single-member.ts';

test('unsupported requests fail with Unimplemented or ReconfigDisabled', () => {
  const { ensemble, client } = startSingleMember();
  const reconfig = client.request(OpCode.reconfig, (writer) =>
    requests.writeReconfigRequest(writer, {
      joiningServers: 'server.2=a:1:2',
      leavingServers: null,
      newMembers: null,
      configVersion: -1,
    }),
  );
  assert.equal(errorOf(ensemble, client, reconfig), ReplyCode.reconfigDisabled);
  for (const type of [OpCode.check, OpCode.deleteContainer, OpCode.createSession, OpCode.notification, 4711, -1]) {
    const victim = ensemble.connectClient(1);
    assert.equal(errorOf(ensemble, victim, victim.request(type)), ReplyCode.unimplemented);
    assert.ok(victim.closeReason);
  }
});

test('a SASL request gets a null token, because no SASL mechanism is configured', () => {
  const { ensemble, client } = startSingleMember();
  const xid = client.request(OpCode.sasl, (writer) => requests.writeSaslToken(writer, { token: new Uint8Array(0) }));
  const { zxid, error, body } = replyTo(ensemble, client, xid);
  assert.deepEqual({ zxid, error, ...requests.readSaslToken(body) }, { zxid: 0, error: ReplyCode.ok, token: null });
  assert.equal(client.closeReason, undefined);
});

test('a malformed request body gets a MarshallingError; a malformed header closes the connection', () => {
  const { ensemble, client } = startSingleMember();
  for (const type of [OpCode.getData, OpCode.exists, OpCode.setWatches, OpCode.create, OpCode.multi, OpCode.sync]) {
    const xid = client.request(type, (writer) => writer.writeRaw(new Uint8Array([0x7f, 0xff, 0xff, 0xff])));
    assert.equal(errorOf(ensemble, client, xid), ReplyCode.marshallingError, `type ${type}`);
  }
  client.sendFrame(new Uint8Array(7));
  ensemble.run();
  assert.ok(client.closeReason);
  const first = ensemble.openConnection(1);
  first.sendFrame(new Uint8Array(3));
  ensemble.run();
  assert.ok(first.closeReason);
  const long = ensemble.connectClient(1);
  long.sendFrame(new Uint8Array(0xfffff + 1));
  ensemble.run();
  assert.ok(long.closeReason);
});

test('replies have the order of the requests, for any mix of reads, writes and syncs', () => {
  const { ensemble, client } = startSingleMember();
  const expected: number[] = [];
  for (let i = 0; i < 20; i++) {
    expected.push(send.create(client, `/n${i}`), send.getData(client, `/n${i}`));
    if (i % 5 === 0) expected.push(send.path(client, OpCode.sync, '/'), send.exists(client, '/n0'));
  }
  ensemble.run();
  assert.deepEqual(
    client.replies.map(({ xid }) => xid),
    expected,
  );
  assert.ok(client.replies.every(({ error }) => error === ReplyCode.ok));
});
