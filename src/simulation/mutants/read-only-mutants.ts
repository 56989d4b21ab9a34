import { replace } from './mutant.ts';
import type { Mutant } from './mutant.ts';

/** Defects of servers that serve reads without a quorum. */
export const READ_ONLY_MUTANTS: readonly Mutant[] = [
  {
    name: 'a read-only server acknowledges a sync, although it may be behind',
    killedBy: 'read-only servers',
    replacements: [
      replace(
        'server/pipeline/services/read-only-service.ts',
        'sync(request: PendingRequest): void {\n    this.#clients.completeRequest(request, ReplyCode.notReadOnly, undefined);',
        'sync(request: PendingRequest): void {\n    this.#clients.completeRequest(request, ReplyCode.ok, undefined);',
      ),
    ],
  },
  {
    name: 'a read-only server also accepts clients that need a quorum',
    killedBy: 'read-only servers',
    replacements: [
      replace(
        'server/pipeline/clients/handshake.ts',
        'if (epoch === undefined && request.readOnly !== true) {',
        'if (false) {',
      ),
    ],
  },
  {
    name: 'a read-only server does not tell its clients that it is one',
    killedBy: 'read-only servers',
    replacements: [
      replace(
        'server/pipeline/clients/handshake.ts',
        'readOnly: client.sentReadOnlyField ? client.isReadOnly : undefined',
        'readOnly: client.sentReadOnlyField ? false : undefined',
      ),
    ],
  },
  {
    name: 'the clients of a read-only server stay read-only when there is a quorum again',
    killedBy: 'read-only servers',
    replacements: [replace('server/pipeline/read-only-mode.ts', 'this.#clients.closeAll(FOUND_LEADER);', '')],
  },
  {
    name: 'a read-only server continues a session of the ensemble, which then expires without heartbeats',
    killedBy: {
      file: 'server/pipeline/read-only-mode.test.ts',
      name: 'a read-only member rejects clients that do not accept it, and those with a session of the ensemble',
    },
    replacements: [
      replace(
        'server/pipeline/clients/handshake.ts',
        'if (isSessionPassword(sessionId, password, isReadOnly, sessionPasswords)) return undefined;',
        'if (isSessionPassword(sessionId, password, isReadOnly) || isSessionPassword(sessionId, password, !isReadOnly)) {\n    return undefined;\n  }',
      ),
    ],
  },
  {
    name: 'a read-only server reports a session of the ensemble as expired',
    killedBy: {
      file: 'server/pipeline/read-only-mode.test.ts',
      name: 'a read-only member rejects clients that do not accept it, and those with a session of the ensemble',
    },
    replacements: [
      replace(
        'server/pipeline/clients/session-opener.ts',
        'if (!client.isReadOnly || isLocal) writeHandshakeReply(client, false, this.#replies, this.#config);',
        'writeHandshakeReply(client, false, this.#replies, this.#config);',
      ),
    ],
  },
];
