import assert from 'node:assert/strict';
import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { test, type TestContext } from 'node:test';
import { Command } from 'commander';
import { adminRequest, readText } from '../../client/admin-request.ts';
import { openSocket, tlsOptions } from '../../client/tls.ts';
import { portOf } from '../../common/testing/free-ports.ts';
import { days, issue, StoreFiles, testCa } from '../../security/testing/certificates.ts';
import { addTlsOptions, readTlsOptions } from './tls-options.ts';

const [oldCa, newCa] = await Promise.all([testCa('old'), testCa('new')]);
const [oldOwn, newOwn] = await Promise.all([issue(oldCa), issue(newCa)]);

function startWithOldFiles(t: TestContext) {
  let nowMs = 0;
  t.mock.method(performance, 'now', () => nowMs);
  const files = new StoreFiles(oldOwn, [oldCa]);
  const program = new Command();
  addTlsOptions(program);
  program.parse(['--tls-ca', files.trustStore, '--tls-cert', files.keyStore], { from: 'user' });
  return { files, tls: readTlsOptions(program) ?? assert.fail(), passSecond: () => (nowMs += 1000) };
}

test('new connections to both ports use the files of a new CA', async (t) => {
  const { files, tls, passSecond } = startWithOldFiles(t);
  const options = { key: newOwn.key, cert: newOwn.certificate, ca: newCa.certificate, requestCert: true };
  const server = createServer(options, (_, response) => response.end('ok'));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  const port = portOf(server);
  await assert.rejects(adminRequest(`127.0.0.1:${port}`, '/', { tls }), /certificate/);
  files.trust([newCa]);
  files.present(newOwn);
  passSecond();
  assert.equal(await readText(await adminRequest(`127.0.0.1:${port}`, '/', { tls })), 'ok');
  const socket = openSocket({ host: '127.0.0.1', port }, tls);
  await once(socket, 'secureConnect');
  socket.destroy();
});

test('unusable files leave the previous ones in use, with one warning each time', async (t) => {
  const [expired, early] = await Promise.all([issue(oldCa, days(-2, -1)), issue(oldCa, days(1, 2))]);
  const { files, tls, passSecond } = startWithOldFiles(t);
  const stderr = t.mock.method(process.stderr, 'write', () => true);
  const before = tlsOptions(tls);
  const later = () => {
    passSecond();
    return tlsOptions(tls);
  };
  const faults = [
    () => rmSync(files.keyStore),
    () => writeFileSync(files.trustStore, ''),
    () => writeFileSync(files.trustStore, `${newCa.certificate}\n${oldCa.certificate.slice(0, 100)}`),
    () => files.present({ ...oldOwn, key: newOwn.key }),
    () => files.present(expired),
    () => files.present(early),
  ];
  for (const fault of faults) {
    fault();
    assert.deepEqual([later(), later()], [before, before]);
    files.present(oldOwn);
    files.trust([oldCa]);
    assert.deepEqual(later(), before);
  }
  assert.equal(stderr.mock.callCount(), faults.length);
});
