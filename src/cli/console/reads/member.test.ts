import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { createServer as createTcpServer, type AddressInfo } from 'node:net';
import { test } from 'node:test';
import { createTenant } from '../../../client/tenants.ts';
import { until } from '../../../common/testing/until.ts';
import { directoryWith, startSecuredServer, SUPER_USER } from '../../../server/net/testing/secured-server.ts';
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

test('the client port leads to the admin port', async (t) => {
  const { port } = await startSecuredServer(t);
  const endpoints = { name: 'one', client: async () => ({ address: `127.0.0.1:${port}` }), admin: undefined };
  const member = new Member(endpoints, `digest:${SUPER_USER.credentials}`);
  assert.equal((await member.record(0))?.events[0]?.type, 'started');
});

test('Apache ZooKeeper, which logs an error for it, gets only one HTTP request at its client port', async (t) => {
  const words: string[] = [];
  const apache = createTcpServer((socket) =>
    socket.once('data', (bytes) => {
      words.push(String(bytes).slice(0, 4));
      socket.end(words.at(-1) === 'srvr' ? 'Zookeeper version: 3.9.3-c26634f\nMode: standalone\n' : '');
    }),
  );
  await once(apache.listen(0, '127.0.0.1'), 'listening');
  t.after(() => apache.close());
  const address = `127.0.0.1:${(apache.address() as AddressInfo).port}`;
  const member = new Member({ name: 'one', client: async () => ({ address }), admin: undefined }, undefined);
  await until('the status was read twice', async () => {
    assert.partialDeepStrictEqual(await member.status.get(), { adminProblem: undefined, view: { role: 'standalone' } });
    return words.filter((word) => word === 'srvr').length > 1;
  });
  assert.equal(words.filter((word) => word === 'GET ').length, 1);
});

for (const whitelist of ['srvr', '*']) {
  test(`with tenants and the whitelist ${whitelist}, the remedy for missing sessions is the super user`, async (t) => {
    const secret = `sessionPassword.secretFile=${directoryWith(t, { secret: 's'.repeat(32) })}/secret`;
    const { port, connect } = await startSecuredServer(t, secret, `4lw.commands.whitelist=${whitelist}`);
    const endpoints = { name: 'one', client: async () => ({ address: `127.0.0.1:${port}` }), admin: undefined };
    const member = new Member(endpoints, undefined);
    if (whitelist !== '*') await assert.rejects(member.sessions(), /add cons to 4lw.commands.whitelist/);
    const zk = connect();
    zk.addAuth('digest', SUPER_USER.credentials);
    await createTenant(zk, 'shop', { root: '/shop', passwordHashes: [], limits: {} }, false);
    await assert.rejects(member.sessions(), /has tenants.*super user/);
    await assert.rejects(member.ephemerals(), /has tenants.*super user/);
    await new Member(endpoints, `digest:${SUPER_USER.credentials}`).sessions();
  });
}
