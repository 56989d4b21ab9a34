import { writeMultiRequest } from '../../../protocol/client/multi.ts';
import { JuteWriter } from '../../../protocol/jute-writer.ts';
import { OpCode, ReplyCode } from '../../../protocol/opcodes.ts';
import type { ApplyResult } from '../../../state/database/types.ts';
import { PendingRequest } from '../connections/client.ts';
import type { RequestService } from '../connections/request-service.ts';

/** A write that changes nothing, and that every leader accepts only from the owner of the session. */
const CLAIM_BODY = ((): Uint8Array => {
  const writer = new JuteWriter();
  writeMultiRequest(writer, [{ type: OpCode.check, path: '/', version: -1 }]);
  return writer.copy();
})();

/**
 * Call this before a sync. A client that has reconnected may sync and read to find out whether its last write has failed. That write must
 * not take effect afterwards, so the log has to show the member with the old connection that the session has moved. See `KeptClients`.
 */
export function claimSession({ client, xid }: PendingRequest, service: RequestService): void {
  if (client.hasWritten || client.hasLocalSession) return;
  service.submit(new PendingRequest(client, xid, OpCode.multi, CLAIM_BODY, 0, false));
}

/** No client waits for the reply to a claim. */
export function isClaim({ frame }: PendingRequest): boolean {
  return frame === CLAIM_BODY;
}

/** Whether the leader has rejected a claim because another member owns the session. */
export function isClaimRejected(error: number, { parts = [] }: ApplyResult): boolean {
  return error === ReplyCode.sessionMoved || parts.some((part) => part.error === ReplyCode.sessionMoved);
}
