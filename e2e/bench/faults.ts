import { execFileSync } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { replaceSection } from '../support/markdown-section.ts';
import { drawBars } from './chart.ts';
import { measureInLabs } from './fault-labs.ts';
import { cell, missesOf, worstOf, type Rounds } from './fault-report.ts';
import { SavedRounds } from './fault-rounds.ts';
import { FAULT_ROWS, type FaultRow } from './fault-rows.ts';
import { machineName, PERFORMANCE_PAGE, table } from './figures.ts';
import { startNeighbour } from './neighbour.ts';
import { log } from './scenario.ts';

// `node e2e/bench/faults.ts` measures what clients experience while a member is sick. See README.md.

const { values: options } = parseArgs({
  options: {
    /** The rows with this text; `|` separates several. The page is written only if all rows and servers are selected. */
    only: { type: 'string', default: '' },
    servers: { type: 'string', default: 'zabkeeper,neighbour,apache,etcd' },
    rounds: { type: 'string', default: '5' },
    /** For Apache ZooKeeper and etcd, in the rows whose target does not depend on them. Fewer rounds are in their favour. */
    'peer-rounds': { type: 'string', default: '1' },
    /** How many rounds run at the same time. */
    labs: { type: 'string', default: '4' },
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
  etcd: 'etcd 3.7',
} as const;

const kinds = (Object.keys(SERVERS) as Column[]).filter((kind) => options.servers.split(',').includes(kind));
const rows = FAULT_ROWS.filter(({ name }) => options.only.split('|').some((text) => name.includes(text)));
if (kinds[0] !== 'zabkeeper') throw new Error(`--servers needs zabkeeper, and may have neighbour, apache and etcd`);
if (rows.length === 0) throw new Error(`no row has '${options.only}'; see e2e/bench/fault-rows.ts`);

function count(option: 'rounds' | 'peer-rounds' | 'labs'): number {
  const value = Number(options[option]);
  if (!Number.isInteger(value) || value < 1) throw new Error(`--${option} needs a positive whole number`);
  return value;
}

const [roundCount, peerRoundCount, labCount] = [count('rounds'), count('peer-rounds'), count('labs')];
const timing = { warmUpMs: Number(options['warm-up-ms']), measureMs: Number(options['measure-ms']) };
const saved = await SavedRounds.open(options.resume, [options['warm-up-ms'], options['measure-ms'], options.labs]);

function roundsOf({ target }: FaultRow, column: Column): number {
  const isJudged = column !== 'etcd' && (column !== 'apache' || target.matchesApache === true);
  return isJudged ? roundCount : Math.min(roundCount, peerRoundCount);
}

async function measureMissing(selected: readonly FaultRow[], column: Column, atOnce: number): Promise<void> {
  const kind = column === 'neighbour' ? 'zabkeeper' : column;
  // Round by round, so that a slow minute of the machine does not hit all rounds of a row.
  const specs = Array.from({ length: roundCount }, (_, round) =>
    selected.filter((row) => round >= saved.of(row.name, column).length && round < roundsOf(row, column)),
  ).flatMap((missing) => missing.map(({ name }) => ({ row: name, kind, ...timing }) as const));
  const neighbour = column === 'neighbour' ? startNeighbour() : undefined;
  await measureInLabs(specs, atOnce, async (spec, outcome) => {
    await saved.add(spec.row, column, outcome);
    for (const row of selected) if (row.name === spec.row) log(`${row.name}, ${column}: ${cell(row, [outcome])}`);
    // All labs share one disk, which would stall the next one while it writes the gigabytes of a flood.
    if (atOnce === 1) execFileSync('sync');
  });
  neighbour?.[Symbol.dispose]();
}

// A flood takes all CPUs, so it runs alone.
const floods = rows.filter(({ fault }) => typeof fault === 'object');
const large = rows.filter(({ voters = 3 }) => voters > 3);
const others = rows.filter((row) => !floods.includes(row) && !large.includes(row));
for (const column of kinds) {
  await measureMissing(others, column, labCount);
  await measureMissing(large, column, Math.ceil(labCount / 2));
}
for (const row of floods) for (const column of kinds) await measureMissing([row], column, 1);
const results = rows.map((row) => ({
  row,
  outcomes: kinds.map((kind) => saved.of(row.name, kind).slice(0, roundsOf(row, kind))),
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
  const method = `The worst of ${roundCount} rounds on ${machineName()}, with the median share in brackets. A cell without brackets is from one round. Each fault lasts ${Number(options['measure-ms']) / 1000} s.`;
  await replaceSection(PERFORMANCE_PAGE, 'faults', `![${title}](performance-faults.svg)\n\n${method}\n\n${figures}`);
}
