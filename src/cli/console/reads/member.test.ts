import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { startSecuredServer, SUPER_USER } from '../../../server/net/testing/secured-server.ts';
import { Member } from './member.ts';

test('a member of a release without a recorder still answers the other commands', async (t) => {
  const { port, admin } = await startSecuredServer(t);
  // The real member answers a command that it does not know, as an earlier release does.
  const earlier = createServer(({ url = '', headers: { authorization = '' } }, response) => {
    void fetch(`http://${admin}${url.replace('recorder', 'unknown')}`, { headers: { authorization } }).then(
      async (real) => response.writeHead(real.status).end(await real.text()),
    );
  });
  await once(earlier.listen(0, '127.0.0.1'), 'listening');
  t.after(() => earlier.close());
  const endpoint = (number: number) => async () => ({ address: `127.0.0.1:${number}` });
  const endpoints = { name: 'one', client: endpoint(port), admin: endpoint((earlier.address() as AddressInfo).port) };
  const member = new Member(endpoints, `digest:${SUPER_USER.credentials}`);
  assert.equal(await member.record(0), undefined);
  assert.equal((await member.subtree({ path: '/', after: '/' }))?.znodes?.[0]?.[0], '/zookeeper');
});
