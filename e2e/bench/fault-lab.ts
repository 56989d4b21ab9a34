import { tmpdir } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import { sceneOf, type Cure } from '../support/lab/faults.ts';
import { buildLab, startInLab, type Lab } from '../support/lab/lab.ts';
import { isolateThisProgram } from '../support/lab/network.ts';
import { startEtcdMembers, type RunningMembers } from './etcd.ts';
import type { LabSpec } from './fault-labs.ts';
import type { Outcome } from './fault-report.ts';
import { FAULT_ROWS, type FaultRow, type Flood } from './fault-rows.ts';
import { log, ScenarioRun } from './scenario.ts';
import { JVM_FLAGS, pidsOf, serverSettings } from './servers.ts';
import { operatorSetup } from './setups.ts';
import { startSteadyLoad, type SteadySpec } from './steady-load.ts';

// One round of the fault benchmark, in namespaces of its own. It prints an empty line after its warm-up, and then its
// outcome as JSON.

isolateThisProgram();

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
  process.stdout.write('\n');
  load.beginWindow();
  const startedMs = performance.now();
  const cure =
    typeof row.fault === 'object'
      ? await beginFlood(row.fault, { client, ports: ports.slice(follower, follower + 1) })
      : await row.fault(sceneOf(lab, pids, victim));
  await delay(measureMs);
  const usualWrites = sessions * Math.round((performance.now() - startedMs) / WRITERS.intervalMs);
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

const spec = JSON.parse(process.argv[2] ?? '') as LabSpec;
const row = FAULT_ROWS.find(({ name }) => name === spec.row);
if (row === undefined) throw new Error(`no row is named '${spec.row}'`);

await ScenarioRun.of(
  async (run) => void process.stdout.write(`${JSON.stringify(await measure(run, row))}\n`),
  { ...spec, directory: tmpdir(), isWanted: () => true },
  spec.warmUpMs + spec.measureMs + 300_000,
);
