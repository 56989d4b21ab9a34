import { unreachable } from '../../../common/errors.ts';
import type { ApplyResult, Database } from '../../../state/database/types.ts';
import { readMultiRequest, writeMultiResponse, type MultiResult } from '../../../protocol/client/multi.ts';
import { writeGetDataResponse } from '../../../protocol/client/responses.ts';
import { isMalformed, JuteReader } from '../../../protocol/jute-reader.ts';
import { OpCode, ReplyCode } from '../../../protocol/opcodes.ts';
import { writeStat } from '../../../protocol/record-codecs.ts';
import type { PendingRequest } from '../connections/client.ts';
import { keeperResults } from './keeper-results.ts';
import type { ReplyBuffer } from '../connections/reply-buffer.ts';
import type { WriteOpCode } from '../request-types.ts';

/** Whether the connection stays open after a reply. */
export type AfterReply = 'keepOpen' | 'close';

/**
 * Replies to writes and syncs once they are committed and applied. Corresponds to ZooKeeper's FinalRequestProcessor.
 */
export class WriteResponder {
  readonly #database: Database;
  readonly #replies: ReplyBuffer;

  constructor(database: Database, replies: ReplyBuffer) {
    this.#database = database;
    this.#replies = replies;
  }

  respond(request: PendingRequest): AfterReply {
    if (request.type === OpCode.sync && request.error === ReplyCode.ok) return this.#respondToSync(request);
    const { result } = request;
    const error = errorOf(request);
    // The client has reconnected to another server. A reply here would make client and leader disagree about where the
    // session is connected (ZOOKEEPER-710).
    if (error === ReplyCode.sessionMoved || result?.parts?.some(hasSessionMoved) === true) return 'close';
    if (error !== ReplyCode.ok || result === undefined) {
      this.#replies.replyHeader(request.client, request.xid, this.#database.lastZxid, error);
      return 'keepOpen';
    }
    this.#writeSuccess(request, result);
    return request.type === OpCode.closeSession ? 'close' : 'keepOpen';
  }

  #writeSuccess(request: PendingRequest, result: ApplyResult): void {
    const { writer } = this.#replies;
    this.#replies.beginReply(request.client, request.xid, this.#database.lastZxid, ReplyCode.ok);
    const type = request.type as WriteOpCode;
    switch (type) {
      case OpCode.create:
        writer.writeString(result.path ?? '');
        break;
      case OpCode.create2:
      case OpCode.createContainer:
      case OpCode.createTTL:
        writer.writeString(result.path ?? '');
        if (result.stat !== undefined) writeStat(writer, result.stat);
        break;
      case OpCode.setData:
      case OpCode.setACL:
        if (result.stat !== undefined) writeStat(writer, result.stat);
        break;
      case OpCode.reconfig:
        if (result.stat !== undefined) {
          const data = this.#database.znode(result.path ?? '')?.data ?? null;
          writeGetDataResponse(writer, { data, stat: result.stat });
        }
        break;
      case OpCode.multi:
        writeMultiResponse(writer, multiResults(request, result));
        break;
      case OpCode.createIfNotExists:
        writer.writeString(result.parts?.[0]?.path ?? '');
        break;
      case OpCode.keeperMulti:
        writeMultiResponse(writer, keeperMultiResults(request, result));
        break;
      case OpCode.delete:
      case OpCode.closeSession:
      case OpCode.checkNotExists:
      case OpCode.removeRecursive:
        // These replies have no body.
        break;
      default:
        unreachable(type, 'type of a write');
    }
    this.#replies.end();
  }

  #respondToSync({ client, xid, frame, offset }: PendingRequest): AfterReply {
    const path = readPath(frame, offset);
    if (path === undefined) {
      this.#replies.replyHeader(client, xid, this.#database.lastZxid, ReplyCode.marshallingError);
      return 'keepOpen';
    }
    this.#replies.beginReply(client, xid, this.#database.lastZxid, ReplyCode.ok);
    this.#replies.writer.writeString(path);
    this.#replies.end();
    return 'keepOpen';
  }
}

function readPath(frame: Uint8Array, offset: number): string | undefined {
  try {
    return new JuteReader(frame, offset).readString();
  } catch (error) {
    if (!isMalformed(error)) throw error;
    return undefined;
  }
}

/** A failed multi has the reply code `ok`; its results say which operation failed. */
function errorOf({ type, error, result }: PendingRequest): number {
  if (error !== ReplyCode.ok || type === OpCode.multi || type === OpCode.keeperMulti) return error;
  return result?.error ?? ReplyCode.ok;
}

function hasSessionMoved(part: ApplyResult): boolean {
  return part.error === ReplyCode.sessionMoved;
}

function multiResults(request: PendingRequest, { parts = [] }: ApplyResult): MultiResult[] {
  const types = parts.some(mayDifferFromRequest) ? readOperationTypes(request) : [];
  return parts.map((part, index) => multiResult(part, types[index]));
}

function readOperationTypes({ frame, offset }: PendingRequest): number[] {
  try {
    return readMultiRequest(new JuteReader(frame, offset)).map(({ type }) => type);
  } catch (error) {
    // Only the leader has parsed the request so far, and it may be Apache ZooKeeper.
    if (!isMalformed(error)) throw error;
    return [];
  }
}

function keeperMultiResults(request: PendingRequest, result: ApplyResult): MultiResult[] {
  const allParts = result.parts ?? [];
  if (result.error !== ReplyCode.ok) return allParts.map((part) => multiResult(part));
  return keeperResults(request, allParts).flatMap(({ operation: { type, path }, parts }): MultiResult[] => {
    if (type === OpCode.createIfNotExists) return [{ type, path }];
    if (type === OpCode.checkNotExists || type === OpCode.removeRecursive) return [{ type }];
    return parts.map((part) => multiResult(part, type));
  });
}

/** In a multi, both create and create2 become one of these types. */
function mayDifferFromRequest({ type }: ApplyResult): boolean {
  return type === OpCode.create || type === OpCode.createContainer;
}

/** @param requestedType Decides whether a creation returns a Stat, which go-zookeeper cannot read there. */
function multiResult(part: ApplyResult, requestedType?: number): MultiResult {
  const { stat } = part;
  switch (mayDifferFromRequest(part) ? (requestedType ?? part.type) : part.type) {
    case OpCode.create:
      return { type: OpCode.create, path: part.path ?? '' };
    case OpCode.create2:
    case OpCode.createContainer:
    case OpCode.createTTL:
      if (stat !== undefined) return { type: OpCode.create2, path: part.path ?? '', stat };
      break;
    case OpCode.setData:
      if (stat !== undefined) return { type: OpCode.setData, stat };
      break;
    case OpCode.delete:
    case OpCode.deleteContainer:
      return { type: OpCode.delete };
    case OpCode.check:
      return { type: OpCode.check };
    default:
      break;
  }
  return { type: OpCode.error, error: part.error };
}
