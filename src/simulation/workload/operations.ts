import { readMultiResponse, writeMultiRequest } from '../../protocol/client/multi.ts';
import { CreateMode, OpCode, Perm, ReplyCode } from '../../protocol/opcodes.ts';
import { readStat } from '../../protocol/record-codecs.ts';
import {
  writeCreateRequest,
  writeCreateTtlRequest,
  writePathRequest,
  writePathVersionRequest,
  writePathWatchRequest,
  writeSetDataRequest,
  writeWatchRequest,
} from '../../protocol/client/requests.ts';
import { readGetDataResponse, readPathResponse, readStringsResponse } from '../../protocol/client/responses.ts';
import type { Expiry, Operation, Outcome } from '../history/history.ts';
import type { Call, SimulatedClient } from './client.ts';
import { bytesOf, textOf } from './client-frames.ts';
import type { Reply } from './client-frames.ts';
import type { Watch, WatchKind } from './client-watches.ts';

export const OPEN_ACL = [{ perms: Perm.all, scheme: 'world', id: 'anyone' }];

/**
 * Sends an operation. `onReply` is called once: with undefined if the connection ends before the reply. The client must be ready.
 */
export function sendOperation(
  client: SimulatedClient,
  operation: Operation,
  onReply: (reply: Reply | undefined) => void,
): void {
  switch (operation.type) {
    case 'closeSession':
      client.closeSession(onReply);
      return;
    case 'syncedGet': {
      let syncError: Reply | undefined;
      client.send({
        type: OpCode.sync,
        body: (w) => writePathRequest(w, { path: operation.path }),
        onReply: (reply) => {
          if (reply !== undefined && reply.header.error !== ReplyCode.ok) syncError = reply;
        },
      });
      client.send({
        ...callOf(operation),
        // After a failed sync the read may be stale, so the whole operation has failed.
        onReply: (reply) => onReply(reply === undefined ? undefined : (syncError ?? reply)),
      });
      return;
    }
    default:
      client.send({ ...callOf(operation), onReply });
  }
}

function callOf(operation: Exclude<Operation, { type: 'closeSession' }>): Omit<Call, 'onReply'> {
  switch (operation.type) {
    case 'set':
    case 'updateExpiring': {
      const { path, value } = operation;
      const version = operation.type === 'set' ? operation.version : -1;
      return { type: OpCode.setData, body: (w) => writeSetDataRequest(w, { path, data: bytesOf(value), version }) };
    }
    case 'get':
    case 'syncedGet':
      return { type: OpCode.getData, ...readWithWatch(operation, 'data', undefined) };
    case 'exists':
      return { type: OpCode.exists, ...readWithWatch(operation, 'data', 'exists') };
    case 'getChildren':
      return { type: OpCode.getChildren, ...readWithWatch(operation, 'children', undefined) };
    case 'addWatch': {
      const { path, recursive } = operation;
      return {
        type: OpCode.addWatch,
        body: (w) => writeWatchRequest(w, { path, kind: recursive ? 1 : 0 }),
        watch: (code) => (code === ReplyCode.ok ? { kind: recursive ? 'recursive' : 'persistent', path } : undefined),
      };
    }
    case 'append':
      return {
        type: OpCode.create2,
        body: (w) =>
          writeCreateRequest(w, {
            path: operation.path,
            data: bytesOf(operation.value),
            acl: OPEN_ACL,
            flags: operation.ephemeral ? CreateMode.ephemeralSequential : CreateMode.persistentSequential,
          }),
      };
    case 'delete':
    case 'deleteChild': {
      const { path } = operation;
      return { type: OpCode.delete, body: (w) => writePathVersionRequest(w, { path, version: -1 }) };
    }
    case 'createExpiring':
      return createExpiringCall(operation.path, bytesOf(operation.value), operation.expiry);
    case 'createChild': {
      const { path, value } = operation;
      const flags = CreateMode.persistent;
      return {
        type: OpCode.create2,
        body: (w) => writeCreateRequest(w, { path, data: bytesOf(value), acl: OPEN_ACL, flags }),
      };
    }
    case 'multi':
      return {
        type: OpCode.multi,
        body: (w) =>
          writeMultiRequest(
            w,
            operation.paths.map((path) => ({
              type: OpCode.setData,
              path,
              data: bytesOf(operation.value),
              version: -1,
            })),
          ),
      };
  }
}

function createExpiringCall(path: string, data: Uint8Array, expiry: Expiry): Omit<Call, 'onReply'> {
  if (expiry.type === 'container') {
    const flags = CreateMode.container;
    return { type: OpCode.createContainer, body: (w) => writeCreateRequest(w, { path, data, acl: OPEN_ACL, flags }) };
  }
  const { ttlMs } = expiry;
  const flags = expiry.isSequential ? CreateMode.persistentSequentialTtl : CreateMode.persistentTtl;
  return {
    type: OpCode.createTTL,
    body: (w) => writeCreateTtlRequest(w, { path, data, acl: OPEN_ACL, flags, ttlMs }),
  };
}

/** The body of a read, and the watch that it sets: its kind depends on whether the znode exists. */
function readWithWatch(
  operation: { readonly path: string; readonly watch: boolean },
  kindIfPresent: WatchKind,
  kindIfAbsent: WatchKind | undefined,
): Pick<Call, 'body' | 'watch'> {
  const { path, watch } = operation;
  const watchFor = (code: number): Watch | undefined => {
    const kind = code === ReplyCode.ok ? kindIfPresent : code === ReplyCode.noNode ? kindIfAbsent : undefined;
    return kind === undefined ? undefined : { kind, path };
  };
  return { body: (w) => writePathWatchRequest(w, { path, watch }), ...(watch && { watch: watchFor }) };
}

/** The outcome of an operation, from its reply. */
export function outcomeOf(operation: Operation, { header, body }: Reply): Outcome {
  const { zxid, error } = header;
  if (operation.type === 'exists' && error === ReplyCode.noNode) return { type: 'ok', zxid, exists: false };
  if (error !== ReplyCode.ok) return { type: 'error', code: error, zxid };
  switch (operation.type) {
    case 'set':
    case 'updateExpiring': {
      const stat = readStat(body);
      return { type: 'ok', zxid, version: stat.version, mzxid: stat.mzxid };
    }
    case 'get':
    case 'syncedGet': {
      const { data, stat } = readGetDataResponse(body);
      return { type: 'ok', zxid, version: stat.version, mzxid: stat.mzxid, value: textOf(data) };
    }
    case 'multi': {
      const [first] = readMultiResponse(body);
      return first?.type === OpCode.setData ? { type: 'ok', zxid, mzxid: first.stat.mzxid } : { type: 'ok', zxid };
    }
    case 'append':
    case 'createExpiring':
    case 'createChild': {
      const path = readPathResponse(body);
      return { type: 'ok', zxid, path, czxid: readStat(body).czxid };
    }
    case 'exists':
      return { type: 'ok', zxid, exists: true };
    case 'getChildren':
      return { type: 'ok', zxid, children: readStringsResponse(body) };
    case 'delete':
    case 'deleteChild':
    case 'addWatch':
    case 'closeSession':
      return { type: 'ok', zxid };
  }
}
