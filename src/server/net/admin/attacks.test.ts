import assert from 'node:assert/strict';
import { connect } from 'node:net';
import { json, text } from 'node:stream/consumers';
import { test } from 'node:test';
import { adminRequest, type AdminRequestOptions } from '../../../client/admin-request.ts';
import { digestIdentity } from '../../../common/digest-hashes.ts';
import { WatchTable } from '../../../state/database/watches/watch-table.ts';
import { writeSetWatchesRequest } from '../../../protocol/client/requests.ts';
import { OpCode, Perm, SpecialXid } from '../../../protocol/opcodes.ts';
import { issue, StoreFiles, testCa } from '../../../security/testing/certificates.ts';
import { handshake } from '../testing/handshake.ts';
import { startSecuredServer, SUPER_USER } from '../testing/secured-server.ts';
import { until } from '../../../common/testing/until.ts';

const STRANGER = { authorization: 'digest nobody:x' };

async function statusOf(address: string, path: string, options?: AdminRequestOptions): Promise<number | undefined> {
  const response = await adminRequest(address, path, options);
  await text(response);
  return response.statusCode;
}

test('the open ACL of / makes no stranger an administrator, not even one who changes it', async (t) => {
  const { admin, connect: openClient } = await startSecuredServer(t);
  const attack = async (): Promise<unknown[]> => [
    await statusOf(admin, '/commands/snapshot', { headers: STRANGER }),
    await statusOf(admin, '/commands/transfer_leadership', { method: 'POST', headers: STRANGER }),
    await statusOf(admin, '/commands/disconnect_clients', { method: 'POST', headers: { authorization: 'ip' } }),
    await statusOf(admin, '/commands/watches_by_path', { headers: STRANGER }),
  ];
  assert.deepEqual(await attack(), [403, 403, 403, 403]);
  await openClient().setAcl('/', [{ perms: Perm.all, scheme: 'digest', id: digestIdentity('nobody:x', 'SHA-1') }]);
  assert.deepEqual(await attack(), [403, 403, 403, 403]);
  assert.equal(await statusOf(admin, '/commands/snapshot', SUPER_USER), 200);
});

test('commands that reveal clients or change something need an administrator, also with skipACL', async (t) => {
  const { admin } = await startSecuredServer(t, 'skipACL=yes', 'admin.trustRootAcl=true');
  for (const command of 'cons connections stat dump wchc wchp icfg sysp crst srst orst stmk'.split(' ')) {
    assert.equal(await statusOf(admin, `/commands/${command}`), 401, command);
    assert.equal(await statusOf(admin, `/commands/${command}`, SUPER_USER), 200, command);
  }
  assert.equal(await statusOf(admin, '/commands/dump', { headers: STRANGER }), 403);
  assert.equal(await statusOf(admin, '/commands/mntr'), 200);
});

test('a dump of 200,000 watches is spread over many event loop turns', async (t) => {
  const [batches, batchSize] = [20, 10_000];
  const { admin, port } = await startSecuredServer(t, '4lw.commands.whitelist=*');
  const { connection } = await handshake(port);
  for (let batch = 0; batch < batches; batch++) {
    const existWatches = Array.from({ length: batchSize }, (_, index) => `/watched-${batch}-${index}`);
    const watches = {
      relativeZxid: 0,
      existWatches,
      dataWatches: [],
      childWatches: [],
      persistentWatches: [],
      persistentRecursiveWatches: [],
    };
    connection.sendUnanswered(SpecialXid.setWatches, OpCode.setWatches, (writer) =>
      writeSetWatchesRequest(writer, watches),
    );
  }
  const word = (name: string): Promise<string> => text(connect(port, '127.0.0.1').end(name));
  await until('all watches are set', async () => (await word('wchs')).includes(`:${batches * batchSize}`));

  // Counts work instead of time, so that a busy machine cannot fail the test.
  let [readInTurn, readInTurnMax] = [0, 0];
  for (const method of ['byPath', 'pathsOf'] as const) {
    const original: (watcher: number) => Iterable<unknown> = WatchTable.prototype[method];
    t.mock.method(WatchTable.prototype, method, function* counted(this: WatchTable, watcher: number) {
      for (const item of original.call(this, watcher)) {
        if (readInTurn++ === 0) setImmediate(() => (readInTurn = 0));
        readInTurnMax = Math.max(readInTurnMax, readInTurn);
        yield item;
      }
    });
  }
  for (const name of ['wchp', 'wchc']) {
    const overHttp = JSON.stringify(await json(await adminRequest(admin, `/commands/${name}`, SUPER_USER)));
    for (const answer of [overHttp, await word(name)])
      assert.equal(answer.match(/watched-/g)?.length, batches * batchSize);
  }
  assert.ok(readInTurnMax > 0 && readInTurnMax < 2000, `${readInTurnMax} watches were read in one turn`);
});

test('with mutual TLS, only the probes answer without the certificate of an administrator', async (t) => {
  const [ca, clientCa] = [await testCa(), await testCa('clients')];
  const { admin, restart } = await startSecuredServer(
    t,
    new StoreFiles(await issue(ca), [ca]).zooCfg('ssl.quorum'),
    new StoreFiles(await issue(ca), [clientCa]).zooCfg('ssl'),
    'client.portUnification=true',
    'admin.forceHttps=true',
    'admin.allowedClientNames=admin.example.com',
    'X509AuthenticationProvider.superUser=CN=root',
  );
  const as = async (name: string, issuer = ca, commonName = 'test'): Promise<AdminRequestOptions> => {
    const { certificate, key } = await issue(issuer, { commonName, names: [name] });
    return { tls: { ca: ca.certificate, cert: certificate, key }, headers: { authorization: 'x509' } };
  };
  const administrator = await as('admin.example.com');
  for (const probe of ['/livez', '/readyz']) assert.equal(await statusOf(admin, probe), 200);
  for (const path of ['/status', '/commands/snapshot', '/commands/mntr']) {
    assert.equal(await statusOf(admin, path, SUPER_USER), 403);
    assert.equal(await statusOf(admin, path, { ...administrator, ...SUPER_USER }), 200);
  }
  await assert.rejects(statusOf(admin, '/status', { tls: { ca: ca.certificate } }));
  await assert.rejects(statusOf(admin, '/status', await as('admin.example.com', clientCa, 'root')));
  for (const name of ['other.example.com', '*.example.com']) {
    assert.equal(await statusOf(admin, '/status', await as(name, ca, 'admin.example.com')), 403);
  }
  assert.equal(await statusOf(admin, '/commands/dump', administrator), 403);
  assert.equal(await statusOf(admin, '/commands/dump', await as('admin.example.com', ca, 'root')), 200);

  await restart('admin.forceHttps=false', 'admin.portUnification=true');
  assert.deepEqual([await statusOf(admin, '/status'), await statusOf(admin, '/status', administrator)], [200, 200]);
});
