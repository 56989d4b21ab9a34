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
import { FAULT_ROWS, type FaultRow } from './fault-rows.ts';
import { machineName, PERFORMANCE_PAGE, table } from './figures.ts';
import { log, ScenarioRun, type ScenarioOptions } from './scenario.ts';
import { JVM_FLAGS, pidsOf, serverSettings } from './servers.ts';
import { operatorSetup } from './setups.ts';
import { startSteadyLoad, type SteadySpec } from './steady-load.ts';

// `node e2e/bench/faults.ts` measures what clients experience while a member is sick. See README.md.

isolateThisProgram();

const { values: options } = parseArgs({
  options: {
    /** The rows with this text; `|` separates several. The page is written only if all rows and servers are measured. */
    only: { type: 'string', default: '' },
    servers: { type: 'string', default: 'zabkeeper,apache,etcd' },
    'measure-ms': { type: 'string', default: '30000' },
    'warm-up-ms': { type: 'string', default: '5000' },
    'print-only': { type: 'boolean', default: false },
  },
});

type Kind = ScenarioOptions['kind'];
const SERVERS = { zabkeeper: 'zabkeeper', apache: 'Apache ZooKeeper 3.9', etcd: 'etcd 3.6' } as const;
const SESSIONS_PER_MEMBER = 3;
const WRITERS = { root: '/steady', outstanding: 1, payloadBytes: 100, intervalMs: 100 } as const;
const GREEDY = { root: '/greedy', sessions: 1, outstanding: 100, payloadBytes: 500_000, intervalMs: 0 } as const;

interface Outcome {
  readonly share: number;
  readonly pauseMs: number;
  readonly othersPauseMs: number;
  readonly expirations: number;
}

async function startMembers(run: ScenarioRun, lab: Lab, { hasTls = false }: FaultRow): Promise<RunningMembers> {
  const { kind, directory } = run.options;
  const addresses = lab.machines.map(({ host }) => host.address);
  const setup = hasTls ? operatorSetup(run.options, addresses) : {};
  if (kind === 'etcd') return startEtcdMembers(run, setup.etcdFlags, lab.machines);
  const settings = { ...serverSettings, ...setup.settings };
  const ensemble = await startInLab(lab, { kind, directory, settings, jvm: JVM_FLAGS }, run.cleanUp);
  const leader = ensemble.members.indexOf(await ensemble.leader());
  return { pids: pidsOf(ensemble), ports: ensemble.members.map(({ clientPort }) => clientPort), leader };
}

async function beginGreed({ client, ports }: Pick<SteadySpec, 'client' | 'ports'>): Promise<Cure> {
  const load = await startSteadyLoad({ ...GREEDY, client, ports });
  load.beginWindow();
  const startedMs = performance.now();
  return async () => {
    const seconds = (performance.now() - startedMs) / 1000;
    const [report] = await load.endWindow();
    await load[Symbol.asyncDispose]();
    log(`  the greedy client wrote ${Math.round(((report?.writes ?? 0) * GREEDY.payloadBytes) / 1e6 / seconds)} MB/s`);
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
  await delay(warmUpMs);
  load.beginWindow();
  const startedMs = performance.now();
  const cure =
    row.fault === 'greedy client'
      ? await beginGreed({ client, ports: ports.slice(follower, follower + 1) })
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
    expirations: sum(reports.map(({ expirations }) => expirations)),
  };
}

async function outcomeOf(kind: Kind, row: FaultRow): Promise<Outcome | undefined> {
  const [warmUpMs, measureMs] = [Number(options['warm-up-ms']), Number(options['measure-ms'])];
  const runOptions = { kind, directory: tmpdir(), warmUpMs, measureMs, isWanted: () => true };
  // All machines of the lab share one disk, which would stall them all while it writes the gigabytes of an earlier row.
  execFileSync('sync');
  let outcome: Outcome | undefined;
  const record = async (run: ScenarioRun): Promise<void> => void (outcome = await measure(run, row));
  await ScenarioRun.of(record, runOptions, warmUpMs + measureMs + 180_000);
  log(`${row.name}, ${kind}: ${cell(row, outcome)}`);
  return outcome;
}

const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

function describe({ share, pauseMs, othersPauseMs }: FaultRow['target']): string {
  return [
    `${Math.floor(100 * share + 1e-9)} %`,
    ...(pauseMs === undefined ? [] : [seconds(pauseMs)]),
    ...(othersPauseMs === undefined ? [] : [`others ${seconds(othersPauseMs)}`]),
  ].join(', ');
}

function cell({ target }: FaultRow, outcome: Outcome | undefined): string {
  if (outcome === undefined) return 'failed';
  const { othersPauseMs, expirations, ...figures } = outcome;
  const text = describe({ ...figures, ...(target.othersPauseMs !== undefined && { othersPauseMs }) });
  return expirations === 0 ? text : `${text}, ${expirations} expired`;
}

function isMet({ share, pauseMs = Infinity, othersPauseMs = Infinity }: FaultRow['target'], got?: Outcome): boolean {
  return got?.expirations === 0 && got.share >= share && got.pauseMs <= pauseMs && got.othersPauseMs <= othersPauseMs;
}

const kinds = (Object.keys(SERVERS) as Kind[]).filter((kind) => options.servers.split(',').includes(kind));
const rows = FAULT_ROWS.filter(({ name }) => options.only.split('|').some((text) => name.includes(text)));
if (kinds[0] !== 'zabkeeper') throw new Error(`--servers needs zabkeeper, and may have apache and etcd`);
if (rows.length === 0) throw new Error(`no row has '${options.only}'; see e2e/bench/fault-rows.ts`);

const results: { row: FaultRow; outcomes: (Outcome | undefined)[] }[] = [];
for (const row of rows) {
  const outcomes = [];
  for (const kind of kinds) outcomes.push(await outcomeOf(kind, row));
  results.push({ row, outcomes });
}

const names = kinds.map((kind) => SERVERS[kind]);
const figures = table(
  ['fault', ...names],
  results.map(({ row, outcomes }) => [row.name, ...outcomes.map((outcome) => cell(row, outcome))]),
);
const misses = results
  .filter(({ row, outcomes }) => !isMet(row.target, outcomes[0]))
  .map(({ row }) => `${row.name}: zabkeeper misses its target of ${describe(row.target)}`);
process.stdout.write(`${figures}\n\n${misses.join('\n') || 'zabkeeper meets every target of fault-rows.ts.'}\n`);
if (misses.length > 0) process.exitCode = 1;
if (!options['print-only'] && rows.length === FAULT_ROWS.length && kinds.length === Object.keys(SERVERS).length) {
  const title = 'Share of the usual writes that succeed within 250 ms';
  const groups = results.map(({ row, outcomes }) => ({
    label: row.name,
    bars: outcomes
      .map((outcome) => outcome?.share ?? 0)
      .map((share) => ({ share, text: `${Math.floor(100 * share)} %` })),
  }));
  await writeFile(join(dirname(PERFORMANCE_PAGE), 'performance-faults.svg'), drawBars(title, names, groups));
  const method = `One run on ${machineName()}. Each fault lasts ${Number(options['measure-ms']) / 1000} s.`;
  await replaceSection(PERFORMANCE_PAGE, 'faults', `![${title}](performance-faults.svg)\n\n${method}\n\n${figures}`);
}
