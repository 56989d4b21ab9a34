import assert from 'node:assert/strict';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { parseZooCfg } from '../../config/zoo-cfg.ts';
import { NOT_SERVING } from './admin-response.ts';
import { createAdminServer } from './admin-server.ts';
import { answerFourLetterWord } from './four-letter-words.ts';
import { listen, portOf, stopListening } from '../tcp/listen.ts';
import type { ServerView } from '../server-view.ts';
import { SILENT } from '../../../common/testing/silent-logger.ts';

test('a command that fails is answered with status 500 and logged, and the server keeps running', async (t) => {
  const { config } = parseZooCfg('dataDir=/nowhere', 'zoo.cfg', () => '');
  const warnings: unknown[] = [];
  const view: Partial<ServerView> = {
    config,
    logger: { ...SILENT, warn: (_message, fields) => void warnings.push(fields) },
    status: () => ({ role: { state: 'leading', serving: true } }) as ReturnType<ServerView['status']>,
  };
  const server = createAdminServer(view as ServerView);
  await listen(server, { host: '127.0.0.1', port: 0 }, 'tests');
  t.after(() => stopListening(server));
  const get = (path: string): Promise<Response> =>
    fetch(`http://127.0.0.1:${portOf(server)}${path}`, { headers: { connection: 'close' } });
  const response = await get('/commands/last_snapshot');
  assert.equal(response.status, 500);
  assert.match(((await response.json()) as { error: string }).error, /ENOENT/);
  assert.equal(warnings.length, 1);
  assert.equal((await get('/livez')).status, 200);
});

test('a client that closes its side after the request gets an answer that needs the disk', async (t) => {
  const view: Partial<ServerView> = {
    config: parseZooCfg('dataDir=/nowhere\ndataLogDir=/nowhere/log', 'zoo.cfg', () => '').config,
    status: () => ({ role: { state: 'leading', serving: true } }) as ReturnType<ServerView['status']>,
  };
  const server = createAdminServer(view as ServerView);
  await listen(server, { host: '127.0.0.1', port: 0 }, 'tests');
  t.after(() => stopListening(server));
  const socket = connect(portOf(server), '127.0.0.1').end('GET /commands/dirs HTTP/1.0\r\n\r\n');
  assert.match(await text(socket), /"datadir_size": ?0/);
});

test('a sick member is alive but not ready, although it is part of a quorum', async (t) => {
  const { config } = parseZooCfg('dataDir=/nowhere\n4lw.commands.whitelist=*', 'zoo.cfg', () => '');
  const status = { role: { state: 'following', serving: true }, sickness: { cause: 'slowReplies', evidence: 'late' } };
  const view: Partial<ServerView> = {
    config,
    logger: SILENT,
    status: () => status as ReturnType<ServerView['status']>,
  };
  const server = createAdminServer(view as ServerView);
  await listen(server, { host: '127.0.0.1', port: 0 }, 'tests');
  t.after(() => stopListening(server));
  const get = (path: string): Promise<Response> =>
    fetch(`http://127.0.0.1:${portOf(server)}${path}`, { headers: { connection: 'close' } });
  const readiness = await get('/readyz');
  assert.deepEqual([readiness.status, await readiness.json()], [503, { ready: false, reason: 'sick: late' }]);
  assert.equal((await get('/livez')).status, 200);

  const ask = (word: string): unknown => answerFourLetterWord(word, new Uint8Array(0), view as ServerView);
  const notServing = `${NOT_SERVING}\n`;
  assert.deepEqual(['srvr', 'stat', 'isro', 'ruok'].map(ask), [notServing, notServing, 'null', 'imok']);
  assert.notEqual(ask('cons'), notServing);
  for (const command of ['server_stats', 'is_read_only']) {
    assert.deepEqual(await (await get(`/commands/${command}`)).json(), { command, error: NOT_SERVING });
  }
});
