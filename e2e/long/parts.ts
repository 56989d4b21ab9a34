import { globSync } from 'node:fs';
import { basename, join } from 'node:path';
import { suites } from '../interop/full/suites.ts';

/** About a quarter of an hour on two cores. */
const SIMULATION_RUNS = 5_000;

/** About five minutes. */
const DIFFERENTIAL_SEEDS = 100;
/** The operator goes on with its plan after most of these. */
const FORBIDDEN_WRITES = 'delete ConfigMap|delete PersistentVolumeClaim|apply ConfigMap test-client';

/** A piece of the long tier that passes or fails as a whole. */
export interface Part {
  /** `group` or `group/name`. */
  readonly name: string;
  /** The arguments of make that run it alone. */
  readonly make: readonly string[];
  readonly needsMicromamba?: boolean;
  /** A suite on Kubernetes that changes only its own namespaces, and may run beside others of this kind. */
  readonly sharesCluster?: boolean;
}

/**
 * All tests that `make test` and `make e2e` leave out, so a new test file belongs to a tier without being listed. The parts on Kubernetes
 * are last, because their cluster keeps running.
 *
 * @param coreFiles The test files of the two other tiers.
 */
export function longParts(coreFiles: readonly string[], firstSeed: number): Part[] {
  const partPerFile = (group: string, pattern: string, target: string): Part[] =>
    globSync(pattern, { cwd: join(import.meta.dirname, '../..') })
      .filter((file) => !coreFiles.includes(file))
      .toSorted()
      .map((file) => ({ name: `${group}/${basename(file, '.test.ts')}`, make: [target, `TESTS=${file}`] }));
  const onKubernetes = partPerFile('e2e', 'e2e/suites/*.test.ts', 'e2e').map((part) =>
    Object.assign(part, { needsMicromamba: true, sharesCluster: !/\.(alone|long|timed)$/.test(part.name) }),
  );
  return [
    { name: 'mutants', make: ['mutants'] },
    { name: 'seeds', make: ['sim', `FIRST=${firstSeed}`, `RUNS=${SIMULATION_RUNS}`] },
    { name: 'models', make: ['models'] },
    { name: 'coverage', make: ['sim-coverage'] },
    { name: 'operator-seeds', make: ['sim-operator', `FIRST=${firstSeed}`, `RUNS=${SIMULATION_RUNS}`] },
    { name: 'operator-seeds/policy', make: ['sim-operator', `FIRST=${firstSeed}`, `FORBID=${FORBIDDEN_WRITES}`] },
    { name: 'operator-seeds/slow', make: ['sim-operator', `FIRST=${firstSeed}`, 'SLOW=1'] },
    { name: 'operator-seeds/long', make: ['sim-operator', `FIRST=${firstSeed}`, 'RUNS=1000', 'EVENTS=30'] },
    { name: 'docs', make: ['docs'] },
    ...partPerFile('package', 'e2e/package/*.test.ts', 'package-test'),
    ...partPerFile('interop', 'e2e/interop/*.test.ts', 'interop'),
    {
      name: 'interop/seeds',
      make: ['interop', 'TESTS=e2e/interop/differential.test.ts', `SEED=${firstSeed}`, `SEEDS=${DIFFERENTIAL_SEEDS}`],
    },
    ...suites.map(({ name }) => ({ name: `full/${name}`, make: ['interop-full', `ONLY=${name}`] })),
    ...onKubernetes.filter(({ sharesCluster }) => sharesCluster),
    ...onKubernetes.filter(({ sharesCluster }) => !sharesCluster),
    { name: 'release', make: ['release-test'], needsMicromamba: true },
  ];
}

/**
 * @param only Separated by commas: names of parts, or what precedes a `/`, `.` or `-` in them. Empty for all parts.
 * @throws Error if one of them selects nothing
 */
export function selectParts(parts: readonly Part[], only: string): Part[] {
  const wanted = only.split(',').flatMap((name) => name.trim() || []);
  const unknown = wanted.find((prefix) => !parts.some((part) => isSelectedBy(prefix, part)));
  if (unknown !== undefined) {
    throw new Error(`ONLY=${unknown} selects no part. The parts are: ${parts.map(({ name }) => name).join(', ')}`);
  }
  return parts.filter((part) => wanted.length === 0 || wanted.some((prefix) => isSelectedBy(prefix, part)));
}

export function isSelectedBy(prefix: string, { name }: Part): boolean {
  return name.startsWith(prefix) && /^($|[/.-])/.test(name.slice(prefix.length));
}
