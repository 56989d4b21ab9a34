import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import type { Request } from 'playwright-core';
import { ConsoleUnderTest, launchBrowser } from '../console/browser.ts';
import { archivedSettings } from '../support/archiver.ts';
import { Ensemble } from '../support/ensemble.ts';
import { replaceSection } from '../support/markdown-section.ts';
import { nodeCommand } from '../support/server-programs.ts';
import { createZnodes } from '../interop/support/create-znodes.ts';
import { count, machineName, median, percent, FEATURE_COSTS_PAGE, round, spread, table } from './figures.ts';
import { Load, type LoadWindow } from './load.ts';
import { pairedChange, type Change } from './paired-change.ts';
import { startCpuClock } from './process-usage.ts';
import { log, saveResults } from './scenario.ts';
import { serverSettings, targetOf } from './servers.ts';
import { MOSTLY_READS, PIPELINED } from './workloads.ts';

// `node e2e/bench/console.ts` measures how soon the console shows a large tree, and what it costs clients. See README.md.

const { values: options } = parseArgs({
  options: {
    znodes: { type: 'string', default: '1000000' },
    rounds: { type: 'string', default: '162' },
    'measure-ms': { type: 'string', default: '500' },
    'print-only': { type: 'boolean', default: false },
  },
});
const [znodes, rounds, measureMs] = [Number(options.znodes), Number(options.rounds), Number(options['measure-ms'])];

const FIRST_VIEW_MS_MAX = 1000;
const P99_RISE_MAX = 0.1;
/** How often the page polls in each of the open views. */
const POLL_MS = 3000;
/** As in the console's `walk-pace.ts`. */
const WALK_REST_MS_MAX = 1000;
/** Between two windows, so that a member has finished the last request of a console. */
const SETTLE_MS = 30;

/** Each with the text that shows that it is there. */
const FIRST_VIEWS = { ensemble: '3 of 3 members serve', 'tree?path=/queue': 'item-0' };
/** What stays open during the load. Sizes also walks the tree all the time; the others cause work only when they poll. */
const OPEN_VIEWS = [
  { name: 'ensemble', text: FIRST_VIEWS.ensemble, onlyPolls: true },
  { name: 'sessions', text: 'busiest first', onlyPolls: true },
  { name: 'sizes', text: 'Largest children', onlyPolls: false },
];
/** A view polls in these rounds, often enough to keep a walk running. One that only polls has no windows in the others. */
const POLL_EVERY_ROUNDS = 3;

/** A view, or none. */
interface Condition {
  readonly name: string;
  /** By the number of the round. */
  readonly windows: Map<number, LoadWindow>;
  readonly view?: OpenView;
  readonly onlyPolls?: boolean;
}

/** A console whose tab is closed. It is frozen outside its windows, because a walk of the tree outlasts its view. */
interface OpenView {
  readonly ui: ConsoleUnderTest;
  /** The requests that the tab has sent in each period. */
  readonly polls: readonly { readonly url: string; readonly headers: Record<string, string> }[];
  /** The share of a core that the browser has used for the tab. */
  readonly browserShare: number;
}

const browser = await launchBrowser();
// A snapshot of the tree in some rounds and not in others would hide the effect.
const ensemble = await Ensemble.start({
  kind: 'zabkeeper',
  settings: { ...serverSettings, ...archivedSettings, snapCount: 100_000_000 },
});
const admin = ensemble.members.map(({ spec }) => spec.ports.admin).join(',');
const command = nodeCommand('zabctl', [
  '-s',
  ensemble.connectString,
  '-a',
  'digest:super:secret',
  'console',
  '--admin',
  admin,
]);

/** Returns the milliseconds from the navigation until the text is on the page. */
async function show({ page, url }: ConsoleUnderTest, view: string, text: string): Promise<number> {
  await page.goto(`${url.origin}/${view}${url.hash}`, { waitUntil: 'commit' });
  const shownAt = await page.waitForFunction((wanted) => {
    const { document } = globalThis as { document?: { body?: { textContent: string } } };
    return document?.body?.textContent.includes(wanted) === true && performance.now();
  }, text);
  return Number(await shownAt.jsonValue());
}

/** With a new console each time, so that nothing is cached. */
async function measureFirstViews(): Promise<string> {
  const rows = [];
  for (const [view, text] of Object.entries(FIRST_VIEWS)) {
    const times = [];
    for (let attempt = 0; attempt < Math.min(3, rounds); attempt++) {
      const ui = await ConsoleUnderTest.start(browser, command);
      times.push(await show(ui, view, text));
      await ui.stop();
    }
    if (median(times) >= FIRST_VIEW_MS_MAX) process.exitCode = 1;
    rows.push([`\`/${view}\``, `${spread(times)} ms`]);
  }
  return table(['first view', 'shown after'], rows);
}

/** Opens a view in the browser, and records for two periods what the page requests and what the browser uses. */
async function recordView(view: string, text: string): Promise<OpenView> {
  const ui = await ConsoleUnderTest.start(browser, command);
  await show(ui, view, text);
  await delay(POLL_MS / 2);
  const { processInfo } = await (await browser.newBrowserCDPSession()).send('SystemInfo.getProcessInfo');
  const requests: Request[] = [];
  ui.page.on('request', (request) => requests.push(request));
  const browserCpuMs = startCpuClock(processInfo.map(({ id }) => id));
  await delay(2 * POLL_MS);
  const browserShare = browserCpuMs() / (2 * POLL_MS);
  const byUrl = Map.groupBy(requests, (request) => request.url());
  if (byUrl.size === 0 || byUrl.values().some(({ length }) => length > 2)) {
    throw new Error(`the view ${view} no longer polls every ${POLL_MS} ms; change POLL_MS`);
  }
  const polls = [...byUrl].map(([url, [request]]) => ({ url, headers: request?.headers() ?? {} }));
  await ui.page.context().close();
  ui.process.kill('SIGSTOP');
  return { ui, polls, browserShare };
}

/** What the view of sizes has said about its walk at each poll. */
const walkStates: string[] = [];

function hasPolls(roundNumber: number): boolean {
  return roundNumber % POLL_EVERY_ROUNDS === 0;
}

/** The rest of a walk ends while its console is frozen. Without a random lead, every window would begin with a page. */
async function thaw({ ui }: OpenView, isWalking: boolean): Promise<void> {
  ui.process.kill('SIGCONT');
  if (isWalking) await delay(Math.random() * WALK_REST_MS_MAX);
}

/** Lets the console run for one window, and sends the polls of one period if they are due. */
async function replay({ ui, polls }: OpenView, roundNumber: number): Promise<void> {
  const answers = (hasPolls(roundNumber) ? polls : []).map(async ({ url, headers }) => {
    const response = await fetch(url, { headers: { authorization: headers['authorization'] ?? '' } });
    const body = await response.text();
    if (!response.ok) throw new Error(`${url} failed: ${body}`);
    const { scan } = JSON.parse(body) as { scan?: { state: string } };
    if (scan !== undefined) walkStates.push(scan.state);
  });
  await Promise.all([...answers, delay(measureMs)]);
  ui.process.kill('SIGSTOP');
}

/** Under one continuous load, each round has a window for each of its conditions, in random order. */
async function measureWindows(load: Load, conditions: readonly Condition[]): Promise<void> {
  // Round 0 is a warm-up of the consoles, and of this process.
  for (let number = 0; number <= rounds; number++) {
    const order = conditions
      .filter(({ onlyPolls }) => onlyPolls !== true || hasPolls(number))
      .map((condition) => ({ condition, rank: Math.random() }))
      .sort((a, b) => a.rank - b.rank);
    for (const { view, windows, onlyPolls } of order.map(({ condition }) => condition)) {
      if (view !== undefined) await thaw(view, onlyPolls === false);
      await delay(SETTLE_MS);
      const window = await load.window(view === undefined ? measureMs : () => replay(view, number));
      if (number > 0) windows.set(number, window);
    }
    if (number % 10 === 0) log(`${number} of ${rounds} rounds`);
  }
}

/** Compares each window of a condition with the geometric mean of the baselines in its round. */
function rowOf({ name, windows, view, onlyPolls }: Condition, baselines: readonly Condition[]): string[] {
  const change = (figure: 'serverCpuUs' | 'p99Ms', weightOf: (number: number) => number = () => 1): Change => {
    const before = (number: number): number =>
      baselines.reduce((product, each) => product * (each.windows.get(number)?.[figure] ?? Number.NaN), 1) **
      (1 / baselines.length);
    return pairedChange([...windows].map(([number, window]) => (window[figure] / before(number)) ** weightOf(number)));
  };
  const cell = ({ mean, low, high }: Change): string => `${percent(mean)} % [${percent(low)} to ${percent(high)}]`;
  const inWindows = [name, String(windows.size), cell(change('serverCpuUs')), cell(change('p99Ms'))];
  if (view === undefined) return [...inWindows, '', '', ''];
  // Windows with and without polls count by their share of the time, not by their number here.
  const pollShare = Math.min(1, measureMs / POLL_MS);
  const polledShare = onlyPolls === true ? 1 : 1 / POLL_EVERY_ROUNDS;
  const whileOpen = change('p99Ms', (number) =>
    hasPolls(number) ? pollShare / polledShare : (1 - pollShare) / (1 - polledShare),
  );
  const isMet = whileOpen.high < P99_RISE_MAX;
  if (!isMet) process.exitCode = 1;
  const verdict = isMet ? 'yes' : whileOpen.low > P99_RISE_MAX ? '**no**' : '**not shown**';
  return [...inWindows, cell(whileOpen), verdict, `${round(100 * view.browserShare)} % of a core`];
}

async function measureClients(): Promise<string> {
  const load = await Load.start(await targetOf(ensemble), { workload: MOSTLY_READS, payloadBytes: 100, ...PIPELINED });
  const none: Condition = { name: 'none', windows: new Map() };
  const control: Condition = { name: 'none (control)', windows: new Map() };
  const open: Condition[] = [];
  try {
    for (const { name, text, onlyPolls } of OPEN_VIEWS)
      open.push({ name, onlyPolls, windows: new Map(), view: await recordView(name, text) });
    await browser.close();
    await measureWindows(load, [none, control, ...open]);
  } finally {
    for (const { view } of open) view?.ui.process.kill('SIGKILL');
    await load.stop();
  }
  await saveResults(
    'console',
    Object.fromEntries([none, control, ...open].map(({ name, windows }) => [name, [...windows]])),
  );
  const baseMs = median([...none.windows.values()].map(({ p99Ms }) => p99Ms));
  const head = [
    'open view',
    'windows',
    "members' CPU per operation in them",
    'p99 in them',
    'p99 while the view is open',
    'below 10 %',
    'CPU of the browser',
  ];
  return [
    `Without a console, the clients' p99 is ${round(baseMs)} ms in windows of ${measureMs} ms. Changes against that [95 % confidence interval]:`,
    table(head, [rowOf(control, [none]), ...open.map((condition) => rowOf(condition, [none, control]))]),
    `The walk of the tree was running at ${count((100 * walkStates.filter((state) => state === 'running').length) / walkStates.length)} % of its polls.`,
  ].join('\n\n');
}

try {
  const { clientPort } = await ensemble.leader();
  await createZnodes(clientPort, 1, () => '/queue');
  // All below one parent, which is the worst case for a browser of znodes.
  await createZnodes(clientPort, znodes, (index) => `/queue/item-${index}`);
  const text = [
    `With ${count(znodes)} children of \`/queue\`, on ${machineName()}. Medians [lowest - highest]:`,
    await measureFirstViews(),
    await measureClients(),
  ].join('\n\n');
  process.stdout.write(`${text}\n`);
  if (process.exitCode === 1) log('A goal is missed: a first view within a second, or a rise of less than 10 %.');
  if (!options['print-only']) await replaceSection(FEATURE_COSTS_PAGE, 'console', text);
} finally {
  await Promise.all([browser.close(), ensemble.stop()]);
}
