import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:https';
import { test } from 'node:test';
import { portOf } from '../common/testing/free-ports.ts';
import { issueWithOpenSsl } from '../security/testing/certificates.ts';
import { adminRequest, readText } from './admin-request.ts';
import { openSocket } from './tls.ts';

test('a server is trusted by its intermediate CA or by its own certificate, but not by another one of its CA', async (t) => {
  const root = issueWithOpenSsl(undefined, '/CN=root', 'basicConstraints=critical,CA:TRUE');
  const intermediate = issueWithOpenSsl(root, '/CN=intermediate', 'basicConstraints=critical,CA:TRUE');
  const issueFor = (name: string): string =>
    issueWithOpenSsl(intermediate, name, 'subjectAltName=IP:127.0.0.1').certificate;
  const own = issueFor('/CN=server');
  const server = createServer({ key: own, cert: own }, (_, response) => response.end('ok'));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  const port = portOf(server);
  for (const ca of [intermediate.certificate, own]) {
    const socket = openSocket({ host: '127.0.0.1', port }, { ca });
    await once(socket, 'secureConnect');
    socket.destroy();
    assert.equal(await readText(await adminRequest(`127.0.0.1:${port}`, '/', { tls: { ca } })), 'ok');
  }
  await assert.rejects(adminRequest(`127.0.0.1:${port}`, '/', { tls: { ca: issueFor('/CN=other') } }), /certificate/);
});
