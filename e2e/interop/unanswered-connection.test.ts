import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { connect, createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { after, test, type TestContext } from 'node:test';
import { Ensemble } from '../support/ensemble.ts';
import { runProgram } from '../support/run-program.ts';
import { interopPaths, javaCommand, serverUnderTest, testJvmFlags } from '../support/server-programs.ts';

// A Service can send a connection to a pod that is gone. docs/guide/connect.md says how Java and kazoo clients survive that.

const ensemble = await Ensemble.start({ kind: serverUnderTest(), settings: { maxSessionTimeout: 12_000 } });
after(() => ensemble.stop());

/** The output of a client whose first attempt to reconnect gets no answer. */
async function reconnect(t: TestContext, addressCount: number): Promise<string> {
  const { clientPort } = await ensemble.leader();
  let connections = 0;
  const service = createServer((socket) => {
    if (++connections === 2) socket.resume().on('error', () => socket.destroy());
    else pipeline(socket, connect(clientPort, '127.0.0.1'), socket, () => socket.destroy());
  }).listen(0, '127.0.0.1');
  t.after(() => service.close());
  await once(service, 'listening');
  const addresses = Array<string>(addressCount).fill(`127.0.0.1:${(service.address() as AddressInfo).port}`);
  const command = javaCommand('ReconnectingClient', [addresses.join()], testJvmFlags);
  const { output } = await runProgram({ ...command, input: '\n', timeoutMs: 90_000 });
  assert.ok(connections >= 2, output);
  return output;
}

test('one unanswered attempt costs a Java client with one address its session', async (t) => {
  assert.match(await reconnect(t, 1), /AssertionError: the session has expired/);
});

test('with the same address three times, the client keeps its session', async (t) => {
  assert.match(await reconnect(t, 3), /^(session -?\d+)$[^]*^\1$/m);
});

/** The same for the kazoo client that this code creates. */
async function reconnectKazoo(code: string): Promise<string> {
  const creation = code.replace('example-client:2181', `127.0.0.1:${(await ensemble.leader()).clientPort}`);
  const { output } = await runProgram({
    program: interopPaths.python,
    args: ['-B', '-'],
    input: `from unanswered_attempt import reconnect\n${creation}\nreconnect(client)`,
    directory: join(interopPaths.sources, 'python'),
    timeoutMs: 90_000,
  });
  // kazoo logs the text of the error number, and a timeout has none.
  assert.match(output, /socket connection error: None/);
  return output;
}

test('one unanswered attempt costs kazoo with its default handler the session', async () => {
  const code = 'from kazoo.client import KazooClient\nclient = KazooClient("example-client:2181", timeout=20)';
  assert.match(await reconnectKazoo(code), /^expired$/m);
});

test('the kazoo client of the guide keeps its session', async () => {
  const guide = await readFile(new URL('../../docs/guide/connect.md', import.meta.url), 'utf8');
  const [, code = ''] = /^```python\n(.*?)^client\.start/ms.exec(guide) ?? [];
  assert.match(await reconnectKazoo(code), /^kept$/m);
});
