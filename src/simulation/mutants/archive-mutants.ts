import { replace } from './mutant.ts';
import type { Mutant } from './mutant.ts';

const LOG_READER = 'state/storage/committed-log.ts';

function inArchiver(from: string, to: string): Mutant['replacements'] {
  return [{ file: 'history/archive/archiver.ts', from, to }];
}

function inFollower(from: string, to: string): Mutant['replacements'] {
  return [{ file: 'history/timeline/change-follower.ts', from, to }];
}

/** Defects of the stream of committed transactions, and of the archiver. */
export const ARCHIVE_MUTANTS: readonly Mutant[] = [
  {
    name: 'the stream has entries that are logged but not committed',
    killedBy: 'archives',
    replacements: [replace(LOG_READER, 'start, committedZxid, logs);', 'start, Infinity, logs);')],
  },
  {
    name: "the stream overlooks the hole before a leader's snapshot",
    killedBy: 'archives',
    replacements: [replace(LOG_READER, 'if (!isLogged) return false;', '')],
  },
  {
    name: 'the stream overlooks the purged end of an epoch',
    killedBy: {
      file: 'state/storage/committed-log.test.ts',
      name: 'a cursor before the oldest snapshot is served only within its epoch',
    },
    replacements: [replace(LOG_READER, 'if (epochOf(after) < epochOf(oldest)) return false;', '')],
  },
  {
    name: 'the stream continues over missing entries',
    killedBy: {
      file: 'state/storage/committed-log.test.ts',
      name: 'a batch ends before a missing log file, and the next request is rejected',
    },
    replacements: [replace(LOG_READER, ' || !followsInLog(previous, record.zxid)', '')],
  },
  {
    name: 'a follower of the stream keeps its cursor after a batch',
    killedBy: 'archives',
    replacements: inFollower('after: answer.last', 'after: { zxid: answer.after }'),
  },
  {
    name: 'a follower of the stream takes an answer for a cursor that has moved',
    killedBy: 'archives',
    replacements: inFollower("if (request !== this.#request) return { type: 'retry' };", ''),
  },
  {
    name: 'a follower of the stream stays with a member that fails',
    killedBy: {
      file: 'history/timeline/change-follower.test.ts',
      name: 'it asks one member after the other, and stays with the one that answers',
    },
    replacements: inFollower('(this.#member + 1) % this.#members', 'this.#member'),
  },
  {
    name: 'a leader confirms the archive without a sync',
    killedBy: 'archives',
    replacements: [
      replace(
        'server/pipeline/services/leader-service.ts',
        'this.#syncs.add(this.#lastProposedZxid, { token });',
        "this.#step.emit({ type: 'synced', token });",
      ),
    ],
  },
  {
    name: 'a learner confirms the archive without a sync',
    killedBy: 'archives',
    replacements: [
      replace(
        'server/pipeline/services/learner-service.ts',
        'this.#syncs.push({ token });',
        "this.#syncs.push({ token }); this.#step.emit({ type: 'synced', token });",
      ),
    ],
  },
  {
    name: 'an archiver confirms a batch that is not the last',
    killedBy: 'archives',
    replacements: inArchiver('isCaughtUp(batch) ? batch.syncedAtMs : 0', 'batch.syncedAtMs'),
  },
  {
    name: 'an archiver confirms a segment while later transactions are not stored',
    killedBy: 'archives',
    replacements: inArchiver('previous.completeUntilMs = completeUntilMs;', 'this.#idleUntilMs = completeUntilMs;'),
  },
  {
    name: 'an archiver does not record a gap',
    killedBy: 'archives',
    replacements: inArchiver('tail?.last.zxid === first.after ? tail : undefined', 'tail'),
  },
  {
    name: 'an archiver puts both sides of a gap into one segment',
    killedBy: { file: 'history/archive/archiver.test.ts', name: 'a gap begins a segment and a range' },
    replacements: inArchiver('item.after !== last.zxid || ', ''),
  },
  {
    name: 'an archiver repeats the transactions of another one',
    killedBy: 'archives',
    replacements: inArchiver('recordsAfter(part, header.last.zxid)', 'part'),
  },
  {
    name: 'an archiver drops transactions that arrive during an upload',
    killedBy: 'archives',
    replacements: inArchiver('this.#buffer.splice(0, this.#pending.items);', 'this.#buffer = [];'),
  },
];
