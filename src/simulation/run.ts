import { SeededRandom } from '../common/testing/seeded-random.ts';
import type { ServerId } from '../common/types.ts';
import { checkRun } from './checkers/check-run.ts';
import { Cluster } from './cluster/cluster.ts';
import type { ServerLog } from './cluster/environment.ts';
import { DEFAULT_TICK_TIME_MS, REAP_INTERVAL_MS, TICK_TIME_MS } from './cluster/member-config.ts';
import { HEALTHY, Network } from './cluster/network.ts';
import { Scheduler } from './cluster/scheduler.ts';
import { Nemesis } from './faults/nemesis.ts';
import { emptyHistory } from './history/history.ts';
import type { FinalState } from './history/history.ts';
import type { LastingFault } from './lasting/lasting-faults.ts';
import { runLastingFault } from './lasting/lasting-run.ts';
import { asSuperUser, createClient, createClients, endFaults, type RunContext } from './run-context.ts';
import { scenarioOf } from './scenarios.ts';
import { runTimelines } from './timelines/timeline-run.ts';
import { Administrator } from './workload/administrator.ts';
import { SimulatedClient } from './workload/client.ts';
import { readFinalState } from './workload/final-state-reader.ts';
import { ReadOnlyWorkloadClient } from './workload/read-only-client.ts';
import { StreamReaders } from './workload/stream-readers.ts';
import { TenantApplication } from './workload/tenant-application.ts';
import { createInitialZnodes, WorkloadClient } from './workload/workload-client.ts';

/* The phases of a run, in milliseconds of virtual time. */

/** An ensemble without faults must serve clients within this time. */
const SETUP_TIMEOUT_MS = 60_000;
const FAULT_PHASE_MS = 30_000;
/** Clients continue after the faults: a server that is stuck may report that it serves, but does not answer. */
const WORKLOAD_AFTER_FAULTS_MS = 15_000;
/** All servers must have recovered this long after the last fault. */
const RECOVERY_TIMEOUT_MS = 90_000;
const POLL_INTERVAL_MS = 250;
/** The longest session timeout of any client. */
const LONG_SESSION_TIMEOUT_MS = 8_000;
/**
 * In the last phase clients write nothing, while the leader still removes expired znodes and sessions. It takes longer than the
 * longest session timeout after an election. Otherwise a session could expire after the final state of one server was read and
 * before that of the next, and the two states would differ.
 */
const QUIET_PHASE_MS = Math.max(2.5 * REAP_INTERVAL_MS, LONG_SESSION_TIMEOUT_MS + 3 * TICK_TIME_MS);

/** How long a server and a client wait for a connection under a lasting fault: `cnxTimeout`, and the timeout of go-zookeeper. */
const CONNECT_TIMEOUTS_MS = { quorum: 5_000, client: 1_000 };

export interface RunResult {
  readonly seed: number;
  /** The name of the {@link Scenario}. */
  readonly scenario: string;
  readonly servers: number;
  /** What the checkers found; empty if the run passed. */
  readonly violations: readonly string[];
  /** How many client operations succeeded. */
  readonly acknowledged: number;
  /** How many transactions were committed. */
  readonly committed: number;
  /** What happened to the servers, one line for each event; if requested, with the lines of their logs. */
  readonly trace: readonly string[];
}

/** When the phases ended; Infinity for a phase that the run did not reach. */
interface Phases {
  /** Violations of liveness. */
  readonly violations: readonly string[];
  readonly faultsEndedMs: number;
  readonly quietSinceMs: number;
}

/**
 * Simulates one ensemble with its clients, and checks what they observed. A run has four phases: setup without faults, faults,
 * recovery, and a quiet phase in which no client writes. The seed determines everything that happens.
 *
 * @param hasServerLogs Whether the trace contains what the servers log.
 */
export function runSeed(seed: number, hasServerLogs = false): RunResult {
  const scenario = scenarioOf(seed);
  const random = new SeededRandom(seed);
  const scheduler = new Scheduler();
  const history = emptyHistory();
  const network = new Network(scheduler, random.fork(), HEALTHY);
  const trace: string[] = [];
  const log = (event: string): void => {
    trace.push(`${String(Math.round(scheduler.nowMs)).padStart(7)} ms  ${event}`);
  };
  const lastingFault = scenario.lastingFaults && random.pick(scenario.lastingFaults);
  const options = {
    voters: random.pick(lastingFault?.voters ?? scenario.voters),
    observers: random.pick(scenario.observers),
    spares: random.pick(scenario.spares),
    diskLatencyMs: random.pick(scenario.diskLatenciesMs),
    dbAutocreate: random.pick(scenario.dbAutocreate),
    zxidsPerEpoch: random.pick(scenario.zxidsPerEpoch),
    startsFromBackup: random.pick(scenario.startsFromBackup),
    hasVoterGroups: scenario.hasVoterGroups,
    hasLocalSessions: scenario.hasLocalSessions,
    hasObserverMasters: scenario.hasObserverMasters,
    healthRulesProbability: scenario.healthRulesProbability,
    hasDefaultLimits: lastingFault !== undefined,
  };
  const onServerLog: ServerLog = (id, message, fields) => {
    const details = Object.entries(fields).map(
      ([name, value]) => `${name}=${typeof value === 'bigint' ? value : JSON.stringify(value)}`,
    );
    log(`  server ${id} logs: ${message} ${details.join(' ')}`);
  };
  const cluster = new Cluster(options, {
    scheduler,
    network,
    random: random.fork(),
    history,
    onServerLog: hasServerLogs ? onServerLog : undefined,
  });
  for (const id of cluster.ids) cluster.start(id);

  const context = { scenario, cluster, scheduler, network, random, history, log };
  const resultOf = (violations: readonly string[]): RunResult => ({
    seed,
    scenario: scenario.name,
    servers: cluster.ids.length,
    violations,
    acknowledged: history.operations.filter(({ outcome }) => outcome.type === 'ok').length,
    committed: history.committedLog.size,
    trace,
  });
  if (scenario.hasTimelines) {
    return resultOf([
      ...(setUp(context) ? runTimelines(context) : ['no ensemble formed']),
      ...cluster.unexpectedFailures,
    ]);
  }
  const phases = runPhases(context, lastingFault);
  const violations = [...phases.violations, ...cluster.unexpectedFailures];
  const quietUntilMs = scheduler.nowMs;
  const finalStates = violations.length === 0 ? readFinalStates(context) : [];
  if (violations.length === 0 && finalStates.length < cluster.ids.length) {
    violations.push(`the final state of only ${finalStates.length} of ${cluster.ids.length} servers could be read`);
  }
  violations.push(
    ...checkRun(history, finalStates, {
      faultsEndedMs: phases.faultsEndedMs,
      quietPhase: {
        sinceMs: phases.quietSinceMs,
        untilMs: quietUntilMs,
        finalStatesReadMs: scheduler.nowMs,
        reapIntervalMs: REAP_INTERVAL_MS,
        clockSpreadMs: cluster.clockSpreadMs,
      },
      zxidsPerEpoch: options.zxidsPerEpoch,
      startsFromBackup: options.startsFromBackup,
      hasLeases: cluster.hasLeases,
      hasLocalSessions: scenario.hasLocalSessions,
    }),
  );
  return resultOf(violations);
}

function runPhases(context: RunContext, lastingFault: LastingFault | undefined): Phases {
  const { cluster, scheduler, history, log } = context;
  const hasFailed = (): boolean => cluster.unexpectedFailures.length > 0;
  if (!setUp(context)) {
    const violation = `no ensemble formed within ${SETUP_TIMEOUT_MS} ms without any fault: ${cluster.describe()}`;
    return { violations: [violation], faultsEndedMs: Infinity, quietSinceMs: Infinity };
  }
  log(`the ensemble serves clients: ${cluster.describe()}`);

  const faults = lastingFault ? runWithLastingFault(context, lastingFault) : runWithRandomFaults(context);
  const { workload, stopFaults } = faults;
  if (hasFailed()) return { violations: [], faultsEndedMs: Infinity, quietSinceMs: Infinity };

  log('the faults end');
  stopFaults();
  const faultsEndedMs = Math.max(scheduler.nowMs, cluster.allResumedAtMs, cluster.network.lastSlowArrivalMs);
  scheduler.run(faultsEndedMs + WORKLOAD_AFTER_FAULTS_MS);
  for (const client of workload) client.stop();
  const isQuiet = (): boolean => workload.every((client) => client.isIdle) && cluster.hasConverged();
  const waitUntilQuiet = (): void => {
    while (!isQuiet() && scheduler.nowMs < faultsEndedMs + RECOVERY_TIMEOUT_MS && !hasFailed()) {
      scheduler.run(scheduler.nowMs + POLL_INTERVAL_MS);
    }
  };
  waitUntilQuiet();

  const quietSinceMs = scheduler.nowMs;
  const leadersBefore = history.leaders.length;
  scheduler.run(quietSinceMs + QUIET_PHASE_MS);
  // The last writes can exhaust the zxids of the epoch, and the next leader begins every session's timeout again.
  if (history.leaders.length > leadersBefore) scheduler.run(scheduler.nowMs + QUIET_PHASE_MS);
  waitUntilQuiet();
  if (hasFailed()) return { violations: [], faultsEndedMs, quietSinceMs };
  log(`at the end: ${cluster.describe()}`);
  const violations = [...faults.violations];
  if (lastingFault !== undefined && lastingFault.expiresSessions !== true) {
    for (const { client } of history.expirations) violations.push(`${lastingFault.name}: ${client} lost its session`);
  }
  if (!workload.every(({ isIdle }) => isIdle)) violations.push('a request has no reply, and its connection is open');
  if (!cluster.hasConverged()) {
    violations.push(`not recovered ${RECOVERY_TIMEOUT_MS} ms after the last fault: ${cluster.describe()}`);
  }
  const wasAnswered = history.operations.some(
    ({ completedMs }) => completedMs > faultsEndedMs && completedMs !== Number.POSITIVE_INFINITY,
  );
  if (!wasAnswered) violations.push('no client received a reply after the last fault');
  return { violations, faultsEndedMs, quietSinceMs };
}

/** Waits for the ensemble, and creates the znodes of the workload. Returns false if that takes too long. */
function setUp(context: RunContext): boolean {
  let isDone = false;
  createInitialZnodes(createClient('client-0', LONG_SESSION_TIMEOUT_MS, context), () => {
    isDone = true;
  });
  context.scheduler.run(SETUP_TIMEOUT_MS, () => isDone);
  return isDone;
}

/** The fault phase is over, but its clients and faults continue. */
interface FaultPhase {
  readonly workload: readonly (WorkloadClient | TenantApplication)[];
  readonly stopFaults: () => void;
  readonly violations: readonly string[];
}

function startWorkload(context: RunContext, clients: readonly SimulatedClient[]): readonly WorkloadClient[] {
  const { scenario, scheduler, random, history } = context;
  const workload = clients.map(
    (client) => new WorkloadClient(client, scenario, { scheduler, random: random.fork(), history }),
  );
  for (const client of workload) client.start();
  return workload;
}

function startTenants(context: RunContext): readonly TenantApplication[] {
  const { scenario, scheduler, random } = context;
  const length = random.pick(scenario.tenants);
  if (length === 0) return [];
  const admin = asSuperUser(createClient('tenant-administrator', LONG_SESSION_TIMEOUT_MS, context));
  admin.connect();
  const tenants = Array.from(
    { length },
    (_, index) => new TenantApplication(`tenant-${index + 1}`, admin, { ...context, random: random.fork() }),
  );
  for (const tenant of tenants) tenant.start();
  // The first tenant needs all voters, so the faults wait for it.
  scheduler.run(scheduler.nowMs + SETUP_TIMEOUT_MS, () => tenants.some(({ client }) => client.isReady));
  return tenants;
}

/** A client that only pings, as the owner of a lock may. No write holds up its replies when its server is cut off. */
function startIdleClient(context: RunContext, server: ServerId, timeoutMs: number): void {
  new SimulatedClient(`idle-${server}`, [server], timeoutMs, { ...context, random: context.random.fork() }).connect();
}

function runWithLastingFault(context: RunContext, fault: LastingFault): FaultPhase {
  const { network, scenario } = context;
  for (const [port, timeoutMs] of Object.entries(CONNECT_TIMEOUTS_MS)) network.connectTimeoutsMs.set(port, timeoutMs);
  const sessionTimeoutsMs = fault.expiresSessions === true ? [2 * DEFAULT_TICK_TIME_MS] : scenario.sessionTimeoutsMs;
  const clients = createClients({ ...context, scenario: { ...scenario, sessionTimeoutsMs } });
  for (const client of clients) client.triesServersInTurn = true;
  if (fault.expiresSessions === true) {
    for (const id of context.cluster.ids) startIdleClient(context, id, 2 * DEFAULT_TICK_TIME_MS);
  }
  const workload = startWorkload(context, clients);
  return { workload, stopFaults: () => endFaults(context), violations: runLastingFault(fault, context, clients) };
}

function runWithRandomFaults(context: RunContext): FaultPhase {
  const { scenario, cluster, scheduler, random, history, log } = context;
  const tenants = startTenants(context);
  const clients = createClients(context);
  for (const client of clients) client.isPatient = random.chance(0.25);
  const workload = [...startWorkload(context, clients), ...tenants];
  startIdleClient(context, random.pick(cluster.ids), Math.min(...scenario.sessionTimeoutsMs));
  const readOnlyClient = new ReadOnlyWorkloadClient(createClient('read-only', LONG_SESSION_TIMEOUT_MS, context, true), {
    scheduler,
    random: random.fork(),
    history,
  });
  readOnlyClient.start();
  const nemesis = new Nemesis(cluster, [...clients, ...tenants.map(({ client }) => client)], scenario, {
    scheduler,
    random: random.fork(),
    log,
  });
  nemesis.start();
  const administrator = new Administrator(
    cluster,
    asSuperUser(createClient('administrator', LONG_SESSION_TIMEOUT_MS, context)),
    {
      scheduler,
      random: random.fork(),
      history,
      log,
      onReconfigurationSent: () => nemesis.partitionDuringReconfiguration(),
    },
  );
  if (random.chance(scenario.reconfigurationProbability)) administrator.start();
  const readers = scenario.hasArchive ? new StreamReaders(cluster, { ...context, random: random.fork() }) : undefined;
  readers?.start();
  const stopFaults = (): void => {
    readers?.endFaults();
    nemesis.stop();
    administrator.stop();
    readOnlyClient.stop();
    for (const tenant of tenants) if (random.chance(0.5)) tenant.floodAndFreeze();
    endFaults(context);
  };
  scheduler.run(scheduler.nowMs + FAULT_PHASE_MS, () => cluster.unexpectedFailures.length > 0);
  return { workload, stopFaults, violations: [] };
}

function readFinalStates(context: RunContext): readonly FinalState[] {
  const { cluster, scheduler, random } = context;
  const states: FinalState[] = [];
  for (const id of cluster.ids) {
    const client = new SimulatedClient(`reader-${id}`, [id], LONG_SESSION_TIMEOUT_MS, {
      ...context,
      random: random.fork(),
    });
    readFinalState(asSuperUser(client), id, (state) => states.push(state));
    const expected = states.length + 1;
    scheduler.run(scheduler.nowMs + SETUP_TIMEOUT_MS, () => states.length === expected);
    client.stop();
  }
  return states;
}
