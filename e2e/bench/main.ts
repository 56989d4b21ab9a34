import { writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { replaceSection } from '../support/markdown-section.ts';
import { machineName, PERFORMANCE_PAGE, RESULTS_PAGE } from './figures.ts';
import { measureLimits } from './machine-limits.ts';
import { renderResults } from './report.ts';
import type { Column, Results, RunResult } from './results.ts';
import { loadResults, log, saveResults, ScenarioRun, type Scenario, type ScenarioOptions } from './scenario.ts';
import { failover } from './scenarios/failover.ts';
import { largeTree } from './scenarios/large-tree.ts';
import { sessions } from './scenarios/sessions.ts';
import { snapshotTail } from './scenarios/snapshot-tail.ts';
import { start } from './scenarios/start.ts';
import { largeValues, smallValues, tlsClients, zoneLocks, zones } from './scenarios/throughput.ts';
import { drawSummary, renderSummary, SUMMARY_PICTURE } from './summary.ts';
import { Turns } from './turns.ts';

// `node e2e/bench/main.ts` compares zabkeeper with Apache ZooKeeper and etcd in alternating runs. See README.md.

const { values: options } = parseArgs({
  options: {
    /** Of the scenarios that are quick to repeat. A row of the main table always has five rounds. */
    rounds: { type: 'string', default: '3' },
    'measure-ms': { type: 'string', default: '1000' },
    'warm-up-ms': { type: 'string', default: '1000' },
    /** Runs one scenario, or the rows with this text in their names. Does not update the page. */
    only: { type: 'string', default: '' },
    /** Parent of the data directories. Choose a disk like that of a production server. */
    directory: { type: 'string', default: tmpdir() },
    /** `apache` compares Apache ZooKeeper with itself, which shows the noise of the measurement. */
    subject: { type: 'string', default: 'zabkeeper' },
    /** Prints the tables and does not update the page. */
    'print-only': { type: 'boolean', default: false },
    /** Updates the page from the saved results. With `--only=SCENARIO`, that scenario is measured again first. */
    render: { type: 'boolean', default: false },
  },
});

const SCENARIOS = [
  zones,
  zoneLocks,
  snapshotTail,
  smallValues,
  largeValues,
  tlsClients,
  largeTree,
  sessions,
  failover,
  start,
];

const [warmUpMs, measureMs] = [Number(options['warm-up-ms']), Number(options['measure-ms'])];
const rounds = Number(options.rounds);
/** About twice what the slowest scenario needs. */
const runTimeoutMs = 120_000 + 400 * warmUpMs + 700 * measureMs;
const isScenarioName = SCENARIOS.some(({ name }) => name === options.only);
const isForPage = !options['print-only'] && (options.only === '' || options.render);
const resultsName = isForPage ? 'results' : 'printed';

function isWanted({ name }: Scenario, row: string): boolean {
  return isScenarioName ? name === options.only : row.includes(options.only);
}

/** One round of a scenario. The order of the servers alternates, so that none always runs first. */
async function measureRound(scenario: Scenario, round: number): Promise<RunResult[]> {
  const servers: [Column, ScenarioOptions['kind']][] = [
    ['apache', 'apache'],
    ['subject', options.subject === 'apache' ? 'apache' : 'zabkeeper'],
  ];
  if (scenario.hasEtcd === true) servers.push(['etcd', 'etcd']);
  const turns = new Turns();
  const measureWith = async ([column, kind]: (typeof servers)[number]): Promise<RunResult> => {
    log(`round ${round}, ${scenario.name}: ${kind}`);
    const { directory } = options;
    const conditions = { kind, directory, warmUpMs, measureMs, isWanted: (row: string) => isWanted(scenario, row) };
    const measureAndCleanUp = async (run: ScenarioRun): Promise<void> => {
      await scenario.measure(run, turns);
      // Deleting the logs stalls the disk, which would slow the last window of another server.
      await turns.take(() => run.cleanUp.disposeAsync());
    };
    const { measurements, failures } = await ScenarioRun.of(measureAndCleanUp, conditions, runTimeoutMs);
    return { scenario: scenario.name, column, measurements, failures };
  };
  if (scenario.takesTurns === true) return await Promise.all(servers.map(measureWith));
  const runs = [];
  for (const server of round % 2 === 1 ? servers : servers.toReversed()) runs.push(await measureWith(server));
  return runs;
}

/** Adds the selected scenarios to the results, and saves them after each. */
async function measure(before: Results): Promise<Results> {
  const selected = SCENARIOS.filter((scenario) => scenario.rows.some((row) => isWanted(scenario, row)));
  if (selected.length === 0) throw new Error(`--only='${options.only}' matches no scenario and no row`);
  const runs = before.runs.filter(({ scenario }) => !selected.some(({ name }) => name === scenario));
  for (let round = 1; round <= rounds; round++) {
    for (const scenario of selected.filter(({ roundsMax }) => round <= roundsMax)) {
      runs.push(...(await measureRound(scenario, round)));
      await saveResults(resultsName, { ...before, runs });
    }
  }
  return { ...before, runs };
}

async function obtainResults(): Promise<Results> {
  if (options.render) {
    if (options.only !== '' && !isScenarioName) throw new Error('with --render, --only must name a scenario');
    const saved = (await loadResults('results')) as Results;
    if (!isScenarioName) return saved;
    return await measure({ ...saved, repeated: [...new Set([...(saved.repeated ?? []), options.only])] });
  }
  log('measuring the limits of this machine');
  const limits = await measureLimits(options.directory);
  const isBundle = Boolean(process.env['BUNDLE']);
  return await measure({
    machine: machineName(),
    subject: options.subject,
    isBundle,
    warmUpMs,
    measureMs,
    limits,
    runs: [],
  });
}

if (!['zabkeeper', 'apache'].includes(options.subject)) throw new Error("--subject must be 'zabkeeper' or 'apache'");
const obtained = await obtainResults();
const text = renderResults(obtained);
if (isForPage) {
  await replaceSection(RESULTS_PAGE, 'results', text);
  for (const [name, section] of Object.entries(renderSummary(obtained)))
    await replaceSection(PERFORMANCE_PAGE, name, section);
  await writeFile(join(dirname(PERFORMANCE_PAGE), SUMMARY_PICTURE), drawSummary(obtained));
}
// A scenario that has timed out may still have timers.
process.stdout.write(`${text}\n`, () => process.exit());
