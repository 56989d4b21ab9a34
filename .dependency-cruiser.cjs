// The rules for imports. docs/explain/architecture.md has the map of the folders.

// A folder of src may import only the folders in earlier rows. Folders in one row do not import each other.
const order = [
  ['common', 'api'],
  ['protocol'],
  ['security'],
  ['state'],
  ['client'],
  ['history'],
  ['server', 'operator'],
  ['cli'],
  ['simulation'],
  ['tools'],
];
// Folders that need less than the order allows: folder -> all that it may import from src.
const narrower = {
  'security/sasl': ['common'],
  'security/kerberos': ['common', 'security/sasl'],
  'client/take-over': [],
  client: ['common', 'protocol', 'security'],
  'server/runtime': ['common'],
  'server/zab': ['common', 'protocol'],
  'server/config': ['common', 'server/zab'],
  'server/pipeline': ['common', 'protocol', 'security/sasl', 'state/database', 'state/replay', 'server/zab'],
  'server/net': ['common', 'protocol', 'security', 'state', 'server'],
  'operator/resources': ['api', 'common', 'client/take-over'],
  'operator/plan': ['api', 'common', 'client/take-over', 'operator/resources'],
  'operator/kube': ['api', 'common'],
  'operator/pki': ['api', 'common', 'security/certificates', 'operator/resources'],
  operator: ['api', 'common', 'security', 'client'],
  'cli/console': ['common', 'protocol', 'state/replay', 'client', 'history/timeline', 'cli/command-line'],
  'cli/zabctl': ['api', 'common', 'protocol', 'state', 'client', 'history', 'server/runtime', 'cli'],
  'cli/kubectl-zab': ['api', 'common', 'client', 'operator/resources', 'cli'],
  simulation: ['common', 'protocol', 'security', 'state', 'history', 'server/config', 'server/zab', 'server/pipeline'],
};
// Folders whose subfolders may only import some of each other: subfolder -> others that it may import, besides the files in `shared`.
const subfolders = {
  'src/state': {
    shared: [],
    allowed: {
      database: [],
      storage: [],
      snapshots: ['database', 'storage/formats'],
      replay: ['database', 'storage'],
    },
  },
  'src/history': {
    shared: [],
    allowed: {
      timeline: [],
      changes: [],
      tenants: ['changes'],
      archive: ['timeline'],
      streams: [],
      stores: ['archive', 'streams'],
      sources: ['timeline', 'archive', 'streams', 'stores'],
      backup: ['timeline', 'streams', 'stores', 'sources'],
      restore: ['timeline', 'tenants', 'streams', 'sources'],
      archiver: ['timeline', 'archive', 'streams', 'stores', 'sources', 'backup'],
      'look-back': ['timeline', 'changes', 'sources', 'archiver'],
    },
  },
  'src/cli': {
    shared: [],
    allowed: {
      'command-line': [],
      console: ['command-line'],
      zabctl: ['command-line', 'console'],
      'kubectl-zab': ['command-line', 'console', 'zabctl'],
      local: ['command-line'],
    },
  },
  'src/cli/zabctl': {
    shared: [],
    allowed: { commands: [], assess: ['commands'] },
  },
  'src/server/pipeline': {
    shared: [
      'types.ts',
      'client-connection.ts',
      'member-(config|observer|status).ts',
      '(namespaces|throttle-config).ts',
      'request-types.ts',
      'step.ts',
    ],
    allowed: {
      auth: [],
      sessions: [],
      connections: ['sessions'],
      scheduler: ['connections', 'sessions'],
      logins: ['auth', 'connections', 'sessions'],
      clients: ['auth', 'connections', 'logins', 'scheduler', 'sessions'],
      reads: ['auth', 'clients', 'connections', 'logins', 'sessions'],
      prepare: ['auth', 'sessions'],
      services: ['auth', 'clients', 'connections', 'logins', 'prepare', 'sessions'],
      snapshots: [],
      'tree-check': [],
    },
  },
  // The parts of the plan: data flows through them in one direction.
  'src/operator/plan': {
    shared: ['model/.+'],
    allowed: {
      model: [],
      shared: [],
      restrictions: [],
      tls: ['shared'],
      state: ['shared', 'restrictions', 'tls'],
      gate: ['shared', 'state'],
      duties: ['shared', 'state', 'tls', 'gate'],
      status: ['shared', 'state', 'duties'],
      steps: ['shared', 'state', 'duties'],
      backup: ['shared', 'restrictions'],
      tenant: ['shared', 'state'],
    },
  },
};
const pure = require('./tsconfig.pure.json').include;
// Real files and threads. The rest of the storage also runs in the simulator.
const storageOfNode = '^src/state/storage/node/';
// The packages that pure folders may import, and where: each only computes a result from its arguments.
const purePackages = {
  zod: 'src/api',
  // SHA-1, which ZooKeeper's digest authentication prescribes.
  '@noble/hashes': 'src/common',
  // Reads snapshots that Apache ZooKeeper compressed with Snappy.
  snappyjs: 'src/state/storage/formats',
};
// Tests, and what only tests and the simulator use: they may import what their folder may not, and the programs may not import them.
const testing = '(\\.test\\.ts$|/testing(/|\\.ts$)|/fake-[^/]+\\.ts$)';

const importsOnly = (name, folder, allowed) => ({
  name,
  severity: 'error',
  from: { path: `^src/${folder}/`, pathNot: testing },
  to: { path: '^(src|e2e)/', pathNot: [folder, ...allowed].map((each) => `^src/${each}/`) },
});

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
    {
      name: 'folders-have-a-place-in-the-order',
      severity: 'error',
      from: { path: '^src/[^/]+/', pathNot: `^src/(${order.flat().join('|')})/` },
      to: {},
    },
    ...order.flatMap((row, index) =>
      row.map((folder) => importsOnly(`order:${folder}`, folder, order.slice(0, index).flat())),
    ),
    ...Object.entries(narrower).map(([folder, allowed]) => importsOnly(`narrower:${folder}`, folder, allowed)),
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
    {
      name: 'pure-folders-import-pure-folders',
      severity: 'error',
      from: { path: pure.map((p) => `^${p}/`), pathNot: [testing, storageOfNode] },
      to: { path: [`^src/(?!(${pure.map((p) => p.slice('src/'.length)).join('|')})/)`, storageOfNode] },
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
