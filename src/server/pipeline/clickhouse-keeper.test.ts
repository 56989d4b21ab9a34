import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { encodeUtf8 } from '../../common/utf8.ts';
import { readMultiHeader } from '../../protocol/client/headers.ts';
import { readMultiResponse } from '../../protocol/client/multi.ts';
import { readGetChildren2Response, readGetDataResponse } from '../../protocol/client/responses.ts';
import { JuteWriter } from '../../protocol/jute-writer.ts';
import { CreateMode, EventType, OpCode, Perm, ReplyCode } from '../../protocol/opcodes.ts';
import { readStat } from '../../protocol/record-codecs.ts';
import { anyPath } from './testing/arbitraries.ts';
import { Ensemble } from './testing/ensemble.ts';
import { keeper, type Request } from './testing/keeper-requests.ts';
import { send } from './testing/requests.ts';
import { errorOf, replyTo, startSingleMember } from './testing/single-member.ts';
import type { Reply, TestClient } from './testing/test-client.ts';

// Ensembles with members of Apache ZooKeeper are tested in e2e/interop/clickhouse-keeper.test.ts.

const { ok, noNode, noAuth, nodeExists, notEmpty, badArguments, marshallingError } = ReplyCode;
const ENABLED = { clickHouseKeeperEnabled: true };
const FLAGS = '/keeper/feature_flags';
const WRITES = [keeper.checkNotExists('/b'), keeper.createIfNotExists('/b'), keeper.removeRecursive('/b')];

interface KeeperSession {
  readonly ensemble: Ensemble;
  readonly client: TestClient;
  readonly call: (request: Request) => Reply;
  readonly list: (path: string, filter?: number) => readonly string[];
}

function discover(ensemble: Ensemble, client: TestClient): KeeperSession {
  const call = (request: Request): Reply => replyTo(ensemble, client, client.request(...request));
  assert.equal(call(keeper.read(OpCode.getData, FLAGS)).error, ok);
  return {
    ensemble,
    client,
    call,
    list: (path, filter = 0) => readGetChildren2Response(call(keeper.filteredList(path, filter)).body).children,
  };
}

/** A client of a follower, with `/a`, `/a/x`, `/a/x/z` and the ephemeral `/a/y`. */
function start(config: Parameters<typeof Ensemble.startServing>[1] = {}): KeeperSession {
  const ensemble = Ensemble.startServing(3, { ...ENABLED, ...config });
  assert.notEqual(ensemble.leader, 1);
  const client = ensemble.connectClient(1);
  for (const path of ['/a', '/a/x', '/a/x/z']) send.create(client, path);
  send.create(client, '/a/y', { flags: CreateMode.ephemeral });
  return discover(ensemble, client);
}

test('the features can be read only if they are enabled, and are not in the tree', () => {
  const { call, list } = start();
  assert.deepEqual(call(keeper.read(OpCode.getData, FLAGS)).body.readBuffer(), Uint8Array.of(0b1111_1000));
  assert.deepEqual(call(keeper.read(OpCode.getData, '/keeper/api_version')).body.readString(), '2');
  assert.deepEqual(list('/'), ['zookeeper', 'a']);
  const { ensemble, client } = startSingleMember();
  assert.equal(errorOf(ensemble, client, send.getData(client, FLAGS)), noNode);
  assert.equal(errorOf(ensemble, client, client.request(...keeper.filteredList('/', 0))), ReplyCode.unimplemented);
});

test('a client that has not read the features gets the replies of ZooKeeper', () => {
  const { ensemble } = start();
  for (const request of [...WRITES, keeper.filteredList('/', 0), keeper.multi([], OpCode.keeperMulti)]) {
    const client = ensemble.connectClient(1);
    for (const type of [OpCode.multi, OpCode.multiRead]) {
      assert.equal(errorOf(ensemble, client, client.request(...keeper.multi([request], type))), marshallingError);
    }
    assert.equal(errorOf(ensemble, client, client.request(...request)), ReplyCode.unimplemented);
    assert.ok(client.closeReason);
  }
});

test('filteredList returns all, persistent or ephemeral children, and watches all of them', () => {
  const { client, call, list } = start();
  send.create(client, '/a/c', { type: OpCode.createContainer, flags: CreateMode.container });
  assert.deepEqual(
    [0, 1, 2].map((filter) => list('/a', filter)),
    [['x', 'y', 'c'], ['x', 'c'], ['y']],
  );
  assert.equal(call(keeper.filteredList('/b', 0, true)).error, noNode);
  call(keeper.filteredList('/a', 2, true));
  call(keeper.multi([keeper.create('/a/new'), keeper.create('/b'), keeper.create('/b/new')]));
  assert.deepEqual(
    client.events.map(({ type, path }) => [type, path]),
    [[EventType.nodeChildrenChanged, '/a']],
  );
});

test('a multiRead takes all reads of Keeper; one that fails keeps its type and has no body', () => {
  const { client, call } = start();
  const types = [OpCode.exists, OpCode.getData, OpCode.getChildren, OpCode.getChildren2];
  const reads = [
    keeper.read(OpCode.exists, '/b', true),
    ...types.map((type) => keeper.read(type, '/a')),
    keeper.filteredList('/a', 2),
  ];
  const { body } = call(keeper.multi(reads, OpCode.multiRead));
  const next = (type: number, error: number = ok): typeof body => {
    assert.deepEqual(readMultiHeader(body), { type, done: false, error });
    return body;
  };
  next(OpCode.exists, noNode);
  const stat = readStat(next(OpCode.exists));
  assert.deepEqual(readGetDataResponse(next(OpCode.getData)), { data: null, stat });
  assert.deepEqual(next(OpCode.getChildren).readStrings(), ['x', 'y']);
  assert.deepEqual(readGetChildren2Response(next(OpCode.getChildren2)), { children: ['x', 'y'], stat });
  assert.deepEqual(readGetChildren2Response(next(OpCode.filteredList)), { children: ['y'], stat });
  assert.ok(readMultiHeader(body).done);
  call(keeper.createIfNotExists('/b'));
  assert.deepEqual(
    client.events.map(({ type, path }) => [type, path]),
    [[EventType.nodeCreated, '/b']],
  );
});

test('the reply to a multiRead is limited', () => {
  const { client, call } = start();
  send.setData(client, '/a', 'x'.repeat(1_000_000));
  const reads = Array.from({ length: 70 }, () => keeper.read(OpCode.getData, '/a'));
  assert.equal(call(keeper.multi(reads, OpCode.multiRead)).error, marshallingError);
});

test('the limit of a multiRead counts the bytes of names, with and without a filter', () => {
  const { client, call } = start({ affordableReplyBytes: 10_000 });
  send.create(client, `/a/${'名'.repeat(1000)}`);
  for (const filter of [0, 1]) {
    const errorWith = (count: number) =>
      call(
        keeper.multi(
          Array.from({ length: count }, () => keeper.filteredList('/a', filter)),
          OpCode.multiRead,
        ),
      ).error;
    assert.deepEqual([errorWith(4), errorWith(5)], [ok, marshallingError]);
  }
});

test('writes that fail or have nothing to do change nothing and trigger no watch', () => {
  const { client, call, list } = start();
  const persistentRecursive = 1;
  send.watch(client, OpCode.addWatch, '/', persistentRecursive);
  const cases: readonly (readonly [Request, number])[] = [
    [keeper.checkNotExists('/b/c'), ok],
    [keeper.checkNotExists('/a', 1), ok],
    [keeper.checkNotExists('/a', 0), nodeExists],
    [keeper.checkNotExists('/a'), nodeExists],
    [keeper.checkNotExists('a'), badArguments],
    [keeper.createIfNotExists('/a/x'), ok],
    [keeper.createIfNotExists('/b/c'), noNode],
    [keeper.createIfNotExists('/a/y/c'), ReplyCode.noChildrenForEphemerals],
    [keeper.createIfNotExists('/a/', CreateMode.persistentSequential), badArguments],
    [keeper.removeRecursive('/b/c'), ok],
    [keeper.removeRecursive('/a', 3), notEmpty],
    [keeper.removeRecursive('/a/y', 0), notEmpty],
    ...['', '/', '/a/', '/zookeeper', '/zookeeper/quota'].map(
      (path) => [keeper.removeRecursive(path), badArguments] as const,
    ),
  ];
  assert.deepEqual(
    cases.map(([request]) => call(request).error),
    cases.map(([, error]) => error),
  );
  assert.deepEqual(list('/a'), ['x', 'y']);
  assert.deepEqual(client.events, []);
});

test('removeRecursive deletes children before their parents, on all members', () => {
  const { ensemble, client, call } = start();
  const paths = ['/a/x/z', '/a/x', '/a'];
  for (const path of paths) send.exists(client, path, true);
  assert.equal(call(keeper.removeRecursive('/a', 4)).error, ok);
  assert.deepEqual(
    client.events.map(({ type, path }) => [type, path]),
    paths.map((path) => [EventType.nodeDeleted, path]),
  );
  for (const id of ensemble.running) assert.equal(ensemble.member(id).status().ephemerals, 0);
});

test('a multi has one result for each operation, whether it fails or not', () => {
  const { call, list } = start();
  const operations = [
    keeper.createIfNotExists('/a'),
    keeper.removeRecursive('/a'),
    keeper.removeRecursive('/a'),
    keeper.checkNotExists('/a'),
    keeper.createIfNotExists('/a'),
    keeper.create('/a/n', CreateMode.persistentSequential),
  ];
  const failed = call(keeper.multi([...operations, keeper.checkNotExists('/a'), keeper.removeRecursive('/a')]));
  const errors = [...operations.map(() => ok), nodeExists, ReplyCode.runtimeInconsistency];
  assert.deepEqual(
    readMultiResponse(failed.body),
    errors.map((error) => ({ type: OpCode.error, error })),
  );
  assert.deepEqual(list('/a'), ['x', 'y']);
  assert.deepEqual(readMultiResponse(call(keeper.multi(operations)).body), [
    { type: OpCode.createIfNotExists, path: '/a' },
    { type: OpCode.removeRecursive },
    { type: OpCode.removeRecursive },
    { type: OpCode.checkNotExists },
    { type: OpCode.createIfNotExists, path: '/a' },
    { type: OpCode.create, path: '/a/n0000000000' },
  ]);
});

test('each request needs its permission', () => {
  for (const [path, missing, request] of [
    ['/a', Perm.read, keeper.filteredList('/a', 1)],
    ['/a', Perm.read, keeper.checkNotExists('/a/new')],
    ['/a', Perm.read, keeper.checkNotExists('/a', 7)],
    ['/a', Perm.create, keeper.createIfNotExists('/a/x')],
    ['/', Perm.delete, keeper.removeRecursive('/a')],
    ['/a/x', Perm.delete, keeper.removeRecursive('/a')],
    ['/a/x/z', Perm.delete, keeper.removeRecursive('/a')],
  ] as const) {
    const { client, call, list } = start();
    send.setAcl(client, path, [{ scheme: 'world', id: 'anyone', perms: Perm.all & ~missing }]);
    assert.equal(call(request).error, noAuth, `type ${request[0]}, ACL of ${path}`);
    assert.deepEqual(list('/a/x'), ['z']);
  }
});

test('a quota counts only the znodes that are created and deleted', () => {
  const { client, call, list } = start({ enforceQuota: true });
  const limits = encodeUtf8('count=-1,bytes=-1=;byteHardLimit=-1;countHardLimit=4');
  send.create(client, '/zookeeper/quota/a');
  send.create(client, '/zookeeper/quota/a/zookeeper_limits', { data: limits });
  send.create(client, '/zookeeper/quota/a/zookeeper_stats', { data: encodeUtf8('count=0,bytes=0') });
  assert.equal(list('/zookeeper/quota/a').length, 2);
  call(keeper.multi([keeper.removeRecursive('/a/x'), keeper.create('/a/1'), keeper.createIfNotExists('/a/2')]));
  assert.equal(call(keeper.createIfNotExists('/a/2')).body.readString(), '/a/2');
  assert.equal(call(keeper.createIfNotExists('/a/3')).error, ReplyCode.quotaExceeded);
});

test('the deletes of one request must fit into jute.maxbuffer together, counted in bytes', () => {
  const { client, call, list } = start({ maxFrameBytes: 1000 });
  send.create(client, '/b');
  for (const parent of ['/a', '/b']) send.create(client, `${parent}/${'é'.repeat(300)}`);
  const removals = [keeper.removeRecursive('/a'), keeper.removeRecursive('/b')];
  assert.deepEqual(readMultiResponse(call(keeper.multi(removals)).body)[1], { type: OpCode.error, error: notEmpty });
  for (const removal of removals) call(removal);
  assert.deepEqual(list('/'), ['zookeeper']);
});

test('removeRecursive does not count a znode that the outstanding end of its session deletes', () => {
  const { ensemble, client } = start({ closeSessionPathsLengthMax: 1 });
  const other = discover(ensemble, ensemble.connectClient(1));
  client.request(OpCode.closeSession);
  assert.equal(other.call(keeper.removeRecursive('/a', 3)).error, ok);
  assert.deepEqual(other.list('/'), ['zookeeper']);
});

test('malformed requests fail, and the session continues', () => {
  const { call } = start();
  const read = keeper.filteredList('/a', 0);
  const invalid = [
    keeper.filteredList('/a', 3),
    keeper.multi([read]),
    keeper.multi([keeper.read(OpCode.getData, '/a')]),
    keeper.multi([keeper.multi(WRITES)]),
    keeper.multi(WRITES, OpCode.multiRead),
  ];
  for (const [type, write] of [read, ...WRITES, keeper.multi(WRITES), keeper.multi([read], OpCode.multiRead)]) {
    const whole = new JuteWriter();
    write(whole);
    for (let length = 0; length < whole.length; length++) {
      invalid.push([type, (writer) => writer.writeRaw(whole.view().subarray(0, length))]);
    }
  }
  for (const request of invalid) assert.equal(call(request).error, marshallingError);
});

test('the writes work on the leader, on followers, and on an observer behind an observer master', () => {
  const ensemble = Ensemble.startServing(4, { ...ENABLED, observers: 1, hasObserverMasters: true });
  for (const id of ensemble.running) {
    const { call } = discover(ensemble, ensemble.connectClient(id));
    for (const request of WRITES) assert.equal(call(request).error, ok);
  }
});

test('a read-only member answers the reads and rejects the writes', () => {
  const { ensemble } = start({ readOnlyAfterMs: 1000 });
  for (const id of [2, 3]) ensemble.crash(id);
  ensemble.until('member 1 is not read-only', () => ensemble.member(1).status().isReadOnly);
  const { call, list } = discover(ensemble, ensemble.connectClient(1, { readOnly: true }));
  assert.deepEqual(list('/a', 1), ['x']);
  for (const request of [...WRITES, keeper.multi(WRITES)]) assert.equal(call(request).error, ReplyCode.notReadOnly);
});

test('a local session is upgraded before it creates an ephemeral znode', () => {
  const create = keeper.createIfNotExists('/e', CreateMode.ephemeral);
  for (const request of [create, keeper.multi([create]), keeper.multi([keeper.create('/e', CreateMode.ephemeral)])]) {
    const { ensemble } = start({ localSessions: { canUpgrade: true } });
    const { call, list } = discover(ensemble, ensemble.connectClient(1));
    call(request);
    assert.deepEqual(list('/', 2), ['e']);
  }
});

test('writes have the same results, however many earlier ones are not committed yet', async () => {
  const write = fc.oneof(
    { weight: 4, arbitrary: anyPath.map((path) => keeper.createIfNotExists(path)) },
    { weight: 2, arbitrary: fc.tuple(anyPath, fc.nat(5)).map(([path, max]) => keeper.removeRecursive(path, max)) },
    anyPath.map((path) => keeper.checkNotExists(path)),
  );
  const request = fc.oneof(
    write,
    fc.array(write, { maxLength: 4 }).map((writes) => keeper.multi(writes)),
  );
  await fc.assert(
    fc.property(fc.array(fc.tuple(request, fc.nat(2)), { minLength: 20 }), (steps) => {
      const [waiting, pipelined] = [start(), start()];
      for (const [next, turns] of steps) {
        waiting.call(next);
        pipelined.client.request(...next);
        for (let turn = 0; turn < turns; turn++) pipelined.ensemble.turn();
      }
      pipelined.ensemble.run();
      assert.deepEqual(pipelined.client.rawFrames, waiting.client.rawFrames);
      assert.equal(pipelined.ensemble.member(1).status().znodes, waiting.ensemble.member(1).status().znodes);
    }),
  );
});
