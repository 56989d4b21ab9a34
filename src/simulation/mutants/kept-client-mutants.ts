import { replace } from './mutant.ts';
import type { Mutant, TestName } from './mutant.ts';

const KEPT = 'server/pipeline/kept-clients.ts';
const MEMBER = 'server/pipeline/member.ts';
const ROLE = 'server/pipeline/member-role.ts';
const LEARNER = 'server/pipeline/services/learner-service.ts';

const keptTest = (name: string): TestName => ({ file: 'server/pipeline/kept-clients.test.ts', name });
const DISCARDED = keptTest('clients learn nothing of an entry that the next leader discards');
const ABANDONED = keptTest('a write on an abandoned connection does not follow a write or a sync of the moved session');

/** Defects of a member that keeps its clients through an election. */
export const KEPT_CLIENT_MUTANTS: readonly Mutant[] = [
  {
    name: 'kept clients: a learner closes its clients at each election',
    killedBy: 'lasting: cut links',
    replacements: [replace(ROLE, 'contact !== undefined', 'false')],
  },
  {
    name: 'kept clients: they wait for ever',
    killedBy: keptTest(
      'the connections are closed if no leader is elected soon, or if the new one does not serve soon',
    ),
    replacements: [replace(KEPT, 'client.timeoutMs * TIMEOUT_SHARE', 'Infinity')],
  },
  {
    name: 'kept clients: a write that the new history contains is submitted again',
    killedBy: 'graceful shutdowns',
    replacements: [
      replace(ROLE, '(this.#learner ?? keptClients.former)', 'this.#learner'),
      replace(KEPT, 'client.hasRival', 'false'),
    ],
  },
  {
    name: 'kept clients: unanswered requests are not submitted again',
    killedBy: 'lasting: cut links',
    replacements: [replace(KEPT, 'of wait.former.unanswered()', 'of []')],
  },
  {
    name: 'kept clients: replies and events are sent before their entries are committed',
    killedBy: DISCARDED,
    replacements: [replace(KEPT, 'this.#replies.withholdAll(outputs);', '')],
  },
  {
    name: 'kept clients: their events are withheld without a limit',
    killedBy: keptTest(
      'if the withheld events exceed their memory, the clients with the most are closed, and the others get all',
    ),
    replacements: [replace(MEMBER, 'this.#clients.closeOverflowing();', '')],
  },
  {
    name: 'kept clients: they stay although the log is truncated',
    killedBy: DISCARDED,
    replacements: [
      replace(MEMBER, 'this.#parts.keptClients.close();\n        this.#step.emit(output);', 'this.#step.emit(output);'),
    ],
  },
  {
    name: 'kept clients: they stay although a snapshot replaces the tree',
    killedBy: DISCARDED,
    replacements: [
      replace(MEMBER, 'this.#parts.keptClients.close();\n        this.#droppedState', 'this.#droppedState'),
    ],
  },
  {
    name: 'kept clients: their writes are submitted again to the same leader',
    killedBy: keptTest(
      'the connections are closed if the member returns to the same leader, which may still have their writes',
    ),
    replacements: [replace(KEPT, 'epoch === this.#wait?.formerEpoch', 'false')],
  },
  {
    name: 'kept clients: a connection stays although its session has written elsewhere',
    killedBy: ABANDONED,
    replacements: [replace(KEPT, 'client.hasRival', 'false')],
  },
  {
    name: 'kept clients: a sync on a learner does not claim the moved session',
    killedBy: ABANDONED,
    replacements: [replace(LEARNER, 'claimSession(request, this);', '')],
  },
  {
    name: 'kept clients: a sync on the leader does not claim the moved session',
    killedBy: ABANDONED,
    replacements: [replace('server/pipeline/services/leader-service.ts', 'if (this.#hasPeers)', 'if (false)')],
  },
  {
    name: 'kept clients: a sync succeeds although its claim was rejected',
    killedBy: keptTest('a sync fails if the new leader has given the session to an abandoned connection'),
    replacements: [replace(ROLE, 'isClaimRejected(error, result)', 'false')],
  },
  {
    name: 'kept clients: their pings are not reported to the new leader',
    killedBy: {
      file: 'server/pipeline/lock-release.test.ts',
      name: 'the owner of a lock that stays connected through an election keeps the lock',
    },
    replacements: [replace(LEARNER, 'client.isInNextPing = false;\n    this.touch(client);', '')],
  },
  {
    name: 'kept clients: a replaced leader closes them',
    killedBy: 'short faults',
    replacements: [replace(ROLE, '[this.#leader ?? this.#learner,', '[this.#learner,')],
  },
  {
    name: 'kept clients: a truncation always reloads the state',
    killedBy: 'short faults',
    replacements: [replace(MEMBER, 'isLooking && !keptClients.areWaiting', 'isLooking')],
  },
  {
    name: 'kept clients: a leader forgets the requests that it drops for a transfer',
    killedBy: {
      file: 'server/pipeline/kept-clients.test.ts',
      name: 'the requests that a leader drops for its transfer are answered under its successor',
    },
    replacements: [replace('server/pipeline/services/leader-service.ts', ', ...this.#dropped]', ']')],
  },
];
