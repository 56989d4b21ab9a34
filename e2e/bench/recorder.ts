import { readdir, readFile } from 'node:fs/promises';
import type { Profiler } from 'node:inspector';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { replaceSection } from '../support/markdown-section.ts';
import type { Member } from '../support/member.ts';
import { count, machineName, FEATURE_COSTS_PAGE, table } from './figures.ts';
import { Load } from './load.ts';
import { log, ScenarioRun } from './scenario.ts';
import { prepareEnsemble, targetOf } from './servers.ts';
import { operatorSetup } from './setups.ts';
import { LOOPBACK_LOADS } from './workloads.ts';

// `node e2e/bench/recorder.ts` measures the recorder's share of the members' work. See README.md.
// Two processes of one program differ by more than the target, so this takes a profile instead of comparing rates.

const { values: options } = parseArgs({
  options: {
    'measure-ms': { type: 'string', default: '15000' },
    'print-only': { type: 'boolean', default: false },
  },
});

/** The recorder samples requests, and notes each end of a connection and of a session. */
const ROWS = new Set([
  'writes, 1 KiB, 30 x 10',
  'reads, 1 KiB, 30 x 10',
  '3 locks, 10 sessions each',
  'connect, read and close, 6 x 1',
]);
const RECORDER_FOLDER = '/src/server/net/recorder/';
const SHARE_MAX = 0.01;
/** Longer than the recorder keeps every session of a flood. */
const WARM_UP_MS = 5000;
const RUN_TIMEOUT_MS = 600_000;

/** A measured period, by the monotonic clock that profiles use too, and the samples in which a member was not idle. */
interface Period {
  readonly name: string;
  readonly startUs: number;
  readonly endUs: number;
  busySamples: number;
  recorderSamples: number;
}

const nowUs = (): number => Number(process.hrtime.bigint() / 1000n);

/** The profile of the main thread, which Node writes when the member exits. */
async function readProfile({ spec }: Member): Promise<Profiler.Profile> {
  const file = (await readdir(spec.directory)).find((name) => /\.0\.\d+\.cpuprofile$/.test(name));
  if (file === undefined) throw new Error(`member ${spec.id} has written no profile`);
  return JSON.parse(await readFile(join(spec.directory, file), 'utf8')) as Profiler.Profile;
}

/** The calls of the recorder's functions, and all that they call. */
function recorderCalls({ nodes }: Profiler.Profile): Set<number> {
  const children = new Map(nodes.map((node) => [node.id, node.children ?? []]));
  const calls = new Set(nodes.filter(({ callFrame }) => callFrame.url.includes(RECORDER_FOLDER)).map(({ id }) => id));
  if (calls.size === 0) throw new Error(`the profile has no call in ${RECORDER_FOLDER}; run this without BUNDLE`);
  for (const id of calls) for (const child of children.get(id) ?? []) calls.add(child);
  return calls;
}

function countSamples(profile: Profiler.Profile, periods: readonly Period[]): void {
  const calls = recorderCalls(profile);
  const idle = profile.nodes.find(({ callFrame }) => callFrame.functionName === '(idle)')?.id;
  let atUs = profile.startTime;
  for (const [index, id] of (profile.samples ?? []).entries()) {
    atUs += profile.timeDeltas?.[index] ?? 0;
    const period = periods.find(({ startUs, endUs }) => atUs >= startUs && atUs < endUs);
    if (period === undefined || id === idle) continue;
    period.busySamples++;
    if (calls.has(id)) period.recorderSamples++;
  }
}

async function measure(run: ScenarioRun, periods: Period[]): Promise<void> {
  const { settings = {} } = operatorSetup({ kind: 'zabkeeper', directory: run.options.directory });
  const ensemble = await prepareEnsemble(run, { settings });
  await Promise.all(ensemble.members.map((member) => member.start({ NODE_OPTIONS: '--cpu-prof' })));
  await ensemble.untilServing();
  const target = await targetOf(ensemble);
  for (const shape of LOOPBACK_LOADS.filter(({ name }) => ROWS.has(name))) {
    log(shape.name);
    const load = await Load.start({ ...target, client: 'go-zookeeper' }, shape);
    run.cleanUp.defer(() => load.stop());
    await load.window(WARM_UP_MS);
    const startUs = nowUs();
    await load.window(Number(options['measure-ms']));
    periods.push({ name: shape.name, startUs, endUs: nowUs(), busySamples: 0, recorderSamples: 0 });
    await load.stop();
  }
  for (const member of ensemble.members) {
    await member.stop();
    countSamples(await readProfile(member), periods);
  }
}

const periods: Period[] = [];
const conditions = { directory: tmpdir(), warmUpMs: WARM_UP_MS, measureMs: 0, isWanted: () => true };
const { failures } = await ScenarioRun.of(
  (run) => measure(run, periods),
  { kind: 'zabkeeper', ...conditions },
  RUN_TIMEOUT_MS,
);
if (failures.length > 0) throw new Error(failures.join('; '));
const rows = periods.map(({ name, busySamples, recorderSamples }) => {
  const share = recorderSamples / busySamples;
  return [name, count(busySamples), `${(100 * share).toFixed(2)} %`, share < SHARE_MAX ? 'yes' : '**no**'];
});
const text = `One run on ${machineName()}.\n\n${table(['workload', 'samples', 'in the recorder', `under ${100 * SHARE_MAX} %`], rows)}`;
process.stdout.write(`${text}\n`);
if (!options['print-only']) await replaceSection(FEATURE_COSTS_PAGE, 'recorder', text);
