import { tmpdir } from 'node:os';
import { parseArgs } from 'node:util';
import { replaceSection } from '../support/markdown-section.ts';
import { machineName, PERFORMANCE_PAGE, RESULTS_PAGE } from './figures.ts';
import { measureLimits } from './machine-limits.ts';
import { renderResults, renderSummary, type Column, type Results, type RunResult } from './report.ts';
import { loadResults, log, saveResults, ScenarioRun, type Scenario, type ScenarioOptions } from './scenario.ts';
import { failover } from './scenarios/failover.ts';
import { largeTree } from './scenarios/large-tree.ts';
import { sessions } from './scenarios/sessions.ts';
import { start } from './scenarios/start.ts';
import { operatorThroughput, otherThroughput, throughput, tlsThroughput } from './scenarios/throughput.ts';

// `node e2e/bench/main.ts` compares zabkeeper with Apache ZooKeeper and etcd in alternating runs. See README.md.

const { values: options } = parseArgs({
  options: {
    /** Default: three, but a scenario is repeated only if the time limit allows it. */
    rounds: { type: 'string' },
    'measure-ms': { type: 'string', default: '2500' },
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
  throughput,
  operatorThroughput,
  otherThroughput,
  tlsThroughput,
  largeTree,
  sessions,
  failover,
  start,
];
const TIME_LIMIT_MS = 19 * 60_000;

const [warmUpMs, measureMs] = [Number(options['warm-up-ms']), Number(options['measure-ms'])];
const rounds = Number(options.rounds ?? 3);
/** About twice what the slowest scenario needs. */
const runTimeoutMs = 60_000 + 100 * warmUpMs + 24 * measureMs;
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
  const runs = [];
  for (const [column, kind] of round % 2 === 1 ? servers : servers.toReversed()) {
    log(`round ${round}, ${scenario.name}: ${kind}`);
    const { directory } = options;
    const conditions = {
      kind,
      directory,
      round,
      warmUpMs,
      measureMs,
      isWanted: (row: string) => isWanted(scenario, row),
    };
    const { measurements, failures } = await ScenarioRun.of(scenario.measure, conditions, runTimeoutMs);
    runs.push({ scenario: scenario.name, column, measurements, failures });
  }
  return runs;
}

/** Adds the selected scenarios to the results, and saves them after each. */
async function measure(before: Results): Promise<Results> {
  const selected = SCENARIOS.filter((scenario) => scenario.rows.some((row) => isWanted(scenario, row)));
  if (selected.length === 0) throw new Error(`--only='${options.only}' matches no scenario and no row`);
  const runs = before.runs.filter(({ scenario }) => !selected.some(({ name }) => name === scenario));
  const durationsMs = new Map<Scenario, number>();
  for (let round = 1; round <= rounds; round++) {
    for (const scenario of selected.filter(({ roundsMax }) => round <= roundsMax)) {
      const startedMs = performance.now();
      if (round > 1 && options.rounds === undefined && startedMs + (durationsMs.get(scenario) ?? 0) > TIME_LIMIT_MS) {
        log(`round ${round}, ${scenario.name}: no time left`);
        continue;
      }
      runs.push(...(await measureRound(scenario, round)));
      durationsMs.set(scenario, performance.now() - startedMs);
      await saveResults(resultsName, { ...before, runs });
    }
  }
  return { ...before, runs };
}

async function obtainResults(): Promise<Results> {
  if (options.render) {
    if (options.only !== '' && !isScenarioName) throw new Error('with --render, --only must name a scenario');
    const saved = (await loadResults('results')) as Results;
    return isScenarioName ? await measure(saved) : saved;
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
  await replaceSection(PERFORMANCE_PAGE, 'summary', renderSummary(obtained));
}
// A scenario that has timed out may still have timers.
process.stdout.write(`${text}\n`, () => process.exit());
