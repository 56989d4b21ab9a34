import { replace } from './mutant.ts';
import type { Mutant, TestName } from './mutant.ts';

const CHECK = 'server/pipeline/tree-check/tree-check.ts';
const ROUND = 'server/pipeline/tree-check/round.ts';
const HASHER = 'state/database/tree/tree-hasher.ts';

function checkTest(name: string): TestName {
  return { file: 'server/pipeline/tree-check/tree-check.test.ts', name };
}

/** Defects of the comparison of trees: differences that stay, false alarms, and rebuilds that are not safe. */
export const TREE_CHECK_MUTANTS: readonly Mutant[] = [
  {
    name: 'tree check: an outvoted member keeps serving',
    killedBy: 'flipped bits',
    replacements: [
      replace('server/pipeline/member.ts', "if (treeCheck.last?.outcome !== 'outvoted') return;", 'return;'),
    ],
  },
  {
    name: 'tree check: the hash omits the data of znodes',
    killedBy: 'flipped bits',
    replacements: [replace(HASHER, 'IntField.dataBlock), dataLength)', 'IntField.dataBlock), 0)')],
  },
  {
    name: 'tree check: the hash includes the configuration, which each member writes by itself',
    killedBy: 'stale leaders',
    replacements: [replace(HASHER, 'if (id === this.#systemRoot) return 0;', '')],
  },
  {
    name: 'tree check: the hash sees writes after its zxid',
    killedBy: 'stale leaders',
    replacements: [replace(HASHER, 'versions.recordAt(this.#version, id)', 'id')],
  },
  {
    name: 'tree check: the hash depends on the number of an ACL',
    killedBy: {
      file: 'state/database/tree/tree-hasher.test.ts',
      name: 'the order of children and the numbers of ACLs do not count',
    },
    replacements: [replace(HASHER, 'hash = START;', 'hash = index;')],
  },
  {
    name: 'tree check: hashes of different zxids are compared',
    killedBy: checkTest('a member whose state has another zxid abstains'),
    replacements: [
      replace(CHECK, 'if (zxid === this.#database.lastZxid) this.#beginRound();', 'this.#beginRound();'),
      replace(CHECK, '} else if (zxid === this.#round?.zxid) {', '} else if (this.#round !== undefined) {'),
    ],
  },
  {
    name: 'tree check: two members outvote the others without a quorum',
    killedBy: checkTest('without a quorum for one hash, all members report the difference and keep serving'),
    replacements: [replace(ROUND, 'servers.size < 2 || !isQuorum(servers)', 'servers.size < 2')],
  },
  {
    name: 'tree check: a single voter outvotes its observer',
    killedBy: checkTest('a single voter does not outvote its observer'),
    replacements: [replace(ROUND, 'servers.size < 2 || !isQuorum(servers)', '!isQuorum(servers)')],
  },
  {
    name: "tree check: a member believes the leader's copy of its hash",
    killedBy: checkTest('a member trusts its own hash, not the copy that returns from the leader'),
    replacements: [replace(ROUND, 'new Map(this.hashes).set(this.#serverId, this.ownHash)', 'this.hashes')],
  },
  {
    name: 'tree check: a voter drops its data although a pending configuration needs it',
    killedBy: checkTest('a voter stays if a configuration in its log has no quorum without it'),
    replacements: [
      replace(
        'server/zab/peer.ts',
        'this.#context.quorumMemberships.every((membership) => membership.isQuorum(ids))',
        'this.#context.membership.isQuorum(ids)',
      ),
    ],
  },
  {
    name: 'tree check: the hash of a voter counts after it has left',
    killedBy: checkTest('a voter that has left since it sent its hash outvotes no member'),
    replacements: [
      replace(CHECK, 'const hashes = new Map<ServerId, bigint>();', 'const hashes = new Map(round.hashes);'),
    ],
  },
  {
    name: 'tree check: a voter decides by the hashes that it got before it had its own',
    killedBy: checkTest('a voter that hashes slowly is not outvoted by one that has left meanwhile'),
    replacements: [replace(CHECK, 'this.#isObserving || round.hashes.has(this.#serverId)', 'true')],
  },
  {
    name: 'tree check: each election postpones the next comparison',
    killedBy: checkTest('a leader that changes more often than the interval does not prevent the check'),
    replacements: [
      replace(
        CHECK,
        'Math.min(this.#nextRoundMs, this.#step.nowMs + this.#settings.intervalMs)',
        'this.#step.nowMs + this.#settings.intervalMs',
      ),
    ],
  },
  {
    name: 'tree check: a learner joins a leader that has not offered it',
    killedBy: checkTest('a server that does not offer the check takes no part, as a learner or as the leader'),
    replacements: [replace(CHECK, ' && role.leaderComparesTrees === true', '')],
  },
  {
    name: 'tree check: an outvoted member votes with its empty disk',
    killedBy: {
      file: 'server/net/divergence.test.ts',
      name: 'an outvoted member votes only after it has synchronized, whatever permits an empty disk to vote',
    },
    replacements: [
      replace('server/net/bootstrap.ts', 'if (existsSync(join(dataDir, DIVERGENCE_FILE))) return false;', ''),
    ],
  },
];
