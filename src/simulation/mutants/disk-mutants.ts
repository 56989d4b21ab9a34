import { replace } from './mutant.ts';
import type { Mutant } from './mutant.ts';

/** Defects of durability: promises before a sync, and a recovery that differs from what was written. */
export const DISK_MUTANTS: readonly Mutant[] = [
  {
    name: 'a follower acknowledges a proposal before it is durable',
    killedBy: 'power failures',
    replacements: [
      replace(
        'server/zab/learner/learner-log.ts',
        'if (!this.#isObserver && zxid > this.#ackedZxid) this.#pendingAcks.push({ ticket, zxid });',
        'if (!this.#isObserver && zxid > this.#ackedZxid) { this.#pendingAcks.push({ ticket, zxid }); this.persisted(ticket); }',
      ),
    ],
  },
  {
    name: 'the leader counts its own acknowledgement before the proposal is durable',
    killedBy: 'power failures',
    replacements: [
      replace(
        'server/zab/leader/broadcast.ts',
        'this.#pendingAppends.push({ ticket, zxid: lastZxid, sinceMs: nowMs });',
        'this.#acks.acknowledge(this.#context.serverId, lastZxid); this.#pendingAppends.push({ ticket, zxid: lastZxid, sinceMs: nowMs });',
      ),
    ],
  },
  {
    name: 'the log is not synced to disk',
    killedBy: 'power failures',
    replacements: [replace('state/storage/transaction-log.ts', 'if (!this.#options.forceSync) {', 'if (true) {')],
  },
  {
    name: 'the log of a real server is opened without O_DSYNC',
    killedBy: {
      file: 'state/storage/node/page-cache.test.ts',
      name: 'no byte of a durable entry is only in the page cache',
    },
    replacements: [replace('state/storage/node/pool-disk.ts', ' | constants.O_DSYNC', '')],
  },
  {
    name: 'the log is truncated or replaced while a snapshot is being published',
    killedBy: {
      file: 'state/storage/crash.test.ts',
      name: 'loses no operation that was reported done, with overlapping calls',
    },
    replacements: [
      replace('state/storage/queued-storage.ts', 'if (isExclusive === true) yield* resultOf(this.#published);', ''),
    ],
  },
  {
    name: 'an epoch file is renamed before its sync has ended',
    killedBy: {
      file: 'state/storage/queued-storage.test.ts',
      name: 'on a disk that does not block, each change waits for the previous one',
    },
    replacements: [replace('state/storage/epoch-files.ts', 'yield file.sync();', 'void file.sync();')],
  },
  {
    name: 'a learner acknowledges NEWLEADER before its history is durable',
    killedBy: 'crashes during elections',
    replacements: [
      replace(
        'server/zab/learner/synchronization.ts',
        'this.#ticket = this.#log.logHistory(this.#incoming, epoch);',
        'this.#ticket = this.#log.logHistory(this.#incoming, epoch); this.#context.mayVote = true; this.#acknowledgeHistory();',
      ),
    ],
  },
  {
    name: 'the current epoch is written before the history',
    killedBy: 'crashes during elections',
    replacements: [
      replace(
        'server/zab/learner/learner-log.ts',
        "persist([...append, { type: 'currentEpoch', epoch }])",
        "persist([{ type: 'currentEpoch', epoch }, ...append])",
      ),
    ],
  },
  {
    name: 'the directory is not synced after an epoch file is renamed',
    killedBy: 'crashes during elections',
    replacements: [
      replace(
        'state/storage/epoch-files.ts',
        'disk.rename(temporary, name);\n  yield disk.syncDirectory();',
        'disk.rename(temporary, name);',
      ),
    ],
  },
  {
    name: 'truncating the log does not remove entries',
    killedBy: 'stale leaders',
    replacements: [
      replace(
        'state/storage/engine.ts',
        "yield* dropEntriesBeyond(logs, zxid, 'throw');\n    this.#log.continueAfter(zxid);",
        'this.#log.continueAfter(zxid);',
      ),
    ],
  },
  {
    name: 'a snapshot contains changes that were applied after it was taken',
    killedBy: 'lagging servers',
    replacements: [
      replace(
        'state/database/tree/tree-versions.ts',
        'if (!this.#isVisible(id)) return;\n    const records',
        'return;\n    const records',
      ),
    ],
  },
  {
    name: "a learner does not load its state again after the leader's snapshot was interrupted",
    killedBy: 'lagging servers',
    replacements: [replace('server/zab/peer.ts', '&& this.#role.lacksState)', '&& false)')],
  },
  {
    name: 'the purge removes a log file that a retained snapshot needs',
    killedBy: 'lagging servers',
    replacements: [
      replace(
        'state/storage/retention.ts',
        'logs.filter((log) => !needed.has(log))',
        'logs.filter((_log, at) => at + 1 < logs.length)',
      ),
    ],
  },
  {
    name: 'recovery replays entries that the snapshot already contains',
    killedBy: 'lagging servers',
    replacements: [
      replace('state/storage/recovery.ts', 'if (entry.zxid <= this.#snapshotZxid) return;', ''),
      replace(
        'state/storage/recovery.ts',
        'if (!followsInLog(this.lastZxid, zxid)) throw missingEntriesError(name, this.lastZxid, zxid);',
        '',
      ),
    ],
  },
];
