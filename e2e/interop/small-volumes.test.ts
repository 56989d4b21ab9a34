import assert from 'node:assert/strict';
import { readdirSync, statfsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { connect } from 'node:tls';
import { AdminClient } from '../../src/client/admin-client.ts';
import { ZooKeeper } from '../../src/client/zookeeper.ts';
import { freePorts } from '../../src/common/testing/free-ports.ts';
import { issue, StoreFiles, testCa, type Credentials } from '../../src/security/testing/certificates.ts';
import { handshake } from '../../src/server/net/testing/handshake.ts';
import { issueWith, startSource } from '../../src/server/net/tls/revocation/testing.ts';
import { snapshotFiles } from '../../src/state/storage/formats/file-names.ts';
import { Ensemble } from '../support/ensemble.ts';
import { LoopDisk, mountError } from '../support/lab/loop-disk.ts';
import type { Member, Settings } from '../support/member.ts';
import { waitFor } from '../support/wait-for.ts';
import { zabctl } from '../support/zabctl.ts';
import { RawConnection } from './raw/connection.ts';

const MIB = 1024 * 1024;

const snapshotsOf = ({ dataDir }: Member) => snapshotFiles(readdirSync(join(dataDir, 'version-2')));

/** Member 1 has a volume of this size. */
async function start(t: TestContext, volumeMib: number, settings: Settings, size = 1) {
  const disk = await LoopDisk.create(volumeMib * MIB);
  const ensemble = await Ensemble.prepare({ kind: 'zabkeeper', size, settings });
  t.after(async () => {
    await ensemble.stop();
    await disk.remove();
  });
  await disk.hold(ensemble.member(1));
  await ensemble.startAll();
  const usedMib = (): number => {
    const { blocks, bfree, bsize } = statfsSync(disk.mountPoint);
    return ((blocks - bfree) * bsize) / MIB;
  };
  return { ensemble, member: ensemble.member(1), usedMib };
}

async function write(
  { clientPort }: Member,
  count: number,
  bytes: number,
  kind: 'set' | 'create' = 'set',
): Promise<void> {
  const [zk, data] = [new ZooKeeper(`127.0.0.1:${clientPort}`), Buffer.alloc(bytes, 1)];
  try {
    for (let index = 0; index < count; index++)
      await (kind === 'set' ? zk.set('/', data) : zk.create(`/${index}`, data));
  } finally {
    await zk.close();
  }
}

describe('a member on a small volume', { skip: await mountError() }, () => {
  it('keeps three snapshots, however often it gets one from the leader', async (t) => {
    const { ensemble, member } = await start(t, 80, { commitLogCount: 10 }, 3);
    await write(member, 80, 100_000, 'create');
    for (let round = 0; round < 12; round++) {
      await member.stop();
      const [before] = snapshotsOf(member);
      await write(await ensemble.leader(), 100, 1);
      await member.start();
      await member.untilServing();
      assert.notDeepEqual(snapshotsOf(member)[0], before);
      assert.ok(snapshotsOf(member).length <= 3);
    }
  });

  for (const remedy of ['autopurge', 'zabctl purge']) {
    it(`serves again after its volume was full, with ${remedy}`, async (t) => {
      const { ensemble, member } = await start(t, 40, { 'autopurge.purgeInterval': 0 });
      await assert.rejects(write(member, 5000, 15_000));
      assert.equal((await member.untilExit())?.code, 6);
      assert.ok(snapshotsOf(member).length >= 13);
      if (remedy === 'autopurge') ensemble.configure(1, { 'autopurge.purgeInterval': 1 });
      else await zabctl('purge', member.dataDir, '--data-log-dir', member.dataLogDir);
      await ensemble.startAll();
      await write(member, 1, 1);
      assert.ok(snapshotsOf(member).length <= 4);
    });
  }

  it('does not fill it with snapRetainCount=30', async (t) => {
    const { member, usedMib } = await start(t, 60, { 'autopurge.snapRetainCount': 30 });
    await write(member, 2500, 50_000);
    assert.ok(usedMib() < 20, `${usedMib()} MiB`);
    assert.match(await member.logTail(1000), /room for only \d+ snapshots/);
  });

  it('pays nothing for the high values that guides for Apache ZooKeeper recommend', async (t) => {
    const { member, usedMib } = await start(t, 60, {
      preAllocSize: 131_072,
      snapCount: 3_000_000,
      maxSessionTimeout: 60_000_000,
      maxClientCnxns: 2000,
      commitLogCount: 1_000_000,
      globalOutstandingLimit: 1_000_000,
      'jute.maxbuffer': 1024 * MIB,
    });
    await write(member, 100, 100);
    assert.ok(usedMib() < 1.5, `${usedMib()} MiB`);
    const { memory } = await new AdminClient(`127.0.0.1:${member.clientPort}`).status();
    assert.ok(Number(memory?.bytes) < 300 * MIB, `${memory?.bytes} bytes`);
  });
});

it('with 256 descriptors, idle sessions leave room for snapshots and peers, and the log names the limit', async (t) => {
  const ensemble = await Ensemble.prepare({ kind: 'zabkeeper', settings: { snapCount: 20 } });
  t.after(() => ensemble.stop());
  const member = ensemble.redefine(3, { launcher: ['prlimit', '--nofile=256'] });
  await ensemble.startAll();
  const open = () => RawConnection.open({ port: member.clientPort, timeoutMs: 40_000 });
  const sessions: RawConnection[] = [];
  await assert.rejects(async () => {
    while (sessions.length < 256) sessions.push(await open());
  });
  assert.equal(sessions.length, 136);
  const other = ensemble.member(1);
  await other.stop();
  await other.start();
  await other.untilServing();
  const [before] = snapshotsOf(member);
  await write(other, 100, 1);
  await waitFor('a further snapshot', () => snapshotsOf(member)[0]?.zxid !== before?.zxid);
  assert.match(await member.logTail(1000), /limit of 256 open files/);
  assert.doesNotMatch(await member.logTail(1000), /EMFILE/);
  await Promise.all(sessions.map((session) => session.drop()));
  await (await waitFor('a client is admitted again', open)).close();
});

async function tlsSettings(ca: Credentials, secureClientPort: number): Promise<Settings> {
  const lines = new StoreFiles(await issue(ca), [ca]).zooCfg('ssl').trim().split('\n');
  return { ...Object.fromEntries(lines.map((line) => line.split('=') as [string, string])), secureClientPort };
}

it('a TLS connection gives its descriptor back', async (t) => {
  const [ca, [port = 0]] = [await testCa(), await freePorts(1)];
  const settings = { ...(await tlsSettings(ca, port)), 'ssl.clientAuth': 'none' };
  const ensemble = await Ensemble.prepare({ kind: 'zabkeeper', size: 1, settings });
  t.after(() => ensemble.stop());
  ensemble.redefine(1, { launcher: ['prlimit', '--nofile=128'] });
  await ensemble.startAll();
  for (let count = 0; count < 128; count++) {
    const { connection } = await handshake(port, {}, { ca: ca.certificate });
    connection.close('done');
  }
});

it('with 256 descriptors, clients that wait for an OCSP responder leave room for the log', async (t) => {
  const [ca, [port = 0], responder] = [await testCa(), await freePorts(1), await startSource(t)];
  responder.answer = () => undefined;
  const clients = Array.from({ length: 125 }, () => issueWith(ca, `authorityInfoAccess=OCSP;URI:${responder.url}`));
  const ocsp = { 'ssl.ocsp': true, 'ssl.handshakeDetectionTimeoutMillis': 120_000 };
  const settings = { ...(await tlsSettings(ca, port)), ...ocsp, snapCount: 20 };
  const ensemble = await Ensemble.prepare({ kind: 'zabkeeper', size: 1, settings });
  t.after(() => ensemble.stop());
  const member = ensemble.redefine(1, { launcher: ['prlimit', '--nofile=256'] });
  await ensemble.startAll();
  const zk = new ZooKeeper(`127.0.0.1:${member.clientPort}`);
  t.after(() => zk.close());
  await zk.create('/written', null);
  for (const { certificate, key } of clients) {
    const socket = connect({ host: '127.0.0.1', port, ca: ca.certificate, cert: certificate, key });
    t.after(() => socket.destroy());
    await new Promise((resolve) => socket.once('secureConnect', resolve).on('error', resolve));
  }
  await assert.rejects(async () => {
    for (let count = 0; count < 256; count++) {
      const session = await RawConnection.open({ port: member.clientPort, timeoutMs: 40_000 });
      t.after(() => session.drop());
    }
  });
  const [before] = snapshotsOf(member);
  for (let count = 0; count < 100; count++) await zk.set('/written', null);
  assert.doesNotMatch(await member.logTail(1000), /EMFILE/);
  await waitFor('a further snapshot', () => snapshotsOf(member)[0]?.zxid !== before?.zxid);
  assert.ok(responder.requests > 0);
});
