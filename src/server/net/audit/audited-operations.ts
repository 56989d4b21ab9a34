import { unreachable } from '../../../common/errors.ts';
import type { ApplyResult } from '../../../state/database/types.ts';
import { withoutHash } from '../../pipeline/auth/access.ts';
import { keeperResults } from '../../pipeline/clients/keeper-results.ts';
import type { WriteOpCode } from '../../pipeline/request-types.ts';
import type { ClientWrite } from '../../pipeline/member-observer.ts';
import { isKeeperWrite, type KeeperOperation } from '../../../protocol/client/keeper.ts';
import { readMultiRequest } from '../../../protocol/client/multi.ts';
import {
  readCreateRequest,
  readPathVersionRequest,
  readSetAclRequest,
  readSetDataRequest,
} from '../../../protocol/client/requests.ts';
import { isMalformed, JuteReader } from '../../../protocol/jute-reader.ts';
import { CreateMode, OpCode, Perm, ReplyCode } from '../../../protocol/opcodes.ts';
import type { Acl } from '../../../protocol/records.ts';

/** A change that a client made or tried to make, with the field names of ZooKeeper's audit log. */
export interface AuditedOperation {
  readonly operation: 'create' | 'delete' | 'setData' | 'setAcl' | 'reconfig' | 'multiOperation';
  readonly znode?: string | undefined;
  /** Of a create. */
  readonly znode_type?: string | undefined;
  /** Of a setAcl. Unlike in ZooKeeper, without password hashes, and with commas between the entries. */
  readonly acl?: string | undefined;
  readonly result: 'success' | 'failure';
}

/** What a request was to change. */
type Change = Omit<AuditedOperation, 'result'>;

/**
 * The operations of a completed request; none if ZooKeeper does not audit its type. The parts of a successful multi are listed one by one, and
 * a failed multi, which changed nothing, once. A write of ClickHouse Keeper is listed as the multi that it becomes.
 *
 * @param error The ReplyCode of the request.
 */
export function auditedOperations(
  write: ClientWrite,
  error: number,
  applied: ApplyResult | undefined,
): readonly AuditedOperation[] {
  const change = changeOf(write);
  if (change === 'parts') return auditedParts(write, error, applied);
  if (change === undefined) return [];
  const failed = error !== ReplyCode.ok || applied === undefined || applied.error !== ReplyCode.ok;
  if (failed) return [{ ...change, result: 'failure' }];
  // The name of a sequential znode is only known now.
  return [{ ...change, znode: applied.path ?? change.znode, result: 'success' }];
}

function auditedParts(
  write: ClientWrite,
  error: number,
  applied: ApplyResult | undefined,
): readonly AuditedOperation[] {
  const results = applied?.parts ?? [];
  if (error !== ReplyCode.ok || results.length === 0 || results.some((part) => part.error !== ReplyCode.ok)) {
    return [{ operation: 'multiOperation', result: 'failure' }];
  }
  if (isKeeperWrite(write.type)) {
    return keeperResults(write, results).flatMap(({ operation, parts }) =>
      parts.flatMap((part) => auditedPart(operation, part)),
    );
  }
  const operations = readMultiRequest(new JuteReader(write.frame, write.offset));
  return operations.flatMap((operation, at) => auditedPart(operation, results[at]));
}

function auditedPart(operation: KeeperOperation, part: ApplyResult | undefined): readonly AuditedOperation[] {
  if (part === undefined || part.type === OpCode.check) return [];
  const znode = part.path;
  switch (operation.type) {
    case OpCode.create:
    case OpCode.create2:
    case OpCode.createContainer:
    case OpCode.createTTL:
    case OpCode.createIfNotExists:
      return [{ operation: 'create', znode, znode_type: znodeType(operation.flags), result: 'success' }];
    case OpCode.delete:
    case OpCode.removeRecursive:
      return [{ operation: 'delete', znode, result: 'success' }];
    case OpCode.setData:
      return [{ operation: 'setData', znode, result: 'success' }];
    case OpCode.check:
    case OpCode.checkNotExists:
    case OpCode.getData:
    case OpCode.getChildren:
      return [];
    default:
      return unreachable(operation, 'operation of a multi');
  }
}

/** Returns `parts` if the transaction of the write is a multi, and undefined if the write is not audited. */
function changeOf({ type: code, frame, offset }: ClientWrite): Change | 'parts' | undefined {
  const type = code as WriteOpCode | typeof OpCode.createSession;
  const reader = new JuteReader(frame, offset);
  switch (type) {
    case OpCode.create:
    case OpCode.create2:
    case OpCode.createContainer:
    case OpCode.createTTL:
      return readOr({ operation: 'create' }, () => {
        const { path, flags } = readCreateRequest(reader);
        return { operation: 'create', znode: path, znode_type: znodeType(flags) };
      });
    case OpCode.delete:
      return readOr({ operation: 'delete' }, () => {
        return { operation: 'delete', znode: readPathVersionRequest(reader).path };
      });
    case OpCode.setData:
      return readOr({ operation: 'setData' }, () => {
        return { operation: 'setData', znode: readSetDataRequest(reader).path };
      });
    case OpCode.setACL:
      return readOr({ operation: 'setAcl' }, () => {
        const { path, acl } = readSetAclRequest(reader);
        return { operation: 'setAcl', znode: path, acl: acl.map(withoutHash).map(aclText).join(',') };
      });
    case OpCode.reconfig:
      return { operation: 'reconfig' };
    case OpCode.multi:
    case OpCode.keeperMulti:
    case OpCode.checkNotExists:
    case OpCode.createIfNotExists:
    case OpCode.removeRecursive:
      return 'parts';
    case OpCode.createSession:
    case OpCode.closeSession:
      return undefined;
    default:
      return unreachable(type, 'type of a write');
  }
}

/** Malformed requests are rejected, and audited without their content. */
function readOr(malformed: Change, read: () => Change): Change {
  try {
    return read();
  } catch (error) {
    if (!isMalformed(error)) throw error;
    return malformed;
  }
}

const ZNODE_TYPES = new Map<number, string>([
  [CreateMode.persistent, 'persistent'],
  [CreateMode.persistentSequential, 'persistent_sequential'],
  [CreateMode.ephemeral, 'ephemeral'],
  [CreateMode.ephemeralSequential, 'ephemeral_sequential'],
  [CreateMode.container, 'container'],
  [CreateMode.persistentTtl, 'persistent_with_ttl'],
  [CreateMode.persistentSequentialTtl, 'persistent_sequential_with_ttl'],
]);

function znodeType(flags: number): string | undefined {
  return ZNODE_TYPES.get(flags);
}

/** In ZooKeeper's format: `world:anyone:cdrwa`. */
function aclText({ scheme, id, perms }: Acl): string {
  const letters = PERMISSIONS.filter(([, permission]) => (perms & permission) !== 0).map(([letter]) => letter);
  return `${scheme}:${id}:${letters.join('')}`;
}

const PERMISSIONS = [
  ['c', Perm.create],
  ['d', Perm.delete],
  ['r', Perm.read],
  ['w', Perm.write],
  ['a', Perm.admin],
] as const;
