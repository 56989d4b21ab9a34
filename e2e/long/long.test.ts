import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, test, type TestContext } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { parse } from 'yaml';
import { longParts, selectParts, type Part } from './parts.ts';
import { runRemaining } from './results.ts';

const names = (parts: readonly Part[]) => parts.map(({ name }) => name);

describe('the parts of the long tier', () => {
  const core = 'e2e/suites/scaling.test.ts';
  const parts = longParts([core], 7_000);

  test('have each test file of e2e that no other tier runs', () => {
    const files = globSync('e2e/**/*.test.ts', { cwd: join(import.meta.dirname, '../..') });
    const missing = files.filter((file) => !parts.some(({ make }) => make.includes(`TESTS=${file}`)));
    // Three are unit tests, and `make release-test` runs the last.
    const others = [
      'e2e/long/long.test.ts',
      'e2e/long/affected.test.ts',
      'e2e/interop/full/verdict.test.ts',
      'e2e/release/release.test.ts',
    ];
    assert.deepEqual(missing.toSorted(), [core, ...others].toSorted());
  });

  test('all run in the nightly workflow', () => {
    const workflow = parse(readFileSync(join(import.meta.dirname, '../../.github/workflows/long.yaml'), 'utf8')) as {
      jobs: { 'test-long': { strategy: { matrix: { only: string[] } } } };
    };
    const nightly = selectParts(parts, workflow.jobs['test-long'].strategy.matrix.only.join(','));
    assert.deepEqual(names(parts.filter((part) => !nightly.includes(part))), []);
  });

  test('are selected by name, by group and by the start of a name', () => {
    assert.equal(selectParts(parts, '').length, parts.length);
    assert.deepEqual(names(selectParts(parts, 'release, seeds')), ['seeds', 'release']);
    assert.deepEqual(names(selectParts(parts, 'e2e/chart')), ['e2e/chart', 'e2e/chart.alone']);
    assert.ok(names(selectParts(parts, 'full')).includes('full/kafka'));
  });

  test('are listed if a name selects none', () => {
    assert.throws(() => selectParts(parts, 'mutants,see'), /ONLY=see selects no part\. The parts are: mutants, seeds,/);
  });
});

describe('a run of the long tier', () => {
  const parts = ['a', 'b', 'c'].map((name) => ({ name, make: [] }));

  async function setUp(t: TestContext) {
    const folder = await mkdtemp(join(tmpdir(), 'zabkeeper-long-'));
    t.after(() => rm(folder, { recursive: true }));
    const file = join(folder, 'results.json');
    /** Returns the parts that were started. */
    const run = async ({ sources = 'one', fails = '', isInterruptedAt = '' } = {}) => {
      let started = '';
      await runRemaining(parts, file, sources, async ({ name }) => {
        started += name;
        if (name === isInterruptedAt) throw new Error('interrupted');
        return { hasPassed: name !== fails, command: '', durationS: 0, log: '' };
      }).catch((error: unknown) => assert.match(String(error), /interrupted/));
      return started;
    };
    return { file, run };
  }

  test('continues after a failure, and the next one repeats only that part', async (t) => {
    const { run } = await setUp(t);
    assert.deepEqual([await run({ fails: 'a' }), await run()], ['abc', 'a']);
  });

  test('is resumed where it was interrupted, also if an earlier one has passed', async (t) => {
    const { run } = await setUp(t);
    assert.deepEqual([await run(), await run({ isInterruptedAt: 'b' }), await run()], ['abc', 'ab', 'bc']);
  });

  test('has up to three parts that share the cluster at a time, and nothing beside any other part', async (t) => {
    const { file } = await setUp(t);
    const mixed = 'AbcdeF'.split('').map((name) => ({ name, make: [], sharesCluster: name >= 'a' }));
    const running = new Set<string>();
    const atStarts: string[] = [];
    const results = await runRemaining(mixed, file, 'one', async ({ name }) => {
      atStarts.push([...running.add(name)].join(''));
      await nextTurn();
      running.delete(name);
      return { hasPassed: true, command: '', durationS: 0, log: '' };
    });
    assert.deepEqual(atStarts, ['A', 'b', 'bc', 'bcd', 'cde', 'F']);
    assert.equal(results.size, mixed.length);
  });

  test('starts again if the sources have changed, or the results are damaged', async (t) => {
    const { file, run } = await setUp(t);
    await run({ fails: 'c' });
    assert.equal(await run({ sources: 'two', fails: 'c' }), 'abc');
    await writeFile(file, '{"sources": "two", "par');
    assert.equal(await run({ sources: 'two' }), 'abc');
  });
});
