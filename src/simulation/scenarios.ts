import type { FaultSchedule } from './faults/nemesis.ts';
import { CUT_LINKS, SHARED_TROUBLE, SICK_DISKS, SLOW_MEMBERS, type LastingFault } from './lasting/lasting-faults.ts';
import { SHORT_FAULTS } from './lasting/short-faults.ts';

/**
 * The kind of a simulation run: which faults it has, and how its ensemble and its clients differ from one run to another. Every
 * run picks one element of each list, so a value that is listed twice is twice as frequent.
 */
export interface Scenario extends FaultSchedule {
  readonly name: string;
  readonly voters: readonly number[];
  readonly observers: readonly number[];
  /** Servers outside the initial configuration. */
  readonly spares: readonly number[];
  /** How likely it is that an administrator changes the configuration during the run. */
  readonly reconfigurationProbability: number;
  /** Whether quorums are hierarchical: voters are in groups and have weights. */
  readonly hasVoterGroups: boolean;
  readonly diskLatenciesMs: readonly number[];
  /** ZooKeeper's `db.autocreate`: whether a server with an empty disk may vote. */
  readonly dbAutocreate: readonly boolean[];
  /** After this many zxids the leader starts a new epoch. */
  readonly zxidsPerEpoch: readonly number[];
  /** Whether the ensemble starts from a backup. */
  readonly startsFromBackup: readonly boolean[];
  /** The session timeouts of the clients. Many faults last longer than a short one. */
  readonly sessionTimeoutsMs: readonly number[];
  /** How likely a client operation is to close the session. */
  readonly closeSessionProbability: number;
  /** How likely an operation of a writing client is to change a container or TTL znode. */
  readonly expiringNodeProbability: number;
  /** Whether sessions are known only to the server that opened them, until they create an ephemeral znode. */
  readonly hasLocalSessions: boolean;
  /** Whether observers replicate from followers. */
  readonly hasObserverMasters: boolean;
  /** How likely a server detects sick members. The others stand for Apache ZooKeeper and for earlier releases. */
  readonly healthRulesProbability: number;
  /** Whether the ensemble is restored and recovered during the run. Such a run has its own phases and checks; see `timelines/`. */
  readonly hasTimelines: boolean;
  /** How likely the parent of a sequential znode is the one with a quota. */
  readonly quotaProbability: number;
  /** Whether a subscriber and archivers follow the stream of committed transactions. */
  readonly hasArchive: boolean;
  /** Tenants, whose clients log in and use the requests that the other clients leave out. */
  readonly tenants: readonly number[];
  /** Whether each tenant once writes and deletes more than a MiB. */
  readonly hasLargeValues: boolean;
  /** If set, a run has one of these faults and no other, with the default timeouts; see `lasting/`. */
  readonly lastingFaults?: readonly LastingFault[];
}

const MIXED: Scenario = {
  name: 'mixed faults',
  faults: {
    crash: 10,
    'crashes during election': 6,
    'stale leader': 4,
    shutdown: 2,
    'leadership transfer': 2,
    'rolling restart': 1,
    'power failure': 3,
    'crash during write': 10,
    'crashes during catch-up': 4,
    'broken snapshot': 3,
    'disk failure': 6,
    'slow disk': 8,
    'stalled disk': 4,
    'crash loop': 2,
    pause: 8,
    'clock jump': 2,
    isolation: 10,
    'one-way partition': 6,
    partition: 4,
    'rotating majorities': 6,
    'lost disk': 3,
    'network conditions': 5,
    'slow link': 3,
    'client partition': 2,
    'client migration': 2,
    'client reconnect': 3,
    'half-open connection': 2,
    'flapping client': 2,
    'frozen client': 2,
    'slow reader': 2,
    'moved clients': 1,
    'clients move before an election': 3,
  },
  burstProbability: 0.4,
  voters: [3, 3, 3, 5, 5],
  observers: [0, 0, 1, 2],
  spares: [0, 1, 2, 3],
  reconfigurationProbability: 0.7,
  hasVoterGroups: false,
  diskLatenciesMs: [4, 40, 250],
  dbAutocreate: [true, false],
  zxidsPerEpoch: [100, 1_000_000],
  startsFromBackup: [false, false, true],
  sessionTimeoutsMs: [1_500, 8_000],
  closeSessionProbability: 0.003,
  expiringNodeProbability: 0.08,
  hasLocalSessions: false,
  hasObserverMasters: false,
  healthRulesProbability: 0.9,
  hasTimelines: false,
  quotaProbability: 0.1,
  hasArchive: false,
  tenants: [0, 0, 0, 1],
  hasLargeValues: false,
};

/** Three voters that are never reconfigured. */
const SMALL: Scenario = { ...MIXED, voters: [3], observers: [0, 1], spares: [0], reconfigurationProbability: 0 };

const LASTING: Scenario = {
  ...SMALL,
  faults: {},
  voters: [3, 3, 5],
  observers: [1],
  diskLatenciesMs: [4],
  zxidsPerEpoch: [1_000_000],
  startsFromBackup: [false],
  sessionTimeoutsMs: [10_000],
  healthRulesProbability: 1,
};

/**
 * Half of all runs mix all faults. Each other scenario injects a few related faults often enough that its first runs detect the
 * mutants that name it; see `mutants/`.
 */
export const SCENARIOS: readonly [Scenario, ...Scenario[]] = [
  { ...MIXED, hasArchive: true },
  {
    ...SMALL,
    name: 'power failures',
    faults: { 'power failure': 4, crash: 2, 'slow disk': 2, 'crash during write': 2 },
    diskLatenciesMs: [250],
  },
  {
    ...SMALL,
    name: 'rotating majorities',
    faults: { 'rotating majorities': 1 },
    burstProbability: 0,
    voters: [3, 5],
  },
  {
    ...SMALL,
    name: 'crashes during elections',
    faults: { 'crashes during election': 3, 'crash during write': 1, 'rotating majorities': 1 },
    diskLatenciesMs: [40, 250],
  },
  {
    ...SMALL,
    name: 'stale leaders',
    faults: { 'stale leader': 3, isolation: 1 },
    // A leader that sends heartbeats answers no client without its lease, which hides most defects of a stale leader.
    healthRulesProbability: 0.4,
    burstProbability: 0,
    diskLatenciesMs: [4],
    sessionTimeoutsMs: [8_000],
  },
  {
    ...MIXED,
    name: 'frequent reconfigurations',
    faults: { partition: 2, crash: 2, isolation: 1, 'rotating majorities': 1, 'leadership transfer': 1 },
    spares: [1, 2, 3],
    reconfigurationProbability: 1,
  },
  {
    ...MIXED,
    name: 'hierarchical quorums',
    faults: { partition: 3, crash: 3, isolation: 2, 'leadership transfer': 1, 'stale leader': 1 },
    voters: [3, 5, 6],
    reconfigurationProbability: 0.6,
    hasVoterGroups: true,
    // This also disables lost disks, which a group with a single voter does not tolerate.
    dbAutocreate: [true],
  },
  {
    ...SMALL,
    name: 'lost disks',
    faults: { 'lost disk': 3, 'rotating majorities': 3, 'crash during write': 1 },
    spares: [0, 1],
    dbAutocreate: [false],
    startsFromBackup: [true, true, false],
  },
  {
    ...SMALL,
    name: 'flipped bits',
    faults: {
      'flipped bit': 6,
      'rotating majorities': 2,
      crash: 1,
      'crash during write': 1,
      'leadership transfer': 1,
      'slow link': 1,
    },
    voters: [3, 3, 5],
    // An outvoted server must not vote even so. This also disables lost disks: with a rebuild, they would be a second loss of data.
    dbAutocreate: [true],
  },
  {
    ...SMALL,
    name: 'archives',
    faults: {
      'stale leader': 2,
      'rotating majorities': 2,
      isolation: 2,
      'power failure': 1,
      'slow link': 1,
      'clock jump': 2,
    },
    hasArchive: true,
  },
  {
    ...SMALL,
    name: 'lagging servers',
    faults: { 'crashes during catch-up': 4, 'broken snapshot': 3, crash: 1, 'crash during write': 1 },
    burstProbability: 0.1,
    observers: [0, 1, 2],
    spares: [0, 1],
  },
  {
    ...MIXED,
    name: 'graceful shutdowns',
    faults: { shutdown: 4, 'leadership transfer': 4, 'rolling restart': 3, crash: 1, 'slow disk': 1, isolation: 1 },
    reconfigurationProbability: 0.3,
  },
  {
    ...MIXED,
    name: 'client churn',
    faults: {
      'client partition': 3,
      'client migration': 6,
      'half-open connection': 2,
      'frozen client': 2,
      'slow reader': 2,
      'moved clients': 1,
      'client reconnect': 3,
      'slow link': 2,
      'network conditions': 1,
      isolation: 1,
      'clock jump': 1,
      pause: 1,
    },
    reconfigurationProbability: 0.2,
    diskLatenciesMs: [4, 40],
    closeSessionProbability: 0.02,
  },
  {
    ...SMALL,
    name: 'container and TTL znodes',
    faults: { 'leadership transfer': 3, crash: 2, pause: 1, 'slow disk': 2, 'client reconnect': 3, 'slow link': 1 },
    diskLatenciesMs: [4, 40],
    expiringNodeProbability: 0.4,
  },
  {
    ...SMALL,
    name: 'quotas',
    faults: { 'leadership transfer': 2, crash: 2, 'slow disk': 2, 'client reconnect': 1, 'crashes during catch-up': 1 },
    diskLatenciesMs: [40, 250],
    quotaProbability: 0.9,
  },
  {
    ...SMALL,
    name: 'read-only servers',
    faults: { isolation: 4, partition: 3, 'one-way partition': 1, crash: 1, 'client reconnect': 1 },
    diskLatenciesMs: [4, 40],
  },
  {
    ...SMALL,
    name: 'local sessions',
    faults: { 'client migration': 3, 'client reconnect': 4, 'leadership transfer': 2, crash: 1, 'slow link': 1 },
    diskLatenciesMs: [4, 40],
    closeSessionProbability: 0.02,
    hasLocalSessions: true,
  },
  {
    ...SMALL,
    name: 'throttling',
    faults: {
      'client reconnect': 6,
      'client migration': 1,
      'slow disk': 3,
      'stalled disk': 2,
      'leadership transfer': 1,
    },
    diskLatenciesMs: [250],
  },
  {
    ...SMALL,
    name: 'short epochs',
    faults: { crash: 1, 'slow link': 1, isolation: 1, 'client reconnect': 1, 'slow disk': 1 },
    zxidsPerEpoch: [30, 100],
  },
  {
    ...SMALL,
    name: 'disk and clock failures',
    faults: {
      'disk failure': 5,
      'clock jump': 3,
      'slow disk': 2,
      'stalled disk': 2,
      'crash loop': 1,
      pause: 2,
      'crashes during catch-up': 1,
    },
    observers: [0, 1, 2],
  },
  {
    ...MIXED,
    name: 'observer masters',
    faults: { ...MIXED.faults, 'client migration': 15, 'slow link': 15 },
    observers: [2, 3, 4],
    spares: [0, 1],
    reconfigurationProbability: 0.3,
    hasObserverMasters: true,
  },
  {
    ...SMALL,
    name: 'timelines',
    faults: {
      crash: 4,
      'crashes during election': 3,
      'crashes during catch-up': 3,
      'broken snapshot': 2,
      'crash during write': 3,
      'power failure': 1,
      isolation: 4,
      partition: 2,
      'one-way partition': 2,
      'leadership transfer': 2,
    },
    voters: [3, 3, 5],
    diskLatenciesMs: [4, 40],
    startsFromBackup: [false],
    hasTimelines: true,
  },
  {
    ...SMALL,
    name: 'abandoned connections',
    faults: { 'clients move before an election': 6, 'flapping client': 6, 'client migration': 1 },
    burstProbability: 0,
    diskLatenciesMs: [4, 40, 250],
    zxidsPerEpoch: [1_000_000],
    healthRulesProbability: 1,
    tenants: [0],
  },
  {
    ...SMALL,
    name: 'tenants',
    faults: { 'leadership transfer': 2, crash: 1, 'half-open connection': 2, 'slow reader': 2, 'slow link': 1 },
    diskLatenciesMs: [4, 40],
    zxidsPerEpoch: [1_000_000],
    tenants: [2, 3],
  },
  {
    ...SMALL,
    name: 'large values',
    faults: { 'crash during write': 2, 'crashes during catch-up': 1, 'leadership transfer': 1, 'slow reader': 2 },
    diskLatenciesMs: [4, 40],
    tenants: [1],
    hasLargeValues: true,
  },
  { ...LASTING, name: 'lasting: sick disks', lastingFaults: SICK_DISKS },
  { ...LASTING, name: 'lasting: cut links', lastingFaults: CUT_LINKS },
  { ...LASTING, name: 'lasting: slow members', lastingFaults: SLOW_MEMBERS },
  { ...LASTING, name: 'lasting: shared trouble', lastingFaults: SHARED_TROUBLE },
  { ...LASTING, name: 'short faults', lastingFaults: SHORT_FAULTS },
];

/** The scenario of a seed. Odd seeds have mixed faults, and the even ones take turns with all other scenarios. */
export function scenarioOf(seed: number): Scenario {
  if (seed % 2 === 1) return SCENARIOS[0];
  return SCENARIOS[1 + ((seed / 2) % (SCENARIOS.length - 1))] ?? SCENARIOS[0];
}

/** The seeds from `first` on whose scenario has `name` in its name. There must be such a scenario. */
export function* seedsOf(name: string, first: number): Generator<number, never> {
  for (let seed = first; ; seed++) if (scenarioOf(seed).name.includes(name)) yield seed;
}
