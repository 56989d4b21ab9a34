import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { describe, it, type TestContext } from 'node:test';
import { until } from '../../src/common/testing/until.ts';
import { Ensemble } from '../support/ensemble.ts';
import { MemoryLimit, memoryLimitError, SMALL_MEMORY_BYTES } from '../support/lab/memory-limit.ts';
import type { Member } from '../support/member.ts';
import { ConnectionClosed, RawConnection } from './raw/connection.ts';
import { requestFrame } from './raw/operations.ts';
import { worldAll } from './raw/records.ts';

const VALUE = randomBytes(900_000);

/** One value for each of them is far more than the memory. */
const CLIENTS = 500;

const READ = { op: 'getData', path: '/large', watch: false } as const;
const WRITE = { op: 'setData', path: '/large', data: VALUE, version: -1 } as const;

const MARSHALLING_ERROR = -5;

interface Herd {
  readonly member: Member;
  readonly herd: readonly RawConnection[];
  readonly bystander: RawConnection;
  readonly open: () => Promise<RawConnection>;
}

async function startHerd(t: TestContext): Promise<Herd> {
  const ensemble = await Ensemble.prepare({ kind: 'zabkeeper', size: 1 });
  const limit = new MemoryLimit(SMALL_MEMORY_BYTES);
  t.after(async () => {
    await ensemble.stop();
    limit.remove();
  });
  const settings = { ...ensemble.member(1).spec.settings, tickTime: 2000 };
  ensemble.redefine(1, { launcher: limit.launcher, settings });
  await ensemble.startAll();
  const member = ensemble.member(1);
  const open = async () => {
    const connection = await RawConnection.open({ port: member.clientPort, timeoutMs: 40_000 });
    t.after(() => connection.drop());
    return connection;
  };
  const bystander = await open();
  await bystander.do({ op: 'create', path: '/large', data: VALUE, acl: worldAll, flags: 0 });
  return { member, bystander, open, herd: await Promise.all(Array.from({ length: CLIENTS }, open)) };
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

function ignoreClosed(error: unknown): undefined {
  if (!(error instanceof ConnectionClosed)) throw error;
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

  it('gets replies to multiRead of a sixth of the memory, and an error for one that would not fit', async (t) => {
    const { bystander } = await startHerd(t);
    const multiRead = (count: number) =>
      bystander.request({ op: 'multiRead', parts: Array.from({ length: count }, () => READ) });
    const valuesInMemory = SMALL_MEMORY_BYTES / VALUE.length;
    for (let round = 0; round < 5; round++) assert.equal((await multiRead(Math.floor(valuesInMemory / 6))).error, 0);
    assert.equal((await multiRead(Math.ceil(valuesInMemory / 4) + 2)).error, MARSHALLING_ERROR);
  });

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
