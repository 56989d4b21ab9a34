import { createHistogram } from 'node:perf_hooks';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { RawConnection } from '../interop/raw/connection.ts';
import { Ensemble } from '../support/ensemble.ts';
import { replaceSection } from '../support/markdown-section.ts';
import { bundleOf } from './commit-bundle.ts';
import { count, machineName, median, percent, FEATURE_COSTS_PAGE, round, table } from './figures.ts';
import { Load, type LoadShape } from './load.ts';
import { log } from './scenario.ts';
import { serverSettings, targetOf } from './servers.ts';
import { slowSyncs } from './zones/delays.ts';

// `node e2e/bench/floods.ts` measures reads beside a client that floods their member, and that client alone. See README.md.

const { values: options } = parseArgs({
  options: {
    /** The rows with this text; `|` separates several. The page is written only if all rows are measured. */
    only: { type: 'string', default: '' },
    rounds: { type: 'string', default: '6' },
    'measure-ms': { type: 'string', default: '4000' },
    'print-only': { type: 'boolean', default: false },
  },
});

/** Release 0.3, the last one without fair shares. */
const BASE_COMMIT = 'ed63f3d2273d23fd689b9c5f34ab0754458e0c58';
/** Twice this is more than the time after which a member takes a client to be alone. */
const WARM_UP_MS = 2600;
const SETTLE_MS = 200;
const READER_WARM_UP_MS = 1000;
const ALONE_WINDOW_MS = 600;
const READ_EVERY_MS = 2;
const P99_MS_MAX = 20;

const SLOW_SYNC_US = 20_000;
const SLOW_DISK = slowSyncs('zabkeeper', SLOW_SYNC_US);

interface Flood extends Omit<LoadShape, 'sessions'> {
  readonly name: string;
  readonly launcher?: readonly string[];
}

const WRITES = { workload: { kind: 'mixed', readShare: 0 }, payloadBytes: 100, outstanding: 5000 } as const;
const READS = { ...WRITES, workload: { kind: 'mixed', readShare: 1 } } as const;
const LARGE = { payloadBytes: 500_000, outstanding: 100 };
const FLOODS: readonly Flood[] = [
  { name: '5,000 writes of 100 B', ...WRITES },
  { name: '5,000 writes of 100 B, slow disks', ...WRITES, launcher: SLOW_DISK },
  { name: '100 writes of 500 kB', ...WRITES, ...LARGE },
  { name: '5,000 reads of 100 B', ...READS },
  { name: '100 reads of 500 kB', ...READS, ...LARGE },
  { name: '1,000 writes with 200 watchers', ...WRITES, outstanding: 1000, watchers: 200 },
];

/** One release under a flood, which is paused. */
interface Side {
  readonly load: Load;
  readonly port: number;
  readonly aloneRates: number[];
}

async function startSide(cleanUp: AsyncDisposableStack, flood: Flood, bundle?: string): Promise<Side> {
  const { launcher = [], ...shape } = flood;
  const ensemble = await Ensemble.prepare({ kind: 'zabkeeper', settings: serverSettings });
  cleanUp.defer(() => ensemble.stop());
  for (const { spec } of ensemble.members) ensemble.redefine(spec.id, { launcher, bundle });
  await ensemble.startAll();
  const { ports, pids } = await targetOf(ensemble);
  const [port = 0] = ports;
  const load = await Load.start({ ports: [port], pids }, { ...shape, sessions: 1, hasOneZnode: true });
  cleanUp.defer(() => load.stop());
  await delay(WARM_UP_MS);
  await load.pause();
  return { load, port, aloneRates: [] };
}

/** The reader does not wait for replies. Otherwise a long pause would count as a single slow read. */
async function readP99Ms(side: Side): Promise<number> {
  const reader = await RawConnection.open({ port: side.port, timeoutMs: 40_000 });
  const latenciesUs = createHistogram();
  const reads: Promise<void>[] = [];
  const read = async (): Promise<void> => {
    const sentMs = performance.now();
    await reader.do({ op: 'getData', path: '/', watch: false });
    latenciesUs.record(Math.ceil(1000 * (performance.now() - sentMs)));
  };
  side.load.resume();
  const timer = setInterval(() => reads.push(read()), READ_EVERY_MS);
  await delay(READER_WARM_UP_MS);
  latenciesUs.reset();
  await delay(Number(options['measure-ms']));
  clearInterval(timer);
  await Promise.all(reads);
  await side.load.pause();
  await reader.drop();
  return latenciesUs.percentile(99) / 1000;
}

async function measure(flood: Flood, baseBundle: string): Promise<string[]> {
  const cleanUp = new AsyncDisposableStack();
  try {
    const current = await startSide(cleanUp, flood);
    const base = await startSide(cleanUp, flood, baseBundle);
    // In the order A B B A, so that a drift hits both alike.
    for (let turn = 0; turn < Number(options.rounds); turn++) {
      for (const side of turn % 2 === 0 ? [current, base] : [base, current]) {
        side.load.resume();
        await delay(SETTLE_MS);
        side.aloneRates.push((await side.load.window(ALONE_WINDOW_MS)).operationsPerSecond);
        await side.load.pause();
      }
    }
    const [baseP99Ms, p99Ms] = [await readP99Ms(base), await readP99Ms(current)];
    const [baseRate, rate] = [median(base.aloneRates), median(current.aloneRates)];
    const p99 = [`${round(p99Ms)} ms`, `${round(baseP99Ms)} ms`, p99Ms < P99_MS_MAX ? 'yes' : '**no**'];
    return [flood.name, ...p99, `${count(rate)} /s`, `${percent(rate / baseRate - 1)} %`];
  } finally {
    await cleanUp.disposeAsync();
  }
}

const floods = FLOODS.filter(({ name }) => options.only.split('|').some((text) => name.includes(text)));
if (floods.length === 0) throw new Error(`no row has '${options.only}'; see e2e/bench/floods.ts`);
const baseBundle = await bundleOf(BASE_COMMIT);
const rows = [];
for (const flood of floods) {
  rows.push(await measure(flood, baseBundle));
  log(rows.at(-1)?.join(' | ') ?? '');
}
const head = [
  'outstanding in the flood',
  'p99 of reads',
  'in 0.3',
  `under ${P99_MS_MAX} ms`,
  'flood alone',
  'against 0.3',
];
const text = `One run on ${machineName()}.\n\n${table(head, rows)}`;
process.stdout.write(`${text}\n`);
if (!options['print-only'] && floods.length === FLOODS.length) await replaceSection(FEATURE_COSTS_PAGE, 'floods', text);
