import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as requests from '../../../protocol/client/requests.ts';
import { EventType, OpCode, Perm, ReplyCode } from '../../../protocol/opcodes.ts';
import { send } from '../testing/requests.ts';
import { errorOf, replyTo, startSingleMember } from '../testing/single-member.ts';

test('a watch fires once, before the reply that shows the change', () => {
  const { ensemble, client } = startSingleMember();
  const writer = ensemble.connectClient(1);
  send.exists(client, '/a', true);
  send.getChildren(client, '/', true);
  ensemble.run();
  send.create(writer, '/a');
  ensemble.run();
  assert.deepEqual(
    client.events.map(({ type, path }) => [type, path]),
    [
      [EventType.nodeCreated, '/a'],
      [EventType.nodeChildrenChanged, '/'],
    ],
  );
  send.getData(client, '/a', true);
  ensemble.run();
  send.setData(writer, '/a', 'x');
  send.setData(writer, '/a', 'y');
  // The client reads in the same step, and gets the event first.
  const read = send.getData(client, '/a', true);
  ensemble.run();
  const kinds = client.received.slice(-2).map((item) => (item.kind === 'event' ? item.event.type : item.reply.xid));
  assert.deepEqual(
    [...kinds].sort((a, b) => a - b),
    [EventType.nodeDataChanged, read].sort((a, b) => a - b),
  );
  assert.equal(client.events.filter(({ type }) => type === EventType.nodeDataChanged).length, 1);
});

test('a client without read permission on a znode gets no events for it', () => {
  const { ensemble, client } = startSingleMember();
  const other = ensemble.connectClient(1);
  send.auth(client, 'digest', 'ann:secret');
  send.exists(other, '/own', true);
  send.exists(client, '/own', true);
  send.create(client, '/own', { acl: [{ perms: Perm.all, scheme: 'auth', id: '' }] });
  ensemble.run();
  assert.equal(client.events.length, 1);
  assert.equal(other.events.length, 0);
});

test('addWatch adds a persistent recursive watch; checkWatches finds it, and removeWatches removes it', () => {
  const { ensemble, client } = startSingleMember();
  const [persistentRecursive, any] = [1, 3];
  assert.equal(errorOf(ensemble, client, send.watch(client, OpCode.addWatch, '/a', persistentRecursive)), ReplyCode.ok);
  send.create(client, '/a');
  send.create(client, '/a/b');
  ensemble.run();
  assert.deepEqual(
    client.events.map(({ path }) => path),
    ['/a', '/a/b'],
  );
  assert.equal(errorOf(ensemble, client, send.watch(client, OpCode.checkWatches, '/a', any)), ReplyCode.ok);
  assert.equal(errorOf(ensemble, client, send.watch(client, OpCode.removeWatches, '/a', any)), ReplyCode.ok);
  assert.equal(errorOf(ensemble, client, send.watch(client, OpCode.checkWatches, '/a', any)), ReplyCode.noWatcher);
  assert.equal(errorOf(ensemble, client, send.watch(client, OpCode.addWatch, '/a', 9)), ReplyCode.marshallingError);
});

test('setWatches sends events for missed changes immediately, and restores the other watches', () => {
  const { ensemble, client } = startSingleMember();
  send.create(client, '/old');
  const seen = replyTo(ensemble, client, send.create(client, '/kept')).zxid;
  send.setData(client, '/old', 'new');
  ensemble.run();
  const again = ensemble.connectClient(1);
  again.send(-8, OpCode.setWatches, (writer) =>
    requests.writeSetWatchesRequest(writer, {
      relativeZxid: seen,
      dataWatches: ['/old', '/kept', '/gone'],
      existWatches: ['/kept', '/later'],
      childWatches: ['/'],
      persistentWatches: [],
      persistentRecursiveWatches: [],
    }),
  );
  ensemble.run();
  assert.deepEqual(
    again.events.map(({ type, path }) => [type, path]),
    [
      [EventType.nodeDataChanged, '/old'],
      [EventType.nodeDeleted, '/gone'],
      [EventType.nodeCreated, '/kept'],
    ],
  );
  assert.equal(again.received.at(-1)?.kind, 'reply');
  send.create(client, '/later');
  send.setData(client, '/kept', 'x');
  ensemble.run();
  assert.deepEqual(
    again.events.slice(3).map(({ type, path }) => [type, path]),
    [
      [EventType.nodeCreated, '/later'],
      [EventType.nodeChildrenChanged, '/'],
      [EventType.nodeDataChanged, '/kept'],
    ],
  );
});

test('setWatches sends no event for a znode that the client may not read', () => {
  const { ensemble, client } = startSingleMember();
  send.create(client, '/secret', { acl: [{ perms: Perm.write, scheme: 'world', id: 'anyone' }] });
  send.create(client, '/open');
  ensemble.run();
  const paths = ['/secret', '/open'];
  client.send(-8, OpCode.setWatches, (writer) =>
    requests.writeSetWatchesRequest(writer, {
      relativeZxid: 0,
      dataWatches: paths,
      existWatches: paths,
      childWatches: paths,
      persistentWatches: [],
      persistentRecursiveWatches: [],
    }),
  );
  ensemble.run();
  assert.deepEqual(
    client.events.map(({ path }) => path),
    ['/open', '/open', '/open'],
  );
});
