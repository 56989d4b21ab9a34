import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SeededRandom } from '../../common/testing/seeded-random.ts';
import { FaultDisk, SimulatedCrash } from './testing/fault-disk.ts';
import { INITIALIZE_FILE, MEMBER_FILE } from './formats/file-names.ts';
import { permitBootstrap, recordBootstrapped } from './bootstrap-files.ts';

/** One more than the disk operations of {@link recordBootstrapped}, so that the last run completes. */
const OPERATIONS = 6;
/** Each seed decides differently which changes survive a crash. */
const SEEDS = 50;

/** Runs `work` with a crash at every operation of the disk, and yields the disk after the restart. */
function* crashes(work: (disk: FaultDisk) => void): Generator<{ disk: FaultDisk; completed: boolean }> {
  for (let seed = 1; seed <= SEEDS; seed++) {
    for (let operation = 1; operation <= OPERATIONS; operation++) {
      const disk = new FaultDisk();
      permitBootstrap(disk);
      const before = disk.operations;
      disk.plan = (number) => (number === before + operation ? 'crash' : 'go');
      const completed = completes(() => work(disk));
      disk.plan = () => 'go';
      disk.crash(new SeededRandom(seed));
      yield { disk, completed };
    }
  }
}

/** Runs `work`. Returns false if the disk simulated a crash. */
function completes(work: () => void): boolean {
  try {
    work();
    return true;
  } catch (error) {
    if (!(error instanceof SimulatedCrash)) throw error;
    return false;
  }
}

test('after a power failure, a server may bootstrap or remembers its membership, and never neither', () => {
  const outcomes = new Set<string>();
  for (const { disk, completed } of crashes((before) => recordBootstrapped(before, true))) {
    const names = [...disk.list()].toSorted().join(' ');
    outcomes.add(`${completed ? 'completed' : 'crashed'}: ${names}`);
  }
  assert.deepEqual(
    [...outcomes].toSorted(),
    [
      `crashed: ${MEMBER_FILE}`,
      `crashed: ${MEMBER_FILE} ${INITIALIZE_FILE}`,
      `crashed: ${INITIALIZE_FILE}`,
      `completed: ${MEMBER_FILE}`,
    ].toSorted(),
  );
});

test('a restarted process syncs the directory if the previous process was killed before the sync', () => {
  const killThenRestart = (disk: FaultDisk): void => {
    const { plan } = disk;
    disk.plan = (_number, what) => (what === 'sync directory' ? 'crash' : 'go');
    assert.equal(
      completes(() => recordBootstrapped(disk, true)),
      false,
    );
    disk.plan = plan;
    recordBootstrapped(disk, true);
  };
  for (const { disk, completed } of crashes(killThenRestart)) {
    if (completed) assert.deepEqual(disk.list(), [MEMBER_FILE]);
    else assert.notDeepEqual(disk.list(), []);
  }
});

test('a server that may vote without data does not record its membership', () => {
  const disk = new FaultDisk();
  permitBootstrap(disk);
  recordBootstrapped(disk, false);
  assert.deepEqual(disk.list(), []);
});
