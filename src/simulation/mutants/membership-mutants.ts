import { replace, transcript } from './mutant.ts';
import type { Mutant } from './mutant.ts';

/** Defects in which servers count towards a quorum: during reconfigurations, with an empty disk, and without a vote. */
export const MEMBERSHIP_MUTANTS: readonly Mutant[] = [
  {
    name: 'half of the groups are a hierarchical quorum',
    killedBy: 'hierarchical quorums',
    replacements: [
      replace(
        'server/zab/membership.ts',
        'return wonGroups.length * 2 > countedGroups.length;',
        'return wonGroups.length * 2 >= countedGroups.length;',
      ),
    ],
  },
  {
    name: 'a server activates a configuration that is not newer',
    killedBy: 'frequent reconfigurations',
    replacements: [replace('server/zab/context.ts', 'if (version <= this.membership.version) return;', '')],
  },
  {
    name: 'a quorum of the old configuration alone commits a reconfiguration',
    killedBy: transcript('reconfiguration', 'a reconfiguration needs quorums of both configurations'),
    replacements: [
      replace('server/zab/leader/broadcast.ts', 'return [membership, nextMembership];', 'return [membership];'),
    ],
  },
  {
    name: 'a quorum of the new configuration alone commits a reconfiguration',
    killedBy: transcript(
      'reconfiguration',
      'a quorum of the new configuration alone does not commit a reconfiguration',
    ),
    replacements: [
      replace('server/zab/leader/broadcast.ts', 'return [membership, nextMembership];', 'return [nextMembership];'),
    ],
  },
  {
    name: 'an uncommitted reconfiguration does not count when a leader is established',
    killedBy: transcript(
      'reconfiguration',
      'a server that has logged an uncommitted reconfiguration needs its quorum to lead',
    ),
    replacements: [
      replace(
        'server/zab/context.ts',
        'return this.nextMembership === undefined ? [this.membership] : [this.membership, this.nextMembership];',
        'return [this.membership];',
      ),
    ],
  },
  {
    name: 'a reconfiguration is active as soon as it is logged',
    killedBy: transcript(
      'reconfiguration',
      'a quorum of the new configuration alone does not commit a reconfiguration',
    ),
    replacements: [
      replace(
        'server/zab/context.ts',
        'this.nextMembership = membership;\n    this.emit',
        'this.activate(membership);\n    this.emit',
      ),
    ],
  },
  {
    name: 'votes do not contain the uncommitted configuration',
    killedBy: 'frequent reconfigurations',
    replacements: [
      replace('server/zab/context.ts', "const nextConfig = this.nextMembership?.text ?? '';", "const nextConfig = '';"),
    ],
  },
  {
    name: 'a server outside the configuration counts towards a quorum',
    killedBy: 'frequent reconfigurations',
    replacements: [
      replace(
        'server/zab/membership.ts',
        'for (const id of ids) if (voters.has(id)) present++;',
        'present = ids.size;',
      ),
    ],
  },
  {
    name: 'an observer counts when an epoch is established',
    killedBy: 'frequent reconfigurations',
    replacements: [
      replace(
        'server/zab/leader/learner-table.ts',
        'return !isObserver && serverId !== undefined && maxWeightOf',
        'if (isObserver) return true;\n    return serverId !== undefined && maxWeightOf',
      ),
      replace(
        'server/zab/membership.ts',
        'for (const id of ids) if (voters.has(id)) present++;',
        'present = ids.size;',
      ),
    ],
  },
  {
    name: 'a server with an empty disk votes',
    killedBy: 'lost disks',
    replacements: [replace('server/zab/context.ts', 'this.mayVote = config.mayVote;', 'this.mayVote = true;')],
  },
  {
    name: 'a server votes before it has a complete history on disk',
    killedBy: {
      file: 'server/zab/learner/learner.test.ts',
      name: 'a server may vote as soon as it has a complete history on disk, even if its leader is lost by then',
    },
    replacements: [
      replace(
        'server/zab/context.ts',
        'if (this.mayVote || ticket < this.#completeHistoryTicket) return false;',
        'if (this.mayVote) return false;',
      ),
    ],
  },
  {
    name: 'a server that lost its disk counts when an epoch is established',
    killedBy: transcript('election', 'a server that lost its disk does not count when an epoch is established'),
    replacements: [
      replace(
        'server/zab/leader/learner-table.ts',
        "handler.stage === 'synced' && handler.hasDurableHistory",
        "handler.stage === 'synced'",
      ),
    ],
  },
  {
    name: 'the epoch of a restored backup is ignored',
    killedBy: 'lost disks',
    replacements: [
      replace('state/storage/recovery.ts', 'const lastEpoch = epochOf(lastZxid);', 'const lastEpoch = 0;'),
      replace(
        'server/zab/context.ts',
        'Math.max(acceptedEpoch, currentEpoch, epochOf(lastZxid))',
        'Math.max(acceptedEpoch, currentEpoch)',
      ),
    ],
  },
];
