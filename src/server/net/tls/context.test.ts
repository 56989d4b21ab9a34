import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { days, issue, StoreFiles, testCa } from '../../../security/testing/certificates.ts';
import { until } from '../../../common/testing/until.ts';
import { echoes, startEchoPort } from './testing.ts';

const ca = await testCa();
const nextCa = await testCa('next CA');
const thirdCa = await testCa('third CA');
const own = await issue(ca);
const renewed = await issue(ca, { commonName: 'renewed' });
const expired = await issue(ca, days(-2, -1));

test('a certificate behind a swapped symbolic link is loaded, and connections stay open', async (t) => {
  const files = new StoreFiles(own, [ca]);
  const link = join(files.directory, '..data');
  symlinkSync(files.directory, link);
  const port = await startEchoPort(t, files.zooCfg('ssl').replaceAll(files.directory, link));
  const before = port.connect(own);
  assert.ok(await echoes(before));
  await port.context.reload();
  symlinkSync(new StoreFiles(renewed, [ca]).directory, `${link}_tmp`);
  renameSync(`${link}_tmp`, link);
  await until('it is loaded', () => port.context.status().certificate.subject === 'CN=renewed');
  const after = port.connect(own);
  assert.ok(await echoes(after));
  assert.equal(after.getPeerCertificate().subject.CN, 'renewed');
  assert.ok(await echoes(before));
});

const BAD_FILES: readonly (readonly [string, (files: StoreFiles) => void, RegExp])[] = [
  ['a missing file', (files) => rmSync(files.keyStore), /key-store\.pem.*ENOENT/],
  ['the wrong key', (files) => files.present({ ...renewed, key: own.key }), /does not belong/],
  ['an expired certificate', (files) => files.present(expired), /expired at/],
  ['an empty trust store', (files) => files.trust([]), /trust-store\.pem.*no certificate/],
  [
    'a half-written trust store',
    (files) => files.trust([nextCa, { ...ca, certificate: ca.certificate.slice(0, 200) }]),
    /trust-store\.pem/,
  ],
];

for (const [what, damage, message] of BAD_FILES) {
  test(`${what} is reported, and the previous files stay in use`, async (t) => {
    const files = new StoreFiles(own, [ca]);
    const port = await startEchoPort(t, files.zooCfg('ssl'));
    damage(files);
    await port.context.reload();
    await port.context.reload();
    assert.match(port.context.status().reloadError ?? '', message);
    assert.equal(port.lines.length, 1);
    assert.ok(await echoes(port.connect(own, { ca: ca.certificate, rejectUnauthorized: true })));
    files.present(renewed);
    files.trust([ca]);
    await port.context.reload();
    assert.equal(port.context.status().reloadError, undefined);
  });
}

for (const [what, damage, message] of BAD_FILES.slice(0, 3)) {
  test(`${what} keeps only the CA of the certificate in use trusted after its removal`, async (t) => {
    const files = new StoreFiles(own, [ca, nextCa]);
    const port = await startEchoPort(t, files.zooCfg('ssl'));
    const other = await issue(nextCa);
    const [kept, revoked] = [port.connect(own), port.connect(other)];
    assert.ok((await echoes(kept)) && (await echoes(revoked)));
    damage(files);
    files.trust([thirdCa]);
    await port.context.reload();
    assert.match(port.context.status().reloadError ?? '', message);
    assert.ok(!(await echoes(revoked)));
    assert.ok(!(await echoes(port.connect(other))));
    assert.ok(await echoes(kept));
    assert.ok(await echoes(port.connect(own, { ca: ca.certificate, rejectUnauthorized: true })));
    assert.ok(await echoes(port.connect(await issue(thirdCa))));
  });
}

for (const [store, trusted] of [
  ['client', thirdCa],
  ['quorum', nextCa],
] as const) {
  test(`beside an unusable key store, a ${store} store without its own CA trusts only the ${trusted === nextCa ? 'previous' : 'new'} CA`, async (t) => {
    const files = new StoreFiles(own, [nextCa]);
    const port = await startEchoPort(t, files.zooCfg('ssl'), {}, store);
    rmSync(files.keyStore);
    files.trust([thirdCa]);
    await port.context.reload();
    for (const each of [nextCa, thirdCa]) assert.equal(await echoes(port.connect(await issue(each))), each === trusted);
  });
}

test('a server starts with an expired certificate, and logs it', async (t) => {
  const port = await startEchoPort(t, new StoreFiles(expired, [ca]).zooCfg('ssl'));
  assert.match(port.lines.join(), /certificate of this server is not valid.*expired at/);
});

test('removing a CA closes and rejects its connections, and no others', async (t) => {
  const files = new StoreFiles(own, [ca, nextCa]);
  const port = await startEchoPort(t, files.zooCfg('ssl'));
  const current = port.connect(await issue(nextCa));
  const revoked = port.connect({ ...own, certificate: `${own.certificate}\n${nextCa.certificate}` });
  assert.ok((await echoes(current)) && (await echoes(revoked)));
  files.trust([nextCa]);
  await port.context.reload();
  assert.ok(!(await echoes(revoked)));
  assert.ok(await echoes(current));
  assert.ok(!(await echoes(port.connect(own))));
  await port.failure('certificateUntrusted');
});

test('the key can be in a file of its own, named after the host', async (t) => {
  const files = new StoreFiles({ ...own, key: '' }, [ca]);
  writeFileSync(join(files.directory, `${hostname().split('.')[0]}.key`), own.key);
  const zooCfg = `${files.zooCfg('ssl')}ssl.keyStore.keyLocation=${files.directory}/{hostname}.key`;
  assert.ok(await echoes((await startEchoPort(t, zooCfg)).connect(own)));
});

test('a PKCS12 key store needs its password, and the CA in it is not trusted', async (t) => {
  const files = new StoreFiles({ ...own, certificate: `${own.certificate}\n${ca.certificate}` }, [nextCa]);
  const store = join(files.directory, 'store.p12');
  execFileSync('openssl', ['pkcs12', '-export', '-in', files.keyStore, '-out', store, '-passout', 'pass:secret']);
  writeFileSync(`${store}.password`, 'secret\n');
  const zooCfg = files.zooCfg('ssl').replace(files.keyStore, store);
  await assert.rejects(startEchoPort(t, zooCfg), /ZK_CONFIG_INVALID.*store\.p12.*password/);
  const port = await startEchoPort(t, `${zooCfg}ssl.keyStore.passwordPath=${store}.password`);
  assert.ok(await echoes(port.connect(await issue(nextCa))));
  assert.ok(!(await echoes(port.connect(own))));
});

test('a store with a legacy cipher is reloaded without blocking the event loop', async (t) => {
  const files = new StoreFiles(own, [ca]);
  const port = await startEchoPort(t, `${files.zooCfg('ssl')}ssl.keyStore.password=secret`);
  const { keyStore } = new StoreFiles(renewed, [ca]);
  const store = join(files.directory, 'store.p12');
  execFileSync('openssl', ['pkcs12', '-export', '-legacy', '-in', keyStore, '-out', store, '-passout', 'pass:secret']);
  const spawnSync = t.mock.method(process.getBuiltinModule('node:child_process'), 'spawnSync');
  renameSync(store, files.keyStore);
  await port.context.reload();
  assert.equal(port.context.status().certificate.subject, 'CN=renewed');
  assert.equal(spawnSync.mock.callCount(), 0);
});

test('the CAs of extraLocation are trusted beside the trust store, once the file exists', async (t) => {
  const files = new StoreFiles(own, [ca]);
  const extra = join(files.directory, 'extra.pem');
  const port = await startEchoPort(t, `${files.zooCfg('ssl')}ssl.trustStore.extraLocation=${extra}`);
  const next = await issue(nextCa);
  assert.equal(await echoes(port.connect(next)), false);
  assert.match(port.lines.join(), /extra\.pem of trustStore\.extraLocation does not exist/);
  writeFileSync(extra, nextCa.certificate);
  await port.context.reload();
  assert.ok(await echoes(port.connect(next)));
  assert.ok(await echoes(port.connect(own)));
  writeFileSync(extra, 'no certificate');
  await port.context.reload();
  assert.match(port.context.status().reloadError ?? '', /extra\.pem .*extraLocation has no password/);
});
