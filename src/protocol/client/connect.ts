import type { SessionId } from '../../common/types.ts';
import type { JuteReader } from '../jute-reader.ts';
import type { JuteWriter } from '../jute-writer.ts';

/** The first frame that a client sends on a connection. */
export interface ConnectRequest {
  readonly protocolVersion: number;
  /** The newest zxid that the client has seen. A server with an older state must not serve it. Rounded beyond 2^53. */
  readonly lastZxidSeen: number;
  readonly timeoutMs: number;
  /** 0 for a new session. */
  readonly sessionId: SessionId;
  readonly password: Uint8Array;
  /** Whether the client accepts a read-only server. Undefined if an old client omits the field (ZOOKEEPER-4814). */
  readonly readOnly: boolean | undefined;
}

/** The reply to a ConnectRequest. Session id 0 with timeout 0 means that the session has expired. */
export interface ConnectResponse {
  readonly protocolVersion: number;
  readonly timeoutMs: number;
  readonly sessionId: SessionId;
  readonly password: Uint8Array;
  /** Whether this server is read-only. Undefined omits the field, for clients that omitted theirs. */
  readonly readOnly: boolean | undefined;
}

export function writeConnectRequest(writer: JuteWriter, request: ConnectRequest): void {
  writer.writeInt(request.protocolVersion);
  writer.writeExactLong(request.lastZxidSeen);
  writer.writeInt(request.timeoutMs);
  writer.writeLong(request.sessionId);
  writer.writeBuffer(request.password);
  if (request.readOnly !== undefined) writer.writeBoolean(request.readOnly);
}

export function readConnectRequest(reader: JuteReader): ConnectRequest {
  return {
    protocolVersion: reader.readInt(),
    lastZxidSeen: reader.readRoundedLong(),
    timeoutMs: reader.readInt(),
    sessionId: reader.readLong(),
    password: reader.readBuffer() ?? new Uint8Array(0),
    readOnly: reader.remaining > 0 ? reader.readBoolean() : undefined,
  };
}

export function writeConnectResponse(writer: JuteWriter, response: ConnectResponse): void {
  writer.writeInt(response.protocolVersion);
  writer.writeInt(response.timeoutMs);
  writer.writeLong(response.sessionId);
  writer.writeBuffer(response.password);
  if (response.readOnly !== undefined) writer.writeBoolean(response.readOnly);
}

export function readConnectResponse(reader: JuteReader): ConnectResponse {
  return {
    protocolVersion: reader.readInt(),
    timeoutMs: reader.readInt(),
    sessionId: reader.readLong(),
    password: reader.readBuffer() ?? new Uint8Array(0),
    readOnly: reader.remaining > 0 ? reader.readBoolean() : undefined,
  };
}
