import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startHttpServer } from '../testing/http-server.ts';
import { MemberStream } from './member-stream.ts';

test('a port that closes the connection, as that for clients does, is reported with a hint', async (t) => {
  const servers = await startHttpServer(t, ({ socket }) => socket.destroy());
  const stream = new MemberStream({ servers, auth: undefined, timeoutMs: 10_000 });
  assert.equal(await stream.ask(0, {}, t.signal), undefined);
  assert.match(stream.failure.message, /check that it is the admin port/);
});
