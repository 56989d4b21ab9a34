import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { OpCode, ReplyCode, SpecialXid } from '../../protocol/opcodes.ts';
import { PacketType } from '../../protocol/quorum/messages.ts';
import { encodeForwardedRequest } from '../../protocol/quorum/packet-codec.ts';
import { anyFlags, anyOperation, anyPath, anyVersion } from './testing/arbitraries.ts';
import { Ensemble } from './testing/ensemble.ts';
import { OPEN_ACL, send } from './testing/requests.ts';
import type { TestClient } from './testing/test-client.ts';

const request = fc.record({
  client: fc.nat(2),
  act: fc.oneof(
    {
      weight: 8,
      arbitrary: fc.record({
        kind: fc.constant('multi' as const),
        operations: fc.array(anyOperation, { maxLength: 4 }),
      }),
    },
    { weight: 8, arbitrary: fc.record({ kind: fc.constant('create' as const), path: anyPath, flags: anyFlags }) },
    { weight: 5, arbitrary: fc.record({ kind: fc.constant('delete' as const), path: anyPath, version: anyVersion }) },
    { weight: 3, arbitrary: fc.record({ kind: fc.constant('set' as const), path: anyPath, version: anyVersion }) },
    { weight: 2, arbitrary: fc.record({ kind: fc.constant('setAcl' as const), path: anyPath, version: anyVersion }) },
    { weight: 1, arbitrary: fc.record({ kind: fc.constant('close' as const) }) },
  ),
});
type Request = typeof request extends fc.Arbitrary<infer T> ? T : never;

function perform(client: TestClient, { act }: Request): void {
  switch (act.kind) {
    case 'multi':
      send.multi(client, act.operations);
      break;
    case 'create':
      send.create(client, act.path, { flags: act.flags });
      break;
    case 'delete':
      send.delete(client, act.path, act.version);
      break;
    case 'set':
      send.setData(client, act.path, 'x', act.version);
      break;
    case 'setAcl':
      send.setAcl(client, act.path, OPEN_ACL, act.version);
      break;
    case 'close':
      client.request(OpCode.closeSession);
      break;
  }
}

/** Returns all bytes that three clients receive, and the final state of the tree. */
function outcome(requests: readonly Request[], oneByOne: boolean): unknown {
  const ensemble = Ensemble.startServing(1);
  const clients = [0, 1, 2].map(() => ensemble.connectClient(1));
  for (const next of requests) {
    const client = clients[next.client];
    if (client !== undefined) perform(client, next);
    if (oneByOne) ensemble.run();
  }
  ensemble.run();
  const observer = ensemble.connectClient(1);
  for (const parent of ['/', '/a', '/a/x']) send.getChildren2(observer, parent);
  ensemble.run();
  return {
    frames: [...clients, observer].map(({ rawFrames }) => rawFrames),
    closed: clients.map(({ closeReason }) => closeReason),
    // Frames after a closeSession are dropped before or after they are counted, depending on the timing.
    status: { ...ensemble.member(1).status(), packetsReceived: 0 },
  };
}

test('clients receive the same bytes, whether requests are processed one by one or in one batch', async () => {
  await fc.assert(
    fc.property(fc.array(request, { maxLength: 40 }), (requests) => {
      assert.deepEqual(outcome(requests, false), outcome(requests, true));
    }),
    { numRuns: 300 },
  );
});

test('arbitrary bytes from one client do not affect the member or its other clients', async () => {
  const types = fc.oneof(fc.constantFrom(...Object.values(OpCode)), fc.integer());
  // A reply with xid -1 would look like a watch event to the test client.
  const xid = fc.integer().filter((value) => value !== SpecialXid.watchEvent);
  const frame = fc.record({ xid, type: types, body: fc.uint8Array({ maxLength: 60 }) });
  await fc.assert(
    fc.property(fc.array(frame, { maxLength: 20 }), fc.array(fc.uint8Array({ maxLength: 60 })), (frames, raw) => {
      const ensemble = Ensemble.startServing(1);
      const bystander = ensemble.connectClient(1);
      const hostile = ensemble.connectClient(1);
      for (const sent of frames) hostile.send(sent.xid, sent.type, (writer) => writer.writeRaw(sent.body));
      for (const bytes of raw) {
        hostile.sendFrame(bytes);
        ensemble.openConnection(1).sendFrame(bytes);
      }
      const created = send.create(bystander, '/bystander');
      ensemble.run();
      assert.equal(bystander.reply(created)?.error, ReplyCode.ok);
    }),
  );
});

test('the leader closes the connection of a learner that sends malformed packets, and keeps serving', () => {
  const ensemble = Ensemble.startServing(3);
  const { leader } = ensemble;
  const [first, second] = ensemble.followers;
  assert.ok(first !== undefined && second !== undefined);
  const client = ensemble.connectClient(leader);
  for (const type of [PacketType.request, PacketType.ping, PacketType.revalidate]) {
    ensemble.inputFromLearner(first, { type, zxid: -1, data: new Uint8Array(3), authinfo: null });
    ensemble.run();
    const xid = send.create(client, `/n${type}`);
    ensemble.run();
    assert.equal(client.reply(xid)?.error, ReplyCode.ok);
    ensemble.until('the learner has not reconnected', () => ensemble.followers.includes(first));
    ensemble.untilServing();
  }
});

test('the leader answers every request that a learner of ZooKeeper waits for', () => {
  const ensemble = Ensemble.startServing(3);
  const {
    leader,
    followers: [follower = 0],
  } = ensemble;
  for (const type of [OpCode.check, OpCode.deleteContainer]) {
    const data = encodeForwardedRequest({ sessionId: 1n, cxid: 1, type, body: new Uint8Array(0) });
    const forward = (): void => {
      ensemble.inputFromLearner(follower, { type: PacketType.request, zxid: -1, data, authinfo: null });
      ensemble.run();
    };
    assert.equal(ensemble.countPersists(leader, forward), 1);
  }
});

test('a follower disconnects from a leader that sends malformed packets', () => {
  const ensemble = Ensemble.startServing(3);
  const [follower] = ensemble.followers;
  assert.ok(follower !== undefined);
  const client = ensemble.connectClient(follower);
  const packet = { type: PacketType.revalidate, zxid: -1, data: new Uint8Array(3), authinfo: null };
  ensemble.input(follower, { type: 'leaderPacket', packet });
  ensemble.run();
  assert.ok(client.closeReason);
  ensemble.untilServing();
});
