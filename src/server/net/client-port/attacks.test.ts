import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { isFailure } from '../../../client/errors.ts';
import { OPEN_ACL, type ZooKeeper } from '../../../client/zookeeper.ts';
import { apachePassword } from '../../pipeline/sessions/session-password.ts';
import { handshake } from '../testing/handshake.ts';
import { directoryWith, startSecuredServer } from '../testing/secured-server.ts';

const MIB = 1024 * 1024;
const SECRET = 'the secret of the ensemble';

function secretFile(t: TestContext, ...secrets: string[]): string {
  return `sessionPassword.secretFile=${directoryWith(t, { secret: `${secrets.join('\n')}\n` })}/secret`;
}

async function canTakeOver(port: number, sessionId: bigint): Promise<boolean> {
  return (await handshake(port, { sessionId, password: apachePassword(sessionId, false) })).timeoutMs > 0;
}

test('a client cannot guess the sessions of others from its own, even without a secret', async (t) => {
  const { port } = await startSecuredServer(t);
  for (let victim = 0; victim < 20; victim++) await handshake(port);
  const { sessionId } = await handshake(port);
  for (let distance = 1n; distance <= 20n; distance++) assert.ok(!(await canTakeOver(port, sessionId - distance)));
  assert.ok(await canTakeOver(port, sessionId), 'the attack works with the right id');
});

test('with a secret, the id of the owner of a lock is not enough to end its session or its connection', async (t) => {
  const { port, connect } = await startSecuredServer(t, secretFile(t, SECRET));
  const states: string[] = [];
  const victim = connect(port, { onState: (state) => states.push(state) });
  const { stat } = await victim.create('/lock', null, { mode: 'ephemeral' });
  assert.ok(!(await canTakeOver(port, stat.ephemeralOwner)));
  assert.ok(await victim.exists('/lock'));
  assert.deepEqual(states, ['connected']);
});

test("a session survives the way from ZooKeeper's passwords to a secret, to another secret, and back", async (t) => {
  const { port, restart } = await startSecuredServer(t);
  const next = 'the next secret of the ensemble';
  let session = await handshake(port);
  for (const [apache, ...secrets] of [
    ['issue', SECRET],
    ['accept', SECRET],
    ['reject', SECRET],
    ['reject', next, SECRET],
    ['reject', next],
    ['issue', next],
  ]) {
    await restart(secretFile(t, ...secrets), `sessionPassword.apache=${apache}`);
    session = await handshake(port, session);
    assert.ok(session.timeoutMs > 0);
    assert.equal(await canTakeOver(port, session.sessionId), apache !== 'reject');
  }
  await restart();
  assert.ok((await handshake(port, session)).timeoutMs > 0);
});

const LONG = 'x'.repeat(100_000);
const longAcl = (index: number) => [...OPEN_ACL, { perms: 1, scheme: 'digest', id: `${index}:${LONG}` }];

/** Each needs about 100 kB of memory at a path that exists. */
const WAYS_TO_GROW: Record<string, (client: ZooKeeper, path: string, index: number) => Promise<unknown>> = {
  'new znodes': (client, path) => client.create(`${path}/a`, Buffer.from(LONG)),
  'longer data': (client, path) => client.set(path, Buffer.from(LONG)),
  'long names': (client, path) => client.create(`${path}/${LONG}`),
  'ACLs of new znodes': (client, path, index) => client.create(`${path}/a`, null, { acl: longAcl(index) }),
  'longer ACLs': (client, path, index) => client.setAcl(path, longAcl(index)),
  'empty znodes in a multi': (client, path) =>
    client.multi(Array.from({ length: 1000 }, (_, child) => ({ type: 'create', path: `${path}/${child}` }))),
};

for (const [way, grow] of Object.entries(WAYS_TO_GROW)) {
  test(`a client cannot fill the memory with ${way}`, async (t) => {
    const client = (await startSecuredServer(t, 'dataMebibytesMax=1')).connect();
    const paths = Array.from({ length: 30 }, (_, index) => `/${index}`);
    await Promise.all(paths.map((path) => client.create(path)));
    const writes = paths.map((path, index) => () => grow(client, path, index));
    // Both proposals in progress and applied ones must count.
    const results = await Promise.allSettled(writes.splice(15).map((write) => write()));
    for (const write of writes) results.push(...(await Promise.allSettled([write()])));
    const failures = results.filter((result) => result.status === 'rejected');
    const written = results.length - failures.length;
    assert.ok(written > 0 && written * LONG.length <= MIB, `${written} writes succeeded`);
    assert.ok(failures.every(({ reason }) => isFailure(reason, 'quotaExceeded')));
  });
}

test('the gaps between znodes of many sizes do not count against the limit', async (t) => {
  const client = (await startSecuredServer(t, 'dataMebibytesMax=1')).connect();
  for (const size of [8192, 7168, 6144, 5120, 4096, 3584]) {
    const paths = Array.from({ length: (0.6 * MIB) / size }, (_, index) => `/${size}-${index}`);
    await client.multi(paths.map((path) => ({ type: 'create', path, data: new Uint8Array(size) })));
    // One znode keeps a whole chunk of the BlockStore allocated, until a compaction.
    await client.multi(paths.filter((_, index) => index % 25 !== 0).map((path) => ({ type: 'delete', path })));
  }
  await client.create('/a', new Uint8Array(0.5 * MIB));
  await assert.rejects(client.create('/b', new Uint8Array(0.5 * MIB)), { failure: 'quotaExceeded' });
});

test('above the limit, clients can still connect, read, overwrite and delete, and then write again', async (t) => {
  const { connect, restart } = await startSecuredServer(t);
  const data = new Uint8Array(0.9 * MIB);
  for (const path of ['/a', '/b']) await connect().create(path, data);
  await restart('dataMebibytesMax=1');
  const client = connect();
  await assert.rejects(client.create('/c'), { failure: 'quotaExceeded' });
  await client.set('/a', (await client.get('/b')).data);
  await client.setAcl('/a', (await client.getAcl('/b')).acl);
  await client.delete('/b');
  await client.create('/c');
});

test('by default, the limit is a quarter of the memory of the container', async (t) => {
  t.mock.method(process, 'constrainedMemory', () => 512 * MIB);
  const { admin } = await startSecuredServer(t);
  const status = await (await fetch(`http://${admin}/status`)).json();
  assert.partialDeepStrictEqual(status, { dataSize: { bytesMax: 128 * MIB } });
});
