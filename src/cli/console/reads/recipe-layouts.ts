import { childPath, parentOf } from '../../../state/replay/tree.ts';
import type { Participant, Recipe, RecipeKind } from '../api.ts';

// Recognizes recipes by the paths of ephemeral znodes. ZooKeeper does not know what a znode means, so each result is an inference.

interface Ephemeral {
  readonly path: string;
  readonly name: string;
  readonly session: string;
}

export interface Contender extends Ephemeral, Pick<Participant, 'isActive' | 'mode'> {
  /** Its znode was created when it became active. In a queue, the znode is older than that. */
  readonly isActiveSinceCreation?: boolean;
}

export interface InferredRecipe extends Pick<Recipe, 'kind' | 'path' | 'layout'> {
  readonly contenders: readonly Contender[];
}

/** Queues of sequential znodes, by the end of a name before its number. The first match counts. */
const QUEUES: readonly (readonly [name: RegExp, layout: string, kind?: RecipeKind])[] = [
  [/__(READ|WRIT)__$/, 'Curator read-write lock', 'lock'],
  [/__rlock__$/, 'kazoo read-write lock', 'lock'],
  // kazoo's Election and Curator's LeaderSelector are locks inside. Only their path can tell.
  [/__lock__$/, 'kazoo'],
  [/(^|-)latch-$/, 'Curator LeaderLatch', 'election'],
  [/(^|-)lock-$/, 'Curator'],
  [/^-?\d+-.+-n_$/, 'Solr', 'election'],
];
const READER = /(__READ__|__rlock__)$/;
/** The counter is a signed integer of 32 bits, padded to ten characters. */
const SEQUENCE = /(\d{10}|(?<=[-_])-\d{9,10})$/;
const ELECTION_PATH = /(?<!s)elect|leader|master/i;

/** Groups, by the whole path of a member. */
const GROUPS: readonly (readonly [path: RegExp, layout: string])[] = [
  [/\/brokers\/ids\/\d+$/, 'Kafka brokers'],
  [/\/live_nodes\/[^/]+$/, 'Solr live nodes'],
  [/\/rs\/[^/]+,\d+,\d+$/, 'HBase region servers'],
  [/\/[\da-f]{32}(__party__|-[^/]+)$/, 'kazoo Party'],
  [/\/[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/, 'Curator service discovery'],
];

/** Solr's leaders publish themselves here too, which repeats their election. */
const SOLR_LEADER = /\/(overseer_elect|collections\/[^/]+\/leaders\/[^/]+)\/leader$/;
const KAZOO_INNER_LOCK = '-__lock__';
const KIND_ORDER: readonly RecipeKind[] = ['lock', 'election', 'service'];

type Siblings = Map<string, Ephemeral[]>;

/** @param owned The paths of the ephemeral znodes of each session. */
export function inferRecipes(owned: ReadonlyMap<string, readonly string[]>): InferredRecipe[] {
  const all = [...owned].flatMap(([session, paths]) =>
    paths.map((path) => ({ path, session, name: path.slice(path.lastIndexOf('/') + 1) })),
  );
  const others = all.filter(({ path }) => !SOLR_LEADER.test(path));
  const byParent = Map.groupBy(others, ({ path }) => parentOf(path));
  const singles = others.flatMap((znode) => singleLeader(znode, byParent) ?? []);
  const taken = new Set(
    singles.flatMap(({ path, contenders }) => [path, ...contenders.filter(isBackupMaster).map((each) => each.path)]),
  );
  const semaphores = [...byParent.keys()].flatMap((parent) => semaphore(parent, byParent) ?? []);
  const ofSemaphores = new Set(semaphores.flatMap(({ path }) => [path, innerLockOf(path, byParent)]));
  const groups = [...byParent].flatMap(([parent, siblings]) => {
    const rest = siblings.filter(({ path }) => !taken.has(path));
    return rest.length === 0 || ofSemaphores.has(parent) ? [] : (queue(parent, rest) ?? group(parent, rest));
  });
  const rank = ({ kind }: InferredRecipe): number => KIND_ORDER.indexOf(kind);
  return [...singles, ...semaphores, ...groups].sort((a, b) => rank(a) - rank(b) || (a.path < b.path ? -1 : 1));
}

function isBackupMaster({ path }: Ephemeral): boolean {
  return parentOf(path).endsWith('/backup-masters');
}

/** Elections that the creator of one znode wins. */
function singleLeader(znode: Ephemeral, byParent: Siblings): InferredRecipe | undefined {
  const { path, name, session } = znode;
  if (!['controller', 'master', 'leader'].includes(name)) return undefined;
  const beside = (relative: string): Ephemeral[] | undefined => byParent.get(childPath(parentOf(path), relative));
  const election = (layout: string, leader: Ephemeral, candidates: readonly Ephemeral[] = []): InferredRecipe => {
    const waiting = byName(candidates.filter((each) => each !== leader));
    const contenders = [leader, ...waiting].map((each) =>
      Object.assign({ isActive: each === leader, isActiveSinceCreation: each === znode }, each),
    );
    return { kind: 'election', path, layout, contenders };
  };
  const brokers = name === 'controller' ? beside('brokers/ids') : undefined;
  if (brokers) return election('Kafka controller', brokers.find((each) => each.session === session) ?? znode, brokers);
  const isHBase = name === 'master' && (beside('rs') ?? beside('backup-masters')) !== undefined;
  return isHBase ? election('HBase master', znode, beside('backup-masters')) : election('Single znode', znode);
}

/** The clients that want a lease queue up at this lock. Its holder is the next to get one, so it waits like the others. */
function innerLockOf(leases: string, byParent: Siblings): string {
  const isCurator = leases.endsWith('/leases') && /lease--?\d+$/.test(byParent.get(leases)?.[0]?.name ?? '');
  return isCurator ? childPath(parentOf(leases), 'locks') : leases + KAZOO_INNER_LOCK;
}

function semaphore(parent: string, byParent: Siblings): InferredRecipe | undefined {
  const path = parent.endsWith(KAZOO_INNER_LOCK) ? parent.slice(0, -KAZOO_INNER_LOCK.length) : parent;
  if (path !== parent && byParent.has(path)) return undefined;
  const leases = byParent.get(path) ?? [];
  const queued = bySequence(byParent.get(innerLockOf(path, byParent)) ?? []);
  const waiting = queued.map((each) => Object.assign({ isActive: false }, each));
  if (leases.every(({ name }) => /^[\da-f]{32}$/.test(name))) {
    return { kind: 'lock', path, layout: 'kazoo Semaphore', contenders: [...allActive(leases), ...waiting] };
  }
  if (!path.endsWith('/leases') || !leases.every(({ name }) => /lease--?\d+$/.test(name))) return undefined;
  // Curator creates a lease before it waits for room, and holds the inner lock meanwhile.
  const held = bySequence(leases).filter(
    (each, index) => index < leases.length - 1 || each.session !== queued[0]?.session,
  );
  const holders = held.map((each) => Object.assign({ isActive: true }, each));
  return { kind: 'lock', path, layout: 'Curator semaphore', contenders: [...holders, ...waiting] };
}

function queue(path: string, siblings: readonly Ephemeral[]): InferredRecipe | undefined {
  const sorted = bySequence(siblings.filter(({ name }) => SEQUENCE.test(name)));
  const prefixes = sorted.map(({ name }) => name.replace(SEQUENCE, ''));
  const known = QUEUES.find(([pattern]) => prefixes.some((prefix) => pattern.test(prefix)));
  const isElection = ELECTION_PATH.test(path);
  if (known === undefined && (sorted.length < siblings.length || !(isElection || /(?<![bc])lock/i.test(path))))
    return undefined;
  const [, layout = 'Sequential znodes', kind = isElection ? 'election' : 'lock'] = known ?? [];
  const isReader = prefixes.map((prefix) => READER.test(prefix));
  const firstWriter = isReader.includes(false) ? isReader.indexOf(false) : sorted.length;
  const hasModes = layout.endsWith('read-write lock');
  const contenders = sorted.map((each, index): Contender => {
    const mode = isReader[index] === true ? 'read' : 'write';
    return Object.assign(
      { isActive: index === 0 || index < firstWriter, mode: hasModes ? mode : undefined } as const,
      each,
    );
  });
  return { kind, path, layout, contenders };
}

function group(path: string, siblings: readonly Ephemeral[]): InferredRecipe {
  const [, layout = 'Ephemeral znodes'] =
    GROUPS.find(([pattern]) => siblings.every((each) => pattern.test(each.path))) ?? [];
  return { kind: 'service', path, layout, contenders: allActive(siblings) };
}

function allActive(siblings: readonly Ephemeral[]): Contender[] {
  return byName(siblings).map((each) => Object.assign({ isActive: true, isActiveSinceCreation: true }, each));
}

function byName(znodes: readonly Ephemeral[]): Ephemeral[] {
  return znodes.toSorted((a, b) => a.name.length - b.name.length || (a.name < b.name ? -1 : 1));
}

/** Names begin with a random id, so only the number gives the order. */
function bySequence(znodes: readonly Ephemeral[]): Ephemeral[] {
  const numbered = znodes.map((znode) => [Number(SEQUENCE.exec(znode.name)?.[0]) >>> 0, znode] as const);
  return numbered.sort(([a], [b]) => a - b).map(([, znode]) => znode);
}

/** What a participant calls itself: an address or identifier in its data, or else its name without the random parts. */
export function labelOf(name: string, data: Buffer): string {
  const text = data.toString();
  const fromData =
    addressInJson(text) ?? hbaseServer(data) ?? (/^[^\p{Cc}\ufffd{]{1,80}$/u.test(text) ? text : undefined);
  if (fromData !== undefined) return /^\d+$/.test(name) ? `${name} · ${fromData}` : fromData;
  return name.replace(/^-?\d+-(.+)-n_\d+$/, '$1').replace(/^(_c_[\da-f-]{32,36}-|[\da-f]{32}-?)(?=.)/, '');
}

/** Curator's ServiceInstance has `address` and `port`. A Kafka broker has `endpoints`, or `host` and `port`. */
function addressInJson(text: string): string | undefined {
  try {
    const { address, host = address, port, endpoints } = JSON.parse(text) as Record<string, unknown>;
    if (typeof host === 'string') return typeof port === 'number' ? `${host}:${port}` : host;
    return Array.isArray(endpoints) && typeof endpoints[0] === 'string' ? endpoints[0] : undefined;
  } catch {
    return undefined;
  }
}

/** After `PBUF`, HBase's message Master begins with a ServerName, whose first field is the host. */
function hbaseServer(data: Buffer): string | undefined {
  const start = data.indexOf('PBUF\n');
  if (start === -1 || data[start + 6] !== 0x0a) return undefined;
  return data.toString('utf8', start + 8, start + 8 + (data[start + 7] ?? 0));
}
