import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startSecuredServer } from '../server/net/testing/secured-server.ts';
import { until } from '../common/testing/until.ts';

test('a recursive watch stays after it has fired, and after a reconnect', async (t) => {
  const { connect, port, restart } = await startSecuredServer(t);
  let connections = 0;
  const zk = connect(port, { onState: (state) => void (connections += Number(state === 'connected')) });
  const events: string[] = [];
  await zk.addWatch('/app', 'recursive', ({ type, path }) => void events.push(`${type} ${path}`));
  await zk.create('/app');
  await restart();
  await until('the client has reconnected', () => connections === 2);
  for (const path of ['/apple', '/app/a']) await zk.create(path);
  assert.deepEqual(events, ['created /app', 'created /app/a']);
});
