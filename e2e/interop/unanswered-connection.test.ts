import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';
import { pipeline } from 'node:stream';
import { after, test, type TestContext } from 'node:test';
import { Ensemble } from '../support/ensemble.ts';
import { runProgram } from '../support/run-program.ts';
import { javaCommand, serverUnderTest, testJvmFlags } from '../support/server-programs.ts';

// A Service can send a connection to a pod that is gone. docs/guide/connect.md therefore lets Java clients repeat the address.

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
