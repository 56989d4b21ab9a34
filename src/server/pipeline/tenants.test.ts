import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ROOT_PARENT_ACL, tenantPath, TENANTS_ACL, TENANTS_PATH } from '../../common/tenants.ts';
import { encodeUtf8 } from '../../common/utf8.ts';
import { readSaslToken, writeSaslToken } from '../../protocol/client/requests.ts';
import { CreateMode, OpCode, Perm, ReplyCode } from '../../protocol/opcodes.ts';
import { SASL_CRYPTO } from '../../security/sasl-crypto.ts';
import { CLIENT_LOGIN_TARGET, DigestMd5Client } from '../../security/sasl/digest-md5.ts';
import { apachePassword } from './sessions/session-password.ts';
import type { Ensemble } from './testing/ensemble.ts';
import { keeper, type Request } from './testing/keeper-requests.ts';
import { OPEN_ACL, send } from './testing/requests.ts';
import { replyTo } from './testing/single-member.ts';
import { FOR_TENANTS, recordOf, TenantEnsemble } from './testing/tenants.ts';
import type { TestClient } from './testing/test-client.ts';

const NO_USERS = { users: undefined, saslSuperUsers: [], x509SuperUser: undefined, allowsFailedSasl: false };

function withSasl(world: TenantEnsemble, user: string, password: string): TestClient {
  const client = world.connect();
  const exchange = (token: Uint8Array) =>
    replyTo(
      world.ensemble,
      client,
      client.request(OpCode.sasl, (writer) => writeSaslToken(writer, { token })),
    );
  const challenge = readSaslToken(exchange(new Uint8Array(0)).body).token ?? assert.fail('no challenge');
  const step = new DigestMd5Client({ ...CLIENT_LOGIN_TARGET, user, password }, SASL_CRYPTO).step(challenge);
  exchange(step.state === 'continue' ? step.token : assert.fail('no response'));
  return client;
}

test('during a rotation both passwords work, and the end of one closes only its connections', () => {
  const world = new TenantEnsemble(3);
  world.add('a', { passwords: ['old'] });
  const creator = world.connect('a:old', 2);
  send.create(creator, '/t/a/x', { acl: [{ perms: Perm.all, scheme: 'auth', id: '' }] });
  assert.equal(world.change('a', { passwords: ['new', 'old'] }), ReplyCode.ok);
  const clients = [creator, withSasl(world, 'a', 'old'), world.connect('a:new', 3), withSasl(world, 'a', 'new')];
  for (const client of clients) assert.equal(world.code(client, send.setData(client, '/t/a/x', '')), ReplyCode.ok);
  const { acl = [] } = world.ensemble.member(1).inspect().znode('/t/a/x') ?? {};
  assert.deepEqual(acl.map(({ scheme }) => scheme).sort(), ['digest', 'sasl']);
  world.change('a', { passwords: ['new'] });
  assert.deepEqual(
    clients.map(({ closeReason }) => closeReason !== undefined),
    [true, true, false, false],
  );
  assert.match(withSasl(world, 'a', 'old').closeReason ?? '', /password of user 'a' is wrong/);
  assert.equal(world.code(world.admin, send.delete(world.admin, tenantPath('a'))), ReplyCode.ok);
  assert.ok(clients.every(({ closeReason }) => closeReason !== undefined));
});

test('a tenant is no super user, and a connection belongs to one tenant', () => {
  const world = new TenantEnsemble(1, { logins: { ...NO_USERS, saslSuperUsers: ['a'], requiredLogins: [] } });
  world.add('a');
  world.add('b');
  const client = withSasl(world, 'a', 'password');
  assert.ok(
    !world.ensemble
      .member(1)
      .clients()
      .at(-1)
      ?.identities.some(({ scheme }) => scheme === 'super'),
  );
  send.auth(client, 'digest', 'super:secret');
  assert.equal(world.code(client, send.getData(client, '/t/b')), ReplyCode.noAuth);
  send.auth(client, 'digest', 'b:password');
  world.ensemble.run();
  assert.match(client.closeReason ?? '', /another tenant/);
});

test('the password of a tenant meets the requirement of a port, and a connection without it does not last', () => {
  const world = new TenantEnsemble(1, { logins: { ...NO_USERS, requiredLogins: ['password'] } });
  world.add('a');
  const [tenant, stranger] = [world.connect('a:password'), world.connect()];
  for (let second = 0; second < 14; second += 2) {
    tenant.ping();
    send.auth(stranger, 'digest', 'a:guess');
    world.ensemble.advance(2000);
  }
  assert.equal(world.code(tenant, send.getData(tenant, '/t/a')), ReplyCode.ok);
  assert.notEqual(stranger.closeReason, undefined);
});

test('only the super user creates the first tenant, and a znode at the path of a record is none', () => {
  const world = new TenantEnsemble(1, { skipAcl: true });
  const client = world.connect();
  send.create(client, '/t/a');
  assert.equal(world.code(client, send.create(client, TENANTS_PATH, { acl: TENANTS_ACL })), ReplyCode.noAuth);
  send.create(client, TENANTS_PATH);
  assert.equal(world.code(client, send.create(client, tenantPath('a'), { data: recordOf('a') })), ReplyCode.ok);
  assert.equal(world.code(client, send.setAcl(client, tenantPath('a'), TENANTS_ACL)), ReplyCode.invalidAcl);
  assert.equal(world.ensemble.member(1).status().hasTenants, false);
  assert.equal(world.tryAdd('b'), ReplyCode.noNode);
});

test('the leader rejects invalid records, and roots that overlap, change or could vanish', () => {
  const world = new TenantEnsemble(3);
  const { admin } = world;
  world.add('a');
  for (const root of ['/t/a', '/t/a/x', '/t', '/', '/zookeeper/quota', '/keeper', '/missing/x', '/t/b/']) {
    assert.equal(world.tryAdd('b', { root }), ReplyCode.badArguments, root);
  }
  send.create(admin, '/t/e', { flags: CreateMode.ephemeral });
  assert.equal(world.tryAdd('e'), ReplyCode.badArguments);
  assert.equal(world.tryAdd('B'), ReplyCode.badArguments);
  assert.equal(world.tryAdd('b', { limits: { znodes: 0 } }), ReplyCode.badArguments);
  assert.equal(world.tryAdd('b', { passwords: ['1', '2', '3'] }), ReplyCode.badArguments);
  assert.equal(world.change('a', { root: '/t/b' }), ReplyCode.badArguments);
  assert.equal(world.code(admin, send.setData(admin, tenantPath('a'), '{')), ReplyCode.badArguments);
  assert.equal(world.code(admin, send.setAcl(admin, tenantPath('a'), OPEN_ACL)), ReplyCode.noAuth);
  send.delete(admin, '/t/a/x');
  assert.equal(world.code(admin, send.delete(admin, '/t/a')), ReplyCode.badArguments);
  const atOnce = [world.sendRecord('b'), world.sendRecord('c', { root: '/t/b' }), send.delete(admin, '/t/b')];
  assert.deepEqual(
    atOnce.map((xid) => world.code(admin, xid)),
    [ReplyCode.ok, ReplyCode.badArguments, ReplyCode.badArguments],
  );
});

test('at its limit of znodes or bytes, a tenant can still delete, and others can write', () => {
  const world = new TenantEnsemble(3);
  world.add('a', { limits: { znodes: 3, bytes: 100 } });
  world.add('b');
  const [client, other] = [world.connect('a:password'), world.connect('b:password')];
  const pipelined = ['1', '2', '3'].map((name) => send.create(client, `/t/a/${name}`));
  assert.deepEqual(
    pipelined.map((xid) => world.code(client, xid)),
    [ReplyCode.ok, ReplyCode.ok, ReplyCode.quotaExceeded],
  );
  const room = 100 - world.status('a').usage.bytes;
  assert.equal(world.code(client, send.setData(client, '/t/a/1', 'x'.repeat(room + 1))), ReplyCode.quotaExceeded);
  assert.equal(world.code(client, send.setData(client, '/t/a/1', 'x'.repeat(room))), ReplyCode.ok);
  const longer = [...OPEN_ACL, { perms: Perm.all, scheme: 'sasl', id: 'a' }];
  assert.equal(world.code(client, send.setAcl(client, '/t/a/1', longer)), ReplyCode.quotaExceeded);
  assert.equal(world.code(other, send.create(other, '/t/b/x')), ReplyCode.ok);
  world.change('a', { limits: { znodes: 1, bytes: 1 } });
  assert.equal(world.code(client, send.setData(client, '/t/a/1', 'less')), ReplyCode.ok);
  assert.equal(world.code(client, send.delete(client, '/t/a/1')), ReplyCode.ok);
  assert.equal(world.status('a', world.ensemble.leader).counts.writesRejected, 3);
});

test('a multi reuses the room that it frees of the same tenant, and a failed one frees nothing', () => {
  const world = new TenantEnsemble(3);
  for (const name of ['a', 'b']) {
    world.add(name);
    world.code(world.admin, send.create(world.admin, `/t/${name}/1`));
    const { znodes, bytes } = world.status(name).usage;
    world.change(name, { limits: { znodes, bytes } });
  }
  const isApplied = (...paths: string[]): boolean => {
    const operations = paths.map((path) =>
      path.startsWith('-')
        ? { type: OpCode.delete, path: path.slice(1), version: -1 }
        : { type: OpCode.create, path, data: null, acl: OPEN_ACL, flags: CreateMode.persistent },
    );
    world.code(world.admin, send.multi(world.admin, operations));
    return (
      world.ensemble
        .member(1)
        .inspect()
        .znode(paths.at(-1) ?? '') !== undefined
    );
  };
  assert.equal(isApplied('-/t/a/1', '/t/a/2', '/t/a/3'), false);
  assert.equal(isApplied('-/t/a/1', '/t/a/longer'), false);
  assert.equal(isApplied('-/t/a/1', '/t/b/2'), false);
  assert.equal(isApplied('/t/a/2'), false);
  assert.equal(isApplied('-/t/a/1', '/t/a/2'), true);
});

test('a multi that fails takes no room from the writes behind it', () => {
  const world = new TenantEnsemble(3);
  world.add('a', { limits: { znodes: 2 } });
  const client = world.connect('a:password');
  const create = { type: OpCode.create, path: '/t/a/1', data: null, acl: OPEN_ACL, flags: CreateMode.persistent };
  send.multi(client, [create, { type: OpCode.check, path: '/t/a/missing', version: -1 }]);
  const xids = ['2', '3'].map((name) => send.create(client, `/t/a/${name}`));
  assert.deepEqual(
    xids.map((xid) => world.code(client, xid)),
    [ReplyCode.ok, ReplyCode.quotaExceeded],
  );
});

test('ClickHouse creates the missing ancestors of a znode from the top, without a chroot', () => {
  const world = new TenantEnsemble(3, { clickHouseKeeperEnabled: true });
  world.add('a');
  world.code(world.admin, send.setAcl(world.admin, '/t', ROOT_PARENT_ACL));
  const client = world.connect('a:password');
  const call = (request: Request): number => world.code(client, client.request(...request));
  call(keeper.read(OpCode.getData, '/keeper/feature_flags'));
  assert.equal(
    call(keeper.multi(['/t', '/t/a', '/t/a/x'].map((path) => keeper.createIfNotExists(path)))),
    ReplyCode.ok,
  );
  assert.equal(call(keeper.createIfNotExists('/t/a', CreateMode.persistentSequential)), ReplyCode.badArguments);
  assert.equal(call(keeper.createIfNotExists('/t/b')), ReplyCode.noAuth);
  const tree = world.ensemble.member(1).inspect();
  assert.deepEqual([[...(tree.znode('/t')?.children ?? [])], world.status('a').usage.znodes], [['a'], 2]);
});

test('a deleted tenant cannot create its root again through a member that is behind', () => {
  const world = new TenantEnsemble(3, { clickHouseKeeperEnabled: true });
  world.add('a');
  const client = world.connect('a:password', world.ensemble.followers[0]);
  world.code(client, send.getData(client, '/keeper/feature_flags'));
  send.multi(
    world.admin,
    [tenantPath('a'), '/t/a'].map((path) => ({ type: OpCode.delete, path, version: -1 })),
  );
  client.request(...keeper.createIfNotExists('/t/a'));
  world.ensemble.run();
  assert.equal(world.ensemble.member(1).inspect().znode('/t/a'), undefined);
});

test('the usage that follows the writes equals the one that is counted in a snapshot', () => {
  const world = new TenantEnsemble(3, { snapshotEveryTransactions: 2 });
  send.create(world.admin, '/t/a');
  send.create(world.admin, '/t/a/before', { data: encodeUtf8('12345') });
  world.add('a');
  const [id = 1] = world.ensemble.followers;
  const client = world.connect('a:password', id);
  send.create(client, '/t/a/before/ä', { data: encodeUtf8('1') });
  send.create(client, '/t/a/gone', { flags: CreateMode.ephemeral, data: encodeUtf8('123') });
  send.setData(client, '/t/a/before', '12');
  send.setAcl(client, '/t/a', [{ perms: Perm.all, scheme: 'sasl', id: 'a' }]);
  world.code(client, client.request(OpCode.closeSession));
  const usage = { znodes: 3, bytes: 4 + 5 + (11 + 2 + 11) + (14 + 1 + 11), connections: 0, watches: 0 };
  assert.deepEqual(world.status('a', id).usage, usage);
  for (let i = 0; i < 6; i++) world.code(world.admin, send.setData(world.admin, '/t', ''));
  world.ensemble.crash(id);
  world.ensemble.start(id);
  world.ensemble.untilServing();
  assert.deepEqual(world.status('a', id).usage, usage);
});

test('connections and watches are limited on each member', () => {
  const world = new TenantEnsemble(3);
  world.add('a', { limits: { connections: 2, watches: 2 } });
  const [first, second, third] = [
    world.connect('a:password'),
    world.connect('a:password'),
    world.connect('a:password'),
  ];
  assert.match(third.closeReason ?? '', /limit of 2 connections/);
  assert.deepEqual(third.replies, []);
  assert.equal(world.connect('a:password', 2).closeReason, undefined);
  const watch = (client: TestClient, path: string): number => world.code(client, send.exists(client, path, true));
  assert.deepEqual(
    [watch(first, '/t/a/1'), watch(second, '/t/a/2'), watch(second, '/t/a/3'), watch(second, '/t/a/2')],
    [ReplyCode.noNode, ReplyCode.noNode, ReplyCode.systemError, ReplyCode.noNode],
  );
  first.disconnect();
  assert.equal(watch(world.connect('a:password'), '/t/a/3'), ReplyCode.noNode);
});

test('above its rate, the connections of a tenant wait in turns, and keep their sessions', () => {
  const world = new TenantEnsemble();
  world.add('a', { limits: { requestsPerSecond: 10 } });
  const clients = [world.connect('a:password'), world.connect('a:password')];
  const idle = world.connect('a:password');
  for (const client of [...clients, idle]) client.received.length = 0;
  for (const client of clients) for (let i = 0; i < 100; i++) send.getData(client, '/t/a');
  world.ensemble.advance(5000);
  const counts = clients.map(({ replies }) => replies.length);
  assert.ok(Math.abs((counts[0] ?? 0) + (counts[1] ?? 0) - 60) <= 1 && Math.min(...counts) >= 24, counts.join());
  idle.ping();
  world.ensemble.run();
  assert.equal(idle.replies.length, 1);
  world.ensemble.advanceWithPings(15_000, ...clients);
  assert.ok(clients.every(({ replies }) => replies.length === 100 + 15 && replies.every(({ error }) => error === 0)));
});

/** Returns how many requests of a tenant with 30 connections are committed before the write of another one, which comes last. */
function floodBefore(dataBytes: number, writes: number): number {
  const world = new TenantEnsemble(1, { outstandingRequestsMax: 20, heavyBytesMax: 25_600 });
  world.add('a');
  world.add('b');
  const flood = Array.from({ length: 30 }, () => world.connect('a:password'));
  const other = world.connect('b:password');
  send.getData(other, '/t/b');
  const data = 'x'.repeat(dataBytes);
  for (const client of flood) for (let i = 0; i < writes; i++) send.setData(client, '/t/a', data);
  const { zxid } = replyTo(world.ensemble, other, send.setData(other, '/t/b', data));
  const replies = flood.flatMap((client) => client.replies.filter(({ xid }) => xid > 0));
  assert.equal(replies.length, 30 * writes);
  assert.equal(world.ensemble.member(1).status().outstandingRequests, 0);
  const mzxid = world.ensemble.member(1).inspect().znode('/t/b')?.mzxid ?? zxid;
  return replies.filter((reply) => reply.zxid < mzxid).length;
}

test('all connections of a tenant together get the share of one', () => {
  assert.ok(floodBefore(1, 10) <= 20 / 4);
  assert.ok(floodBefore(20_000, 2) <= 3);
});

test('the reads of all connections of a tenant share one step', () => {
  const world = new TenantEnsemble();
  world.add('a');
  const flood = Array.from({ length: 5 }, () => world.connect('a:password'));
  send.getData(world.admin, '/t');
  for (const client of flood) for (let i = 0; i < 500; i++) send.exists(client, '/t/a');
  world.ensemble.turn();
  assert.equal(world.status('a').counts.requests, 1000);
  world.ensemble.advance(10);
  assert.equal(world.status('a').counts.requests, 2500);
});

test('no tenant is created while sessions can be taken over, or while a voter is absent', () => {
  assert.equal(new TenantEnsemble(1, { sessionPasswords: [apachePassword] }).tryAdd('a'), ReplyCode.unimplemented);
  const world = new TenantEnsemble(3);
  const [id = 1] = world.ensemble.followers;
  world.ensemble.crash(id);
  assert.equal(world.tryAdd('a'), ReplyCode.unimplemented);
  world.ensemble.start(id);
  world.ensemble.untilServing();
  world.add('a');
  world.ensemble.crash(id);
  world.add('b');
});

test('a member that does not enforce tenants prevents the first one, and cannot join afterwards', () => {
  const world = new TenantEnsemble(3);
  const [id = 1] = world.ensemble.followers;
  const restart = (config: Parameters<Ensemble['start']>[1]): boolean => {
    world.ensemble.crash(id);
    world.ensemble.start(id, config);
    world.ensemble.advance(3000);
    world.admin.ping();
    const { role } = world.ensemble.member(id).status();
    return role.state !== 'looking' && role.serving;
  };
  assert.ok(restart({ sessionPasswords: undefined }));
  assert.equal(world.tryAdd('a'), ReplyCode.unimplemented);
  assert.ok(restart(FOR_TENANTS));
  world.add('a');
  assert.ok(!restart({ sessionPasswords: undefined }));
  assert.ok(world.ensemble.logs.some(({ fields }) => String(fields['reason']).includes('the ensemble has tenants')));
});
