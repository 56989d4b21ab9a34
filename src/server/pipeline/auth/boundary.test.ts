import assert from 'node:assert/strict';
import { test } from 'node:test';
import { tenantPath, TENANTS_PATH, tenantUsagePath } from '../../../common/tenants.ts';
import { encodeUtf8 } from '../../../common/utf8.ts';
import { FEATURE_FLAGS_PATH } from '../../../protocol/client/keeper.ts';
import * as requests from '../../../protocol/client/requests.ts';
import { CreateMode, OpCode, ReplyCode } from '../../../protocol/opcodes.ts';
import { readStat } from '../../../protocol/record-codecs.ts';
import { EMPTY_STAT } from '../../../protocol/records.ts';
import { keeper, type Request } from '../testing/keeper-requests.ts';
import { OPEN_ACL, send } from '../testing/requests.ts';
import { replyTo } from '../testing/single-member.ts';
import { TenantEnsemble } from '../testing/tenants.ts';
import type { TestClient } from '../testing/test-client.ts';

type Body = (path: string) => Request[1];

const data = encodeUtf8('changed');
const nothing: Body = () => () => undefined;
const plain: Body = (path) => (writer) => requests.writePathRequest(writer, { path });
const watched: Body = (path) => keeper.read(0, path, true)[1];
const versioned: Body = (path) => (writer) => requests.writePathVersionRequest(writer, { path, version: -1 });
const watchOf =
  (kind: number): Body =>
  (path) =>
  (writer) =>
    requests.writeWatchRequest(writer, { path, kind });
const creation =
  (flags: number): Body =>
  (path) =>
  (writer) =>
    requests.writeCreateRequest(writer, { path, data, acl: OPEN_ACL, flags });
const restoration =
  (write: typeof requests.writeSetWatchesRequest): Body =>
  (path) =>
  (writer) => {
    const [dataWatches, existWatches, childWatches] = [[path], [path], [path]];
    const persistent = { persistentWatches: [path], persistentRecursiveWatches: [path] };
    write(writer, { relativeZxid: 0, dataWatches, existWatches, childWatches, ...persistent });
  };

/** The bodies with which each opcode is sent. A new opcode does not compile without one. */
const BODIES: Readonly<Record<keyof typeof OpCode, readonly Body[]>> = {
  exists: [watched],
  getData: [watched],
  getChildren: [watched],
  getChildren2: [watched],
  filteredList: [(path) => keeper.filteredList(path, 0, true)[1]],
  getACL: [plain],
  getAllChildrenNumber: [plain],
  getEphemerals: [plain],
  sync: [plain],
  addWatch: [watchOf(0), watchOf(1)],
  checkWatches: [watchOf(3)],
  removeWatches: [watchOf(3)],
  setWatches: [restoration(requests.writeSetWatchesRequest)],
  setWatches2: [restoration(requests.writeSetWatches2Request)],
  create: [creation(CreateMode.persistent), creation(CreateMode.ephemeralSequential)],
  create2: [creation(CreateMode.persistentSequential)],
  createContainer: [creation(CreateMode.container)],
  createIfNotExists: [creation(CreateMode.persistent)],
  createTTL: [
    (path) => (writer) =>
      requests.writeCreateTtlRequest(writer, {
        path,
        data,
        acl: OPEN_ACL,
        flags: CreateMode.persistentTtl,
        ttlMs: 1e6,
      }),
  ],
  setData: [(path) => (writer) => requests.writeSetDataRequest(writer, { path, data, version: -1 })],
  setACL: [(path) => (writer) => requests.writeSetAclRequest(writer, { path, acl: OPEN_ACL, version: -1 })],
  delete: [versioned],
  deleteContainer: [plain],
  check: [versioned],
  checkNotExists: [versioned],
  removeRecursive: [versioned],
  // Their operations are all others, see `requestsFor`.
  multi: [],
  multiRead: [],
  keeperMulti: [],
  reconfig: [nothing],
  whoAmI: [nothing],
  ping: [nothing],
  auth: [plain],
  sasl: [nothing],
  createSession: [nothing],
  closeSession: [nothing],
  notification: [plain],
  error: [plain],
};

/** Each opcode with this path: alone, and in each kind of multi after an operation that the sender may do. */
function requestsFor(path: string, own: string): (readonly [string, Request])[] {
  const [write, read] = [keeper.create(`${own}/first`), keeper.read(OpCode.getData, own)];
  return Object.entries(BODIES).flatMap(([name, bodies]) =>
    bodies.flatMap((body) => {
      const request: Request = [OpCode[name as keyof typeof OpCode], body(path)];
      return [
        [name, request],
        [`${name} in a multi`, keeper.multi([write, request])],
        [`${name} in a multiRead`, keeper.multi([read, request], OpCode.multiRead)],
      ] as const;
    }),
  );
}

/** Every ACL is open, and `skipACL` is set too. */
function startWorld(size: number): TenantEnsemble {
  const world = new TenantEnsemble(size, { skipAcl: true, extendedTypesEnabled: true, clickHouseKeeperEnabled: true });
  world.add('a');
  world.add('ab');
  for (const path of ['/open', '/open/x', '/t/ab/x', '/t/ab/x/y']) send.create(world.admin, path, { data });
  world.ensemble.run();
  return world;
}

function dump(world: TenantEnsemble, path = '/'): unknown {
  const znode = world.ensemble.member(1).inspect().znode(path) ?? assert.fail(path);
  const children = [...znode.children].map((name) => `${path === '/' ? '' : path}/${name}`);
  return [path, znode.stat, children.map((child) => dump(world, child))];
}

/** Sends all requests for a path. Returns what the sender has received for each, without the path that a sync echoes. */
function probe(world: TenantEnsemble, credentials: string | undefined, own: string, path: string, isKeeper: boolean) {
  const id = world.ensemble.followers[0] ?? 1;
  let client: TestClient | undefined;
  return requestsFor(path, own).map(([name, request]) => {
    if (client === undefined || client.closeReason !== undefined) {
      client = world.connect(credentials, id);
      if (isKeeper) assert.equal(world.code(client, send.getData(client, FEATURE_FLAGS_PATH)), ReplyCode.ok);
    }
    client.received.length = 0;
    client.request(...request);
    world.ensemble.run();
    assert.deepEqual(client.events, [], name);
    assert.equal(world.ensemble.member(id).status().watches, 0, name);
    const replies = client.replies.map(({ error, body }) => ({ error, bytes: name === 'sync' ? 0 : body.remaining }));
    return { name, replies };
  });
}

/** These succeed, because they concern only the sender's own session. */
const OWN_SESSION = new Set(['sync', 'getEphemerals', 'setWatches', 'setWatches2', 'whoAmI', 'ping', 'closeSession']);

function assertSealed(
  world: TenantEnsemble,
  credentials: string | undefined,
  own: string,
  [missing = '', ...paths]: readonly string[],
  isKeeper = true,
): void {
  const before = dump(world);
  const expected = probe(world, credentials, own, missing, isKeeper);
  for (const { name, replies } of expected.filter((each) => !OWN_SESSION.has(each.name))) {
    const isRejected = replies.every(({ error, bytes }) => error !== ReplyCode.ok && bytes === 0);
    assert.ok(isRejected, `${name}: ${JSON.stringify(replies)}`);
  }
  for (const path of paths) assert.deepEqual(probe(world, credentials, own, path, isKeeper), expected, `'${path}'`);
  assert.deepEqual(dump(world), before);
}

test('no request of a tenant reads, changes or reveals a znode outside its root', () => {
  const foreign = ['/t/ab/missing', '/t/ab/x/y', '/t/ab', '/t/b/x', '', '/open/x', '/t/ax/y', tenantPath('a')];
  assertSealed(startWorld(1), 'a:password', '/t/a', foreign);
});

test('the ancestors of its root exist for a tenant, and reveal nothing else', () => {
  const world = startWorld(1);
  // The first operation of each multi fails, so nothing may change.
  world.code(world.admin, send.create(world.admin, '/t/a/first'));
  const before = dump(world);
  const foreign = probe(world, 'a:password', '/t/a', '/open', true);
  for (const path of ['/', '/t']) {
    for (const [index, { name, replies }] of probe(world, 'a:password', '/t/a', path, true).entries()) {
      const isCreation = name.startsWith('create') && foreign[index]?.replies[0]?.error === ReplyCode.noAuth;
      if (name.startsWith('createIfNotExists')) {
        const expected = name.endsWith('multiRead') ? ReplyCode.marshallingError : ReplyCode.ok;
        assert.deepEqual(
          replies.map(({ error }) => error),
          [expected],
          name,
        );
      } else if (isCreation) assert.deepEqual(replies, [{ error: ReplyCode.nodeExists, bytes: 0 }], name);
      else if (name !== 'exists') assert.deepEqual(replies, foreign[index]?.replies, name);
    }
    const client = world.connect('a:password');
    const { error, body } = replyTo(world.ensemble, client, client.request(OpCode.exists, watched(path)));
    assert.deepEqual([error, readStat(body)], [ReplyCode.ok, EMPTY_STAT]);
  }
  assert.deepEqual(dump(world), before);
});

test('no request of another client reads, changes or reveals a znode of a tenant, or the table', () => {
  const paths = ['/t/ab/missing', '/t/ab/x/y', '/t/ab', TENANTS_PATH, tenantUsagePath('ab'), '/zookeeper/quota/t/ab'];
  assertSealed(startWorld(1), undefined, '/open', paths);
  assertSealed(startWorld(1), 'ab:wrong', '/open', paths.slice(0, 2), false);
});

test('the boundary holds for the clients of a follower', () => {
  assertSealed(startWorld(3), 'a:password', '/t/a', ['/t/ab/missing', '/t/ab/x/y'], false);
});

test('inside its root, a tenant gets the replies of an ensemble without tenants', () => {
  const codes = (hasTenant: boolean): unknown => {
    const world = new TenantEnsemble(1, { extendedTypesEnabled: true });
    if (hasTenant) world.add('a');
    else send.create(world.admin, '/t/a');
    let client = world.connect('a:password');
    const comparable = requestsFor('/t/a/x', '/t/a').filter(([name]) => !/^(reconfig|sasl)$| in a /.test(name));
    const multis = [
      keeper.multi([keeper.create('/t/a/m'), [OpCode.delete, versioned('/t/a/m')]]),
      keeper.multi([keeper.read(OpCode.getData, '/t/a'), keeper.read(OpCode.getChildren, '/t/a')], OpCode.multiRead),
    ];
    return [...comparable.map(([, request]) => request), ...multis].map((request) => {
      if (client.closeReason !== undefined) client = world.connect('a:password');
      const xid = client.request(...request);
      world.ensemble.run();
      return [request[0], client.reply(xid)?.error];
    });
  };
  assert.deepEqual(codes(true), codes(false));
});

test('a tenant reads and changes its root, but cannot delete it or create a sibling from it', () => {
  const world = startWorld(1);
  const client = world.connect('a:password');
  assert.equal(world.code(client, send.setData(client, '/t/a', 'mine')), ReplyCode.ok);
  assert.equal(world.code(client, send.getChildren(client, '/t/a')), ReplyCode.ok);
  const before = dump(world);
  for (const flags of [CreateMode.persistent, CreateMode.persistentSequential]) {
    assert.equal(world.code(client, send.create(client, '/t/a', { flags })), ReplyCode.nodeExists);
  }
  assert.equal(world.code(client, send.delete(client, '/t/a')), ReplyCode.noAuth);
  for (const path of ['/t/a/', '/t/a/..', '/t/a/../ab/x/y', '/t/a//t/ab/x/y']) {
    assert.equal(world.code(client, send.getData(client, path)), ReplyCode.noNode, path);
    assert.equal(world.code(client, send.delete(client, path)), ReplyCode.noNode, path);
    assert.notEqual(world.code(client, send.create(client, path)), ReplyCode.ok, path);
  }
  assert.deepEqual(dump(world), before);
});

test('a tenant reads the configuration of the ensemble, and cannot change it', () => {
  const world = startWorld(1);
  const client = world.connect('a:password');
  assert.equal(world.code(client, send.getData(client, '/zookeeper/config', true)), ReplyCode.ok);
  assert.equal(world.code(client, send.setData(client, '/zookeeper/config', '')), ReplyCode.noAuth);
  const change = { joiningServers: null, leavingServers: '1', newMembers: null, configVersion: -1 };
  const xid = client.request(OpCode.reconfig, (writer) => requests.writeReconfigRequest(writer, change));
  assert.equal(world.code(client, xid), ReplyCode.noAuth);
});

test('other clients cannot count or delete a subtree that contains a root', () => {
  const world = startWorld(1);
  const client = world.connect();
  send.getData(client, FEATURE_FLAGS_PATH);
  for (const path of ['/', '', '/t', '/zookeeper']) {
    assert.equal(world.code(client, send.path(client, OpCode.getAllChildrenNumber, path)), ReplyCode.noAuth, path);
    assert.equal(world.code(client, client.request(...keeper.removeRecursive(path))), ReplyCode.noAuth, path);
  }
  assert.equal(world.code(client, send.create(client, '/t/abc')), ReplyCode.ok);
  assert.equal(world.code(client, client.request(...keeper.removeRecursive('/open'))), ReplyCode.ok);
});

test('no event crosses the boundary, also of a watch from before the tenant or its login', () => {
  const world = startWorld(1);
  const [outsider, tenant] = [world.connect(), world.connect()];
  for (const client of [outsider, tenant, world.admin]) send.watch(client, OpCode.addWatch, '/', 1);
  send.getData(outsider, '/open/x', true);
  send.auth(tenant, 'digest', 'a:password');
  world.ensemble.run();
  world.add('late', { root: '/open' });
  for (const client of [outsider, tenant, world.admin]) client.received.length = 0;
  const paths = ['/open/x', '/t/ab/x', '/t/a', '/t'];
  for (const path of paths) send.setData(world.admin, path, 'new');
  world.ensemble.run();
  const seen = [outsider, tenant, world.admin].map(({ events }) => events.map(({ path }) => path));
  assert.deepEqual(seen, [['/t'], ['/t/a'], paths]);
});

test('a reconnected tenant restores its own watches beside foreign ones', () => {
  const world = startWorld(1);
  const client = world.connect('a:password');
  const none = { dataWatches: [], childWatches: [], persistentWatches: [], persistentRecursiveWatches: [] };
  const request = { ...none, relativeZxid: 0, existWatches: ['/t/ab/x', '/t/a/new'] };
  replyTo(
    world.ensemble,
    client,
    client.request(OpCode.setWatches, (writer) => requests.writeSetWatchesRequest(writer, request)),
  );
  world.code(world.admin, send.create(world.admin, '/t/a/new'));
  assert.deepEqual(
    client.events.map(({ path }) => path),
    ['/t/a/new'],
  );
});

test('a rejection keeps its place among the replies, and is counted and logged', () => {
  const world = startWorld(3);
  const client = world.connect('a:password');
  client.received.length = 0;
  const xids = [send.create(client, '/t/a/x'), send.getData(client, '/open'), send.getData(client, '/t/a/x')];
  world.ensemble.run();
  const codes = [ReplyCode.ok, ReplyCode.noAuth, ReplyCode.ok];
  assert.deepEqual(
    client.replies.map(({ xid, error }) => [xid, error]),
    xids.map((xid, index) => [xid, codes[index]]),
  );
  assert.equal(world.status('a').counts.requestsDenied, 1);
  assert.ok(world.ensemble.logs.some(({ fields }) => fields['code'] === 'ZK_TENANT_BOUNDARY'));
});
