import { formatSessionId } from '../../../common/session-id.ts';
import type { SessionId } from '../../../common/types.ts';
import type { ApplyResult } from '../../../state/database/types.ts';
import type { ClientWrite, MemberObserver } from '../../pipeline/member-observer.ts';
import type { Identity } from '../../../protocol/records.ts';
import { userName } from '../user-name.ts';
import { auditedOperations } from './audited-operations.ts';

/** Writes a line with these fields. Must not wait for a disk. */
export type WriteAuditLine = (fields: Readonly<Record<string, unknown>>) => void;

/** ZooKeeper's name for the deletion of ephemeral znodes when their session ends. */
const EPHEMERAL_DELETION = 'ephemeralZNodeDeletionOnSessionCloseOrExpire';

/**
 * The audit log. As in ZooKeeper, each server logs the changes of its own clients, and the deletion of all ephemeral znodes. The user of what a
 * server does by itself is the one that runs its process.
 */
export class AuditLog implements MemberObserver {
  readonly #write: WriteAuditLine;
  readonly #serverUser = userName();

  constructor(write: WriteAuditLine) {
    this.#write = write;
  }

  writeCompleted(write: ClientWrite, error: number, applied: ApplyResult | undefined): void {
    for (const operation of auditedOperations(write, error, applied)) {
      this.#write({
        session: formatSessionId(write.sessionId),
        user: usersOf(write.identities),
        ip: write.client.address,
        ...operation,
      });
    }
  }

  ephemeralsDeleted(session: SessionId, paths: readonly string[]): void {
    for (const znode of paths) {
      const fields = {
        session: formatSessionId(session),
        user: this.#serverUser,
        operation: EPHEMERAL_DELETION,
        znode,
      };
      this.#write({ ...fields, result: 'success' });
    }
  }

  serverStarted(result: 'success' | 'failure'): void {
    this.#write({ user: this.#serverUser, operation: 'serverStart', result });
  }

  /** ZooKeeper's result for it is `invoked`, because the line is written before the server has stopped. */
  serverStopping(): void {
    this.#write({ user: this.#serverUser, operation: 'serverStop', result: 'invoked' });
  }
}

/** The names of all identities, separated by commas. Of a digest identity, only the name before the colon is shown. */
function usersOf(identities: readonly Identity[]): string {
  return identities
    .map(({ scheme, id }) => (scheme === 'digest' ? id.split(':')[0] : id))
    .filter((name) => name !== undefined && name !== '')
    .join(',');
}
