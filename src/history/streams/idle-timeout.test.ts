import assert from 'node:assert/strict';
import type { RequestListener } from 'node:http';
import { PassThrough } from 'node:stream';
import { test, type TestContext } from 'node:test';
import { takeBackup, type BackupOptions } from '../backup/backup.ts';
import type { VerifySnapshot, SnapshotStore } from '../stores/snapshot-store.ts';
import { withIdleTimeout } from './idle-timeout.ts';
import type { InspectedFile } from './snapshot-file.ts';
import { startFakeMember } from '../testing/http-server.ts';
import { emptySnapshotAt } from '../testing/snapshots.ts';

const HEADERS = { 'content-type': 'application/octet-stream' };

async function optionsFor(t: TestContext, silenceMs: number, answer: RequestListener): Promise<BackupOptions> {
  return {
    servers: await startFakeMember(t, answer),
    idleTimeoutMs: silenceMs,
    auth: undefined,
    resume: false,
    waitTimeoutMs: 0,
  };
}

/** A store in memory. */
class MemoryStore implements SnapshotStore {
  readonly location = 'memory';
  stored = Buffer.alloc(0);

  async write(pieces: AsyncIterable<Uint8Array>, check: VerifySnapshot): Promise<InspectedFile> {
    const taken: Uint8Array[] = [];
    for await (const piece of pieces) {
      taken.push(piece);
    }
    this.stored = Buffer.concat(taken);
    return await check(this.read());
  }

  read(): AsyncIterable<Uint8Array> {
    return ReadableStream.from([this.stored]);
  }
  exists = () => Promise.resolve(false);
  writeMetadata = () => Promise.resolve();
  readRestoreMark = () => Promise.resolve(undefined);
  writeRestoreMark = () => Promise.resolve();
  removeIncomplete = () => Promise.resolve();
  remove = () => Promise.resolve();
}

test('the time that a slow store needs for a chunk does not count towards the idle timeout', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const member = new PassThrough();
  const pieces = withIdleTimeout(member, 1000);
  member.write('first');
  assert.equal(String((await pieces.next()).value), 'first');
  t.mock.timers.tick(5000);
  member.write('second');
  assert.equal(String((await pieces.next()).value), 'second');
  const third = pieces.next();
  t.mock.timers.tick(999);
  member.write('third');
  assert.equal(String((await third).value), 'third');
  const never = pieces.next();
  t.mock.timers.tick(1000);
  await assert.rejects(never, /no data for 1000 ms/);
});

test('a backup fails if the member stops sending in the middle of the snapshot', async (t) => {
  const bytes = emptySnapshotAt(1);
  const options = await optionsFor(t, 50, (_, response) => {
    response.writeHead(200, HEADERS).write(bytes.subarray(0, bytes.length - 10));
  });
  await assert.rejects(takeBackup(new MemoryStore(), options), {
    code: 'ZK_BACKUP_FAILED',
    message: /no data for 50 ms/,
  });
});

test('a backup fails if the member does not answer', async (t) => {
  const options = await optionsFor(t, 50, () => undefined);
  await assert.rejects(takeBackup(new MemoryStore(), options), {
    code: 'ZK_BACKUP_FAILED',
    message: /no answer from .*no data for 50 ms/,
  });
});

test('a backup fails if the store returns another snapshot than was written', async (t) => {
  const options = await optionsFor(t, 10_000, (_, response) =>
    response.writeHead(200, HEADERS).end(emptySnapshotAt(1)),
  );
  const store = new MemoryStore();
  store.read = () => ReadableStream.from([emptySnapshotAt(2)]);
  await assert.rejects(takeBackup(store, options), {
    code: 'ZK_BACKUP_FAILED',
    message: /contains another snapshot than was stored/,
  });
});
