import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { MUTANTS } from '../../src/simulation/mutants/mutants.ts';
import { affectedParts, PARTS_BY_PATH } from './affected.ts';
import { changedFiles } from './changed-files.ts';
import { longParts, selectParts } from './parts.ts';

const ROOT = join(import.meta.dirname, '../..');
const parts = longParts([], 1);
const affectedBy = (...files: string[]) => affectedParts(parts, files).map(({ name }) => name);

/** Fills a cache, because most files are reached many times. */
function remembering<T>(compute: (file: string) => T) {
  const known = new Map<string, T>();
  return (file: string) => known.getOrInsertComputed(file, compute);
}

const partsOf = remembering(affectedBy);
const importsOf = remembering((file) => {
  const code = readFileSync(join(ROOT, file), 'utf8').replaceAll(/^(import|export) type [^;]*;/gm, '');
  const paths = [...code.matchAll(/(?:from |import\()'(\.[^']+\.ts)'/g)].map(([, path = '']) =>
    join(dirname(file), path),
  );
  const guides = [...code.matchAll(/['`/]([a-z-]+\.md)['`]/g)].map(([, page]) => `docs/guide/${page}`);
  return [...paths, ...guides].filter((path) => existsSync(join(ROOT, path)));
});

function loadedBy(entries: readonly string[]) {
  const loaded = new Set(entries);
  for (const file of loaded) if (file.endsWith('.ts')) for (const path of importsOf(file)) loaded.add(path);
  return [...loaded];
}

const testFilesOf = (make: readonly string[]) => make.flatMap((argument) => /^TESTS=(.*)/.exec(argument)?.[1] ?? []);

/** The files that a part loads although the table says that they cannot affect it. */
function overlooked(part: string, entries: readonly string[]) {
  return loadedBy(entries)
    .filter((file) => !partsOf(file).includes(part))
    .map((file) => `${file} -> ${part}`);
}

test('each row names a folder and parts that exist, and each folder of src has a row', () => {
  for (const [path, names] of Object.entries(PARTS_BY_PATH)) {
    assert.ok(existsSync(join(ROOT, path)), path);
    for (const name of names) assert.notEqual(selectParts(parts, name).length, 0);
  }
  for (const readme of globSync('src/*/README.md', { cwd: ROOT })) assert.ok(dirname(readme) in PARTS_BY_PATH, readme);
});

test('a part is affected by all that its test imports, and by the guides that it follows', () => {
  const missing = parts.flatMap(({ name, make }) => overlooked(name, testFilesOf(make)));
  assert.deepEqual(missing, []);
});

test('make e2e-images loads the images of all suites that run beside others', () => {
  const scriptsIn = (text: string) => text.match(/build-[a-z0-9-]+-image\.sh/g) ?? [];
  const files = loadedBy(parts.filter(({ sharesCluster }) => sharesCluster).flatMap(({ make }) => testFilesOf(make)));
  const needed = files.flatMap((file) => scriptsIn(readFileSync(join(ROOT, file), 'utf8')));
  const [recipe = ''] = /^e2e-images:.*(\n\t.*)+/m.exec(readFileSync(join(ROOT, 'Makefile'), 'utf8')) ?? [];
  assert.deepEqual(new Set(scriptsIn(recipe)), new Set(needed));
});

test('a part is affected by all that its programs import', () => {
  const killers = MUTANTS.flatMap(({ killedBy }) =>
    typeof killedBy === 'string' || 'violation' in killedBy ? [] : `src/${killedBy.file}`,
  );
  const missing = [
    ...overlooked('seeds', ['src/simulation/main.ts', 'src/simulation/run-worker.ts']),
    ...overlooked('mutants', ['src/simulation/run-worker.ts', ...killers]),
    ...overlooked('full/curator', ['src/server/main.ts']),
    ...overlooked('e2e/scaling', ['src/zabkeeper.ts']),
  ];
  assert.deepEqual(missing, []);
});

test('a change selects few parts where it can, and all where the table is silent', () => {
  assert.deepEqual(affectedBy('README.md', 'src/server/zab/README.md', 'src/operator/plan/plan.test.ts'), []);
  assert.deepEqual(affectedBy('e2e/suites/tls.test.ts', 'src/simulation/scenarios.ts'), [
    'mutants',
    'seeds',
    'coverage',
    'e2e/tls',
  ]);
  assert.deepEqual(affectedBy('src/cli/console/routes.ts'), [
    'package/install',
    'interop/console-incidents',
    'interop/console',
    'e2e/bad-day',
    'e2e/console',
    'release',
  ]);
  for (const file of ['package-lock.json', 'src/new/file.ts', 'src/client-library/file.ts']) {
    assert.equal(affectedBy(file).length, parts.length);
  }
});

test('a suite of the gate is not among the affected parts', () => {
  const long = longParts(['e2e/suites/bad-day.test.ts'], 1);
  const names = affectedParts(long, ['e2e/console/browser.ts']).map(({ name }) => name);
  assert.deepEqual(names, ['interop/console-incidents', 'interop/console', 'e2e/console']);
});

test('committed, uncommitted, new and moved files count as changed, and later commits of the base do not', (t) => {
  const repository = mkdtempSync(join(tmpdir(), 'zabkeeper-changed-'));
  t.after(() => rmSync(repository, { recursive: true }));
  const git = (...args: string[]) =>
    execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@example.com', ...args], {
      cwd: repository,
      stdio: 'pipe',
    });
  const commit = (...files: string[]) => {
    for (const file of files) writeFileSync(join(repository, file), file);
    git('add', '.');
    git('commit', '--no-gpg-sign', '-m', 'change');
  };
  git('init', '-b', 'base');
  commit('same', 'edited', 'moved');
  git('branch', 'work');
  commit('only in base');
  git('checkout', 'work');
  mkdirSync(join(repository, 'to'));
  git('mv', 'moved', 'to/moved');
  commit('committed');
  for (const file of ['edited', 'bücher new']) writeFileSync(join(repository, file), 'new');
  assert.deepEqual(changedFiles(repository, 'base').toSorted(), [
    'bücher new',
    'committed',
    'edited',
    'moved',
    'to/moved',
  ]);
  assert.throws(() => changedFiles(repository, '--all'), /cannot list the changes since '--all' .*SINCE=/);
});
