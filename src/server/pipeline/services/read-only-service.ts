import type { ApplyResult } from '../../../state/database/types.ts';
import { OpCode, ReplyCode } from '../../../protocol/opcodes.ts';
import type { Client, PendingRequest } from '../connections/client.ts';
import type { Clients } from '../clients/clients.ts';
import type { RequestService } from '../connections/request-service.ts';

/** The result of closing a session that the ensemble does not know. */
export const SESSION_CLOSED: ApplyResult = {
  type: OpCode.closeSession,
  error: ReplyCode.ok,
  path: undefined,
  stat: undefined,
  parts: undefined,
};

/**
 * Serves clients without a quorum: rejects their writes and syncs. Their sessions have no state, because they cannot own
 * ephemeral znodes. So the server does not track them, and the ensemble never learns of them. Corresponds to ZooKeeper's
 * ReadOnlyRequestProcessor.
 */
export class ReadOnlyService implements RequestService {
  readonly #clients: Clients;

  constructor(clients: Clients) {
    this.#clients = clients;
  }

  touch(): void {}

  accepts(): boolean {
    return true;
  }

  submit(request: PendingRequest): void {
    if (request.type === OpCode.closeSession) this.#clients.completeRequest(request, ReplyCode.ok, SESSION_CLOSED);
    else this.#clients.completeRequest(request, ReplyCode.notReadOnly, undefined);
  }

  sync(request: PendingRequest): void {
    this.#clients.completeRequest(request, ReplyCode.notReadOnly, undefined);
  }

  openSession(client: Client): void {
    this.#clients.completeHandshake(client, true);
  }

  renewSession(client: Client): void {
    this.#clients.completeHandshake(client, true);
  }
}
