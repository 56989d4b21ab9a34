import assert from 'node:assert/strict';
import { createReadStream, createWriteStream } from 'node:fs';
import { readFile, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { describe, it, type TestContext } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { createGzip } from 'node:zlib';
import { ZooKeeper } from '../../src/client/zookeeper.ts';
import { SnappyCompressor } from '../../src/state/storage/formats/snappy.ts';
import { SnapshotEncoder } from '../../src/state/storage/formats/snapshot-format.ts';
import { gunzip } from '../../src/state/storage/node/gunzip.ts';
import { NodeDisk } from '../../src/state/storage/node/node-disk.ts';
import { readSnapshot } from '../../src/state/storage/snapshot-files.ts';
import { Ensemble } from '../support/ensemble.ts';
import type { Member, Settings } from '../support/member.ts';
import { waitFor } from '../support/wait-for.ts';
import { RawConnection } from './raw/connection.ts';
import { worldAll } from './raw/records.ts';
import { storedFiles } from './support/apache-tools.ts';

const MIB = 1024 * 1024;
const LONG = { timeout: 180_000 };
const RECURSIVE_WATCH = 1;

async function start(t: TestContext, settings: Settings = {}, size = 1): Promise<Ensemble> {
  const ensemble = await Ensemble.start({ kind: 'zabkeeper', size, settings });
  t.after(() => ensemble.stop());
  return ensemble;
}

function connect(t: TestContext, { clientPort }: Member): ZooKeeper {
  return new ZooKeeper(`127.0.0.1:${clientPort}`, {
    sessionTimeoutMs: 40_000,
    requestTimeoutMs: 60_000,
    signal: t.signal,
  });
}

/** @param field `VmRSS` for the resident memory, `VmHWM` for its maximum so far. */
async function memoryMib({ pid }: Member, field: 'VmRSS' | 'VmHWM'): Promise<number> {
  const status = await readFile(`/proc/${pid}/status`, 'utf8');
  return Math.round(Number(new RegExp(`^${field}:\\s+(\\d+) kB$`, 'm').exec(status)?.[1]) / 1024);
}

/** Opens a session with a timeout of 6 s, which owns the ephemeral znode `path`. */
async function openWith(member: Member, path: string, bytes: number): Promise<RawConnection> {
  const connection = await RawConnection.open({ port: member.clientPort, timeoutMs: 6000 });
  assert.equal(connection.session.timeoutMs, 6000);
  await connection.do({ op: 'create', path, data: Buffer.alloc(bytes), acl: worldAll, flags: 1 });
  return connection;
}

/** For 15 s, reads at this rate and pings every 2 s. Then reads at full speed. */
async function readSlowly(connection: RawConnection, bytesPerSecond: number): Promise<void> {
  const { socket } = connection.socket;
  for (let tenths = 0; tenths < 150; tenths++) {
    if (tenths % 20 === 0) connection.request({ op: 'ping' }).catch(() => undefined);
    if (bytesPerSecond > 0) socket.read(bytesPerSecond / 10);
    await delay(100);
  }
  socket.resume();
}

function readMany(connection: RawConnection, path: string, count: number): Promise<string> {
  const read = (): Promise<number | undefined> =>
    connection.do({ op: 'getData', path, watch: false }).then(({ data }) => data?.length);
  return Promise.allSettled(Array.from({ length: count }, read)).then(
    (results) => `${results.filter(({ status }) => status === 'fulfilled').length} replies`,
  );
}

describe('large replies', () => {
  it('100 pipelined reads of 800 kB behind a write are answered', LONG, async (t) => {
    const connection = await openWith((await start(t)).member(1), '/large', 0);
    const write = connection.do({ op: 'setData', path: '/large', data: Buffer.alloc(800_000), version: -1 });
    assert.equal(await readMany(connection, '/large', 100), '100 replies');
    await write;
  });

  it('a znode above 64 MiB is written through a follower, and read from every member', LONG, async (t) => {
    const ensemble = await start(t, { 'jute.maxbuffer': 100 * MIB, tickTime: 2000 }, 3);
    const data = Buffer.alloc(70 * MIB, 'some text');
    const [follower] = await ensemble.followers();
    assert.ok(follower);
    await connect(t, follower).create('/huge', data);
    for (const member of ensemble.members) {
      const client = connect(t, member);
      await client.sync('/');
      assert.ok(data.equals((await client.get('/huge')).data ?? new Uint8Array()));
    }
  });

  it('a list of children above 64 MiB is read', LONG, async (t) => {
    const client = connect(t, (await start(t)).member(1));
    for (let index = 0; index < 80; index++) await client.create(`/${index}`.padEnd(1_000_000, '-'));
    assert.equal((await client.children('/')).children.length, 81);
  });
});

describe('a slow reader with a session timeout of 6 s', { concurrency: true }, () => {
  const settings = { tickTime: 1000 };

  it('keeps its session while it reads replies and pings', LONG, async (t) => {
    const connection = await openWith((await start(t, settings)).member(1), '/slow', 20_000);
    connection.socket.socket.pause();
    const replies = readMany(connection, '/slow', 400);
    await readSlowly(connection, 200_000);
    assert.equal(await replies, '400 replies');
    await connection.do({ op: 'exists', path: '/slow', watch: false });
  });

  it('keeps its session while it reads 20 MB of watch events and pings', LONG, async (t) => {
    const member = (await start(t, settings)).member(1);
    const writer = connect(t, member);
    const path = '/'.padEnd(50_000, 'x');
    await writer.create(path);
    const connection = await openWith(member, '/slow', 0);
    await connection.do({ op: 'addWatch', path: '/', mode: RECURSIVE_WATCH });
    connection.socket.socket.pause();
    const writes = Array.from({ length: 400 }, () => writer.set(path, null));
    await Promise.all([readSlowly(connection, 200_000), ...writes]);
    await connection.do({ op: 'exists', path: '/slow', watch: false });
    assert.equal(connection.events.length, 400);
  });

  it('that never reads takes little memory, and loses its session', LONG, async (t) => {
    const member = (await start(t, settings)).member(1);
    const connection = await openWith(member, '/stuck', 800_000);
    const beforeMib = await memoryMib(member, 'VmHWM');
    connection.socket.socket.pause();
    void connection.request({ op: 'setData', path: '/', data: null, version: -1 }).catch(() => undefined);
    void readMany(connection, '/stuck', 50_000);
    const other = connect(t, member);
    await waitFor('the session has expired', async () => (await other.exists('/stuck')) === undefined, {
      intervalMs: 500,
    });
    const addedMib = (await memoryMib(member, 'VmHWM')) - beforeMib;
    assert.ok(addedMib < 60, `${addedMib} MiB`);
    await connection.drop();
  });
});

describe('the memory of deleted znodes', () => {
  it('is used again for values of other sizes', LONG, async (t) => {
    const client = connect(t, (await start(t, { dataMebibytesMax: 16 })).member(1));
    for (const size of [8192, 7168, 6144, 5120, 4096, 3584, 3072, 2560]) {
      const paths = Array.from({ length: 9_000_000 / size }, (_, index) => `/${size}-${index}`);
      await Promise.all(paths.map((path) => client.create(path, new Uint8Array(size))));
      await Promise.all(paths.filter((_, index) => index % 30 !== 0).map((path) => client.delete(path)));
    }
  });

  for (const size of [8000, 1_000_000]) {
    it(`returns to the system on a quiet server, with values of ${size} bytes`, LONG, async (t) => {
      const member = (await start(t)).member(1);
      const client = connect(t, member);
      const data = Buffer.alloc(size, 'x');
      const paths = Array.from({ length: 120_000_000 / size }, (_, index) => `/${index}`);
      const batches = Map.groupBy(paths, (_, index) => Math.floor((index * size) / 1_000_000));
      for (const batch of batches.values()) await client.multi(batch.map((path) => ({ type: 'create', path, data })));
      // The collections that follow a burst must be over.
      await delay(12_000);
      const fullMib = await memoryMib(member, 'VmRSS');
      await client.multi(paths.filter((_, index) => index % 30 !== 0).map((path) => ({ type: 'delete', path })));
      await waitFor('90 MiB are returned', async () => (await memoryMib(member, 'VmRSS')) < fullMib - 90, {
        intervalMs: 500,
        explain: async () => `${fullMib} MiB before, ${await memoryMib(member, 'VmRSS')} MiB now`,
      });
    });
  }
});

describe('a compressed snapshot', () => {
  async function* snappy(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    const compressor = new SnappyCompressor();
    for await (const chunk of chunks) yield compressor.push(chunk);
  }

  it('of 240 MiB needs about as much memory at the start as an uncompressed one', LONG, async (t) => {
    const ensemble = await start(t);
    const member = ensemble.member(1);
    const client = connect(t, member);
    const data = Buffer.alloc(MIB / 2, 'some text');
    for (let index = 0; index < 480; index++) await client.create(`/${index}`, data);
    const lastZxid = (await client.exists('/479'))?.czxid ?? 0;
    await member.stop();
    const saver = ensemble.configure(1, { snapCount: 4 });
    await saver.start();
    await saver.untilServing();
    const snapshot = await waitFor('a snapshot has all znodes', async () => {
      await client.set('/', null);
      return (await storedFiles(member.dataDir, 'snapshot')).find(({ zxid }) => zxid >= BigInt(lastZxid));
    });
    await saver.kill();
    const reader = ensemble.configure(1, { snapCount: 100_000 });
    for (const { path } of await storedFiles(member.dataDir, 'snapshot')) if (path !== snapshot.path) await rm(path);
    const startMib = async (): Promise<number> => {
      await reader.start();
      await reader.untilServing();
      const mib = await memoryMib(reader, 'VmHWM');
      assert.equal((await connect(t, member).children('/')).children.length, 481);
      await reader.kill();
      return mib;
    };
    const plainMib = await startMib();
    await pipeline(createReadStream(snapshot.path), createGzip({ level: 1 }), createWriteStream(`${snapshot.path}.gz`));
    await pipeline(createReadStream(snapshot.path), snappy, createWriteStream(join(ensemble.directory, 'snappy')));
    await rm(snapshot.path);
    const gzipMib = await startMib();
    await rm(`${snapshot.path}.gz`);
    await rename(join(ensemble.directory, 'snappy'), `${snapshot.path}.snappy`);
    const snappyMib = await startMib();
    t.diagnostic(`${plainMib} MiB without compression, ${gzipMib} with gzip, ${snappyMib} with Snappy`);
    assert.ok(Math.max(gzipMib, snappyMib) < plainMib + 60);
  });

  it('is read beyond 2 GiB', LONG, async (t) => {
    const { directory } = await start(t);
    const body = Buffer.alloc(MIB, 'some text');
    const pieces = 2100;
    const encoder = new SnapshotEncoder();
    function* file(): Generator<Uint8Array> {
      yield encoder.header();
      for (let index = 0; index < pieces; index++) yield encoder.body(body);
      yield encoder.trailer(1, undefined);
    }
    await pipeline(file, createGzip({ level: 1 }), createWriteStream(join(directory, 'huge')));
    let bytes = 0;
    readSnapshot(
      new NodeDisk(directory),
      { name: 'huge', zxid: 1, compression: 'gzip' },
      gunzip,
      ({ length }) => (bytes += length),
    );
    assert.equal(bytes, pieces * MIB);
  });
});
