import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { MemoryGuard } from './memory-guard.ts';

const MIB = 1024 * 1024;

/** A process with a limit of 256 MiB. `collections` has its MiB at the start of each. */
function guarded(liveMib: number, filesMib?: number) {
  const state = { liveMib, deadMib: 0, isMeasurable: true, measurements: 0, collections: [] as number[] };
  const guard = new MemoryGuard(
    () => {
      state.measurements++;
      return state.isMeasurable ? { bytes: (state.liveMib + state.deadMib) * MIB, bytesMax: 256 * MIB } : undefined;
    },
    () => {
      state.collections.push(state.liveMib + state.deadMib);
      state.deadMib = 0;
    },
    () => (filesMib === undefined ? undefined : (state.liveMib - filesMib) * MIB),
  );
  const allocate = (mib: number): void => {
    for (let count = 0; count < mib; count++) {
      state.deadMib++;
      guard.check();
    }
  };
  return { state, guard, allocate };
}

test('garbage is collected only in the last eighth of the memory', () => {
  const { state, allocate } = guarded(100);
  allocate(124);
  assert.deepEqual(state.collections, []);
  allocate(126);
  assert.deepEqual(state.collections, [225, 225]);
});

test('garbage is collected before an allocation that would reach the last eighth', () => {
  const { state, guard, allocate } = guarded(100);
  allocate(60);
  guard.check(64 * MIB);
  assert.deepEqual(state.collections, []);
  guard.check(65 * MIB);
  assert.deepEqual(state.collections, [160]);
});

test('memory that is full of live data is not collected at each check, nor too late once that data is gone', () => {
  const { state, guard, allocate } = guarded(230);
  for (let count = 0; count < 10; count++) guard.check();
  allocate(18);
  assert.deepEqual(state.collections, [230, 239, 239]);
  state.liveMib = 100;
  allocate(125);
  assert.deepEqual(state.collections.slice(3), [225]);
});

test('checks come more often as the memory fills, and go on while it cannot be measured', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const { state, guard } = guarded(56);
  const checksInSecond = (): number => {
    state.measurements = 0;
    for (let ms = 0; ms < 1000; ms++) t.mock.timers.tick(1);
    return state.measurements;
  };
  guard.watch();
  assert.equal(checksInSecond(), 20);
  state.liveMib = 216;
  checksInSecond();
  assert.equal(checksInSecond(), 100);
  state.isMeasurable = false;
  checksInSecond();
  assert.equal(checksInSecond(), 200);
  assert.deepEqual(state.collections, []);
});

test(
  'a real process stays below its limit while large buffers die',
  { skip: process.platform !== 'linux' },
  async () => {
    const peakMib = async (roomMib: number): Promise<number> => {
      const script = `
      import { guardMemory } from '${import.meta.resolve('./memory-guard.ts')}';
      const startBytes = process.memoryUsage.rss();
      const guard = guardMemory(() => ({ bytes: process.memoryUsage.rss() - startBytes, bytesMax: ${roomMib * MIB} }));
      const recent = [];
      let peakBytes = 0;
      for (let count = 0; count < 400; count++) {
        recent[count % 10] = new Uint8Array(${MIB}).fill(1);
        peakBytes = Math.max(peakBytes, process.memoryUsage.rss() - startBytes);
        guard.check();
      }
      console.log(peakBytes / ${MIB});`;
      const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '--eval', script]);
      return Number(stdout);
    };
    const [limited, unlimited] = await Promise.all([peakMib(40), peakMib(4000)]);
    assert.ok(limited < 40 && unlimited > 40, `${limited} MiB with the limit, and ${unlimited} without`);
  },
);

test('a shortage is reported only if a collection does not end it', () => {
  const { state, guard, allocate } = guarded(190);
  const shortagesMib: number[] = [];
  guard.onShortage = (bytesMin) => shortagesMib.push(bytesMin / MIB);
  allocate(40);
  assert.deepEqual([state.collections, shortagesMib], [[225], []]);
  guard.check(40 * MIB, 5 * MIB);
  state.liveMib = 230;
  guard.check();
  assert.deepEqual(shortagesMib, [3, 8]);
});

test('the pages of files are no shortage, and close to the limit the garbage is collected sooner', () => {
  const { state, guard, allocate } = guarded(240, 50);
  const shortagesMib: number[] = [];
  guard.onShortage = (bytesMin) => shortagesMib.push(bytesMin / MIB);
  guard.check();
  assert.deepEqual([state.collections, shortagesMib], [[240], []]);
  state.liveMib = 288;
  guard.check();
  allocate(4);
  assert.deepEqual(
    [state.collections, shortagesMib],
    [
      [240, 288, 292],
      [3, 3],
    ],
  );
});
