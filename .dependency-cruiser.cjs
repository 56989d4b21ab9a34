// The layers of the project, as a check that fails. Folder -> what of ours it may import (see README, Architecture).
const layers = {
  'src/api': [],
  'src/common': [],
  'src/take-over': [],
  'src/server/protocol': ['src/common'],
  'src/server/sasl': ['src/common'],
  'src/server/runtime': [],
  'src/server/zab': ['src/common', 'src/server/protocol'],
  'src/server/database': ['src/common', 'src/server/protocol'],
  'src/history': [
    'src/common',
    'src/server/protocol',
    'src/server/database',
    'src/server/storage',
    'src/server/backup',
  ],
  'src/server/pipeline': [
    'src/common',
    'src/history',
    'src/server/protocol',
    'src/server/sasl',
    'src/server/zab',
    'src/server/database',
  ],
  'src/server/storage': ['src/common', 'src/server/protocol'],
  'src/server/backup': ['src/common', 'src/server/protocol', 'src/server/database', 'src/server/storage/formats'],
  'src/server/config': ['src/common', 'src/server/zab'],
  'src/kerberos': ['src/common', 'src/server/sasl'],
  'src/server/net': ['src/common', 'src/history', 'src/kerberos', 'src/server'],
  'src/server/image': ['src/common', 'src/client', 'src/take-over', 'src/server'],
  'src/simulation': [
    'src/common',
    'src/history',
    'src/server/backup',
    'src/server/config',
    'src/server/protocol',
    'src/server/zab',
    'src/server/database',
    'src/server/pipeline',
    'src/server/storage',
  ],
  'src/client': ['src/common', 'src/kerberos', 'src/take-over', 'src/server/protocol', 'src/server/sasl'],
  'src/operator/resources': ['src/api', 'src/common', 'src/take-over'],
  'src/operator/plan': ['src/api', 'src/common', 'src/take-over', 'src/operator/resources'],
  'src/operator/kube': ['src/api', 'src/common'],
  'src/operator/pki': ['src/api', 'src/common', 'src/operator/resources'],
  'src/operator/controllers': [
    'src/api',
    'src/common',
    'src/take-over',
    'src/client',
    'src/kerberos',
    'src/operator',
    'src/server/net/tls',
  ],
  'src/local': ['src/common', 'src/client', 'src/cli', 'src/server'],
  'src/tools': ['src'],
  'src/kubectl-zab': ['src/api', 'src/common', 'src/client', 'src/cli', 'src/console', 'src/operator/resources'],
  'src/console': ['src/common', 'src/client', 'src/cli', 'src/history', 'src/server/protocol'],
  'src/backup': [
    'src/common',
    'src/client',
    'src/history',
    'src/server/protocol',
    'src/server/database',
    'src/server/backup',
    'src/server/storage',
  ],
  'src/cli': [
    'src/api',
    'src/common',
    'src/take-over',
    'src/client',
    'src/backup',
    'src/console',
    'src/history',
    'src/server/protocol',
    'src/server/backup',
    'src/server/storage',
  ],
};
// Folders whose subfolders may only import some of each other: subfolder -> others that it may import, besides the files in `shared`.
const subfolders = {
  'src/cli': {
    shared: [],
    allowed: {
      'command-line': [],
      commands: ['command-line'],
      assess: ['command-line', 'commands'],
    },
  },
  'src/server/pipeline': {
    shared: ['types.ts', 'client-connection.ts', 'member-(config|observer|status).ts', 'step.ts'],
    allowed: {
      auth: [],
      sessions: [],
      clients: ['auth', 'sessions'],
      reads: ['auth', 'clients', 'sessions'],
      prepare: ['auth', 'sessions'],
      services: ['auth', 'clients', 'prepare', 'sessions'],
      snapshots: [],
    },
  },
  // The parts of the plan: data flows through them in one direction.
  'src/operator/plan': {
    shared: ['model.ts'],
    allowed: {
      shared: [],
      restrictions: [],
      tls: ['shared'],
      state: ['shared', 'restrictions', 'tls'],
      duties: ['shared', 'state', 'tls'],
      status: ['shared', 'state', 'duties'],
      steps: ['shared', 'state', 'duties'],
      backup: ['shared', 'restrictions'],
    },
  },
};
const pure = [
  'src/api',
  'src/common',
  'src/take-over',
  'src/history',
  'src/server/protocol',
  'src/server/sasl',
  'src/server/zab',
  'src/server/database',
  'src/server/pipeline',
  'src/server/config',
  'src/server/backup',
  'src/server/storage',
  'src/operator/resources',
  'src/operator/plan',
];
// Real files and threads. The rest of the storage also runs in the simulator.
const storageOfNode = '^src/server/storage/node/';
// The packages that pure folders may import, and where: each only computes a result from its arguments.
const purePackages = {
  zod: 'src/api',
  // SHA-1, which ZooKeeper's digest authentication prescribes.
  '@noble/hashes': 'src/common',
  // Reads snapshots that Apache ZooKeeper compressed with Snappy.
  snappyjs: 'src/server/storage/formats',
};
// Tests, and what only tests and the simulator use: they may import what their folder may not, and the programs may not import them.
const testing = '(\\.test\\.ts$|/testing(/|\\.ts$)|/fake-[^/]+\\.ts$)';

module.exports = {
  forbidden: [
    { name: 'no-cycles', severity: 'error', from: {}, to: { circular: true } },
    {
      name: 'programs-without-tests',
      severity: 'error',
      from: { pathNot: [testing, '^src/(simulation|tools)/', '^e2e/'] },
      to: { path: testing },
    },
    {
      name: 'programs-without-tools',
      severity: 'error',
      from: { path: '^src/', pathNot: [testing, '^src/tools/'] },
      to: { path: '^src/tools/' },
    },
    ...Object.entries(layers).map(([folder, allowed]) => ({
      name: `layer:${folder}`,
      severity: 'error',
      from: { path: `^${folder}/`, pathNot: testing },
      to: { path: '^(src|e2e)/', pathNot: [`^${folder}/`, ...allowed.map((a) => `^${a}/`)] },
    })),
    ...Object.entries(subfolders).flatMap(([folder, { shared, allowed }]) =>
      Object.entries(allowed).map(([subfolder, others]) => ({
        name: `subfolder:${folder}/${subfolder}`,
        severity: 'error',
        from: { path: `^${folder}/${subfolder}/`, pathNot: testing },
        to: {
          path: `^${folder}/`,
          pathNot: [
            ...shared.map((file) => `^${folder}/${file}$`),
            ...[subfolder, ...others].map((a) => `^${folder}/${a}/`),
          ],
        },
      })),
    ),
    {
      name: 'pure-folders-stay-pure',
      comment:
        'No Node module and no package (except purePackages) in the pure folders: the simulator controls every effect.',
      severity: 'error',
      from: { path: pure.map((p) => `^${p}/`), pathNot: [testing, storageOfNode] },
      to: {
        dependencyTypes: ['core', 'npm', 'npm-dev'],
        pathNot: Object.keys(purePackages).map((name) => `node_modules/${name}/`),
      },
    },
    ...Object.entries(purePackages).map(([name, folder]) => ({
      name: `package:${name}`,
      severity: 'error',
      from: { path: pure.map((p) => `^${p}/`), pathNot: [testing, `^${folder}/`] },
      to: { path: `node_modules/${name}/` },
    })),
    {
      name: 'suites-that-run-together',
      comment: 'What all suites share is only touched by those that run alone, as the long ones do too.',
      severity: 'error',
      from: {
        path: '^e2e/',
        pathNot: ['^e2e/suites/[^/]+\\.(alone|long)\\.test\\.ts$', '^e2e/suites/support/alone/', '^e2e/release/'],
      },
      to: { path: '^e2e/suites/support/alone/' },
    },
    {
      name: 'suites-that-measure',
      comment: 'What goes into the table of timings is measured while nothing else runs.',
      severity: 'error',
      from: { path: '^e2e/suites/', pathNot: '\\.(timed|long)\\.test\\.ts$' },
      to: { path: '^e2e/suites/support/timings\\.ts$' },
    },
  ],
  options: {
    doNotFollow: { path: 'node_modules' },
    parser: 'swc',
    tsPreCompilationDeps: true,
    enhancedResolveOptions: {
      extensions: ['.ts', '.js'],
      exportsFields: ['exports'],
      conditionNames: ['import', 'node'],
    },
  },
};
