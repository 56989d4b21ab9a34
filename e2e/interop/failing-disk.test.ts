import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, open, rm, symlink, truncate } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { describe, it } from 'node:test';
import { promisify } from 'node:util';
import { Ensemble } from '../support/ensemble.ts';
import { serverMode } from '../support/four-letter.ts';
import type { Member } from '../support/member.ts';
import { serverUnderTest } from '../support/server-programs.ts';
import { withBackgroundClients } from './support/background-clients.ts';
import { ConnectionClosed, RawConnection } from './raw/connection.ts';
import { worldAll } from './raw/records.ts';
import { readTree } from './raw/tree.ts';

const subject = serverUnderTest();
const run = promisify(execFile);
const megabyte = 1024 * 1024;

/** A small file system in an image file. */
interface SmallDisk {
  readonly mountPoint: string;
  remove(): Promise<void>;
}

/**
 * Creates an ext4 file system in an image file. With `backingBytes`, the image is a sparse file on a tmpfs of that size: when the
 * tmpfs is full, syncing a write fails with an I/O error.
 */
async function smallDisk(sizeBytes: number, backingBytes?: number): Promise<SmallDisk> {
  const directory = await mkdtemp(join(tmpdir(), 'zabkeeper-disk-'));
  const mountPoint = join(directory, 'mounted');
  const backing = join(directory, 'backing');
  await Promise.all([mkdir(mountPoint), mkdir(backing)]);
  const unmount = (path: string): Promise<unknown> => run('umount', ['-l', path]).catch(() => undefined);
  const remove = async (): Promise<void> => {
    await unmount(mountPoint);
    if (backingBytes !== undefined) await unmount(backing);
    await rm(directory, { recursive: true, force: true });
  };
  try {
    if (backingBytes !== undefined) await run('mount', ['-t', 'tmpfs', '-o', `size=${backingBytes}`, 'none', backing]);
    const image = join(backing, 'image');
    await (await open(image, 'w')).close();
    await truncate(image, sizeBytes);
    // A small journal, because it also uses space of the tmpfs.
    await run('mkfs.ext4', ['-q', '-F', '-J', 'size=1', '-E', 'lazy_itable_init=0', image]);
    await run('mount', ['-o', 'loop', image, mountPoint]);
  } catch (error) {
    await remove();
    throw error;
  }
  return { mountPoint, remove };
}

/** The reason why this process cannot mount a file system, or false if it can. */
async function mountError(): Promise<string | false> {
  try {
    await (await smallDisk(8 * megabyte)).remove();
    return false;
  } catch (error) {
    return `needs root and a loop device: ${(error as Error).message.split('\n')[0]}`;
  }
}

/** Places the data directories of a member that was never started on the small disk. */
async function placeOnDisk(member: Member, disk: SmallDisk): Promise<void> {
  await mkdir(member.spec.directory, { recursive: true });
  for (const path of [member.dataDir, member.dataLogDir]) {
    const target = join(disk.mountPoint, basename(path));
    await mkdir(target);
    await symlink(target, path);
  }
}

function bigData(path: string, round: number): Buffer {
  return Buffer.alloc(200_000, `${path} ${round}.`);
}

/** More data than either disk can store. */
const roundsMax = 100;

/**
 * Overwrites large znodes in rounds, through the member at `port`, until `victim` has stopped. Returns the last acknowledged round of
 * each znode.
 */
async function writeUntilStopped(port: number, victim: Member): Promise<Map<string, number>> {
  const acknowledged = new Map<string, number>();
  const connection = await RawConnection.open({ port });
  const paths = Array.from({ length: 8 }, (_, index) => `/big-${index}`);
  for (const path of paths) await connection.do({ op: 'create', path, data: null, acl: worldAll, flags: 0 });
  try {
    for (let round = 0; round < roundsMax && victim.isRunning; round++) {
      await Promise.all(
        paths.map(async (path) => {
          await connection.do({ op: 'setData', path, data: bigData(path, round), version: -1 });
          acknowledged.set(path, round);
        }),
      );
    }
  } catch (error) {
    if (!(error instanceof ConnectionClosed)) throw error; // an election closes the connections
  } finally {
    await connection.drop();
  }
  return acknowledged;
}

const faults = {
  'a full disk': { makeDisk: () => smallDisk(100 * megabyte), error: /ZK_DISK_FULL/ },
  'a disk with I/O errors': {
    makeDisk: () => smallDisk(400 * megabyte, 40 * megabyte),
    // The kernel passes the reason of the tmpfs on, or reports EIO if the journal of the file system failed first.
    error: /ZK_STORAGE_FAILED|ZK_DISK_FULL/,
  },
};

const skip = await mountError();

it(
  'a leader whose disk hangs answers reads, and commits writes with its followers',
  { skip, timeout: 60_000 },
  async () => {
    const disk = await smallDisk(100 * megabyte);
    const ensemble = await Ensemble.prepare({ kind: subject });
    const leader = ensemble.member(3);
    try {
      await placeOnDisk(leader, disk);
      await Promise.all([ensemble.member(2).start(), leader.start()]);
      await ensemble.untilServing();
      await ensemble.member(1).start();
      await ensemble.untilServing();
      assert.equal(await serverMode(leader.clientPort), 'leader');
      const connection = await RawConnection.open({ port: leader.clientPort });
      await connection.do({ op: 'create', path: '/before', data: null, acl: worldAll, flags: 0 });
      await run('fsfreeze', ['--freeze', disk.mountPoint]);
      for (const path of ['/first', '/second']) {
        await connection.do({ op: 'create', path, data: null, acl: worldAll, flags: 0 });
        await connection.do({ op: 'getData', path, watch: false });
      }
      assert.equal(await serverMode(leader.clientPort), 'leader');
      await connection.drop();
    } finally {
      await run('fsfreeze', ['--unfreeze', disk.mountPoint]).catch(() => undefined);
      await ensemble.stop();
      await disk.remove();
    }
  },
);

describe(`the disk of one member fails (${subject})`, { skip }, () => {
  for (const [name, { makeDisk, error }] of Object.entries(faults)) {
    for (const role of ['follower', 'leader'] as const) {
      it(
        `${name} stops the ${role}, the other members continue, and no acknowledged write is lost`,
        { timeout: 120_000 },
        async () => {
          const disk = await makeDisk();
          // Without purging, because repeated snapshots of a few znodes would otherwise never fill the disk.
          const settings = { 'autopurge.purgeInterval': 0 };
          const ensemble = await Ensemble.prepare({ kind: subject, settings });
          // Members 2 and 3 start first. With equal histories, the higher id wins, so that member 3 is the leader.
          const victim = ensemble.member(role === 'leader' ? 3 : 1);
          const others = ensemble.members.filter((member) => member !== victim);
          try {
            await placeOnDisk(victim, disk);
            const [first, second] = [ensemble.member(2), ensemble.member(3)];
            await Promise.all([first, second].map((member) => member.start()));
            await ensemble.untilServing();
            await ensemble.member(1).start();
            await ensemble.untilServing();
            assert.equal(await ensemble.leader(), second);
            const ports = others.map((member) => member.clientPort);
            let acknowledged = new Map<string, number>();
            const fill = async (): Promise<void> => {
              acknowledged = await writeUntilStopped(ports[0] ?? 0, victim);
            };
            // Clients of other members are only affected when the leader stops.
            if (role === 'follower') await withBackgroundClients(ports, fill);
            else await fill();
            assert.equal(acknowledged.size, 8);
            if (subject === 'apache') {
              await victim.kill(); // Apache ZooKeeper keeps running but acknowledges no more writes, see ZOOKEEPER-1621
            } else {
              const exit = await victim.untilExit();
              assert.notEqual(exit?.code, 0, 'exit code');
              assert.match(await victim.logTail(200), error);
            }

            await ensemble.untilServing();
            for (const port of ports) {
              const reader = await RawConnection.open({ port });
              const tree = await readTree(reader);
              for (const [path, round] of acknowledged) {
                // The next round may have been committed without a reply.
                const possible = [round, round + 1].map((count) => bigData(path, count).toString());
                assert.ok(
                  possible.includes(tree.get(path)?.data ?? ''),
                  `${path} contains neither round ${round} nor the next one`,
                );
              }
              await reader.close();
            }
          } finally {
            await ensemble.stop();
            await disk.remove();
          }
        },
      );
    }
  }
});
