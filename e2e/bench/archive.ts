import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { archivedSettings, Archiver } from '../support/archiver.ts';
import { Ensemble } from '../support/ensemble.ts';
import { replaceSection } from '../support/markdown-section.ts';
import { runProgram } from '../support/run-program.ts';
import { nodeCommand } from '../support/server-programs.ts';
import { count, machineName, median, FEATURE_COSTS_PAGE, spread } from './figures.ts';
import { runLoad, type LoadWindow } from './load.ts';
import { serverSettings, targetOf } from './servers.ts';

// `node e2e/bench/archive.ts` measures what an archiver costs writers, and how fast an archive is replayed. See README.md.

const { values: options } = parseArgs({
  options: {
    rounds: { type: 'string', default: '5' },
    'measure-ms': { type: 'string', default: '6000' },
    /** The lengths of the replays. */
    transactions: { type: 'string', default: '1000000,10000000' },
    directory: { type: 'string', default: tmpdir() },
    'print-only': { type: 'boolean', default: false },
  },
});

const writes = { workload: { kind: 'mixed', readShare: 0 }, sessions: 30, outstanding: 10 } as const;
const measureMs = Number(options['measure-ms']);
const log = (text: string): boolean => process.stderr.write(`${text}\n`);

/** Makes a Node program print its peak resident memory, in KiB, as its last line. */
const PRINT_PEAK_MEMORY =
  '--import=data:text/javascript,process.on("exit",()=>console.log(process.resourceUsage().maxRSS))';

/** The same three members with and without an archiver, in alternation. */
async function measureWriters(directory: string): Promise<string[]> {
  const settings = { ...serverSettings, ...archivedSettings };
  const ensemble = await Ensemble.start({ kind: 'zabkeeper', settings, directory });
  const location = join(directory, 'writers');
  const target = await targetOf(ensemble);
  const timing = { warmUpMs: measureMs / 3, measureMs };
  const load = async (payloadBytes: number): Promise<number> =>
    (await runLoad(target, { ...writes, payloadBytes }, timing)).operationsPerSecond;
  const archivedLoad = async (payloadBytes: number): Promise<number> => {
    const archiver = await Archiver.start(ensemble.members, location);
    try {
      await archiver.untilComplete();
      const rate = await load(payloadBytes);
      if ((await archiver.untilComplete()).gaps.length > 0) throw new Error('the archiver could not keep up');
      return rate;
    } finally {
      await archiver.stop();
      await rm(location, { recursive: true, force: true });
    }
  };
  try {
    await load(1024);
    const rows = [];
    for (const [name, payloadBytes] of [
      ['100 B', 100],
      ['1 KiB', 1024],
    ] as const) {
      const plain: number[] = [];
      const archived: number[] = [];
      for (let round = 0; round < Number(options.rounds); round++) {
        if (round % 2 === 0) plain.push(await load(payloadBytes));
        archived.push(await archivedLoad(payloadBytes));
        if (round % 2 === 1) plain.push(await load(payloadBytes));
        log(`${name}: ${count(plain.at(-1) ?? 0)} ops/s without, ${count(archived.at(-1) ?? 0)} with an archiver`);
      }
      const cost = (100 * (1 - median(archived) / median(plain))).toFixed(1);
      rows.push(`| set, ${name}, 30 sessions x 10 | ${spread(plain)} ops/s | ${spread(archived)} ops/s | ${cost} % |`);
    }
    return ['| writers | without an archiver | with an archiver | cost |', '|---|---|---|---|', ...rows];
  } finally {
    await ensemble.stop();
  }
}

/** Archives at least this many writes to a tree of constant size, after one base snapshot. Returns the zxid of that. */
async function writeArchive(directory: string, location: string, transactions: number): Promise<number> {
  const settings = { ...serverSettings, ...archivedSettings, forceSync: 'no', 'autopurge.snapRetainCount': 30 };
  const ensemble = await Ensemble.start({ kind: 'zabkeeper', size: 1, settings, directory });
  const target = await targetOf(ensemble);
  const write = (durationMs: number): Promise<LoadWindow> =>
    runLoad(target, { ...writes, payloadBytes: 100 }, { warmUpMs: 0, measureMs: durationMs });
  // The base is then of the same epoch as all later transactions, so that zxids count them.
  await write(500);
  const archiver = await Archiver.start(ensemble.members, location);
  try {
    const base = Number((await archiver.untilComplete()).lastZxid);
    for (let written = 0, durationMs = 1000; written < transactions;) {
      const { operationsPerSecond } = await write(durationMs);
      written = Number((await archiver.untilComplete()).lastZxid) - base;
      durationMs = 1000 + Math.min(60_000, Math.round((1000 * (transactions - written)) / operationsPerSecond));
      log(`archived ${count(written)} of ${count(transactions)} transactions`);
    }
    return base;
  } finally {
    await archiver.stop();
    await ensemble.stop();
  }
}

/** The whole command `zabctl restore`, from the start of its process to its end. */
async function measureReplays(directory: string): Promise<string[]> {
  const lengths = options.transactions.split(',').map(Number);
  const location = join(directory, 'replay');
  const base = await writeArchive(directory, location, Math.max(...lengths));
  const rows = [];
  for (const length of lengths) {
    const target = `0x${(base + length).toString(16)}`;
    const { program, args } = nodeCommand('zabctl', ['restore', location, join(directory, target), '--to', target]);
    const startedMs = performance.now();
    const { exitCode, output } = await runProgram({ program, args: [PRINT_PEAK_MEMORY, ...args], timeoutMs: 600_000 });
    const seconds = (performance.now() - startedMs) / 1000;
    if (exitCode !== 0) throw new Error(`the restore failed:\n${output}`);
    const peakMib = Number(output.trim().split('\n').at(-1)) / 1024;
    rows.push(`| ${count(length)} | ${seconds.toFixed(1)} s | ${count(length / seconds)} /s | ${count(peakMib)} MiB |`);
  }
  return ['| restore after transactions of 100 B | duration | rate | peak memory |', '|---|---|---|---|', ...rows];
}

const directory = await mkdtemp(join(options.directory, 'zabkeeper-bench-'));
try {
  const text = [
    `Medians of ${options.rounds} rounds [lowest - highest] on ${machineName()}, which three`,
    'members, the load generator and the archiver share. The archive is a directory on the disk of the members.',
    '',
    ...(await measureWriters(directory)),
    '',
    ...(await measureReplays(directory)),
  ].join('\n');
  process.stdout.write(`${text}\n`);
  if (!options['print-only']) await replaceSection(FEATURE_COSTS_PAGE, 'archive', text);
} finally {
  await rm(directory, { recursive: true, force: true });
}
