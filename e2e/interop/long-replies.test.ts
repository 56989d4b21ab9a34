import assert from 'node:assert/strict';
import { once } from 'node:events';
import { describe, it, type TestContext } from 'node:test';
import { Ensemble } from '../support/ensemble.ts';
import { MemoryLimit, memoryLimitError, SMALL_MEMORY_BYTES } from '../support/lab/memory-limit.ts';
import { ignoreClosed, RawConnection } from './raw/connection.ts';
import { worldAll } from './raw/records.ts';
import { offerTls } from './support/offer-tls.ts';

const NAME_BYTES = 2000;
const NAMES_PER_MULTI = 100;
const VALUE = Buffer.alloc(900_000);
const READERS = 4;
const ROUNDS = 5;
const PERSISTENT = 1;

const LIST = { op: 'getChildren', path: '/list', watch: false } as const;
const READ = { op: 'getData', path: '/list', watch: false } as const;

const create = (path: string, data: Buffer | null = null) =>
  ({ op: 'create', path, data, acl: worldAll, flags: 0 }) as const;

const multiRead = (replyBytes: number) =>
  ({ op: 'multiRead', parts: Array.from({ length: Math.floor(replyBytes / VALUE.length) }, () => READ) }) as const;

/** One server, whose data limit is filled with the children of one znode. */
async function startFull(t: TestContext, { isKeeper = false, hasTls = false } = {}) {
  const ensemble = await Ensemble.prepare({ kind: 'zabkeeper', size: 1 });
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
  const open = async () => {
    const connection = await RawConnection.open({
      port: ensemble.member(1).clientPort,
      timeoutMs: 40_000,
      ca: tls?.ca,
    });
    t.after(() => connection.drop());
    if (isKeeper) await connection.do({ ...READ, path: '/keeper/feature_flags' });
    return connection;
  };
  const writer = await open();
  await writer.do(create('/list', VALUE));
  let children = 0;
  for (; ; children += NAMES_PER_MULTI) {
    const names = Array.from({ length: NAMES_PER_MULTI }, (_, at) => String(children + at).padStart(NAME_BYTES, 'c'));
    const { parts } = await writer.do({ op: 'multi', parts: names.map((name) => create(`/list/${name}`)) });
    if (parts?.some(({ error }) => error)) break;
  }
  assert.ok(children * NAME_BYTES > SMALL_MEMORY_BYTES / 5);
  return { open, children, readers: await Promise.all(Array.from({ length: READERS }, open)) };
}

const LONGEST_READS = {
  async multiRead(reader: RawConnection) {
    const request = multiRead(SMALL_MEMORY_BYTES / 4);
    assert.equal((await reader.do(request)).parts?.length, request.parts.length);
  },
  async getChildren(reader: RawConnection, children: number) {
    assert.equal((await reader.do(LIST)).children?.length, children);
  },
  async filteredList(reader: RawConnection, children: number) {
    assert.equal((await reader.do({ ...LIST, op: 'filteredList', filter: PERSISTENT })).children?.length, children);
  },
};

describe('a member with little memory and a full tree', { skip: memoryLimitError(), timeout: 600_000 }, () => {
  for (const [name, read] of Object.entries(LONGEST_READS)) {
    it(`answers the longest ${name} of several clients`, async (t) => {
      const { readers, children } = await startFull(t, { isKeeper: name === 'filteredList' });
      for (let round = 0; round < ROUNDS; round++) await Promise.all(readers.map((reader) => read(reader, children)));
    });

    it(`answers the longest ${name} of several clients, each behind a write`, async (t) => {
      const { readers, children } = await startFull(t, { isKeeper: name === 'filteredList' });
      const write = { op: 'setData', path: '/', data: null, version: -1 } as const;
      for (let round = 0; round < ROUNDS; round++)
        await Promise.all(readers.flatMap((reader) => [reader.do(write), read(reader, children)]));
    });
  }

  it('answers multiReads of znodes that the writes before them have grown', async (t) => {
    const { readers } = await startFull(t);
    const write = (data: Buffer | null) => ({ op: 'setData', path: '/list', data, version: -1 }) as const;
    const request = multiRead(SMALL_MEMORY_BYTES / 4);
    for (let round = 0; round < ROUNDS; round++) {
      await readers[0]?.do(write(null));
      await Promise.all(readers.flatMap((reader) => [reader.do(write(VALUE)), reader.do(request)]));
    }
  });

  for (const [transport, hasTls] of Object.entries({ plaintext: false, TLS: true })) {
    it(`survives clients that disconnect in the middle of long replies, with ${transport}`, async (t) => {
      const { open, readers } = await startFull(t, { hasTls });
      // One such reply fits beside the tree, and two do not.
      const request = { op: 'multiRead', parts: [LIST, ...multiRead(SMALL_MEMORY_BYTES / 12).parts] } as const;
      const disconnectRepeatedly = async () => {
        for (let round = 0; round < ROUNDS; round++) {
          const reader = await open();
          const { socket } = reader.socket;
          socket.on('data', () => socket.bytesRead > VALUE.length && socket.destroy());
          await reader.request(request).catch(ignoreClosed);
        }
      };
      await Promise.all(Array.from({ length: READERS }, disconnectRepeatedly));
      assert.equal((await readers[0]?.do(request))?.parts?.length, request.parts.length);
    });
  }

  for (const parts of [9, 4]) {
    it(`answers them while a client does not read a reply of 1/${parts} of the memory`, async (t) => {
      const { open, readers } = await startFull(t);
      const stalled = await open();
      stalled.request(multiRead(SMALL_MEMORY_BYTES / parts)).catch(ignoreClosed);
      await once(stalled.socket.socket, 'data');
      stalled.socket.socket.pause();
      for (let round = 0; round < ROUNDS; round++)
        await Promise.all(readers.map((reader) => LONGEST_READS.multiRead(reader)));
    });
  }
});
