import { isSelectedBy, type Part } from './parts.ts';

// Which parts of the long tier a changed file can affect. The names are those of ONLY=.

const SIMULATOR = ['mutants', 'seeds', 'coverage'];
const SHIPPED = ['package', 'release'];
const WITH_SERVERS = [...SHIPPED, 'interop', 'full', 'e2e'];
const WITH_ZABCTL = [...SHIPPED, 'interop', 'full/take-over', 'e2e'];
const WITH_MANIFESTS = ['e2e', 'release', 'interop/alerts', 'interop/gitops'];
const WITH_OPERATOR = [
  ...WITH_MANIFESTS,
  'operator-seeds',
  'mutants',
  'package',
  'interop/ca-rotation',
  'interop/take-over',
];
/** These run the commands of the guides, which include those of `kubectl zab`. */
const FOLLOWING_GUIDES = [
  'bad-day',
  'console',
  'copied-volumes',
  'dead-node',
  'from-clone',
  'look-back',
  'nodes',
  'other-timeline',
  'random-operations',
  'recovery',
  'replacement',
  'restore',
  'samples',
  'stand-ins',
  'tenants-restore',
  'take-over',
  'upgrade-from',
].map((name) => `e2e/${name}`);

/** The longest path that contains a file applies. A file without a row, such as the Makefile, affects every part. */
export const PARTS_BY_PATH: Readonly<Record<string, readonly string[]>> = {
  'src/common': [...SIMULATOR, 'operator-seeds', ...WITH_SERVERS],
  'src/api': [...WITH_OPERATOR, ...WITH_ZABCTL],
  'src/protocol': [...SIMULATOR, ...WITH_SERVERS],
  'src/security': [...SIMULATOR, ...WITH_SERVERS],
  'src/state': [...SIMULATOR, ...WITH_SERVERS],
  'src/client': ['mutants', ...WITH_SERVERS],
  'src/history': [...SIMULATOR, ...WITH_ZABCTL],
  'src/server': [...SIMULATOR, ...WITH_SERVERS],
  'src/server/net': ['mutants', ...WITH_SERVERS],
  'src/server/image': WITH_SERVERS,
  'src/operator': WITH_OPERATOR,
  'src/operator/testing': ['operator-seeds', 'mutants', 'interop/scheduler', 'interop/gitops'],
  'src/operator/plan/shared': [...WITH_OPERATOR, 'interop/scheduler'],
  // Tests of the server use it for their certificates.
  'src/operator/pki': [...WITH_OPERATOR, 'interop'],
  'src/cli': WITH_ZABCTL,
  'src/cli/console': [...SHIPPED, 'interop/console', 'e2e/console', 'e2e/bad-day'],
  'src/cli/kubectl-zab': [...SHIPPED, ...FOLLOWING_GUIDES, 'e2e/kubectl-zab', 'e2e/external-access'],
  'src/cli/local': ['package'],
  'src/simulation': SIMULATOR,
  'src/simulation/models': ['models'],
  'src/simulation/mutants': ['mutants'],
  'src/tools': WITH_SERVERS,
  'src/tools/docs': ['docs'],
  'src/tools/interface': [],
  crds: WITH_MANIFESTS,
  config: WITH_MANIFESTS,
  docs: ['docs'],
  'docs/guide': [
    'docs',
    'interop/guide-examples',
    'interop/unanswered-connection',
    'interop/console',
    ...FOLLOWING_GUIDES,
  ],
  'e2e/bench': ['interop/console', 'interop/scheduler', 'interop/small-memory'],
  'e2e/console': ['interop/console', 'e2e/console', 'e2e/bad-day'],
  'e2e/interop': ['interop', 'full', 'e2e'],
  'e2e/interop/full': [
    'full',
    'interop/client-test-suites',
    'interop/junit-suites',
    'interop/tenants-solr',
    'e2e/take-over',
  ],
  'e2e/kind': WITH_SERVERS,
  'e2e/long': [],
  'e2e/package': ['package'],
  'e2e/release': ['release'],
  'e2e/suites': ['e2e', 'release', 'interop/scheduler', 'interop/console'],
  'e2e/support': WITH_SERVERS,
  '.ci': [],
  '.github': [],
};

/** @param files Relative to the root of the repository. */
export function affectedParts(parts: readonly Part[], files: readonly string[]): Part[] {
  const affected = new Set(files.flatMap((file) => partsOfFile(parts, file)));
  return parts.filter((part) => affected.has(part));
}

function partsOfFile(parts: readonly Part[], file: string): readonly Part[] {
  const selected = (names: readonly string[]): Part[] =>
    parts.filter((part) => names.some((name) => isSelectedBy(name, part)));
  if (file.endsWith('.md') && !file.startsWith('docs/')) return [];
  // A unit test may be the one that kills a mutant, except for the operator, whose simulator does that.
  if (/^src\/operator\/.*\.test\.ts$/.test(file)) return [];
  if (/^src\/.*\.test\.ts$/.test(file)) return selected(namesOf(file)?.includes('mutants') ? ['mutants'] : []);
  if (/^e2e\/(interop|suites|package)\/.*\.test\.ts$/.test(file)) {
    return parts.filter(({ make }) => make.includes(`TESTS=${file}`));
  }
  const names = namesOf(file);
  return names === undefined ? parts : selected(names);
}

function namesOf(file: string): readonly string[] | undefined {
  const rows = Object.entries(PARTS_BY_PATH).filter(([path]) => file.startsWith(`${path}/`));
  return rows.toSorted(([a], [b]) => b.length - a.length)[0]?.[1];
}
