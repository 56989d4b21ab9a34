import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { Ensemble } from '../support/ensemble.ts';
import { replaceSection } from '../support/markdown-section.ts';
import type { Member } from '../support/member.ts';
import { createZnodes } from '../interop/support/create-znodes.ts';
import { count, machineName, median, FEATURE_COSTS_PAGE, table } from './figures.ts';
import { startCpuClock } from './process-usage.ts';
import { log } from './scenario.ts';
import { serverSettings } from './servers.ts';

// `node e2e/bench/tree-check.ts` measures what the comparison of trees costs, and how long a difference can stay. See README.md.

const { values: options } = parseArgs({
  options: {
    znodes: { type: 'string', default: '1000000,10000000' },
    'print-only': { type: 'boolean', default: false },
  },
});

const CHILDREN = 1000;
const SAMPLE_MS = 1000;
/** A member is hashing in a sample that has this much more CPU time than the median one. */
const HASHING_CPU_MS_MIN = 20;
const ROUND_MS_MAX = 3_600_000;
const TARGET = { share: 0.02, foundMs: 300_000 };

async function confirmations({ spec }: Member): Promise<string | undefined> {
  const metrics = await (await fetch(`http://127.0.0.1:${spec.ports.metrics}/metrics`)).text();
  return /^zabkeeper_tree_confirmations_total (\d+)/m.exec(metrics)?.[1];
}

/** The CPU time of a member in each sample, in milliseconds, until a quorum has confirmed its tree once more. */
async function sampleRound(member: Member): Promise<number[]> {
  const before = await confirmations(member);
  const samplesMs: number[] = [];
  for (let isConfirmed = false; !isConfirmed;) {
    if (samplesMs.length * SAMPLE_MS > ROUND_MS_MAX) throw new Error('the members do not compare their trees');
    const cpuMs = startCpuClock([member.pid]);
    await delay(SAMPLE_MS);
    isConfirmed = (await confirmations(member)) !== before;
    samplesMs.push(cpuMs());
  }
  return samplesMs;
}

async function measure(znodes: number): Promise<string[]> {
  // Two members are the fewest that compare. Syncs and snapshots would only delay the filling.
  const settings = { ...serverSettings, forceSync: 'no', snapCount: 1_000_000_000 };
  const ensemble = await Ensemble.start({ kind: 'zabkeeper', size: 2, settings });
  try {
    const leader = await ensemble.leader();
    const parents = Math.ceil(znodes / CHILDREN);
    await createZnodes(leader.clientPort, parents, (index) => `/p${index}`);
    // Each znode gets another parent than the one before, so siblings are scattered in memory.
    await createZnodes(leader.clientPort, znodes, (index) => `/p${index % parents}/c${Math.floor(index / parents)}`);
    log(`created ${count(znodes)} znodes`);
    // The first round may have begun during the filling, and so have the interval of a smaller tree.
    const hasBegunEarlier = (await sampleRound(leader)).length * SAMPLE_MS < 30_000;
    if (hasBegunEarlier) await sampleRound(leader);
    log('measuring a whole interval');
    const startedMs = performance.now();
    const samplesMs = await sampleRound(leader);
    const intervalMs = performance.now() - startedMs;
    const idleMs = median(samplesMs);
    const cpuMs = samplesMs.reduce((sum, ms) => sum + ms - idleMs, 0);
    const hashingMs = samplesMs.filter((ms) => ms > idleMs + HASHING_CPU_MS_MIN).length * SAMPLE_MS;
    const [share, foundMs] = [cpuMs / intervalMs, intervalMs + hashingMs];
    return [
      count(znodes),
      `${count(intervalMs / 1000)} s`,
      `${count(foundMs / 1000)} s`,
      `${(cpuMs / 1000).toFixed(2)} s`,
      `${(100 * share).toFixed(1)} %`,
      share < TARGET.share && foundMs < TARGET.foundMs ? 'yes' : '**no**',
    ];
  } finally {
    await ensemble.stop();
  }
}

const rows = [];
for (const znodes of options.znodes.split(',')) rows.push(await measure(Number(znodes)));
const head = ['znodes of 100 B', 'interval', 'found within', 'CPU of a round', 'share of a core', 'met'];
const text = `One run on ${machineName()}.\n\n${table(head, rows)}`;
process.stdout.write(`${text}\n`);
if (!options['print-only']) await replaceSection(FEATURE_COSTS_PAGE, 'tree-check', text);
