import assert from 'node:assert/strict';
import dns from 'node:dns';
import { once } from 'node:events';
import { createServer, type RequestListener, type ServerResponse } from 'node:http';
import { readFile, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { takeBackup } from './backup.ts';
import { FileStore } from '../stores/file-store.ts';
import type { VerifySnapshot, SnapshotStore } from '../stores/snapshot-store.ts';
import { inspectSnapshot, type InspectedFile } from '../streams/snapshot-file.ts';
import { FakeS3, respondWithError } from '../testing/fake-s3.ts';
import { portOf } from '../../common/testing/free-ports.ts';
import { temporaryDirectory } from '../../common/testing/temporary-directory.ts';
import { startHttpServer, startFakeMember } from '../testing/http-server.ts';
import { sampleSnapshot } from '../testing/snapshots.ts';

function inspectFile(file: string) {
  return inspectSnapshot(new FileStore(file).read(), file);
}

/** Calls back after each stored chunk. */
class NotifyingStore extends FileStore {
  readonly #onChunk: () => void;

  constructor(name: string, onChunk: () => void) {
    super(name);
    this.#onChunk = onChunk;
  }

  override async write(pieces: AsyncIterable<Uint8Array>, check: VerifySnapshot): Promise<InspectedFile> {
    const onChunk = this.#onChunk;
    async function* notifying(): AsyncGenerator<Uint8Array> {
      for await (const piece of pieces) {
        yield piece;
        onChunk();
      }
    }
    return await super.write(notifying(), check);
  }
}

const OPTIONS = { auth: undefined, idleTimeoutMs: 5000, resume: false, waitTimeoutMs: 0 };
const HEADERS = { 'content-type': 'application/octet-stream', last_zxid: '0x700000003' };

test('a backup is complete and verified, is requested with the credentials, and does not replace a file', async (t) => {
  const directory = await temporaryDirectory(t);
  const requests: unknown[] = [];
  const server = await startHttpServer(t, (request, response) => {
    requests.push([request.url, request.headers.authorization, request.headers['accept-encoding']]);
    response.writeHead(200, HEADERS).end(sampleSnapshot());
  });
  const options = { ...OPTIONS, servers: server, auth: 'digest:user:pass:word' };
  for (const name of ['plain', 'packed.gz']) {
    const file = join(directory, name);
    const { summary, sha256 } = (await takeBackup(new FileStore(file), options)).stored;
    assert.equal(summary.zxid, 0x700000003);
    assert.deepEqual((await inspectFile(file)).sha256, sha256);
    const before = await readFile(file);
    await assert.rejects(takeBackup(new FileStore(file), options), {
      code: 'ZK_BACKUP_FAILED',
      message: /exists and is not replaced/,
    });
    assert.deepEqual(await readFile(file), before);
  }
  assert.equal((await inspectFile(join(directory, 'packed.gz'))).compression, 'gzip');
  assert.deepEqual(
    requests.find((one) => Array.isArray(one) && one[0] !== '/status'),
    ['/commands/snapshot?streaming=true', 'digest user:pass:word', 'identity'],
  );
  assert.deepEqual(await readdir(directory), ['packed.gz', 'plain']);
});

test('a failed backup leaves no files', async (t) => {
  const directory = await temporaryDirectory(t);
  const bytes = sampleSnapshot();
  const changed = Buffer.from(bytes);
  changed[60] = (changed[60] ?? 0) ^ 1;
  const answers: readonly [RequestListener, string, RegExp][] = [
    [
      (_, r) => r.writeHead(401).end('{"error":"Not authenticated"}'),
      'ZK_BACKUP_FAILED',
      /401 \(Not authenticated\); set --auth/,
    ],
    [(_, r) => r.writeHead(429, { 'retry-after': '7' }).end(), 'ZK_BACKUP_FAILED', /try again in 7 seconds/],
    [(_, r) => r.writeHead(200, { 'content-type': 'application/json' }).end('{}'), 'ZK_BACKUP_FAILED', /answered 200/],
    [
      (_, r) =>
        void r
          .writeHead(200, { ...HEADERS, 'content-length': bytes.length })
          .write(bytes.subarray(0, 90), () => r.destroy()),
      'ZK_BACKUP_FAILED',
      /broke before the snapshot was complete/,
    ],
    [(_, r) => r.writeHead(200, HEADERS).end(changed), 'ZK_SNAPSHOT_CORRUPT', /checksum/],
    [
      (_, r) => r.writeHead(200, { ...HEADERS, last_zxid: '0x1' }).end(bytes),
      'ZK_BACKUP_FAILED',
      /announced a snapshot at zxid 0x1/,
    ],
  ];
  for (const [answer, code, message] of answers) {
    const server = await startHttpServer(t, answer);
    await assert.rejects(takeBackup(new FileStore(join(directory, 'f')), { ...OPTIONS, servers: server }), {
      code,
      message,
    });
  }
  await assert.rejects(takeBackup(new FileStore(join(directory, 'f')), { ...OPTIONS, servers: '127.0.0.1:1' }), {
    code: 'ZK_BACKUP_FAILED',
  });
  await assert.rejects(takeBackup(new FileStore(join(directory, 'f')), { ...OPTIONS, servers: 'nowhere' }), {
    code: 'ZK_CLI_ARGUMENTS',
  });
  assert.deepEqual(await readdir(directory), []);
});

test('the most suitable member is asked for the snapshot, and the next one if it returns none', async (t) => {
  const directory = await temporaryDirectory(t);
  const requests: string[] = [];
  const member = async (name: string, status: object | undefined, code: number) =>
    await startHttpServer(t, (request, response) => {
      if (request.url === '/status')
        return void response.writeHead(status === undefined ? 404 : 200).end(JSON.stringify(status));
      requests.push(name);
      return void (code === 200
        ? response.writeHead(200, HEADERS).end(sampleSnapshot())
        : response.writeHead(code).end());
    });
  const serving = { serving: true, version: '0.1.0' };
  const servers = [
    await member('no status', undefined, 200),
    await member('leader', { ...serving, state: 'leader', lastZxid: '0x9' }, 200),
    await member('behind', { ...serving, state: 'follower', lastZxid: '0x5' }, 429),
    await member('newest', { ...serving, state: 'follower', lastZxid: '0x9' }, 503),
    await member('looking', { ...serving, serving: false, state: 'looking', lastZxid: '0x9' }, 200),
  ].join(',');
  const { source } = await takeBackup(new FileStore(join(directory, 'f')), { ...OPTIONS, servers });
  assert.deepEqual(requests, ['newest', 'behind', 'leader']);
  assert.deepEqual([source?.address, source?.version], [servers.split(',')[1], '0.1.0']);
});

test('a backup fails without leaving a file if the member dies or stops sending in the middle', async (t) => {
  const directory = await temporaryDirectory(t);
  const beginning = sampleSnapshot().subarray(0, 90);
  // The operating system resets the connections of a killed process if it had unread data.
  const ends: readonly [(response: ServerResponse | undefined) => void, number, RegExp][] = [
    [
      (response) => response?.socket?.resetAndDestroy(),
      60_000,
      /broke before the snapshot was complete \(Error: (aborted|.*ECONNRESET)\); try again/,
    ],
    [(response) => response?.destroy(), 60_000, /broke before the snapshot was complete \(Error: aborted\); try again/],
    [() => undefined, 100, /broke before the snapshot was complete \(Error: no data for 100 ms\); try again/],
  ];
  for (const [end, silenceMs, message] of ends) {
    let giving: ServerResponse | undefined;
    const servers = await startFakeMember(t, (_, response) => {
      giving = response;
      response.writeHead(200, HEADERS).write(beginning);
    });
    const store = new NotifyingStore(join(directory, 'f'), () => end(giving));
    await assert.rejects(takeBackup(store, { ...OPTIONS, servers, idleTimeoutMs: silenceMs }), {
      code: 'ZK_BACKUP_FAILED',
      message,
    });
    assert.deepEqual(await readdir(directory), []);
  }
});

test('if all members are rate limited, a backup waits as long as they ask for, within --wait', async (t) => {
  const directory = await temporaryDirectory(t);
  let requests = 0;
  const refuseOnce = await startFakeMember(t, (_, response) => {
    requests++;
    if (requests > 1) response.writeHead(200, HEADERS).end(sampleSnapshot());
    else response.writeHead(429, { 'retry-after': '0.01' }).end('{"error":"too many snapshots"}');
  });
  const down = await startHttpServer(t, (_, response) => void response.writeHead(503).end());
  const waits: [number, string][] = [];
  const options = {
    ...OPTIONS,
    servers: `${down},${refuseOnce}`,
    onWait: (...wait: [number, string]) => waits.push(wait),
  };
  await assert.rejects(takeBackup(new FileStore(join(directory, 'f')), options), {
    message: /answered 503 .*; .* answered 429/,
  });
  assert.deepEqual(waits, [], 'without --wait, the backup fails at once');
  requests = 0;
  await takeBackup(new FileStore(join(directory, 'f')), { ...options, waitTimeoutMs: 60_000 });
  assert.deepEqual([requests, waits.length, waits[0]?.[0]], [2, 1, 10]);
  assert.match(waits[0]?.[1] ?? '', /answered 429 \(too many snapshots\)/);
});

test('with --wait, a refused connection is repeated, but not for the whole time', async (t) => {
  const directory = await temporaryDirectory(t);
  const member = createServer(({ url }, response) => {
    response.writeHead(url === '/status' ? 404 : 200, HEADERS).end(sampleSnapshot());
  });
  await once(member.listen(0, '127.0.0.1'), 'listening');
  const port = portOf(member);
  await once(member.close(), 'close');
  t.after(() => member.close().closeAllConnections());
  let nowMs = 0;
  t.mock.method(performance, 'now', () => nowMs);
  const backUp = (waitTimeoutMs: number, onWait: () => unknown) =>
    takeBackup(new FileStore(join(directory, 'f')), {
      ...OPTIONS,
      servers: `127.0.0.1:${port}`,
      waitTimeoutMs,
      onWait,
    });
  const passTime = () => (nowMs += 30_000);

  await assert.rejects(backUp(0, passTime), /ECONNREFUSED/);
  assert.equal(nowMs, 0);
  await assert.rejects(backUp(600_000, passTime), /ECONNREFUSED/);
  assert.equal(nowMs, 30_000);
  const { source } = await backUp(600_000, () => member.listen(port, '127.0.0.1'));
  assert.equal(source?.address, `127.0.0.1:${port}`);
});

test('with --wait, a backup outlasts a DNS cache that denies the name of a new member', async (t) => {
  const store = new FileStore(join(await temporaryDirectory(t), 'f'));
  const address = await startHttpServer(
    t,
    (_, response) => void response.writeHead(200, HEADERS).end(sampleSnapshot()),
  );
  const servers = address.replace('127.0.0.1', 'member.invalid');
  let nowMs = 0;
  let deniedUntilMs = Infinity;
  t.mock.method(performance, 'now', () => nowMs);
  t.mock.method(dns, 'lookup', (_name: string, _options: unknown, answer: (...result: unknown[]) => void) => {
    if (nowMs > deniedUntilMs) setImmediate(answer, null, [{ address: '127.0.0.1', family: 4 }]);
    else setImmediate(answer, Object.assign(new Error('getaddrinfo ENOTFOUND'), { code: 'ENOTFOUND' }));
  });
  const options = { ...OPTIONS, servers, waitTimeoutMs: 600_000, onWait: () => (nowMs += 30_000) };

  await assert.rejects(takeBackup(store, options), /ENOTFOUND/);
  assert.equal(nowMs, 60_000);
  deniedUntilMs = nowMs + 30_000;
  assert.equal((await takeBackup(store, options)).source?.address, servers);
});

test('with --resume, a complete backup is verified and kept, and incomplete files are removed', async (t) => {
  const directory = await temporaryDirectory(t);
  const file = join(directory, 'f.gz');
  const server = await startHttpServer(t, (_, response) => void response.writeHead(200, HEADERS).end(sampleSnapshot()));
  await writeFile(`${file}.partial-1234abcd`, 'half of it');
  const resumed = { ...OPTIONS, servers: server, resume: true };
  const first = await takeBackup(new FileStore(file), resumed);
  assert.deepEqual(await readdir(directory), ['f.gz']);
  const second = await takeBackup(new FileStore(file), resumed);
  assert.equal(second.source, undefined);
  assert.equal(second.stored.sha256, first.stored.sha256);
  await writeFile(file, gzipSync(sampleSnapshot().subarray(0, -20)));
  await assert.rejects(takeBackup(new FileStore(file), resumed), { code: 'ZK_SNAPSHOT_CORRUPT' });
  await new FileStore(file).remove();
  assert.deepEqual(await readdir(directory), []);
});

test('no member is asked for a snapshot that cannot be stored, because of its rate limit', async (t) => {
  const directory = await temporaryDirectory(t);
  let requests = 0;
  const servers = await startFakeMember(t, (_, response) => {
    requests++;
    response.writeHead(200, HEADERS).end(sampleSnapshot());
  });
  await writeFile(join(directory, 'there'), '');
  const s3 = await FakeS3.start(t);
  s3.intercept = (_, response) => {
    respondWithError(response, 403, 'InvalidAccessKeyId');
    return true;
  };
  const stores: readonly [SnapshotStore, RegExp][] = [
    [new FileStore(join(directory, 'there')), /exists and is not replaced/],
    [new FileStore(join(directory, 'there', 'f')), /ENOTDIR/],
    [new FileStore(join('/proc', 'f')), /cannot write \/proc\/f: /],
    [s3.store('k'), /the S3 server does not know this access key/],
  ];
  for (const [store, message] of stores) {
    await assert.rejects(takeBackup(store, { ...OPTIONS, servers }), { code: 'ZK_BACKUP_FAILED', message });
  }
  await assert.rejects(takeBackup(new FileStore(join(directory, 'f')), { ...OPTIONS, servers: `${servers},zoo2` }), {
    code: 'ZK_CLI_ARGUMENTS',
  });
  assert.equal(requests, 0);
});
