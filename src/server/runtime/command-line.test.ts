import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { test } from 'node:test';
import { commandLine } from './command-line.ts';

test('reading the command line looks up no name for an open socket', async (t) => {
  const server = createServer().listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const getReport = t.mock.method(process.report, 'getReport');
  assert.ok(commandLine().some((argument) => argument.endsWith('command-line.test.ts')));
  const [call] = getReport.mock.calls;
  assert.ok(call);
  const { libuv } = call.result as { libuv: { localEndpoint?: { host: string } }[] };
  assert.deepEqual(
    libuv.flatMap(({ localEndpoint }) => localEndpoint?.host ?? []),
    ['127.0.0.1'],
  );
});
