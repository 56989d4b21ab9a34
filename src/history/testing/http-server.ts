import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { TestContext } from 'node:test';
import { portOf } from '../../common/testing/free-ports.ts';

/** Starts an HTTP server that runs until the test ends, and returns its `host:port`. */
export async function startHttpServer(t: TestContext, answer: RequestListener): Promise<string> {
  const server = createServer(answer);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => {
    server.closeAllConnections();
    server.close();
  });
  return `127.0.0.1:${portOf(server)}`;
}

/** Starts the admin server of a member without `/status`, as Apache ZooKeeper. `answer` gets the requests for a snapshot. */
export async function startFakeMember(t: TestContext, answer: RequestListener): Promise<string> {
  return await startHttpServer(t, (request, response) => {
    if (request.url === '/status') response.writeHead(404).end();
    else answer(request, response);
  });
}
