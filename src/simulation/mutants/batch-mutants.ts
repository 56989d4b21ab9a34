import { replace } from './mutant.ts';
import type { Mutant } from './mutant.ts';

/** Defects of what makes a batch cheap: packets for several proposals, and reused memory. */
export const BATCH_MUTANTS: readonly Mutant[] = [
  {
    name: 'a cumulative ACK includes proposals that are not durable',
    killedBy: {
      file: 'server/zab/learner/learner.test.ts',
      name: 'a cumulative ACK ends at the last durable proposal',
    },
    replacements: [
      replace(
        'server/zab/learner/learner-log.ts',
        'this.#isAckCumulative ? durable :',
        'this.#isAckCumulative ? this.#context.history.lastLoggedZxid :',
      ),
    ],
  },
  {
    name: 'a cumulative COMMIT includes proposals without a quorum',
    killedBy: 'rotating majorities',
    replacements: [
      replace(
        'server/zab/leader/broadcast.ts',
        'const through = Math.min(committed,',
        'const through = Math.min(history.lastLoggedZxid,',
      ),
    ],
  },
  {
    name: 'a joined append loses the entries of the later ones',
    killedBy: 'power failures',
    replacements: [replace('server/pipeline/step.ts', 'last.operations.push(operation);', '')],
  },
  {
    name: 'the history delivers the whole of a batch that is committed in part',
    killedBy: { file: 'server/zab/history.test.ts', name: 'a history of batches answers like one of single entries' },
    replacements: [
      replace('server/zab/history.ts', 'if (zxid > through) return', 'if (firstZxidOf(segment) > through) return'),
    ],
  },
  {
    name: 'the history reuses a page that still has entries',
    killedBy: 'lagging servers',
    replacements: [
      replace('common/paged-bytes.ts', 'this.#spares.concat(dropped)', 'this.#spares.concat(this.#pages)'),
    ],
  },
  {
    name: 'the history drops the page in which its oldest entry begins',
    killedBy: 'lagging servers',
    replacements: [
      replace('common/paged-bytes.ts', 'this.#pages.splice(0, Math.floor(', 'this.#pages.splice(0, Math.ceil('),
    ],
  },
  {
    name: 'a follower does not log a batch that it acknowledges',
    killedBy: 'power failures',
    replacements: [
      replace('server/zab/learner/learner-log.ts', "persist([{ type: 'append', entries: batch }])", 'persist([])'),
    ],
  },
  {
    name: 'a reconfiguration within a batch goes unnoticed',
    killedBy: {
      file: 'server/zab/learner/learner.test.ts',
      name: 'a reconfiguration within a batch is activated by its commit',
    },
    replacements: [replace('server/zab/reconfig-entry.ts', 'isFound ||= isReconfig', 'isFound = isReconfig')],
  },
  {
    name: 'a forwarded request overwrites the one before it',
    killedBy: 'client churn',
    replacements: [
      replace('protocol/quorum/packet-codec.ts', 'const start = writer.length;', 'writer.reset(); const start = 0;'),
    ],
  },
];
