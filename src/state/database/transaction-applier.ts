import { unreachable } from '../../common/errors.ts';
import type { SessionId } from '../../common/types.ts';
import { OpCode, ReplyCode } from '../../protocol/opcodes.ts';
import type { Stat } from '../../protocol/records.ts';
import type { Txn, TxnHeader } from '../../protocol/transactions.ts';
import type { State } from './state.ts';
import { aclTextBytes } from './tenant-table.ts';
import type { NewNode } from './tree/data-tree.ts';
import { CONTAINER_OWNER, ownerHigh, ownerLow, ttlOwner } from './tree/ephemeral-owner.ts';
import { IntField, NO_NODE } from './tree/node-records.ts';
import { PathKey } from './tree/path-key.ts';
import { statOf } from './tree/znode.ts';
import type { ApplyResult } from './types.ts';
import type { ClientWatches } from './watches/client-watches.ts';

type CreateTxn = Extract<Txn, { parentCVersion: number }>;
type SetDataTxn = Extract<Txn, { type: typeof OpCode.setData | typeof OpCode.reconfig }>;
type SetAclTxn = Extract<Txn, { type: typeof OpCode.setACL }>;
type CloseSessionTxn = Extract<Txn, { type: typeof OpCode.closeSession }>;

/**
 * Applies committed transactions to the state, with the semantics of ZooKeeper's DataTree.processTxn and
 * FileTxnSnapLog.processTransaction.
 *
 * Transactions can be replayed over a fuzzy snapshot, which Apache ZooKeeper writes while it applies transactions. Such
 * a snapshot may already contain the effect of a transaction, or a part of it. Applying the transaction again then
 * reports NodeExists or NoNode, does not throw, and leads to the right state.
 */
export class TransactionApplier {
  readonly #watches: ClientWatches;
  readonly #key: PathKey;

  /** @param hashSeed The same as that of the state and the watches. */
  constructor(watches: ClientWatches, hashSeed: number) {
    this.#watches = watches;
    this.#key = new PathKey(hashSeed);
  }

  apply(state: State, header: TxnHeader, txn: Txn): ApplyResult {
    const result = this.#applyAny(state, header, txn);
    if (header.zxid > state.lastZxid) state.lastZxid = header.zxid;
    return result;
  }

  #applyAny(state: State, header: TxnHeader, txn: Txn): ApplyResult {
    switch (txn.type) {
      case OpCode.create:
      case OpCode.create2:
      case OpCode.createContainer:
      case OpCode.createTTL:
        return this.#create(state, header, txn);
      case OpCode.delete:
      case OpCode.deleteContainer:
        return resultOf(txn.type, this.#delete(state, txn.path, header), txn.path);
      case OpCode.setData:
      case OpCode.reconfig:
        return this.#setData(state, header, txn);
      case OpCode.setACL:
        return this.#setAcl(state, txn);
      case OpCode.check:
        return resultOf(txn.type, ReplyCode.ok, txn.path);
      case OpCode.createSession:
        state.sessions.set(header.sessionId, txn.timeoutMs);
        return resultOf(txn.type, ReplyCode.ok);
      case OpCode.closeSession:
        this.#closeSession(state, header, txn);
        return resultOf(txn.type, ReplyCode.ok);
      case OpCode.error:
        return resultOf(txn.type, txn.error);
      case OpCode.multi:
        return this.#applyMulti(state, header, txn.parts);
      default:
        return unreachable(txn, 'type of a transaction');
    }
  }

  /**
   * Applies all parts or, if one of them is an error, none. In the latter case the parts before the error report ok,
   * and those after it report RuntimeInconsistency.
   */
  #applyMulti(state: State, header: TxnHeader, parts: readonly Txn[]): ApplyResult {
    const hasError = parts.some((part) => part.type === OpCode.error);
    let isAfterError = false;
    let error: number = ReplyCode.ok;
    const results: ApplyResult[] = [];
    for (const part of parts) {
      let result: ApplyResult;
      if (part.type === OpCode.error) {
        isAfterError = true;
        result = resultOf(OpCode.error, part.error);
      } else if (hasError) {
        result = resultOf(OpCode.error, isAfterError ? ReplyCode.runtimeInconsistency : ReplyCode.ok);
      } else {
        result = this.#applyAny(state, header, part);
      }
      results.push(result);
      if (error === ReplyCode.ok) error = result.error;
    }
    return { type: OpCode.multi, error, path: undefined, stat: undefined, parts: results };
  }

  #create(state: State, header: TxnHeader, txn: CreateTxn): ApplyResult {
    const { tree, quotas } = state;
    const key = this.#key;
    const { path } = txn;
    key.set(path);
    const id = tree.create(key, newNode(header.sessionId, txn), header.zxid, header.timeMs);
    if (id < 0) {
      // Like ZooKeeper, which does this for `create`, but not for create2, createContainer and createTTL.
      const needsRepair = id === ReplyCode.nodeExists && txn.type === OpCode.create;
      return resultOf(txn.type, needsRepair ? this.#repairParent(state, header, txn) : id, path);
    }
    // In a multi, a `create` can stand for a create2 request.
    const stat = header.type === OpCode.create ? undefined : statOf(tree, id);
    quotas.onCreate(path, txn.data?.length ?? 0);
    if (state.tenants.concerns(path))
      state.tenants.onChange(path, 1, key.length + (txn.data?.length ?? 0) + aclTextBytes(txn.acl));
    if (this.#watches.count > 0) {
      const parentAcl = tree.aclOf(tree.records.int(id, IntField.parent));
      this.#watches.fireCreated(key, path, header.zxid, tree.aclOf(id), parentAcl);
    }
    return resultOf(txn.type, ReplyCode.ok, path, stat);
  }

  /**
   * Sets cversion and pzxid of the parent of a znode that exists already. In a fuzzy snapshot the parent can be older
   * than the child. For example, the end of a session deleted the child and another session created it again, after the
   * parent was written. Replaying the end of the first session then does not delete the child, because its owner is
   * another session, and replaying the `create` reports NodeExists (see the comments in DataTree.processTxn).
   */
  #repairParent(state: State, header: TxnHeader, txn: CreateTxn): number {
    const parent = state.tree.paths.findParent(this.#key);
    if (parent === NO_NODE) return ReplyCode.noNode;
    state.tree.raiseCversion(parent, txn.parentCVersion, header.zxid);
    return ReplyCode.nodeExists;
  }

  /** @returns a `ReplyCode`. */
  #delete(state: State, path: string, header: TxnHeader): number {
    const { tree, quotas } = state;
    const key = this.#key;
    key.set(path);
    const id = tree.paths.find(key);
    if (id === NO_NODE) return tree.delete(NO_NODE, key, header.zxid);
    const acl = tree.aclOf(id);
    const parentAcl = tree.aclOf(tree.records.int(id, IntField.parent));
    const dataLength = Math.max(0, tree.records.int(id, IntField.dataLength));
    const error = tree.delete(id, key, header.zxid);
    if (error !== ReplyCode.ok) return error;
    quotas.onDelete(path, dataLength);
    if (state.tenants.concerns(path)) state.tenants.onChange(path, -1, -(key.length + dataLength + aclTextBytes(acl)));
    if (this.#watches.count > 0) this.#watches.fireDeleted(key, path, header.zxid, acl, parentAcl);
    return ReplyCode.ok;
  }

  #setData(state: State, header: TxnHeader, txn: SetDataTxn): ApplyResult {
    const { tree, quotas } = state;
    const key = this.#key;
    key.set(txn.path);
    const id = tree.paths.find(key);
    if (id === NO_NODE) return resultOf(txn.type, ReplyCode.noNode, txn.path);
    const previousLength = Math.max(0, tree.records.int(id, IntField.dataLength));
    tree.setData(id, key, txn.data, txn.version, header.zxid, header.timeMs);
    const stat = statOf(tree, id);
    const addedBytes = (txn.data?.length ?? 0) - previousLength;
    quotas.onSetData(txn.path, addedBytes);
    if (state.tenants.concerns(txn.path)) state.tenants.onChange(txn.path, 0, addedBytes);
    if (this.#watches.count > 0) this.#watches.fireDataChanged(key, txn.path, header.zxid, tree.aclOf(id));
    return resultOf(txn.type, ReplyCode.ok, txn.path, stat);
  }

  #setAcl(state: State, txn: SetAclTxn): ApplyResult {
    const { tree } = state;
    this.#key.set(txn.path);
    const id = tree.paths.find(this.#key);
    if (id === NO_NODE) return resultOf(txn.type, ReplyCode.noNode, txn.path);
    const addedBytes = aclTextBytes(txn.acl) - aclTextBytes(tree.aclOf(id));
    tree.setAcl(id, txn.acl, txn.version);
    if (state.tenants.concerns(txn.path)) state.tenants.onChange(txn.path, 0, addedBytes);
    return resultOf(txn.type, ReplyCode.ok, txn.path, statOf(tree, id));
  }

  /**
   * Deletes the paths listed in the transaction, regardless of their owner, and then the session's remaining ephemeral
   * znodes. Transactions of older ZooKeeper versions list none.
   */
  #closeSession(state: State, header: TxnHeader, txn: CloseSessionTxn): void {
    state.sessions.delete(header.sessionId);
    for (const path of txn.paths ?? []) this.#delete(state, path, header);
    for (const id of state.tree.owners.ephemerals(header.sessionId)) {
      this.#delete(state, state.tree.paths.pathOf(id), header);
    }
  }
}

function newNode(session: SessionId, txn: CreateTxn): NewNode {
  const owner = ephemeralOwnerOf(session, txn);
  return {
    data: txn.data,
    acl: txn.acl,
    ownerHigh: ownerHigh(owner),
    ownerLow: ownerLow(owner),
    parentCversion: txn.parentCVersion,
  };
}

function ephemeralOwnerOf(session: SessionId, txn: CreateTxn): bigint {
  if (txn.type === OpCode.createContainer) return CONTAINER_OWNER;
  if (txn.type === OpCode.createTTL) return ttlOwner(txn.ttlMs);
  return txn.ephemeral ? session : 0n;
}

function resultOf(type: number, error: number, path?: string, stat?: Stat): ApplyResult {
  return { type, error, path, stat, parts: undefined };
}
