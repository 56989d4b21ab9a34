import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { ZooKeeper } from '../../src/client/zookeeper.ts';
import { operatorSetup } from '../bench/setups.ts';
import { archivedSettings, Archiver } from '../support/archiver.ts';
import { Ensemble } from '../support/ensemble.ts';
import { LoopDisk, mountError } from '../support/lab/loop-disk.ts';
import { MemoryLimit, memoryLimitError, SMALL_MEMORY_BYTES } from '../support/lab/memory-limit.ts';
import type { Member } from '../support/member.ts';
import { runProgram } from '../support/run-program.ts';
import { nodeCommand } from '../support/server-programs.ts';
import { RawConnection } from './raw/connection.ts';
import { worldAll } from './raw/records.ts';

const MIB = 1024 * 1024;
/** What the sizing guide allows, including the large values. */
const DATA_BYTES = SMALL_MEMORY_BYTES / 5;
const VALUE_BYTES = 900_000;
const PATHS = ['/a', '/b', '/c', '/d', '/e', '/f'];

/** Three members with TLS between them, each with its own memory limit. Member 1 is on the disk, if there is one. */
async function startFilled(t: TestContext, disk?: LoopDisk) {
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
    ensemble.redefine(spec.id, { launcher, settings: { ...spec.settings, ...settings, tickTime: 2000, syncLimit: 5 } });
  }
  await disk?.hold(ensemble.member(1));
  await ensemble.startAll();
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

// Only a file system on a loop device can be frozen without harm to the machine. The report names what is missing.
const lacksLoopDevice = await mountError();

describe('members with little memory', { skip: memoryLimitError(), timeout: 600_000 }, () => {
  it('survive large writes, and start again from their log', async (t) => {
    const ensemble = await startFilled(t);
    const value = await writeLargeValues(await ensemble.leader());
    await assertAllHave(ensemble, value);
    await Promise.all(ensemble.members.map((member) => member.kill()));
    await ensemble.startAll();
    await assertAllHave(ensemble, value);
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
