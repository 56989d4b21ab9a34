import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { Ensemble } from '../support/ensemble.ts';
import { fourLetterWord, serverMode } from '../support/four-letter.ts';
import { LoopDisk, mountError } from '../support/lab/loop-disk.ts';
import type { Member } from '../support/member.ts';
import { serverUnderTest } from '../support/server-programs.ts';
import { waitFor } from '../support/wait-for.ts';
import { withBackgroundClients } from './support/background-clients.ts';
import { ConnectionClosed, RawConnection } from './raw/connection.ts';
import { worldAll } from './raw/records.ts';
import { readTree } from './raw/tree.ts';

const subject = serverUnderTest();
const megabyte = 1024 * 1024;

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
  'a full disk': { makeDisk: () => LoopDisk.create(100 * megabyte), error: /ZK_DISK_FULL/ },
  'a disk with I/O errors': {
    makeDisk: () => LoopDisk.create(400 * megabyte, 40 * megabyte),
    // The kernel passes the reason of the tmpfs on, or reports EIO if the journal of the file system failed first.
    error: /ZK_STORAGE_FAILED|ZK_DISK_FULL/,
  },
};

const skip = await mountError();

it(
  'a leader whose disk hangs answers reads, and commits writes with its followers',
  { skip, timeout: 60_000 },
  async () => {
    const disk = await LoopDisk.create(100 * megabyte);
    const ensemble = await Ensemble.prepare({ kind: subject });
    const leader = ensemble.member(3);
    let thaw: (() => Promise<void>) | undefined;
    try {
      await disk.hold(leader);
      await Promise.all([ensemble.member(2).start(), leader.start()]);
      await ensemble.untilServing();
      await ensemble.member(1).start();
      await ensemble.untilServing();
      assert.equal(await serverMode(leader.clientPort), 'leader');
      const connection = await RawConnection.open({ port: leader.clientPort });
      await connection.do({ op: 'create', path: '/before', data: null, acl: worldAll, flags: 0 });
      thaw = await disk.freeze();
      for (const path of ['/first', '/second']) {
        await connection.do({ op: 'create', path, data: null, acl: worldAll, flags: 0 });
        await connection.do({ op: 'getData', path, watch: false });
      }
      assert.equal(await serverMode(leader.clientPort), 'leader');
      await connection.drop();
    } finally {
      await thaw?.();
      await ensemble.stop();
      await disk.remove();
    }
  },
);

it('commands that list a hanging disk fail, and do not stop the member', { skip, timeout: 60_000 }, async (t) => {
  const cleanUp = new AsyncDisposableStack();
  t.after(() => cleanUp.disposeAsync());
  const device = cleanUp.adopt(await LoopDisk.create(200 * megabyte), (each) => each.remove());
  const disk = cleanUp.adopt(await LoopDisk.create(100 * megabyte, undefined, device.mountPoint), (each) =>
    each.remove(),
  );
  const ensemble = cleanUp.adopt(
    await Ensemble.prepare({ kind: 'zabkeeper', size: 1, settings: { 'admin.enableServer': true } }),
    (each) => each.stop(),
  );
  const member = ensemble.member(1);
  await disk.hold(member);
  await ensemble.startAll();
  const word = (name: string) => fourLetterWord(member.clientPort, name, 10_000);
  const command = (name: string) => fetch(`http://127.0.0.1:${member.spec.ports.admin}/commands/${name}`);
  const connection = cleanUp.adopt(await RawConnection.open({ port: member.clientPort, timeoutMs: 40_000 }), (each) =>
    each.drop(),
  );
  const sizes = await word('dirs');
  assert.match(sizes, /^datadir_size: [1-9]\d*\nlogdir_size: [1-9]\d*\n$/);

  // Usually, a listing waits only if it sets the access time. With this flag, a new file locks the directory until the device answers.
  const directory = join(member.dataDir, 'version-2');
  execFileSync('chattr', ['+D', directory]);
  const thaw = await device.freeze();
  const created = writeFile(join(directory, 'empty'), '');
  try {
    const failure = /ZK_STORAGE_FAILED: cannot list/;
    await waitFor('dirs fails', async () => failure.test(await word('dirs')));
    // More requests than the pool has threads, and than could each wait for the timeout.
    for (let count = 0; count < 20; count++) assert.match(await word('conf'), failure);
    for (const name of ['dirs', 'last_snapshot', 'server_stats']) {
      const response = await command(name);
      assert.equal(response.status, 500);
      assert.match(await response.text(), failure);
    }
    assert.match(await (await command('configuration')).text(), /"tick_time"/);
    await connection.do({ op: 'getData', path: '/', watch: false });
  } finally {
    await thaw();
    await created;
  }
  await waitFor('dirs answers again', async () => (await word('dirs')) === sizes);
});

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
            await disk.hold(victim);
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
