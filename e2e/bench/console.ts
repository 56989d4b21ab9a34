import { cpus } from 'node:os';
import { parseArgs } from 'node:util';
import { ConsoleUnderTest, launchBrowser } from '../console/browser.ts';
import { RawConnection } from '../interop/raw/connection.ts';
import type { MultiPart } from '../interop/raw/operations.ts';
import { worldAll } from '../interop/raw/records.ts';
import { archivedSettings } from '../support/archiver.ts';
import { Ensemble } from '../support/ensemble.ts';
import { replaceSection } from '../support/markdown-section.ts';
import { nodeCommand } from '../support/server-programs.ts';
import { median, PERFORMANCE_PAGE } from './report.ts';
import { runLoad } from './load.ts';
import { serverSettings, targetOf } from './scenario.ts';

// `node e2e/bench/console.ts` measures how soon the console shows a large tree, and what it costs clients. See README.md.

const { values: options } = parseArgs({
  options: {
    znodes: { type: 'string', default: '1000000' },
    rounds: { type: 'string', default: '9' },
    'measure-ms': { type: 'string', default: '3000' },
    'print-only': { type: 'boolean', default: false },
  },
});
const [znodes, rounds, measureMs] = [Number(options.znodes), Number(options.rounds), Number(options['measure-ms'])];

const FIRST_VIEW_MS_MAX = 1000;
const P99_RISE_MAX = 0.1;
/** Each round loads the page anew. The browser's work on that belongs to the first view, not to an open one. */
const WARM_UP_MS = 2000;
const PARTS = 500;

/** Each with the text that shows that it is there. */
const FIRST_VIEWS = { ensemble: '3 of 3 members serve', 'tree?path=/queue': 'item-0' };
/** What stays open during the load. Sizes walks the tree all the time. */
const OPEN_VIEWS = { ensemble: FIRST_VIEWS.ensemble, sessions: 'busiest first', sizes: 'Largest children' };

const log = (text: string): boolean => process.stderr.write(`${text}\n`);
const spreadMs = (values: number[], digits: number): string =>
  `${median(values).toFixed(digits)} [${Math.min(...values).toFixed(digits)} - ${Math.max(...values).toFixed(digits)}] ms`;

/** All below one parent, which is the worst case for a browser of znodes. */
async function populate(port: number): Promise<void> {
  const connection = await RawConnection.open({ port });
  const create = (path: string): MultiPart => ({
    op: 'create',
    path,
    data: Buffer.alloc(100),
    acl: worldAll,
    flags: 0,
  });
  await connection.do({ op: 'multi', parts: [create('/queue')] });
  const starts = Array.from({ length: Math.ceil(znodes / PARTS) }, (_, batch) => batch * PARTS).values();
  const createBatches = async (): Promise<void> => {
    for (const start of starts) {
      const parts = Array.from({ length: Math.min(PARTS, znodes - start) }, (_, at) =>
        create(`/queue/item-${start + at}`),
      );
      await connection.do({ op: 'multi', parts });
    }
  };
  await Promise.all(Array.from({ length: 4 }, createBatches));
  await connection.close();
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
async function measureFirstViews(): Promise<string[]> {
  const rows = [];
  for (const [view, text] of Object.entries(FIRST_VIEWS)) {
    const times = [];
    for (let round = 0; round < Math.min(3, rounds); round++) {
      const ui = await ConsoleUnderTest.start(browser, command);
      times.push(await show(ui, view, text));
      await ui.stop();
    }
    if (median(times) >= FIRST_VIEW_MS_MAX) process.exitCode = 1;
    rows.push(`| \`/${view}\` | ${spreadMs(times, 0)} |`);
  }
  return ['| first view | shown after |', '|---|---|', ...rows];
}

async function measureClients(): Promise<string[]> {
  const spec = {
    workload: { kind: 'mixed', readShare: 0.9 },
    payloadBytes: 100,
    sessions: 30,
    outstanding: 10,
  } as const;
  const p99Ms = async (): Promise<number> =>
    (await runLoad(await targetOf(ensemble), spec, { warmUpMs: WARM_UP_MS, measureMs })).p99Ms;
  const ui = await ConsoleUnderTest.start(browser, command);
  const results = [['none', undefined], ...Object.entries(OPEN_VIEWS)].map(([view = '', text]) => ({
    view,
    text,
    values: [] as number[],
  }));
  await p99Ms();
  for (let round = 0; round < rounds; round++) {
    for (const { view, text, values } of round % 2 === 0 ? results : results.toReversed()) {
      if (text === undefined) await ui.page.goto('about:blank');
      else await show(ui, view, text);
      // The walk of the tree outlasts its view by some seconds, which must not count as a closed console.
      if (text === undefined) ui.process.kill('SIGSTOP');
      values.push(await p99Ms());
      ui.process.kill('SIGCONT');
      log(`round ${round + 1}, ${view}: p99 ${values.at(-1)?.toFixed(2)} ms`);
    }
  }
  await ui.stop();
  const baseMs = median(results[0]?.values ?? []);
  const rows = results.map(({ view, text, values }) => {
    const rise = median(values) / baseMs - 1;
    if (rise >= P99_RISE_MAX) process.exitCode = 1;
    return `| ${view} | ${spreadMs(values, 1)} | ${text === undefined ? '' : `${(100 * rise).toFixed(1)} %`} |`;
  });
  return ['| open view | p99 of 30 sessions x 10, 90 % reads | rise |', '|---|---|---|', ...rows];
}

try {
  await populate((await ensemble.leader()).clientPort);
  const text = [
    `Medians [lowest - highest] with ${znodes.toLocaleString('en-US')} children of \`/queue\`, on ${cpus().length} cores (${cpus()[0]?.model ?? 'unknown'}),`,
    'which three members, the load generator, the console and Chromium share.',
    '',
    ...(await measureFirstViews()),
    '',
    ...(await measureClients()),
  ].join('\n');
  process.stdout.write(`${text}\n`);
  if (process.exitCode === 1) log('A goal is missed: a first view within a second, or a rise of less than 10 %.');
  if (!options['print-only']) await replaceSection(PERFORMANCE_PAGE, 'console', text);
} finally {
  await Promise.all([browser.close(), ensemble.stop()]);
}
