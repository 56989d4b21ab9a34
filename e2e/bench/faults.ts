import { execFileSync } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { sceneOf, type Cure } from '../support/lab/faults.ts';
import { buildLab, startInLab, type Lab } from '../support/lab/lab.ts';
import { isolateThisProgram } from '../support/lab/network.ts';
import { replaceSection } from '../support/markdown-section.ts';
import { drawBars } from './chart.ts';
import { startEtcdMembers, type RunningMembers } from './etcd.ts';
import { cell, missesOf, worstOf, type Outcome, type Rounds } from './fault-report.ts';
import { SavedRounds } from './fault-rounds.ts';
import { FAULT_ROWS, type FaultRow, type Flood } from './fault-rows.ts';
import { machineName, PERFORMANCE_PAGE, table } from './figures.ts';
import { startNeighbour } from './neighbour.ts';
import { log, ScenarioRun } from './scenario.ts';
import { JVM_FLAGS, pidsOf, serverSettings } from './servers.ts';
import { operatorSetup } from './setups.ts';
import { startSteadyLoad, type SteadySpec } from './steady-load.ts';

// `node e2e/bench/faults.ts` measures what clients experience while a member is sick. See README.md.

isolateThisProgram();

const { values: options } = parseArgs({
  options: {
    /** The rows with this text; `|` separates several. The page is written only if all rows and servers are selected. */
    only: { type: 'string', default: '' },
    servers: { type: 'string', default: 'zabkeeper,neighbour,apache,etcd' },
    rounds: { type: 'string', default: '5' },
    'measure-ms': { type: 'string', default: '30000' },
    'warm-up-ms': { type: 'string', default: '5000' },
    /** Keeps the rounds of earlier runs, and measures only those that are missing. */
    resume: { type: 'boolean', default: false },
    'print-only': { type: 'boolean', default: false },
  },
});

type Column = keyof typeof SERVERS;
const SERVERS = {
  zabkeeper: 'zabkeeper',
  neighbour: 'zabkeeper, busy host',
  apache: 'Apache ZooKeeper 3.9',
  etcd: 'etcd 3.6',
} as const;
const SESSIONS_PER_MEMBER = 3;
const WRITERS = { root: '/steady', outstanding: 1, payloadBytes: 100, intervalMs: 100 } as const;

async function startMembers(run: ScenarioRun, lab: Lab, { hasTls = false }: FaultRow): Promise<RunningMembers> {
  const { kind, directory } = run.options;
  const addresses = lab.machines.map(({ host }) => host.address);
  const setup = hasTls ? operatorSetup(run.options, addresses) : {};
  if (kind === 'etcd') return startEtcdMembers(run, setup.etcdFlags, lab);
  const settings = { ...serverSettings, ...setup.settings };
  const ensemble = await startInLab(lab, { kind, directory, settings, jvm: JVM_FLAGS }, run.cleanUp);
  const leader = ensemble.members.indexOf(await ensemble.leader());
  return { pids: pidsOf(ensemble), ports: ensemble.members.map(({ clientPort }) => clientPort), leader };
}

async function beginFlood(flood: Flood, { client, ports }: Pick<SteadySpec, 'client' | 'ports'>): Promise<Cure> {
  const load = await startSteadyLoad({ ...flood, root: '/greedy', intervalMs: 0, client, ports });
  load.beginWindow();
  const startedMs = performance.now();
  return async () => {
    const seconds = (performance.now() - startedMs) / 1000;
    const writes = (await load.endWindow()).reduce((sum, report) => sum + report.writes, 0);
    await load[Symbol.asyncDispose]();
    log(`  the flood had ${Math.round(writes / seconds)} writes a second`);
  };
}

async function measure(run: ScenarioRun, row: FaultRow): Promise<Outcome> {
  const { kind, warmUpMs, measureMs } = run.options;
  const lab = await buildLab(row.voters ?? 3, run.cleanUp);
  const { pids, ports, leader } = await startMembers(run, lab, row);
  const follower = (leader + 1) % ports.length;
  const victim = row.victim === 'follower' ? follower : leader;
  const client = kind === 'etcd' ? 'etcd' : 'go-zookeeper';
  const sessions = SESSIONS_PER_MEMBER * ports.length;
  const load = run.cleanUp.use(await startSteadyLoad({ ...WRITERS, client, ports, sessions }));
  if (row.hasDeadMember === true) process.kill(sceneOf(lab, pids, follower).victim.pid, 'SIGKILL');
  await delay(warmUpMs);
  load.beginWindow();
  const startedMs = performance.now();
  const cure =
    typeof row.fault === 'object'
      ? await beginFlood(row.fault, { client, ports: ports.slice(follower, follower + 1) })
      : await row.fault(sceneOf(lab, pids, victim));
  await delay(measureMs);
  const usualWrites = (sessions * (performance.now() - startedMs)) / WRITERS.intervalMs;
  const [reports] = await Promise.all([load.endWindow(), cure()]);
  const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value);
  const pausesMs = reports.map(({ pauseMaxMs }) => pauseMaxMs);
  return {
    share: Math.min(1, sum(reports.map(({ timelyWrites }) => timelyWrites)) / usualWrites),
    pauseMs: Math.max(...pausesMs),
    othersPauseMs: Math.max(...pausesMs.filter((_, session) => session % ports.length !== victim)),
    reconnects: sum(reports.map(({ reconnects }) => reconnects)),
    expirations: sum(reports.map(({ expirations }) => expirations)),
  };
}

async function outcomeOf(column: Column, row: FaultRow): Promise<Outcome | undefined> {
  const kind = column === 'neighbour' ? 'zabkeeper' : column;
  const [warmUpMs, measureMs] = [Number(options['warm-up-ms']), Number(options['measure-ms'])];
  const runOptions = { kind, directory: tmpdir(), warmUpMs, measureMs, isWanted: () => true };
  // All machines of the lab share one disk, which would stall them all while it writes the gigabytes of an earlier row.
  execFileSync('sync');
  let outcome: Outcome | undefined;
  const record = async (run: ScenarioRun): Promise<void> => {
    if (column === 'neighbour') run.cleanUp.use(startNeighbour());
    outcome = await measure(run, row);
  };
  await ScenarioRun.of(record, runOptions, warmUpMs + measureMs + 180_000);
  log(`${row.name}, ${column}: ${cell(row, [outcome])}`);
  return outcome;
}

const kinds = (Object.keys(SERVERS) as Column[]).filter((kind) => options.servers.split(',').includes(kind));
const rows = FAULT_ROWS.filter(({ name }) => options.only.split('|').some((text) => name.includes(text)));
if (kinds[0] !== 'zabkeeper') throw new Error(`--servers needs zabkeeper, and may have neighbour, apache and etcd`);
if (rows.length === 0) throw new Error(`no row has '${options.only}'; see e2e/bench/fault-rows.ts`);

const roundCount = Number(options.rounds);
if (!Number.isInteger(roundCount) || roundCount < 1) throw new Error('--rounds needs a positive whole number');

const saved = await SavedRounds.open(options.resume, [options['warm-up-ms'], options['measure-ms']]);
for (const row of rows) {
  for (let round = 0; round < roundCount; round++) {
    for (const kind of kinds.filter((each) => saved.of(row.name, each).length === round))
      await saved.add(row.name, kind, await outcomeOf(kind, row));
  }
}
const results = rows.map((row) => ({
  row,
  outcomes: kinds.map((kind) => saved.of(row.name, kind).slice(0, roundCount)),
}));

const names = kinds.map((kind) => SERVERS[kind]);
const figures = table(
  ['fault', ...names],
  results.map(({ row, outcomes }) => [row.name, ...outcomes.map((outcome) => cell(row, outcome))]),
);
const misses = results.flatMap(({ row, outcomes }) => {
  const of = (column: Column): Rounds | undefined => outcomes[kinds.indexOf(column)];
  return missesOf(row, of('zabkeeper') ?? [], of('neighbour'), of('apache')).map((miss) => `${row.name}: ${miss}`);
});
process.stdout.write(`${figures}\n\n${misses.join('\n') || 'zabkeeper meets every target of fault-rows.ts.'}\n`);
if (misses.length > 0) process.exitCode = 1;
if (!options['print-only'] && rows.length === FAULT_ROWS.length && kinds.length === Object.keys(SERVERS).length) {
  const title = 'Share of the usual writes that succeed within 250 ms';
  const groups = results.map(({ row, outcomes }) => ({
    label: row.name,
    bars: outcomes
      .map((outcome) => worstOf(outcome)?.share ?? 0)
      .map((share) => ({ share, text: `${Math.floor(100 * share)} %` })),
  }));
  await writeFile(join(dirname(PERFORMANCE_PAGE), 'performance-faults.svg'), drawBars(title, names, groups));
  const method = `The worst of ${roundCount} rounds on ${machineName()}, with the median share in brackets. Each fault lasts ${Number(options['measure-ms']) / 1000} s.`;
  await replaceSection(PERFORMANCE_PAGE, 'faults', `![${title}](performance-faults.svg)\n\n${method}\n\n${figures}`);
}
