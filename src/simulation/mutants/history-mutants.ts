import { replace, transcript } from './mutant.ts';
import type { Mutant } from './mutant.ts';

/** Defects of ZAB: election, quorums and synchronization. */
export const HISTORY_MUTANTS: readonly Mutant[] = [
  {
    name: 'half of the voters are a quorum',
    killedBy: 'rotating majorities',
    replacements: [
      replace('server/zab/membership.ts', 'return present * 2 > voters.size;', 'return present * 2 > voters.size - 2;'),
    ],
  },
  {
    name: 'a leader waits for initLimit although its voter has chosen a better server',
    killedBy: {
      file: 'server/zab/leader/leader.test.ts',
      name: 'a leader steps down after a tick if its voter has moved to a better server in the same round',
    },
    replacements: [replace('server/zab/leader/leader.ts', 'isNewerRound || isOutvoted', 'isNewerRound')],
  },
  {
    name: 'the election ignores the last zxid of a vote',
    killedBy: 'rotating majorities',
    replacements: [
      replace(
        'server/zab/vote.ts',
        'if (candidate.zxid !== current.zxid) return candidate.zxid > current.zxid;\n  return',
        'return',
      ),
      replace('server/zab/leader/leader.ts', 'return zxid > this.#context.history.lastLoggedZxid;', 'return false;'),
    ],
  },
  {
    name: 'a server leads although a voter has a newer history',
    killedBy: transcript('leader', 'a follower has a newer history'),
    replacements: [
      replace('server/zab/leader/leader.ts', 'return zxid > this.#context.history.lastLoggedZxid;', 'return false;'),
    ],
  },
  {
    name: 'a leader resigns at once for a voter with a newer history',
    killedBy: transcript('leader', 'the replaced leader has a newer history and answers first'),
    replacements: [replace('server/zab/leader/leader.ts', 'nowMs + health.limits.reactionMs', 'nowMs')],
  },
  {
    name: 'a learner acknowledges an epoch before the accepted epoch is durable',
    killedBy: transcript('synchronization', 'a crash after the history and before the current epoch is durable'),
    replacements: [
      replace(
        'server/zab/learner/synchronization.ts',
        "this.#ticket = this.#context.persist([{ type: 'acceptedEpoch', epoch }]);",
        'this.#acknowledgeEpoch();',
      ),
    ],
  },
  {
    // No run detects it: a server that has an entry of an epoch also has the initial history of that epoch, so a truncation
    // never reaches an earlier one. ZooKeeper's leader sends a SNAP instead, and its learners rely on that.
    name: 'a TRUNC removes the end of an earlier epoch',
    killedBy: {
      file: 'server/zab/leader/sync-plan.test.ts',
      name: 'the last zxid of a learner determines its synchronization',
    },
    replacements: [
      replace(
        'server/zab/leader/sync-plan.ts',
        'if (counterOf(known) !== 0 && epochOf(known) === epochOf(learnerZxid)) return',
        'if (counterOf(known) !== 0 || epochOf(known) !== epochOf(learnerZxid)) return',
      ),
    ],
  },
  {
    name: 'a learner keeps entries that the leader does not have',
    killedBy: 'rotating majorities',
    replacements: [
      replace(
        'server/zab/leader/sync-plan.ts',
        'if (known === learnerZxid || isEpochStart) return',
        'if (known <= learnerZxid || isEpochStart) return',
      ),
    ],
  },
  {
    name: 'a learner is sent a TRUNC to a zxid before the start of its log',
    killedBy: transcript(
      'synchronization',
      'the next leader replaces the snapshot of a leader that was never established',
    ),
    replacements: [replace('server/zab/leader/sync-plan.ts', "if (known < snapshotZxid) return { type: 'snap' };", '')],
  },
  {
    name: 'a joining learner misses outstanding proposals, and accepts the gap (ZOOKEEPER-4925)',
    killedBy: 'crashes during elections',
    replacements: [
      replace(
        'server/zab/leader/learner-sync.ts',
        'for (const entry of history.between(lastDeliveredZxid, history.lastLoggedZxid)) {',
        'for (const entry of []) {',
      ),
      replace(
        'server/zab/history.ts',
        'if (next === previous + 1) return counter !== 0;',
        'if (next > previous) return counter !== 0;',
      ),
    ],
  },
  {
    name: 'a learner accepts a gap between proposals',
    killedBy: transcript('follower', 'a gap while serving'),
    replacements: [
      replace(
        'server/zab/history.ts',
        'if (next === previous + 1) return counter !== 0;',
        'if (next > previous) return counter !== 0;',
      ),
    ],
  },
  {
    name: 'a joining learner delivers outstanding proposals before their commit',
    killedBy: {
      file: 'server/zab/learner/learner.test.ts',
      name: 'a proposal that is uncommitted when a learner joins is delivered only after its commit',
    },
    replacements: [
      replace(
        'server/zab/learner/learner-log.ts',
        'this.#context.currentEpoch = epoch;\n    this.#committedZxid = history.committedZxid;',
        'this.#context.currentEpoch = epoch;\n    this.#committedZxid = this.#context.history.lastLoggedZxid;',
      ),
    ],
  },
  {
    name: 'a leader transfers the leadership to a follower with an incomplete log',
    killedBy: transcript('leadership', 'a leader transfers the leadership to a follower with a complete log'),
    replacements: [
      replace(
        'server/zab/leader/leadership-transfer.ts',
        'if (serverId === undefined || replicatedZxid < history.lastLoggedZxid) continue;',
        'if (serverId === undefined) continue;',
      ),
    ],
  },
  {
    name: 'a leader does not start a new epoch when the zxids are used up',
    killedBy: 'short epochs',
    replacements: [
      replace(
        'server/pipeline/services/leader-service.ts',
        'counterOf(this.#lastProposedZxid) > this.#zxidsPerEpoch',
        'false',
      ),
    ],
  },
];
