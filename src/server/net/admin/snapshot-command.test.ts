import assert from 'node:assert/strict';
import { once } from 'node:events';
import { request, type IncomingMessage } from 'node:http';
import { buffer, text } from 'node:stream/consumers';
import { after, test } from 'node:test';
import { gunzipSync } from 'node:zlib';
import { encodeUtf8 } from '../../../common/utf8.ts';
import { SnapshotVerifier } from '../../../state/snapshots/snapshot-verifier.ts';
import { parseZooCfg } from '../../config/zoo-cfg.ts';
import { createDatabase } from '../../../state/database/database.ts';
import type { Database } from '../../../state/database/types.ts';
import type { AdminAccess } from '../../pipeline/auth/admin-access.ts';
import type { MemberStatus } from '../../pipeline/member-status.ts';
import { OpCode } from '../../../protocol/opcodes.ts';
import { createAdminServer } from './admin-server.ts';
import { listen, portOf, stopListening } from '../tcp/listen.ts';
import type { ServerView } from '../server-view.ts';
import { SILENT } from '../../../common/testing/silent-logger.ts';
import { until } from '../../../common/testing/until.ts';

const ZXID = 0x300000000;
const stops: (() => Promise<unknown>)[] = [];
after(() => Promise.all(stops.map((stop) => stop())));

/** A database with `znodes` znodes of 1000 bytes. */
function databaseOf(znodes: number): Database {
  const database = createDatabase({ watchSink: () => undefined, keepDigest: true });
  const acl = [{ perms: 31, scheme: 'world', id: 'anyone' }];
  for (let i = 1; i <= znodes; i++) {
    const header = { sessionId: 1n, cxid: i, zxid: ZXID + i, timeMs: i, type: OpCode.create };
    const data = encodeUtf8(String(i).padEnd(1000));
    database.apply(header, { type: OpCode.create, path: `/n${i}`, data, acl, ephemeral: false, parentCVersion: -1 });
  }
  return database;
}

interface AdminOptions {
  readonly database?: Database;
  readonly access?: AdminAccess;
  readonly serving?: boolean;
  readonly config?: string;
}

/** Starts an admin server. `open` contains its snapshots that are not closed yet. */
async function startAdmin({
  database = databaseOf(100),
  access = 'allowed',
  serving = true,
  config = '',
}: AdminOptions) {
  const open = new Set<object>();
  const warnings: string[] = [];
  const snapshotRequests: ServerView['snapshotRequests'] = { rateLimited: 0, streaming: false };
  const view: Partial<ServerView> = {
    config: parseZooCfg(`dataDir=/data\n${config}`, 'zoo.cfg', () => '').config,
    logger: { ...SILENT, warn: (message, fields) => void warnings.push(`${message} ${JSON.stringify(fields)}`) },
    checkAdminAccess: () => access,
    snapshotRequests,
    status: () => ({ role: { state: 'following' } }) as MemberStatus,
    snapshot: () => {
      if (!serving) return undefined;
      const source = database.snapshot();
      const counted = {
        zxid: source.zxid,
        bodyBytes: source.bodyBytes,
        get retainedBytes() {
          return source.retainedBytes;
        },
        next: (maxBytes: number) => source.next(maxBytes),
        digest: () => source.digest(),
        close: () => {
          open.delete(counted);
          source.close();
        },
      };
      open.add(counted);
      return counted;
    },
  };
  const server = createAdminServer(view as ServerView);
  await listen(server, { host: '127.0.0.1', port: 0 }, 'tests');
  stops.push(() => {
    server.closeAllConnections();
    return stopListening(server);
  });
  return { open, snapshotRequests, port: portOf(server), database, warnings };
}

async function get(port: number, path: string, headers: Record<string, string> = {}): Promise<IncomingMessage> {
  const [response] = await once(request({ port, path, headers, host: '127.0.0.1', agent: false }).end(), 'response');
  return response as IncomingMessage;
}

test('a snapshot is a valid file of the state at its zxid, plain or compressed', async () => {
  const { port, database, open } = await startAdmin({ config: 'admin.rateLimiterIntervalInMS=0' });
  const digest = database.digest();
  for (const encoding of ['identity', 'gzip']) {
    const response = await get(port, '/commands/snapshot?streaming=true', { 'accept-encoding': encoding });
    assert.equal(response.statusCode, 200);
    assert.equal(response.headers['content-type'], 'application/octet-stream');
    assert.equal(response.headers['content-encoding'], encoding === 'gzip' ? 'gzip' : undefined);
    const body = await buffer(response);
    const file = encoding === 'gzip' ? gunzipSync(body) : body;
    assert.equal(response.headers['snapshot_size'], String(file.length));
    const reading = new SnapshotVerifier('streamed', undefined);
    reading.push(file);
    const summary = reading.end();
    assert.equal(response.headers['last_zxid'], '0x300000064');
    assert.deepEqual([summary.zxid, summary.digest, summary.digestChecked], [ZXID + 100, digest, true]);
    await until('the snapshot is closed', () => open.size === 0);
  }
});

test('a snapshot that is not allowed or not available is answered with the reason', async () => {
  const cases: readonly [AdminOptions, string, number, RegExp][] = [
    [{ access: 'missing' }, '', 401, /Auth info is missing for the command/],
    [{ access: 'notAuthenticated' }, '', 401, /Not authenticated/],
    [{ access: 'notAuthorized' }, '', 403, /Not authorized/],
    [{ serving: false }, '', 503, /not currently serving requests/],
    [{ config: 'admin.snapshot.enabled=false' }, '', 503, /admin\.snapshot\.enabled=false/],
    [{}, '?streaming=false', 400, /remove streaming=false/],
  ];
  for (const [options, query, status, error] of cases) {
    const { port, open } = await startAdmin(options);
    const response = await get(port, `/commands/snap${query}`);
    assert.equal(response.statusCode, status);
    assert.match(await text(response), error);
    assert.equal(open.size, 0);
  }
});

test('a second snapshot within the interval is rejected with the time to wait', async () => {
  const { port } = await startAdmin({ config: 'admin.snapshot.intervalInMS=60000' });
  await buffer(await get(port, '/commands/snapshot'));
  const response = await get(port, '/commands/snapshot');
  assert.equal(response.statusCode, 429);
  const waitSeconds = Number(response.headers['retry-after']);
  assert.ok(waitSeconds > 30 && waitSeconds <= 60, `retry-after ${waitSeconds}`);
  response.resume();
});

test('a base of the archiver neither waits for the interval nor begins it', async () => {
  const { port, snapshotRequests } = await startAdmin({});
  for (const query of ['?base', '', '?base']) {
    const response = await get(port, `/commands/snapshot${query}`);
    assert.equal(response.statusCode, 200);
    await buffer(response);
    await until('the download has ended', () => !snapshotRequests.streaming);
  }
});

for (const cause of ['changed znodes', 'a replaced tree']) {
  test(`in a shortage of memory, a download is aborted only once it keeps much of it for ${cause}`, async () => {
    const { port, open, snapshotRequests, database } = await startAdmin({ database: databaseOf(20_000) });
    const response = await get(port, '/commands/snapshot');
    const setData = (i: number) =>
      database.apply(
        { sessionId: 1n, cxid: i, zxid: database.lastZxid + 1, timeMs: i, type: OpCode.setData },
        { type: OpCode.setData, path: `/n${i}`, data: new Uint8Array(1000), version: 1 },
      );
    for (let i = 1; i <= 500; i++) setData(i);
    snapshotRequests.relieveMemory?.(1_000_000);
    assert.equal(open.size, 1);
    if (cause === 'a replaced tree') database.clear();
    else for (let i = 501; i <= 1000; i++) setData(i);
    snapshotRequests.relieveMemory?.(1_000_000);
    assert.equal(open.size, 0);
    await assert.rejects(buffer(response), /aborted/);
    await until('the download has ended', () => !snapshotRequests.streaming);
  });
}

test('a download that is aborted between two chunks is not logged as corrupt', async (t) => {
  const { port, snapshotRequests, database, warnings } = await startAdmin({ database: databaseOf(1000) });
  const source = database.snapshot();
  const next = source.next.bind(source);
  t.mock.method(database, 'snapshot', () => source);
  t.mock.method(source, 'next', (maxBytes: number) => {
    setImmediate(() => snapshotRequests.relieveMemory?.(-1));
    return next(maxBytes);
  });
  await assert.rejects(get(port, '/commands/snapshot').then(buffer));
  await until('the download has ended', () => !snapshotRequests.streaming);
  assert.match(warnings.join(), /lacks the memory/);
  assert.doesNotMatch(warnings.join(), /corrupt/);
});

test('one snapshot is sent at a time, and closed if its client disconnects', async () => {
  const options = { database: databaseOf(20_000), config: 'admin.snapshot.intervalInMS=0' };
  const { port, open, snapshotRequests } = await startAdmin(options);
  const response = await get(port, '/commands/snapshot');
  response.on('error', () => undefined);
  assert.equal(open.size, 1);
  assert.deepEqual([snapshotRequests.rateLimited, snapshotRequests.streaming], [0, true]);
  const busy = await get(port, '/commands/snapshot');
  assert.equal(busy.statusCode, 429, 'one at a time');
  busy.resume();
  assert.equal((await get(port, '/commands')).statusCode, 200);
  response.destroy();
  await until('the snapshot is closed', () => open.size === 0 && !snapshotRequests.streaming);
});
