import { replace } from './mutant.ts';
import type { Mutant } from './mutant.ts';

/** Defects of sessions: the order of replies, conditional writes, expiry and ephemeral znodes. */
export const SESSION_MUTANTS: readonly Mutant[] = [
  {
    name: 'a leader answers a sync without confirming its leadership',
    killedBy: 'stale leaders',
    replacements: [replace('server/pipeline/services/sync-queue.ts', 'next.token > this.#confirmedToken', 'false')],
  },
  {
    name: 'the answer to an earlier ping confirms the leadership',
    killedBy: {
      file: 'server/zab/leader/leader.test.ts',
      name: 'the answer to an earlier ping does not confirm the leadership',
    },
    replacements: [
      replace(
        'server/zab/leader/leadership-check.ts',
        'required === undefined || handler.pingsAnswered < required',
        'required === undefined',
      ),
    ],
  },
  {
    name: 'a read overtakes an earlier write of the same session',
    killedBy: 'client churn',
    replacements: [
      replace(
        'server/pipeline/clients/request-order.ts',
        'if (client.pendingRequests.length === 0) {\n      this.#readService',
        'if (client.pendingRequests.length >= 0) {\n      this.#readService',
      ),
    ],
  },
  {
    name: 'a server accepts a client that has seen a newer zxid',
    // No run detects it: the server asks the leader whether the session exists, and has caught up when the answer arrives.
    killedBy: {
      file: 'server/pipeline/sessions/sessions.test.ts',
      name: 'a client that has seen a newer zxid than this server is disconnected',
    },
    replacements: [
      replace('server/pipeline/clients/handshake.ts', 'if (request.lastZxidSeen > lastZxid &&', 'if (false &&'),
    ],
  },
  {
    name: 'a write succeeds on a connection that its session has left',
    killedBy: 'client churn',
    replacements: [
      replace(
        'server/pipeline/sessions/session-tracker.ts',
        'return session.owner === owner ? ReplyCode.ok : ReplyCode.sessionMoved;',
        'return ReplyCode.ok;',
      ),
    ],
  },
  {
    name: 'the leader ignores which sessions its followers report as alive',
    killedBy: {
      file: 'server/pipeline/connections/session-leases.test.ts',
      name: 'without leases, the replies to PING keep sessions alive, also through an observer master',
    },
    replacements: [
      replace(
        'server/pipeline/services/leader-service.ts',
        'this.#sessions.touch(sessionId, timeoutMs, this.#step.nowMs);\n        }',
        '}',
      ),
    ],
  },
  {
    name: 'a leader expires sessions after a pause, before its followers report which are alive',
    killedBy: {
      file: 'server/pipeline/sessions/sessions.test.ts',
      name: 'a leader that was suspended waits for heartbeats, including those at followers, before it expires sessions',
    },
    replacements: [
      replace(
        'server/pipeline/services/session-expiry.ts',
        'if (wasSuspended) this.#pausedUntilMs = nowMs + tickTimeMs;',
        '',
      ),
    ],
  },
  {
    name: 'ephemeral znodes remain when their session ends',
    killedBy: 'client churn',
    replacements: [
      replace(
        'state/database/transaction-applier.ts',
        'for (const path of txn.paths ?? []) this.#delete(state, path, header);',
        '',
      ),
      replace(
        'state/database/transaction-applier.ts',
        'for (const id of state.tree.owners.ephemerals(header.sessionId)) {',
        'for (const id of []) {',
      ),
    ],
  },
  {
    name: 'the end of a session deletes ephemeral znodes of other sessions',
    killedBy: 'client churn',
    replacements: [
      replace(
        'server/pipeline/prepare/outstanding-changes.ts',
        '[stored, pending ?? []]',
        '[stored, ...this.#pendingEphemerals.values()]',
      ),
      replace(
        'server/pipeline/prepare/outstanding-changes.ts',
        'record?.ephemeralOwner === session',
        'record?.ephemeralOwner',
      ),
    ],
  },
  {
    name: 'a write finds an ephemeral znode that the outstanding end of its session deletes',
    killedBy: {
      file: 'server/pipeline/prepare/ending-sessions.test.ts',
      name: 'znodes that are too many for a list are gone without a record for each',
    },
    replacements: [
      replace(
        'server/pipeline/prepare/ending-sessions.ts',
        'if (paths === null) this.#unlistedZxids.set(session, zxid);',
        '',
      ),
    ],
  },
  {
    name: 'setData ignores the expected version',
    killedBy: 'mixed faults',
    replacements: [
      replace(
        'server/pipeline/prepare/preparer.ts',
        'if (!versionMatches(record.version, request.version)) return ReplyCode.badVersion;\n    if (!this.#space.reserve(path, 0, bytes',
        'if (!this.#space.reserve(path, 0, bytes',
      ),
    ],
  },
  {
    name: 'setData compares the expected version with the applied state, ignoring outstanding writes',
    killedBy: 'mixed faults',
    replacements: [
      replace(
        'server/pipeline/prepare/outstanding-changes.ts',
        'record.version = version;\n    record.dataLength = dataLength;',
        'record.dataLength = dataLength;',
      ),
    ],
  },
];
