import { replace } from './mutant.ts';
import type { Mutant, TestName } from './mutant.ts';

const ELECTION = 'server/zab/election.ts';
const HEALTH = 'server/zab/health/health.ts';
const LEADER = 'server/zab/health/leader-health.ts';
const LEARNER = 'server/zab/health/learner-health.ts';

const PROBES = 'server/zab/health/voter-probes.ts';

const healthTest = (name: string): TestName => ({ file: 'server/zab/health/health.test.ts', name });
const leaderTest = (name: string): TestName => ({ file: 'server/zab/health/leader-health.test.ts', name });
const learnerTest = (name: string): TestName => ({ file: 'server/zab/health/learner-health.test.ts', name });

const OWN_NETWORK = learnerTest(
  'a follower blames its own network only if the stalls repeat, and a content voter answers late too',
);

/** Defects of the rules for sick members: the ensemble does not heal itself, or the cure does harm. */
export const HEALTH_MUTANTS: readonly Mutant[] = [
  {
    name: 'health: a follower blames its own network for a leader that stalls',
    killedBy: OWN_NETWORK,
    replacements: [replace(LEARNER, ' && this.#probes.isOwnNetworkSlow', '')],
  },
  {
    name: 'health: a follower blames its own network although the others doubt the leader too',
    killedBy: OWN_NETWORK,
    replacements: [replace(PROBES, ' && !isRecent(this.#doubtedAtMs.get(id))', '')],
  },
  {
    name: 'health: a leader whose disk lags stays',
    killedBy: 'lasting: sick disks',
    replacements: [replace(LEADER, 'health.checkDiskLag(health.limits.diskLagMs);', '')],
  },
  {
    name: 'health: a learner whose disk lags stays',
    killedBy: 'lasting: sick disks',
    replacements: [replace(LEARNER, 'health.checkDiskLag(', 'void (')],
  },
  {
    name: 'health: a server whose disk hangs takes part in elections',
    killedBy: 'lasting: sick disks',
    replacements: [replace(HEALTH, 'if (!isIdle) return true;', '')],
  },
  {
    name: 'health: an elected server waits for its hanging disk',
    killedBy: 'lasting: sick disks',
    replacements: [replace(HEALTH, 'this.#hasYielded || ', 'true || ')],
  },
  {
    name: 'health: a disk counts as lagging although no other disk has written the entry',
    killedBy: 'lasting: shared trouble',
    replacements: [replace('server/zab/health/disk-watch.ts', 'committedZxid >= this.#sampleZxid', 'true')],
  },
  {
    name: 'health: the backlog of a disk includes entries that no other disk has written',
    killedBy: {
      file: 'server/zab/health/disk-backlog.test.ts',
      name: 'the entries that wait for the disk of a leader count only once other disks have written them',
    },
    replacements: [replace('server/zab/health/disk-watch.ts', 'zxid <= committedZxid ? bytes : 0', 'bytes')],
  },
  {
    name: 'health: a leader steps down when all disks hang',
    killedBy: 'lasting: shared trouble',
    replacements: [replace('server/zab/leader/broadcast.ts', 'return others.isQuorum();', 'return true;')],
  },
  {
    name: 'health: a follower waits for a silent leader until syncLimit',
    killedBy: 'lasting: cut links',
    replacements: [replace(LEARNER, 'if (!this.hasHeartbeats) return syncLimitMs;', 'return syncLimitMs;')],
  },
  {
    name: 'health: a leader that hears from no quorum expires sessions',
    killedBy: {
      file: 'server/pipeline/client-gate.test.ts',
      name: 'no session expires while the leader hears from no quorum',
    },
    replacements: [
      replace(
        'server/pipeline/services/session-expiry.ts',
        'this.#lastStepMs = nowMs;',
        'this.#lastStepMs = this.#heardUntilMs = nowMs;',
      ),
    ],
  },
  {
    name: 'health: the limit for silence does not grow with delays',
    killedBy: 'lasting: shared trouble',
    replacements: [replace(HEALTH, 'PATIENCE_FACTOR * this.#recentDelayMs', '0')],
  },
  {
    name: 'health: a server that was paused blames the others',
    killedBy: learnerTest('a follower that was paused does not blame its leader, and syncLimit stays the upper bound'),
    replacements: [replace(LEARNER, 'health.noteTimer(this.deadlineMs);', '')],
  },
  {
    name: 'health: a leader sends heartbeats beside an earlier release',
    killedBy: leaderTest('one learner without heartbeats ends them for all, until it has left'),
    replacements: [replace(LEADER, 'serving.every(', 'serving.some(')],
  },
  {
    name: 'health: a slow leader stays',
    killedBy: leaderTest('a slow leader resigns only after the report of a follower, and not again soon'),
    replacements: [replace(LEADER, 'this.#resignIfSlow(handler);', 'return;')],
  },
  {
    name: 'health: a slow leader resigns although the others are slow too',
    killedBy: 'lasting: shared trouble',
    replacements: [replace(LEARNER, ' && this.#probes.isQuorumPunctual', '')],
  },
  {
    name: 'health: a slow leader resigns again and again',
    killedBy: leaderTest('a slow leader resigns only after the report of a follower, and not again soon'),
    replacements: [replace(LEADER, '!isVoter || !health.mayResign ||', '!isVoter ||')],
  },
  {
    name: 'health: a sick follower is elected',
    killedBy: learnerTest('a sick follower gives the others a second to elect a leader without it'),
    replacements: [replace('server/zab/learner/learner.ts', 'this.#health?.end()', 'void 0')],
  },
  {
    name: 'health: a follower that reconnects looks punctual',
    killedBy: leaderTest('a follower that reconnects keeps the score of its stalls'),
    replacements: [replace(LEADER, 'this.#voterLinks.get(serverId)', 'undefined')],
  },
  {
    name: 'health: one pause makes a leader sick',
    killedBy: 'lasting: shared trouble',
    replacements: [replace('server/zab/health/stall-meter.ts', 'this.#scoreMs + this.#limits.sickMs / 2', 'Infinity')],
  },
  {
    name: 'health: a sick member accepts clients',
    killedBy: {
      file: 'server/pipeline/client-gate.test.ts',
      name: 'a follower that stalls sheds its clients, says why, and returns by itself',
    },
    replacements: [replace('server/pipeline/member.ts', 'this.#gate.admit(input.client);', '')],
  },
  {
    name: 'health: a server that reaches all voters does not lead the stranded ones',
    killedBy: 'lasting: cut links',
    replacements: [replace('server/zab/election.ts', 'else if (this.#mustLeadStranded)', 'else if (false)')],
  },
  {
    name: 'health: a leader of stranded voters counts one with a newer history',
    killedBy: healthTest('a leader of stranded voters needs a quorum of voters whose histories are not newer'),
    replacements: [
      replace(
        'server/zab/leader/leader.ts',
        'if (this.#isAheadOfLeader(',
        'if (!this.#isUnelected && this.#isAheadOfLeader(',
      ),
    ],
  },
  {
    name: 'health: a server that has lost its disk follows a leader on its word',
    killedBy: healthTest('only a stranded voter with its data follows a leader on its word'),
    replacements: [replace('server/zab/stranded-voters.ts', '|| !mayVote ', '')],
  },
  {
    name: 'health: waiting for a CPU does not lengthen the limit for silence',
    killedBy: learnerTest('a follower waits longer for its leader if it is starved, and not if it is busy or idle'),
    replacements: [replace(HEALTH, 'Math.min(waitedMs, reactionMs)', '0')],
  },
  {
    name: 'health: a starved leader blames a follower',
    killedBy: leaderTest('a starved leader blames no follower until the shortage ends'),
    replacements: [replace(LEADER, ' && !health.isStarved', '')],
  },
  {
    name: 'health: a starved follower makes its leader resign',
    killedBy: learnerTest('a starved follower does not make its leader resign'),
    replacements: [replace(LEARNER, ' && !health.isStarved', '')],
  },
  {
    name: 'health: a follower returns at once to a leader that has stalled',
    killedBy: learnerTest('a follower returns to a leader that has stalled only after six seconds'),
    replacements: [replace(ELECTION, 'this.#hasAvoidedStalled && vote.leader === this.#avoided', 'false')],
  },
  {
    name: 'health: a follower avoids a leader that has not stalled',
    killedBy: learnerTest('a follower returns to a leader that has stalled only after six seconds'),
    replacements: [replace(LEARNER, '!this.#hasLeaderStalled || ', '')],
  },
  {
    name: 'health: a leader that has stalled is avoided for long although the quorum needs it',
    killedBy: learnerTest('a leader that has stalled can win again sooner if the quorum needs it'),
    replacements: [replace(ELECTION, ' && this.#stranded.reachesQuorumWithout(this.#avoided)', '')],
  },
  {
    name: 'health: a follower stays patient while the others wait for it to elect another leader',
    killedBy: learnerTest('a follower loses its patience when another one has left the leader'),
    replacements: [replace(LEARNER, 'probes.hasQuorumLeft', 'false')],
  },
  {
    name: 'health: a restarted server takes the patience of a follower',
    killedBy: learnerTest('a follower loses its patience when another one has left the leader'),
    replacements: [replace(PROBES, 'electionEpoch > vote.electionEpoch', 'isLooking')],
  },
  {
    name: 'health: a leader is given up although no other quorum exists',
    killedBy: 'short faults',
    replacements: [replace(LEARNER, 'this.#isDoubtShared ? Math', 'true ? Math')],
  },
  {
    name: 'health: one pause makes a follower shed its clients',
    killedBy: 'short faults',
    replacements: [replace(LEADER, 'link.stalls.hasStalledRepeatedly', 'true')],
  },
  {
    name: 'health: followers stay with a leader that does not hear them',
    killedBy: 'lasting: cut links',
    replacements: [replace(LEARNER, 'verdict === Verdict.unheard', 'false')],
  },
  {
    name: 'health: a follower stays with a stalled leader that another one has left',
    killedBy: learnerTest('a voter that has never followed the leader has not left it, whatever its round'),
    replacements: [replace(LEARNER, '!follows ||', 'true ||')],
  },
  {
    name: 'health: a follower that was asked to probe stays when another one leaves',
    killedBy: learnerTest('a follower whose probes have encouraged another one to leave does not stay behind'),
    replacements: [replace(LEARNER, 'Verdict.probePeers && this.#probes.hasVoterLeft', '-1')],
  },
  {
    name: 'health: a link with retransmissions counts as steady',
    killedBy: leaderTest(
      'a leader blames a stalling follower beside jitter on the other link, but itself beside retransmissions',
    ),
    replacements: [replace(LEADER, 'link.hiccupsSince(this.#patternStartMs) <= hiccupsMax', 'true')],
  },
  {
    name: 'health: one busy second makes a server patient',
    killedBy: learnerTest('a mild shortage of CPU makes a follower patient only if it lasts'),
    replacements: [replace(HEALTH, 'this.#excessWaitMs < suspectMs', 'false')],
  },
];
