import assert from 'node:assert/strict';
import { once } from 'node:events';
import { request, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { createConsoleServer } from './http-server.ts';

test('data goes only to a GET with the token, from the own page at a loopback name', async (t) => {
  const server = createConsoleServer('right', { script: '', style: '' }, { znode: async () => 'private' });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  const { port } = server.address() as AddressInfo;
  const send = async (
    headers: Record<string, string>,
    path = '/api/znode',
    method = 'GET',
  ): Promise<number | undefined> => {
    const sent = request({ host: '127.0.0.1', port, path, method, headers, agent: false }).end();
    const [response] = (await once(sent, 'response')) as [IncomingMessage];
    assert.match(String(response.headers['content-security-policy']), /^default-src 'none'/);
    assert.equal((await text(response)).includes('private'), response.statusCode === 200 && path === '/api/znode');
    return response.statusCode;
  };
  const token = { authorization: 'Bearer right' };
  assert.equal(await send({ ...token, origin: `http://127.0.0.1:${port}` }), 200);
  assert.equal(await send({}, '/tree'), 200);
  assert.equal(await send({}), 401);
  assert.equal(await send({ authorization: 'Bearer wrong' }), 401);
  assert.equal(await send({ ...token, host: `127.0.0.1.example.com:${port}` }), 403);
  assert.equal(await send({ ...token, origin: 'http://127.0.0.1:1' }), 403);
  assert.equal(await send(token, '/api/znode', 'POST'), 405);
  assert.equal(await send(token, '/api/constructor'), 404);
});
