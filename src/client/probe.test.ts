import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { test } from 'node:test';
import { startSecuredServer } from '../server/net/testing/secured-server.ts';
import { probeServer } from './probe.ts';

test('a probe finds the data size among the metrics of thousands of namespaces', async (t) => {
  const others = 'zk_avg_application_write_per_namespace\t123\n'.repeat(30_000);
  const mntr = `${others}zk_approximate_data_size\t100000000\n${others}`;
  const server = createServer((socket) => {
    socket.on('error', () => undefined);
    socket.once('data', (word) => socket.end(String(word) === 'mntr' ? mntr : '\nMode: leader\n'));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  assert.equal((await probeServer(address, { timeoutMs: 5000, withDetails: true }))?.dataBytes, 100_000_000);
});

test('a probe learns the id of a server that does not allow conf', async (t) => {
  const { port } = await startSecuredServer(t, '4lw.commands.whitelist=srvr');
  assert.equal((await probeServer(`127.0.0.1:${port}`, { timeoutMs: 5000 }))?.serverId, 1);
});
