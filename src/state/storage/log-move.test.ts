import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SeededRandom } from '../../common/testing/seeded-random.ts';
import { moveLog } from './log-move.ts';
import { FaultDisk, SimulatedCrash } from './testing/fault-disk.ts';

const LOGS = ['log.1', 'log.20', 'log.300'];
const contentOf = (name: string): Uint8Array => new TextEncoder().encode(name.repeat(500));

function diskWith(...names: readonly string[]): FaultDisk {
  const disk = new FaultDisk();
  for (const name of names) {
    const file = disk.open(name);
    file.write(0, [contentOf(name)]);
    file.sync();
  }
  disk.syncDirectory();
  return disk;
}

test('the log arrives completely, whichever disk operations are interrupted by a kill or a power loss', () => {
  for (let seed = 1; seed <= 500; seed++) {
    const random = new SeededRandom(seed);
    const disks = [diskWith(), diskWith('snapshot.0', ...LOGS), diskWith()] as const;
    const [dataDir, snapshots, logs] = disks;
    for (const disk of disks) disk.plan = () => (random.next() < 0.1 ? 'crash' : 'go');
    for (let isDone = false; !isDone;) {
      try {
        moveLog(dataDir, { snapshots, logs });
        isDone = true;
      } catch (error) {
        if (!(error instanceof SimulatedCrash)) throw error;
      }
      if (isDone || random.next() < 0.5) for (const disk of disks) disk.crash(random);
    }
    assert.deepEqual(snapshots.list(), ['snapshot.0'], `seed ${seed}`);
    for (const name of LOGS) assert.deepEqual(logs.read(name, 0, 10_000), contentOf(name), `seed ${seed}`);
  }
});

test('two different logs are not mixed', () => {
  const disks = { snapshots: diskWith(...LOGS), logs: diskWith('log.7') };
  assert.throws(() => moveLog(diskWith(), disks), { code: 'ZK_STORAGE_MISSING' });
  assert.deepEqual([disks.snapshots.list(), disks.logs.list()], [LOGS, ['log.7']]);
});
