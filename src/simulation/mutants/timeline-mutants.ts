import { replace } from './mutant.ts';
import type { Mutant } from './mutant.ts';

const WRITER = 'state/snapshots/restored-snapshot-writer.ts';
const killedBy = 'timelines';

/** Defects of restores and recoveries, and of the fence between timelines. */
export const TIMELINE_MUTANTS: readonly Mutant[] = [
  {
    name: 'timelines: a restore continues with the next epoch of the backup',
    killedBy,
    replacements: [
      {
        file: 'common/first-epoch.ts',
        from: 'Math.ceil((lastEpoch + EPOCH_MARGIN) / EPOCH_ROUNDING) * EPOCH_ROUNDING',
        to: 'lastEpoch + 1',
      },
    ],
  },
  {
    name: 'timelines: a restore keeps ephemeral znodes',
    killedBy,
    replacements: [replace(WRITER, "ownerKind !== 'session' && ", '')],
  },
  {
    name: 'timelines: a replay leaves out the transaction of its target',
    killedBy,
    replacements: [
      {
        file: 'history/timeline/log-history.ts',
        from: 'batch.push(entry);',
        to: 'if (last !== through) batch.push(entry);',
      },
    ],
  },
  {
    name: "timelines: a replay continues over the hole that a leader's snapshot has left",
    killedBy: {
      file: 'history/sources/directory-history.test.ts',
      name: "the hole that a leader's snapshot leaves at the end of an epoch is not replayed over",
    },
    replacements: [
      { file: 'history/timeline/log-history.ts', from: 'Math.min(through, snapshots[0] ?? Infinity)', to: 'through' },
    ],
  },
  {
    name: 'timelines: the votes of old members count',
    killedBy,
    replacements: [replace('server/zab/peer.ts', 'if (!fence.admitsVote(from, notification)) return;', '')],
  },
  {
    name: 'timelines: an old member counts once it has adopted the vote for a new one',
    killedBy,
    replacements: [
      replace('server/zab/timeline-fence.ts', 'state !== PeerState.looking || !this.#oldMembers.has(from)', 'true'),
      replace(
        'server/zab/timeline-fence.ts',
        'senderEpoch ?? dataEpoch(peerEpoch, zxid)',
        'dataEpoch(peerEpoch, zxid)',
      ),
    ],
  },
  {
    name: 'timelines: a leader synchronizes an old member',
    killedBy,
    replacements: [
      replace('server/zab/leader/learner-handshake.ts', 'context.fence.checkLearner(serverId, acceptedEpoch);', ''),
      // The names would keep the member out too, but earlier versions and Apache ZooKeeper neither send nor check them.
      replace('server/zab/timeline-fence.ts', 'if (!this.#isForeign(timeline)) return;', 'return;'),
    ],
  },
  {
    name: 'timelines: empty members elect one of themselves',
    killedBy,
    replacements: [replace('server/zab/timeline-fence.ts', 'currentEpoch >= this.firstEpoch', 'true')],
  },
  {
    name: 'timelines: a member does not read its timeline from the tree',
    killedBy,
    replacements: [replace('server/zab/context.ts', 'this.fence.enter(recovered.timeline);', '')],
  },
  {
    name: 'timelines: members of two restores with one first epoch form an ensemble',
    killedBy,
    replacements: [replace('server/zab/timeline-fence.ts', 'timeline !== this.timeline', 'false')],
  },
];
