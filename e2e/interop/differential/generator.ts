import type { KeeperOp, MultiPart, Operation } from '../raw/operations.ts';
import { Permission, worldAll, type Acl } from '../raw/records.ts';
import { Random } from './random.ts';
import { literalPath, type Step } from './steps.ts';

export interface GeneratorOptions {
  readonly seed: number;
  readonly steps: number;
  readonly sessions: number;
}

/** Few paths, so that operations interact: creates find existing znodes, watches fire, and versions are stale. */
const paths = ['/a', '/b', '/c', '/a/x', '/a/y', '/b/x', '/a/x/p', '/a/x/q', '/b/x/p', '/'];
const sequentialPrefixes = ['/a/s-', '/b/s-', '/s-', '/a/', '/a/x/s-'];
const unusualPaths = [
  '',
  'a',
  '/a/',
  '/a//x',
  '/a/./x',
  '/a/../b',
  '/\u0000',
  '/a/\u0001',
  '/é',
  '/\uf8ff', // invalid, like surrogates, which Java cannot encode in its replies
  literalPath,
  `${literalPath}/`,
  `${literalPath}relative`,
  `${literalPath}/zookeeper`,
  `${literalPath}/zookeeper/quota`,
  `${literalPath}/zookeeper/none`,
];

const digestOfUserOne = 'one:8oFuZ5Y08T5rDoaqgzdHQeRUJEM='; // no session uses the password of this digest
const acls: readonly (readonly Acl[] | null)[] = [
  worldAll,
  worldAll,
  worldAll,
  [{ perms: Permission.read, scheme: 'world', id: 'anyone' }],
  [{ perms: Permission.read | Permission.write | Permission.create, scheme: 'world', id: 'anyone' }],
  [{ perms: Permission.delete | Permission.admin | Permission.create, scheme: 'world', id: 'anyone' }],
  [{ perms: Permission.all, scheme: 'auth', id: '' }],
  [
    { perms: Permission.all, scheme: 'auth', id: '' },
    { perms: Permission.read, scheme: 'world', id: 'anyone' },
  ],
  [{ perms: Permission.all, scheme: 'digest', id: digestOfUserOne }],
  [{ perms: Permission.all, scheme: 'ip', id: '127.0.0.1' }],
  [{ perms: Permission.all, scheme: 'ip', id: '127.0.0.0/8' }],
  [
    { perms: Permission.read, scheme: 'ip', id: '10.1.0.0/16' },
    { perms: Permission.all, scheme: 'world', id: 'anyone' },
    { perms: Permission.all, scheme: 'world', id: 'anyone' },
  ],
  [{ perms: Permission.all, scheme: 'ip', id: '10.1.0.0/16' }],
];
const invalidAcls: readonly (readonly Acl[] | null)[] = [
  null,
  [],
  [{ perms: Permission.all, scheme: 'nonsense', id: 'x' }],
  [{ perms: Permission.all, scheme: 'world', id: 'someone' }],
  [{ perms: Permission.all, scheme: 'digest', id: 'no-colon' }],
  [{ perms: Permission.all, scheme: 'ip', id: '300.1.2.3' }],
  [{ perms: Permission.all, scheme: 'ip', id: '127.0.0.1/40' }],
];

const ttlsMs = [1000n, 1000n, 1000n, 2n ** 40n - 1n, 2n ** 40n, 0n, -1n];

const partKinds = {
  create: 6,
  create2: 2,
  createContainer: 1,
  createTTL: 1,
  delete: 4,
  setData: 6,
  check: 4,
} as const;
const operationKinds = {
  create: 10,
  create2: 5,
  createContainer: 2,
  createTTL: 1,
  delete: 6,
  exists: 6,
  getData: 6,
  setData: 8,
  getACL: 2,
  setACL: 2,
  getChildren: 4,
  getChildren2: 4,
  sync: 1,
  ping: 1,
  multi: 6,
  auth: 1,
  addWatch: 2,
  checkWatches: 3,
  removeWatches: 3,
  multiRead: 2,
  getEphemerals: 1,
  getAllChildrenNumber: 1,
  whoAmI: 1,
} as const;

// In a burst, the results of these two operations depend on timing in Apache ZooKeeper: it processes auth before earlier requests, and may
// check a request after setACL against the old ACL.
const { auth: _auth, setACL: _setACL, ...burstKinds } = operationKinds;

/** Generates the random steps of a seed. */
export class Generator {
  readonly #random: Random;
  readonly #options: GeneratorOptions;

  constructor(options: GeneratorOptions) {
    this.#options = options;
    this.#random = new Random(options.seed);
  }

  steps(): Step[] {
    return Array.from({ length: this.#options.steps }, () => this.#step());
  }

  #step(): Step {
    const random = this.#random;
    const session = random.below(this.#options.sessions);
    switch (random.weighted({ single: 80, burst: 12, reconnect: 4, closeSession: 2, fatal: 1 })) {
      case 'single':
        return { kind: 'requests', session, operations: [this.#operation(operationKinds)] };
      case 'burst':
        return {
          kind: 'requests',
          session,
          operations: Array.from({ length: 2 + random.below(6) }, () => this.#operation(burstKinds)),
        };
      case 'reconnect':
        return {
          kind: 'reconnect',
          session,
          zxidsBehind: random.pick([0, 0, 1, 3, 10]),
          watches: { data: this.#somePaths(), exist: this.#somePaths(), child: this.#somePaths() },
        };
      case 'closeSession':
        return { kind: 'closeSession', session };
      case 'fatal':
        return { kind: 'fatal', session, operation: this.#fatalOperation() };
    }
  }

  /** An operation after which the server closes the connection. */
  #fatalOperation(): Operation {
    return this.#random.pick<Operation>([
      { op: 'auth', scheme: 'nonsense', auth: Buffer.from('x') },
      { op: 'check', path: '/a', version: -1 },
    ]);
  }

  #operation(kinds: Readonly<Partial<Record<Exclude<Operation['op'], KeeperOp>, number>>>): Operation {
    const random = this.#random;
    const op = random.weighted(kinds);
    switch (op) {
      case 'create':
      case 'create2':
      case 'createContainer':
      case 'createTTL':
      case 'delete':
      case 'setData':
      case 'check':
        return this.#part(op);
      case 'exists':
      case 'getData':
      case 'getChildren':
      case 'getChildren2':
        return { op, path: this.#path(), watch: random.chance(0.5) };
      case 'getACL':
      case 'sync':
      case 'getEphemerals':
        return { op, path: this.#path() };
      case 'getAllChildrenNumber': {
        // For the empty path, Apache ZooKeeper counts the root as its own descendant.
        const path = this.#path();
        return { op, path: path === literalPath ? `${literalPath}/` : path };
      }
      case 'setACL':
        // Only znodes below the root of this run, because an ACL on another znode could break later runs.
        return { op, path: this.#random.pick(paths), acl: this.#acl(), version: this.#version() };
      case 'multi':
        return {
          op,
          parts: Array.from({ length: random.below(5) }, () => comparable(this.#part(random.weighted(partKinds)))),
        };
      case 'multiRead':
        return {
          op,
          parts: Array.from({ length: random.below(4) }, () => ({
            op: random.pick(['getData', 'getChildren'] as const),
            path: this.#path(),
            watch: false,
          })),
        };
      case 'checkWatches':
      case 'removeWatches':
        return { op, path: this.#path(), mode: random.below(6) };
      case 'auth':
        return { op, scheme: random.pick(['digest', 'digest', 'digest', 'ip']), auth: this.#credentials() };
      case 'addWatch':
        return { op, path: this.#path(), mode: random.pick([0, 0, 1, 1, 2]) };
      case 'ping':
      case 'whoAmI':
        return { op };
      case 'sasl':
      case 'setWatches':
      case 'closeSession':
      case 'reconfig':
        throw new Error(`${op} is tested by another kind of step or another suite`);
    }
  }

  #part(op: Exclude<MultiPart['op'], KeeperOp>): MultiPart {
    switch (op) {
      case 'create':
      case 'create2':
        return { op, ...this.#creation(this.#createFlags()) };
      case 'createContainer': {
        const flags = this.#random.chance(0.8) ? 4 : this.#createFlags();
        // With an ephemeral flag, Apache ZooKeeper rejects children of the container, but only until it has committed the container.
        return { op, ...this.#creation(flags === 1 || flags === 3 ? flags - 1 : flags) };
      }
      case 'createTTL':
        // Zabkeeper rejects other flags. Apache ZooKeeper ignores the TTL then, or exits.
        return { op, ...this.#creation(this.#random.pick([5, 6])), ttlMs: this.#random.pick(ttlsMs) };
      case 'delete':
      case 'check':
        return { op, path: this.#path(), version: this.#version() };
      case 'setData':
        return { op, path: this.#path(), data: this.#data(), version: this.#version() };
    }
  }

  #creation(flags: number): { path: string; data: Uint8Array | null; acl: readonly Acl[] | null; flags: number } {
    const sequential = flags === 2 || flags === 3 || flags === 6;
    const path = sequential && this.#random.chance(0.8) ? this.#random.pick(sequentialPrefixes) : this.#path();
    return { path, data: this.#data(), acl: this.#acl(), flags };
  }

  #createFlags(): number {
    const random = this.#random;
    if (random.chance(0.03)) return random.pick([5, 6, 7, -1, 99]);
    return Number(random.weighted({ 0: 8, 1: 4, 2: 3, 3: 3, 4: 1 }));
  }

  #path(): string {
    const random = this.#random;
    if (random.chance(0.03)) return random.pick(unusualPaths);
    if (random.chance(0.08)) return `${random.pick(sequentialPrefixes)}${String(random.below(4)).padStart(10, '0')}`;
    return random.pick(paths);
  }

  #somePaths(): string[] {
    return paths.filter(() => this.#random.chance(0.3));
  }

  #version(): number {
    return this.#random.pick([-1, -1, -1, 0, 0, 1, 2, -2]);
  }

  #acl(): readonly Acl[] | null {
    return this.#random.chance(0.04) ? this.#random.pick(invalidAcls) : this.#random.pick(acls);
  }

  #credentials(): Buffer {
    return Buffer.from(this.#random.pick(['two:secret', 'three:secret', 'no-colon', '']));
  }

  #data(): Buffer | null {
    const random = this.#random;
    if (random.chance(0.05)) return null;
    if (random.chance(0.05)) return Buffer.alloc(5000, 'x');
    return Buffer.from(random.pick(['', 'one', 'two', 'é', '\u0000\u00ff']));
  }
}

/** Avoids the parts of a multi that zabkeeper treats differently on purpose. */
function comparable(part: MultiPart): MultiPart {
  if (!('acl' in part)) return part;
  // With a null ACL, Apache ZooKeeper 3.9 proposes the same zxid twice, and its followers exit.
  const acl = part.acl ?? [];
  // It answers the `create` of a container as a `create2`, which go-zookeeper cannot read.
  return part.op === 'create' && part.flags === 4 ? { ...part, acl, op: 'create2' } : { ...part, acl };
}
