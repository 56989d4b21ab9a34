import { replace } from './mutant.ts';
import type { Mutant, TestName } from './mutant.ts';

const CHECK = 'server/pipeline/tree-check/tree-check.ts';
const ROUND = 'server/pipeline/tree-check/round.ts';
const HASHER = 'state/database/tree/tree-hasher.ts';
const VERSIONS = 'state/database/tree/tree-versions.ts';
const HASHER_TEST = 'state/database/tree/tree-hasher.test.ts';
const DIVERGENCE = 'server/net/divergence.ts';

const ACCEPTED_CONFIGURATION =
  'a voter stays if the leader has accepted a configuration that needs it just before its hash';
const UNDECIDED =
  'the leader reports a difference without a quorum once all have answered, and only while rounds show it';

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
    replacements: [replace(HASHER, ' || id === this.#systemRoot', '')],
  },
  {
    name: 'tree check: the hash sees writes after its zxid',
    killedBy: 'stale leaders',
    replacements: [replace(HASHER, 'this.#visit(id, record)', 'this.#visit(id, id)')],
  },
  {
    name: 'tree check: the hash includes deleted znodes whose records are not reused yet',
    killedBy: {
      file: HASHER_TEST,
      name: 'the hash is that of the state at its beginning, and a snapshot preserves it',
    },
    replacements: [replace(VERSIONS, 'if (gone < 0 && ~gone < version) return 0;', '')],
  },
  {
    name: 'tree check: the hash omits the links between siblings',
    killedBy: { file: HASHER_TEST, name: 'a damaged link between znodes counts' },
    replacements: [replace(HASHER, ' ^ BigInt(this.#links)', '')],
  },
  {
    name: 'tree check: the hash depends on the number of an ACL',
    killedBy: {
      file: HASHER_TEST,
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
    replacements: [replace(CHECK, 'Math.min(this.#nextRoundMs, nowMs + intervalMs)', 'nowMs + intervalMs')],
  },
  {
    name: 'tree check: a new leader asks for hashes before its learners have joined',
    killedBy: checkTest('a new leader with an overdue round waits for its learners, instead of a whole interval'),
    replacements: [replace(CHECK, 'Math.max(dueMs, nowMs + JOIN_SHARE * intervalMs)', 'dueMs')],
  },
  {
    name: 'tree check: a busy member hashes one slice in each step, and never finishes',
    killedBy: checkTest('members whose steps are long finish their hashes before the next round'),
    replacements: [replace(CHECK, 'round.advance(slicesAfter(nowMs - this.#nextSliceMs) * ', 'round.advance(')],
  },
  {
    name: 'tree check: the leader counts on an outvoted voter again in the next round',
    killedBy: checkTest(
      'the leader rejects a configuration that needs an outvoted voter, also before its connection has closed',
    ),
    replacements: [replace(CHECK, 'this.#round?.close();', 'this.#round?.close();\n    this.#outvoted.clear();')],
  },
  {
    name: 'tree check: an outvoted leader leaves before the followers with its tree',
    killedBy: checkTest('a follower with the same wrong tree stops before its leader, and cannot succeed it'),
    replacements: [replace(CHECK, 'if (this.#awaitsLearners) return;', '')],
  },
  {
    name: 'tree check: the hashes overtake a reconfiguration of the same step',
    killedBy: checkTest(ACCEPTED_CONFIGURATION),
    replacements: [replace(CHECK, 'this.#hasNewHashes = true;', 'this.#publish(this.#round);')],
  },
  {
    name: 'tree check: the hashes overtake a reconfiguration that waits in a batch',
    killedBy: checkTest(ACCEPTED_CONFIGURATION),
    replacements: [replace('server/pipeline/services/entry-batch.ts', 'txn.type === OpCode.reconfig', 'false')],
  },
  {
    name: 'tree check: a difference without a quorum is reported a round late',
    killedBy: checkTest(UNDECIDED),
    replacements: [replace(CHECK, 'hashes.size > this.#subscribers.size', 'false')],
  },
  {
    name: 'tree check: a difference without a quorum is reported for ever',
    killedBy: checkTest(UNDECIDED),
    replacements: [replace(CHECK, 'nowMs >= this.#undecidedUntilMs', 'false')],
  },
  {
    name: 'tree check: the files of an outvoted member are deleted at once',
    killedBy: {
      file: 'server/net/divergence.test.ts',
      name: 'the files are deleted after a week, and the evidence stays',
    },
    replacements: [replace(DIVERGENCE, 'nowMs - movedAtMs < DIVERGED_KEPT_MS', 'movedAtMs === Infinity')],
  },
  {
    name: 'tree check: an outvoted member cannot start if version-2 is a mount point',
    killedBy: {
      file: 'server/net/divergence.test.ts',
      name: 'if version-2 is a mount point, the files stay on that volume, and are replaced and deleted there',
    },
    replacements: [replace(DIVERGENCE, ".code !== 'EBUSY'", ".code !== ''")],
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
    replacements: [replace('server/zab/right-to-vote.ts', '!evidence.hasDiverged && ', '')],
  },
];
