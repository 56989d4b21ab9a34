import { formatSessionId } from '../../../common/session-id.ts';
import { epochOf, formatZxid, type Zxid } from '../../../common/zxid.ts';
import { readConnectRequest, writeConnectResponse, type ConnectRequest } from '../../../protocol/client/connect.ts';
import { isMalformed, JuteReader } from '../../../protocol/jute-reader.ts';
import { isSessionPassword, PASSWORD_BYTES, sessionPassword } from '../sessions/session-password.ts';
import type { CloseReason } from '../client-connection.ts';
import type { MemberConfig } from '../member-config.ts';
import type { Client } from '../connections/client.ts';
import type { ReplyBuffer } from '../connections/reply-buffer.ts';

/** The session id in a ConnectRequest, after protocolVersion (4 bytes), lastZxidSeen (8) and timeOut (4). */
const SESSION_ID_OFFSET = 16;
const SESSION_ID_END = SESSION_ID_OFFSET + 8;

/** Whether a ConnectRequest asks for an existing session. */
export function isRenewal(frame: Uint8Array): boolean {
  return frame.subarray(SESSION_ID_OFFSET, SESSION_ID_END).some((byte) => byte !== 0);
}

/**
 * Reads the ConnectRequest of a new connection, and sets the client's session timeout within the configured limits.
 *
 * @param lastZxid The last transaction that this member has applied.
 * @param epoch The epoch in which this member serves; undefined if it has no quorum and is read-only.
 * @returns The request, or the reason for closing the connection.
 */
export function acceptConnectRequest(
  client: Client,
  frame: Uint8Array,
  lastZxid: Zxid,
  epoch: number | undefined,
  { minSessionTimeoutMs, maxSessionTimeoutMs }: MemberConfig,
): ConnectRequest | CloseReason {
  let request;
  try {
    request = readConnectRequest(new JuteReader(frame));
  } catch (error) {
    if (!isMalformed(error)) throw error;
    return { code: 'malformedRequest', text: 'the ConnectRequest is malformed' };
  }
  if (epoch === undefined && request.readOnly !== true) {
    return {
      code: 'notReadOnlyClient',
      text: 'this server has no quorum, and the client does not accept a read-only server',
    };
  }
  // The state that a client sees must never go back. The client then tries other members until one is up to date.
  if (request.lastZxidSeen > lastZxid && !hasSeenDiscardedState(request, epoch)) {
    return {
      code: 'clientAheadOfServer',
      text:
        `the client has seen zxid ${formatZxid(request.lastZxidSeen)}, but this server is at ${formatZxid(lastZxid)}: ` +
        'the server is behind, lost its data, or belongs to another ensemble',
    };
  }
  client.timeoutMs = Math.min(Math.max(request.timeoutMs, minSessionTimeoutMs), maxSessionTimeoutMs);
  client.sentReadOnlyField = request.readOnly !== undefined;
  client.isReadOnly = epoch === undefined;
  return request;
}

/**
 * A read-only server can show the last writes of an old epoch although the ensemble has discarded them. Their client
 * would never find a member that has them.
 */
function hasSeenDiscardedState({ readOnly, lastZxidSeen }: ConnectRequest, epoch = 0): boolean {
  return readOnly === true && epochOf(lastZxidSeen) < epoch;
}

/**
 * Checks the password with which a client wants to continue its session.
 *
 * @returns The reason for closing the connection; undefined if the password is right.
 */
export function checkSessionPassword(
  { sessionId, isReadOnly }: Client,
  password: Uint8Array,
  { sessionPasswords }: MemberConfig,
): CloseReason | undefined {
  if (isSessionPassword(sessionId, password, isReadOnly, sessionPasswords)) return undefined;
  const session = `session ${formatSessionId(sessionId)}`;
  if (!isSessionPassword(sessionId, password, !isReadOnly, sessionPasswords)) {
    return {
      code: 'wrongSessionPassword',
      text: `the client sent a wrong password for ${session}, or the members differ in sessionPassword.*`,
    };
  }
  if (isReadOnly) {
    const text = `this server has no quorum, and cannot continue ${session} of the ensemble`;
    return { code: 'notServing', text };
  }
  return { code: 'readOnlyEnded', text: `${session} was only valid on a read-only server` };
}

/** Writes the reply to a ConnectRequest. Session id 0 and timeout 0 tell the client that its session has expired. */
export function writeHandshakeReply(
  client: Client,
  isSessionValid: boolean,
  replies: ReplyBuffer,
  { sessionPasswords }: MemberConfig,
): void {
  replies.beginFrame(client);
  writeConnectResponse(replies.writer, {
    protocolVersion: 0,
    timeoutMs: isSessionValid ? client.timeoutMs : 0,
    sessionId: isSessionValid ? client.sessionId : 0n,
    password: isSessionValid
      ? sessionPassword(client.sessionId, client.isReadOnly, sessionPasswords)
      : new Uint8Array(PASSWORD_BYTES),
    readOnly: client.sentReadOnlyField ? client.isReadOnly : undefined,
  });
  replies.end();
}
