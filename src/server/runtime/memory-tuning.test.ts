import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { describe, it } from 'node:test';
import { promisify } from 'node:util';
import { needsDoubleRoom, SEMI_SPACE_BYTES_MAX } from './heap-limits.ts';
import { peakOfBurst } from './memory-release.ts';

const PRELUDE = `
  import { constants } from 'node:perf_hooks';
  import { setImmediate, setTimeout } from 'node:timers/promises';
  import { semiSpaceBytes } from '${import.meta.resolve('./heap-limits.ts')}';
  import { tuneMemory } from '${import.meta.resolve('./memory-tuning.ts')}';
  import { logMissingInterfacesTo } from '${import.meta.resolve('./missing-interfaces.ts')}';
  import { keepOptimizedCode } from '${import.meta.resolve('./optimized-code.ts')}';
  logMissingInterfacesTo({ warn: (_, fields) => fields.interface.startsWith('--') && console.error(fields) });
  // Objects that survive a collection or two, as the requests in progress do.
  async function burst() {
    const recent = [];
    for (let turn = 0; turn < 1000; turn++) {
      recent[turn % 20] = Array.from({ length: 2000 }, (_, index) => ({ index }));
      await setImmediate();
    }
  }`;

/** Runs a script in a new process, and returns the number that it prints. V8 reports a flag that it does not know on stderr. */
async function run(script: string, flags: readonly string[] = [], nodeOptions = ''): Promise<number> {
  const { stdout, stderr } = await promisify(execFile)(
    process.execPath,
    [...flags, '--input-type=module', '--eval', PRELUDE + script],
    { env: { NODE_OPTIONS: nodeOptions }, timeout: 60_000 },
  );
  assert.equal(stderr, '');
  return Number(stdout);
}

it('the old generation gets more room while full collections follow each other closely, and loses it in a rest', () => {
  let isDoubled = false;
  const gapsMs = [Infinity, 1_000, 400, 50, 1_000, 2_500, 1_000, 50, 10_000];
  assert.deepEqual(
    gapsMs.map((gapMs) => (isDoubled = needsDoubleRoom(isDoubled, gapMs))),
    [false, false, true, true, true, false, false, true, false],
  );
});

it('a burst ends when the load drops, and not when a steady load varies', () => {
  const peaksOf = (counts: readonly number[]) => {
    let peak = 0;
    return counts.map((count) => (peak = peakOfBurst(peak, count)));
  };
  assert.deepEqual(peaksOf([4, 5, 4, 6, 3, 1, 4]), [0, 5, 5, 6, 6, 0, 0]);
  assert.deepEqual(peaksOf([30, 5, 4, 4]), [30, 30, 0, 0]);
});

describe('the memory of the process', { concurrency: true }, () => {
  const afterBurst = 'await burst(); console.log(semiSpaceBytes());';

  it('has a young generation that grows to its limit and no further, which it would without tuning', async () => {
    const bytes = await run(`tuneMemory(); ${afterBurst}`);
    assert.ok(bytes > SEMI_SPACE_BYTES_MAX / 2 && bytes <= SEMI_SPACE_BYTES_MAX, `${bytes} bytes`);
    assert.ok((await run(afterBurst)) > SEMI_SPACE_BYTES_MAX);
  });

  it("follows the user's flag, on the command line or in NODE_OPTIONS", async () => {
    const script = `tuneMemory(); ${afterBurst}`;
    assert.ok((await run(script, ['--max-semi-space-size=16'])) > SEMI_SPACE_BYTES_MAX);
    assert.ok((await run(script, [], '--max_semi_space_size=16')) > SEMI_SPACE_BYTES_MAX);
  });

  it(
    'is returned after a burst, also from between buffers that stay',
    { skip: process.platform !== 'linux' },
    async () => {
      const kept = await run(`
      tuneMemory();
      let buffers = Array.from({ length: 2000 }, () => new Uint8Array(64 * 1024).fill(1));
      await burst();
      const peakBytes = process.memoryUsage.rss();
      buffers = buffers.filter((_, index) => index % 20 === 19);
      while (process.memoryUsage.rss() > peakBytes - 100 * 1024 * 1024) await setTimeout(50);
      console.log(buffers.length);`);
      assert.equal(kept, 100);
    },
  );

  it('has a heap that shrinks after a rest, without stopping the program for the collection', async () => {
    // The flags turn off V8's own ways to shrink, which do not follow every burst. One collection may have begun before the count.
    const atomicCollections = await run(
      `
      tuneMemory();
      let objects = Array.from({ length: 1_000_000 }, (_, index) => ({ index }));
      await burst();
      const peakBytes = process.memoryUsage.rss();
      objects = undefined;
      let atomic = 0;
      new PerformanceObserver((list) => {
        for (const { detail } of list.getEntries()) {
          if (detail.kind === constants.NODE_PERFORMANCE_GC_MAJOR) atomic++;
          if (detail.kind === constants.NODE_PERFORMANCE_GC_INCREMENTAL) atomic--;
        }
      }).observe({ type: 'gc' });
      while (process.memoryUsage.rss() > peakBytes - 35 * 1024 * 1024) await setTimeout(200);
      console.log(atomic);`,
      ['--no-memory-reducer', '--memory-pool-timeout=1000'],
    );
    assert.ok(atomicCollections <= 1, `${atomicCollections} collections without incremental marking`);
  });

  describe('keeps optimized code', () => {
    // V8 retains a map only if it has marked its class before the last pause of the collection (`MarkCompactCollector::RetainMaps`).
    // That depends on timing, unless the class is global and one thread does the marking.
    const flags = ['--allow-natives-syntax', '--expose-gc', '--no-concurrent-marking'];
    const optimize = `
      class Request { id = 0; path = '/'; }
      globalThis.requestClass = Request;
      const idOf = (request) => request.id;
      (() => {
        %PrepareFunctionForOptimization(idOf);
        idOf(new Request());
        %OptimizeFunctionOnNextCall(idOf);
        idOf(new Request());
      })();`;
    const survives = async (setUp: string, collect: string) => {
      const script = `${setUp} ${optimize} ${collect} console.log(Number(%ActiveTierIsTurbofan(idOf)));`;
      return (await run(script, flags)) === 1;
    };

    it('through many full collections, which it would lose without tuning', async () => {
      const collect = 'for (let count = 0; count < 10; count++) gc();';
      assert.equal(await survives('keepOptimizedCode();', collect), true);
      assert.equal(await survives('', collect), false);
    });

    it('through both collections of a rest, if the heap has little to return', async () => {
      const setUp = `
        keepOptimizedCode();
        tuneMemory();
        let fullCollections = 0;
        new PerformanceObserver((list) => {
          for (const { detail } of list.getEntries()) if (detail.kind === constants.NODE_PERFORMANCE_GC_MAJOR) fullCollections++;
        }).observe({ type: 'gc' });`;
      const burstAndRest = `
        for (let count = 0; count < 20; count++) await setImmediate(gc({ type: 'minor' }));
        for (fullCollections = 0; fullCollections < 2; ) await setTimeout(100);`;
      assert.equal(await survives(setUp, burstAndRest), true);
    });
  });

  it('is tuned without node:ffi too', async () => {
    assert.ok((await run(`tuneMemory(); ${afterBurst}`, ['--no-experimental-ffi'])) <= SEMI_SPACE_BYTES_MAX);
  });
});
