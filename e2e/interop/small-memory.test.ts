import assert from 'node:assert/strict';
import { hash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { get, type IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { ZooKeeper } from '../../src/client/zookeeper.ts';
import { operatorSetup } from '../bench/setups.ts';
import { archivedSettings, Archiver } from '../support/archiver.ts';
import { Ensemble } from '../support/ensemble.ts';
import { LoopDisk, mountError } from '../support/lab/loop-disk.ts';
import { MemoryLimit, memoryLimitError, SMALL_MEMORY_BYTES } from '../support/lab/memory-limit.ts';
import type { Member, Settings } from '../support/member.ts';
import { runProgram } from '../support/run-program.ts';
import { nodeCommand } from '../support/server-programs.ts';
import { waitFor } from '../support/wait-for.ts';
import { ignoreClosed, RawConnection } from './raw/connection.ts';
import { worldAll } from './raw/records.ts';
import { SyncModeDetector } from './support/sync-mode.ts';

const MIB = 1024 * 1024;
/** What the sizing guide allows, including the large values. */
const DATA_BYTES = SMALL_MEMORY_BYTES / 5;
const VALUE_BYTES = 900_000;
const QUOTA_EXCEEDED = -125;
const PATHS = ['/a', '/b', '/c', '/d', '/e', '/f'];

/** Three members with TLS between them, each with its own memory limit. Member 1 is on the disk, if there is one. */
async function start(t: TestContext, disk?: LoopDisk, changes: Settings = {}, held: 'all' | 'snapshots' = 'all') {
  const ensemble = await Ensemble.prepare({ kind: 'zabkeeper' });
  const limits = ensemble.members.map(() => new MemoryLimit(SMALL_MEMORY_BYTES));
  t.after(async () => {
    await ensemble.stop();
    for (const limit of limits) limit.remove();
    await disk?.remove();
  });
  const { settings } = operatorSetup({ kind: 'zabkeeper', directory: ensemble.directory });
  for (const [at, { spec }] of ensemble.members.entries()) {
    const launcher = limits[at]?.launcher ?? [];
    ensemble.redefine(spec.id, {
      launcher,
      settings: { ...spec.settings, ...settings, tickTime: 2000, syncLimit: 5, ...changes },
    });
  }
  await disk?.hold(ensemble.member(1), held === 'all' ? undefined : [ensemble.member(1).dataDir]);
  await ensemble.startAll();
  return ensemble;
}

async function startFilled(t: TestContext, disk?: LoopDisk) {
  const ensemble = await start(t, disk);
  await fill(ensemble.member(2));
  return ensemble;
}

async function fill({ clientPort }: Member): Promise<void> {
  const connection = await RawConnection.open({ port: clientPort });
  const create = (path: string) =>
    connection.do({ op: 'create', path, data: randomBytes(10_000), acl: worldAll, flags: 0 });
  await Promise.all(PATHS.map(create));
  for (let bytes = PATHS.length * VALUE_BYTES; bytes < DATA_BYTES; bytes += 100 * 10_000)
    await Promise.all(Array.from({ length: 100 }, (_, at) => create(`/small-${bytes}-${at}`)));
  await connection.close();
}

/** Fills the data limit with short values. Returns a function that changes all of them, so many times. */
async function fillForRewrites(t: TestContext, { clientPort: port }: Member) {
  const clients = await Promise.all(Array.from({ length: 8 }, () => RawConnection.open({ port })));
  t.after(() => Promise.all(clients.map((client) => client.drop())));
  const data = randomBytes(100);
  const pathsOf = (batch: number) => Array.from({ length: 1000 }, (_, at) => `/${batch}-${at}`);
  let batches = 0;
  for (; ; batches++) {
    const parts = pathsOf(batches).map((path) => ({ op: 'create', path, data, acl: worldAll, flags: 0 }) as const);
    const reply = await clients[0]?.do({ op: 'multi', parts });
    if (reply?.parts?.some(({ error }) => error === QUOTA_EXCEEDED)) break;
  }
  return async (times: number) => {
    const rewrites = Array.from({ length: times * batches }, (_, at) => at % batches).values();
    const rewrite = async (client: RawConnection) => {
      for (const batch of rewrites) {
        const parts = pathsOf(batch).map((path) => ({ op: 'setData', path, data, version: -1 }) as const);
        await client.do({ op: 'multi', parts });
      }
    };
    await Promise.all(clients.map(rewrite));
  };
}

function savedSnapshots({ logFile }: Member): number {
  return readFileSync(logFile, 'utf8').split('saved a snapshot').length - 1;
}

/** One client for each path writes, until all together have written one and a half times the memory. Returns the last value. */
async function writeLargeValues({ clientPort }: Member): Promise<Buffer> {
  const value = randomBytes(VALUE_BYTES);
  const writesOfClient = (1.5 * SMALL_MEMORY_BYTES) / VALUE_BYTES / PATHS.length;
  await Promise.all(
    PATHS.map(async (path) => {
      const connection = await RawConnection.open({ port: clientPort });
      for (let count = 0; count < writesOfClient; count++)
        await connection.do({ op: 'setData', path, data: value, version: -1 });
      await connection.close();
    }),
  );
  return value;
}

async function writeDuringFault(member: Member, endFault: () => Promise<unknown>): Promise<Buffer> {
  try {
    return await writeLargeValues(member);
  } finally {
    await endFault();
  }
}

async function assertAllHave(ensemble: Ensemble, value: Buffer): Promise<void> {
  for (const member of ensemble.members) {
    assert.ok(member.isRunning, `member ${member.spec.id} was killed`);
    await member.untilServing(90_000);
    const zk = new ZooKeeper(`127.0.0.1:${member.clientPort}`);
    try {
      await zk.sync('/');
      for (const path of PATHS) assert.ok(value.equals((await zk.get(path)).data ?? Buffer.of()), path);
    } finally {
      await zk.close();
    }
  }
}

/** The sessions take turns, until the ensemble has no room for further znodes. Returns their number. */
async function fillWithEphemerals(owners: readonly RawConnection[], parent: string): Promise<number> {
  const length = Math.min(1000, Math.floor(100_000 / parent.length));
  await owners[0]?.do({ op: 'create', path: parent, data: null, acl: worldAll, flags: 0 });
  for (let count = 0; ; count += length) {
    const parts = Array.from(
      { length },
      (_, at) => ({ op: 'create', path: `${parent}/${count + at}`, data: null, acl: worldAll, flags: 1 }) as const,
    );
    const reply = await owners[(count / length) % owners.length]?.do({ op: 'multi', parts });
    if (reply?.parts?.some(({ error }) => error === QUOTA_EXCEEDED)) return count;
  }
}

async function changeChildren(client: RawConnection, parent: string, count: number): Promise<void> {
  const setData = (at: number) => ({ op: 'setData', path: `${parent}/${at}`, data: null, version: -1 }) as const;
  for (let first = 0; first < count; first += 1000)
    await client.do({ op: 'multi', parts: Array.from({ length: 1000 }, (_, at) => setData(first + at)) });
}

async function untilEmptyAtAll({ members }: Ensemble, parent: string): Promise<void> {
  for (const member of members) {
    await waitFor(
      `member ${member.spec.id} has no ephemeral znode`,
      async () => {
        for (const { isRunning, spec } of members) assert.ok(isRunning, `member ${spec.id} was killed`);
        const reader = await RawConnection.open({ port: member.clientPort });
        const { stat } = await reader.do({ op: 'exists', path: parent, watch: false });
        await reader.close();
        return stat?.numChildren === 0;
      },
      { timeoutMs: 90_000, intervalMs: 200 },
    );
  }
}

// Only a file system on a loop device can be frozen without harm to the machine. The report names what is missing.
const lacksLoopDevice = await mountError();

describe('members with little memory', { skip: memoryLimitError(), timeout: 1_200_000 }, () => {
  it('survive large writes, and start again from their log', async (t) => {
    const ensemble = await startFilled(t);
    const value = await writeLargeValues(await ensemble.leader());
    await assertAllHave(ensemble, value);
    await Promise.all(ensemble.members.map((member) => member.kill()));
    await ensemble.startAll();
    await assertAllHave(ensemble, value);
  });

  for (const where of ['the leader', 'each member']) {
    it(`survive a client of ${where} that sends many multis of the shortest writes`, async (t) => {
      const ensemble = await startFilled(t);
      const members = where === 'the leader' ? [await ensemble.leader()] : ensemble.members;
      const clients = await Promise.all(members.map(({ clientPort }) => RawConnection.open({ port: clientPort })));
      t.after(() => Promise.all(clients.map((client) => client.drop())));
      const parts = Array.from(
        { length: 43_000 },
        () => ({ op: 'setData', path: '/a', data: null, version: -1 }) as const,
      );
      // A client that has been alone for five seconds has higher limits. A request that asks for this would end it.
      await delay(5500);
      const results = await Promise.all(
        clients.flatMap((client) =>
          Array.from({ length: 10 }, () => client.do({ op: 'multi', parts }).catch(ignoreClosed)),
        ),
      );
      for (const { isRunning, spec } of ensemble.members) assert.ok(isRunning, `member ${spec.id} was killed`);
      // The members share the cores, and one that gets too little of them sheds its clients.
      for (const [at, { logFile }] of members.entries())
        if (clients[at]?.isClosed) assert.match(readFileSync(logFile, 'utf8'), /"cause":"slowReplies"/);
      for (const { clientPort } of ensemble.members) {
        const reader = await waitFor('the member accepts a client', () => RawConnection.open({ port: clientPort }));
        await reader.do({ op: 'sync', path: '/' });
        const { stat } = await reader.do({ op: 'exists', path: '/a', watch: false });
        await reader.close();
        const applied = (stat?.version ?? 0) / parts.length;
        assert.ok(Number.isInteger(applied) && applied <= results.length, `${applied} multis are applied`);
        assert.ok(applied >= results.filter(Boolean).length, `only ${applied} multis are applied`);
      }
    });
  }

  for (const [paths, parent] of Object.entries({ short: '/p', long: `/${'p'.repeat(5000)}` })) {
    for (const sessions of [1, 400]) {
      it(`end silent sessions, ${sessions} in all, whose ephemeral znodes with ${paths} paths fill the tree`, async (t) => {
        const ensemble = await start(t);
        const { clientPort: port } = await ensemble.leader();
        const owners = await Promise.all(
          Array.from({ length: sessions }, () => RawConnection.open({ port, timeoutMs: 10_000 })),
        );
        const ping = () => owners.forEach((owner) => void owner.do({ op: 'ping' }).catch(ignoreClosed));
        const pings = setInterval(ping, 1000);
        t.after(() => clearInterval(pings));
        const count = await fillWithEphemerals(owners, parent);
        assert.ok(count * (parent.length + 120) > SMALL_MEMORY_BYTES / 5, `${count} znodes`);
        if (sessions === 1) {
          const listed = await owners[0]?.do({ op: 'getEphemerals', path: '/' });
          assert.equal(listed?.children?.length, count);
        }
        await Promise.all(owners.map((owner) => owner.drop()));
        await untilEmptyAtAll(ensemble, parent);
      });
    }
  }

  it('delete expired TTL znodes whose long paths fill the tree', async (t) => {
    const ensemble = await start(t, undefined, {
      extendedTypesEnabled: true,
      'znode.container.checkIntervalMs': 20_000,
    });
    const client = await RawConnection.open({ port: (await ensemble.leader()).clientPort });
    const parent = `/${'p'.repeat(100_000)}`;
    await client.do({ op: 'create', path: parent, data: null, acl: worldAll, flags: 0 });
    const znode = { op: 'createTTL', data: null, acl: worldAll, flags: 5, ttlMs: 1n } as const;
    for (let at = 0; at < DATA_BYTES / parent.length; at++) await client.do({ ...znode, path: `${parent}/${at}` });
    await client.close();
    await untilEmptyAtAll(ensemble, parent);
  });

  for (const change of ['changed', 'replaced']) {
    it(`abort a stalled download of a snapshot when all znodes of a full tree are ${change}`, async (t) => {
      const ensemble = await start(t, undefined, {
        'admin.enableServer': true,
        'admin.forceHttps': false,
        'DigestAuthenticationProvider.superDigest': `super:${hash('sha1', 'super:secret', 'base64')}`,
      });
      const leader = await ensemble.leader();
      const [owner, client] = await Promise.all([
        RawConnection.open({ port: leader.clientPort }),
        RawConnection.open({ port: leader.clientPort, timeoutMs: 40_000 }),
      ]);
      t.after(() => Promise.all([owner.drop(), client.drop()]));
      const count = await fillWithEphemerals([owner], '/p');
      const url = `http://127.0.0.1:${leader.spec.ports.admin}/commands/snapshot`;
      const download = get(url, { headers: { authorization: 'digest super:secret' } });
      const [response] = (await once(download, 'response')) as [IncomingMessage];
      assert.equal(response.statusCode, 200);
      if (change === 'replaced') {
        await owner.close();
        await fillWithEphemerals([client], '/q');
      } else {
        await changeChildren(owner, '/p', count);
      }
      await assert.rejects(once(response.resume(), 'end'), /aborted/);
      for (const { isRunning, spec } of ensemble.members) assert.ok(isRunning, `member ${spec.id} was killed`);
      assert.match(readFileSync(leader.logFile, 'utf8'), /the member lacks the memory/);
    });
  }

  it('save snapshots while clients rewrite a full tree', async (t) => {
    const ensemble = await start(t, undefined, { snapCount: 100 });
    const leader = await ensemble.leader();
    const rewrite = await fillForRewrites(t, leader);
    const savedBefore = savedSnapshots(leader);
    await rewrite(5);
    for (const { isRunning, spec } of ensemble.members) assert.ok(isRunning, `member ${spec.id} was killed`);
    assert.ok(savedSnapshots(leader) >= savedBefore + 3, `${savedSnapshots(leader) - savedBefore} snapshots`);
  });

  it('give up a snapshot whose volume hangs beside a working log', { skip: lacksLoopDevice }, async (t) => {
    const disk = await LoopDisk.create(1024 * MIB);
    // The first snapshot is due only after the filling, so the volume hangs before that snapshot has read anything.
    const ensemble = await start(t, disk, { snapCount: 600 }, 'snapshots');
    const member = ensemble.member(1);
    const rewrite = await fillForRewrites(t, await ensemble.leader());
    const thaw = await disk.freeze();
    try {
      await rewrite(4);
    } finally {
      await thaw();
    }
    await waitFor('the snapshot is aborted', () =>
      /was aborted: it has not advanced/.test(readFileSync(member.logFile, 'utf8')),
    );
    const savedBefore = savedSnapshots(member);
    await rewrite(1);
    await waitFor('the next one is saved', () => savedSnapshots(member) > savedBefore);
    assert.ok(member.isRunning);
  });

  it('survive a follower that stops during its snapshot while all znodes of a full tree are changed', async (t) => {
    const ensemble = await start(t, undefined, { initLimit: 60 });
    const leader = await ensemble.leader();
    const owner = await RawConnection.open({ port: leader.clientPort, timeoutMs: 40_000 });
    t.after(() => owner.drop());
    const count = await fillWithEphemerals([owner], '/p');
    const [follower] = await ensemble.followers();
    assert.ok(follower);
    await follower.kill();
    await follower.wipe();
    await follower.start();
    const isReceiving = async () => /receiving a snapshot/.test(await follower.logTail());
    await waitFor('the follower receives a snapshot', isReceiving, { intervalMs: 5 });
    await follower.signal('SIGSTOP', { untilExit: false });
    try {
      await changeChildren(owner, '/p', count);
    } finally {
      await follower.signal('SIGCONT', { untilExit: false });
    }
    await follower.untilServing(90_000);
    for (const { isRunning, spec } of ensemble.members) assert.ok(isRunning, `member ${spec.id} was killed`);
    const reader = await RawConnection.open({ port: follower.clientPort });
    const { stat } = await reader.do({ op: 'exists', path: `/p/${count - 1}`, watch: false });
    await reader.close();
    assert.equal(stat?.version, 1);
  });

  it('receive a snapshot while ephemeral znodes with short paths fill the tree', async (t) => {
    const ensemble = await start(t);
    const owner = await RawConnection.open({ port: (await ensemble.leader()).clientPort, timeoutMs: 40_000 });
    const pings = setInterval(() => void owner.do({ op: 'ping' }).catch(ignoreClosed), 1000);
    t.after(() => (clearInterval(pings), owner.drop()));
    const data = randomBytes(50_000);
    await owner.do({ op: 'create', path: '/value', data, acl: worldAll, flags: 0 });
    const count = await fillWithEphemerals([owner], '/p');
    const [follower] = await ensemble.followers();
    assert.ok(follower);
    await follower.kill();
    for (let left = 1000; left > 0; left--) await owner.do({ op: 'setData', path: '/value', data, version: -1 });
    const syncMode = await SyncModeDetector.create(ensemble.members, follower);
    await follower.start();
    await follower.untilServing(90_000);
    assert.equal(await syncMode.detect(), 'SNAP');
    const reader = await RawConnection.open({ port: follower.clientPort });
    const { stat } = await reader.do({ op: 'exists', path: '/p', watch: false });
    await reader.close();
    assert.equal(stat?.numChildren, count);
  });

  it('are restored from an archive of large writes, within the same limit', async (t) => {
    const settings = { ...archivedSettings, 'admin.enableServer': true };
    const source = await Ensemble.start({ kind: 'zabkeeper', size: 1, settings });
    t.after(() => source.stop());
    await fill(source.member(1));
    const archive = join(source.directory, 'archive');
    const archiver = await Archiver.start(source.members, archive);
    t.after(() => archiver.stop('SIGKILL'));
    await archiver.untilComplete();
    const value = await writeLargeValues(source.member(1));
    await archiver.untilComplete();
    await archiver.stop();

    const restored = await Ensemble.prepare({ kind: 'zabkeeper', size: 1 });
    const limit = new MemoryLimit(SMALL_MEMORY_BYTES);
    t.after(async () => {
      await restored.stop();
      limit.remove();
    });
    const { dataDir, dataLogDir } = restored.member(1);
    const zabctl = nodeCommand('zabctl', ['restore', archive, dataDir, '--data-log-dir', dataLogDir]);
    const [program = '', ...args] = [...limit.launcher, zabctl.program, ...zabctl.args];
    const { exitCode, output } = await runProgram({ program, args });
    assert.equal(exitCode, 0, output);
    await restored.startAll();
    await assertAllHave(restored, value);
  });

  it('survive a follower that reads nothing during large writes', async (t) => {
    const ensemble = await startFilled(t);
    const leader = await ensemble.leader();
    const [paused] = await ensemble.followers();
    assert.ok(paused);
    await paused.signal('SIGSTOP', { untilExit: false });
    await assertAllHave(ensemble, await writeDuringFault(leader, () => paused.signal('SIGCONT', { untilExit: false })));
    assert.equal(await ensemble.leader(), leader);
  });

  it('survive a disk that hangs during large writes', { skip: lacksLoopDevice }, async (t) => {
    const disk = await LoopDisk.create(4096 * MIB);
    const ensemble = await startFilled(t, disk);
    const leader = await ensemble.leader();
    assert.notEqual(leader.spec.id, 1, 'of members with equal logs, the one with the higher id leads');
    const thaw = await disk.freeze();
    await assertAllHave(ensemble, await writeDuringFault(leader, thaw));
  });
});
