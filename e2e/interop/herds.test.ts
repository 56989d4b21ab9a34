import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { describe, it, type TestContext } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { until } from '../../src/common/testing/until.ts';
import { Ensemble } from '../support/ensemble.ts';
import { MemoryLimit, memoryLimitError, SMALL_MEMORY_BYTES } from '../support/lab/memory-limit.ts';
import type { Member } from '../support/member.ts';
import { ignoreClosed, RawConnection } from './raw/connection.ts';
import { requestFrame } from './raw/operations.ts';
import { worldAll } from './raw/records.ts';
import { offerTls } from './support/offer-tls.ts';

const VALUE = randomBytes(900_000);

/** One value for each of them is far more than the memory. */
const CLIENTS = 500;

const READ = { op: 'getData', path: '/large', watch: false } as const;
const WRITE = { op: 'setData', path: '/large', data: VALUE, version: -1 } as const;

const MARSHALLING_ERROR = -5;
const PERSISTENT_CHILDREN = 1;
const PERSISTENT_RECURSIVE = 1;

interface Herd {
  readonly ensemble: Ensemble;
  readonly member: Member;
  readonly herd: readonly RawConnection[];
  readonly bystander: RawConnection;
  readonly open: () => Promise<RawConnection>;
}

async function startHerd(
  t: TestContext,
  { hasTls = false, size = CLIENTS, voters = 1, timeoutMs = 40_000 } = {},
): Promise<Herd> {
  const ensemble = await Ensemble.prepare({ kind: 'zabkeeper', size: voters });
  const limit = new MemoryLimit(SMALL_MEMORY_BYTES);
  t.after(async () => {
    await ensemble.stop();
    limit.remove();
  });
  const tls = hasTls ? offerTls(ensemble.directory) : undefined;
  const settings = {
    ...ensemble.member(1).spec.settings,
    ...tls?.settings,
    tickTime: 2000,
    clickHouseKeeperEnabled: true,
  };
  ensemble.redefine(1, { launcher: limit.launcher, settings });
  await ensemble.startAll();
  const member = ensemble.member(1);
  const open = async () => {
    const connection = await RawConnection.open({ port: member.clientPort, timeoutMs, ca: tls?.ca });
    t.after(() => connection.drop());
    return connection;
  };
  const bystander = await open();
  await bystander.do({ op: 'create', path: '/large', data: VALUE, acl: worldAll, flags: 0 });
  return { ensemble, member, bystander, open, herd: await Promise.all(Array.from({ length: size }, open)) };
}

/** Their requests wait in the kernel, and the server finds all of them in one turn. */
async function atOnce<T>({ member, herd }: Herd, send: (client: RawConnection) => Promise<T>): Promise<T[]> {
  await member.signal('SIGSTOP', { untilExit: false });
  const results = Promise.all(herd.map(send));
  await Promise.all([results, member.signal('SIGCONT', { untilExit: false })]);
  return results;
}

async function assertReads(client: RawConnection): Promise<void> {
  const { data } = await client.do(READ);
  assert.ok(VALUE.equals(data as Buffer));
}

describe('a herd of clients at a member with little memory', { skip: memoryLimitError(), timeout: 600_000 }, () => {
  it('reads a large value at once, and no connection is lost', async (t) => {
    await atOnce(await startHerd(t), assertReads);
  });

  it('reads it right behind a sync', async (t) => {
    await atOnce(await startHerd(t), (client) =>
      Promise.all([client.do({ op: 'sync', path: '/' }), assertReads(client)]),
    );
  });

  it('reads it with multiRead', async (t) => {
    await atOnce(await startHerd(t), async (client) => void (await client.do({ op: 'multiRead', parts: [READ] })));
  });

  it('reads it with TLS', async (t) => {
    const herd = await startHerd(t, { hasTls: true, size: 1.5 * CLIENTS });
    for (let round = 0; round < 2; round++) await atOnce(herd, assertReads);
  });

  it('writes it with TLS, one client after the other', async (t) => {
    const { herd, bystander } = await startHerd(t, { hasTls: true });
    for (const client of herd) await client.do(WRITE);
    await assertReads(bystander);
  });

  for (const dialect of ['ZooKeeper', 'ClickHouse Keeper']) {
    const startReaders = async (t: TestContext) => {
      const herd = await startHerd(t, { size: 4 });
      for (const client of dialect === 'ZooKeeper' ? [] : [herd.bystander, ...herd.herd])
        await client.do({ op: 'getData', path: '/keeper/feature_flags', watch: false });
      return herd;
    };

    it(`gets replies of a quarter of the memory to the multiRead of ${dialect}, and an error for a longer one`, async (t) => {
      const herd = await startReaders(t);
      const countMax = Math.floor(SMALL_MEMORY_BYTES / 4 / VALUE.length);
      const multiRead = (client: RawConnection, count: number) =>
        client.request({ op: 'multiRead', parts: Array.from({ length: count }, () => READ) });
      for (let round = 0; round < 10; round++) {
        await atOnce(herd, async (client) => {
          // The pings put the replies to other clients between those to one client.
          const [, { error }] = await Promise.all([
            client.do({ op: 'ping' }),
            multiRead(client, countMax),
            client.do({ op: 'ping' }),
          ]);
          assert.equal(error, 0);
        });
      }
      assert.equal((await multiRead(herd.bystander, countMax + 3)).error, MARSHALLING_ERROR);
    });

    it(`gets millions of short names in one multiRead of ${dialect}, and an error for more`, async (t) => {
      const { bystander } = await startReaders(t);
      const names = Array.from({ length: 10_000 }, (_, index) => String(index).padStart(6, 'c'));
      const creations = names.map(
        (name) => ({ op: 'create', path: `/large/${name}`, data: null, acl: worldAll, flags: 0 }) as const,
      );
      await bystander.do({ op: 'multi', parts: creations });
      const list =
        dialect === 'ZooKeeper'
          ? ({ op: 'getChildren', path: '/large', watch: false } as const)
          : ({ op: 'filteredList', path: '/large', watch: false, filter: PERSISTENT_CHILDREN } as const);
      const multiRead = (count: number) =>
        bystander.request({ op: 'multiRead', parts: Array.from({ length: count }, () => list) });
      const countMax = Math.floor(SMALL_MEMORY_BYTES / 4 / (names.length * (4 + 6)));
      // The limit of Keeper's dialect also counts the children that a filter visits.
      const count = dialect === 'ZooKeeper' ? countMax : Math.floor(countMax / 3);
      const { result } = await multiRead(count);
      assert.equal(result?.parts?.length, count);
      assert.deepEqual(result.parts.at(-1)?.children, names);
      assert.equal((await multiRead(countMax + 3)).error, MARSHALLING_ERROR);
    });
  }

  it('asks for large values and receives none, while another client gets them', async (t) => {
    const { herd, bystander } = await startHerd(t);
    // Each second, the member closes as many of them as fill its memory for replies.
    for (const client of herd.slice(0, 200)) {
      client.socket.socket.pause();
      for (let count = 0; count < 10; count++) client.request(READ).catch(ignoreClosed);
    }
    for (let count = 0; count < 20; count++) await assertReads(bystander);
  });

  it('receives none of its watch events', async (t) => {
    const { herd, bystander } = await startHerd(t);
    const path = `/${'x'.repeat(10_000)}`;
    await bystander.do({ op: 'create', path, data: null, acl: worldAll, flags: 0 });
    for (const client of herd) {
      await client.do({ op: 'addWatch', path, mode: 0 });
      client.socket.socket.pause();
    }
    await Promise.all(
      Array.from({ length: 1000 }, () => bystander.do({ op: 'setData', path, data: null, version: -1 })),
    );
    await assertReads(bystander);
  });

  it('watches a session end whose ephemeral znodes are as many as the sizing guide allows', async (t) => {
    const { bystander, open } = await startHerd(t, { size: 0 });
    const owner = await open();
    const count = Math.floor(SMALL_MEMORY_BYTES / 5 / 110 / 1000) * 1000;
    for (let first = 0; first < count; first += 1000) {
      const parts = Array.from(
        { length: 1000 },
        (_, at) => ({ op: 'create', path: `/${first + at}`, data: null, acl: worldAll, flags: 1 }) as const,
      );
      await owner.do({ op: 'multi', parts });
    }
    await bystander.do({ op: 'addWatch', path: '/', mode: PERSISTENT_RECURSIVE });
    await owner.close();
    await bystander.do({ op: 'sync', path: '/' });
    assert.equal(bystander.events.length, count);
  });

  it('gets a burst of watch events while the leader does not renew its leases', async (t) => {
    const timeoutMs = 18_000;
    const { ensemble, member, herd, bystander } = await startHerd(t, { voters: 3, timeoutMs });
    const leader = await ensemble.leader();
    assert.notEqual(leader, member);
    const writer = await RawConnection.open({ port: leader.clientPort });
    t.after(() => writer.drop());
    const path = `/${'x'.repeat(10_000)}`;
    const parts = Array.from({ length: 60 }, () => ({ op: 'setData', path, data: null, version: -1 }) as const);
    await bystander.do({ op: 'create', path, data: null, acl: worldAll, flags: 0 });
    await Promise.all(herd.map((client) => client.do({ op: 'addWatch', path, mode: 0 })));
    // Nothing shows the end of a lease. It lasts a third of the timeout, and a little more.
    await delay(timeoutMs / 3 + 1000);

    await member.signal('SIGSTOP', { untilExit: false });
    const pings = Promise.all(herd.map((client) => client.do({ op: 'ping' }).catch(ignoreClosed)));
    await writer.do({ op: 'multi', parts });
    // The leader has sent the COMMIT before it answers a further request.
    await writer.do({ op: 'ping' });
    await leader.signal('SIGSTOP', { untilExit: false });
    await member.signal('SIGCONT', { untilExit: false });
    await until('the member closes a connection', () => herd.some(({ isClosed }) => isClosed));
    await leader.signal('SIGCONT', { untilExit: false });

    await pings;
    const kept = herd.filter(({ isClosed }) => !isClosed);
    assert.notEqual(kept.length, 0);
    await until('the others have all events', () => kept.every(({ events }) => events.length === parts.length));
    assert.match(readFileSync(member.logFile, 'utf8'), /tooManyWithheldEvents/);
  });

  it('writes large values at once', async (t) => {
    const herd = await startHerd(t);
    const results = await atOnce(herd, (client) => client.do(WRITE).catch(ignoreClosed));
    assert.ok(
      results.some((result) => result !== undefined),
      'no write has succeeded',
    );
    await assertReads(herd.bystander);
  });

  it('stops in the middle of large writes', async (t) => {
    const { herd, bystander, open } = await startHerd(t);
    const start = requestFrame(1, WRITE).subarray(0, -1);
    await Promise.all(herd.map(({ socket }) => new Promise((resolve) => socket.socket.write(start, resolve))));
    await assertReads(bystander);
    await until('a large write gets through', async () => (await open()).do(WRITE).catch(ignoreClosed));
  });
});
