import { tenantPath } from '../../../common/tenants.ts';
import { encodeUtf8 } from '../../../common/utf8.ts';
import type { KeeperWrite, RemoveRecursiveRequest } from '../../../protocol/client/keeper.ts';
import type { CreateRequest, PathVersionRequest } from '../../../protocol/client/requests.ts';
import { CreateMode, OpCode, Perm, ReplyCode } from '../../../protocol/opcodes.ts';
import type { Txn } from '../../../protocol/transactions.ts';
import type { Access } from '../auth/access.ts';
import type { OutstandingChanges } from './outstanding-changes.ts';
import { isValidPath } from '../../../protocol/valid-path.ts';
import { parentForDelete, parentPath } from './paths.ts';
import { DELETES_BYTES_MAX } from '../request-types.ts';
import type { MultiWrite, Prepared, PrepareContext } from './prepare-context.ts';

/** The size of a delete in a multi transaction without its path: the type and two lengths. */
const DELETE_OVERHEAD_BYTES = 12;

/**
 * Expresses the operations of one request of ClickHouse Keeper as parts of an ordinary multi transaction, which Apache
 * ZooKeeper can apply. An operation that changes nothing becomes a check, and a removeRecursive one delete for each
 * znode. `clients/keeper-results.ts` assigns the parts to the operations again.
 */
export class KeeperWrites {
  readonly #changes: OutstandingChanges;
  readonly #access: Access;
  readonly #context: PrepareContext;
  readonly #prepareOrdinary: (operation: MultiWrite) => Prepared;
  #spareBytes: number;

  /** @param spareBytes By how much the transaction may be larger than the request. */
  constructor(
    changes: OutstandingChanges,
    access: Access,
    context: PrepareContext,
    spareBytes: number,
    prepareOrdinary: (operation: MultiWrite) => Prepared,
  ) {
    this.#changes = changes;
    this.#access = access;
    this.#context = context;
    this.#spareBytes = Math.min(spareBytes, DELETES_BYTES_MAX);
    this.#prepareOrdinary = prepareOrdinary;
  }

  /** The result for a removeRecursive can be a multi. See {@link flattenParts}. */
  prepare(operation: KeeperWrite | MultiWrite): Prepared {
    if (this.#context.sessionCode !== ReplyCode.ok) return this.#context.sessionCode;
    switch (operation.type) {
      case OpCode.checkNotExists:
        return this.#checkNotExists(operation);
      case OpCode.createIfNotExists:
        return this.#createIfNotExists(operation);
      case OpCode.removeRecursive:
        return this.#removeRecursive(operation);
      default:
        return this.#prepareOrdinary(operation);
    }
  }

  /** A znode with another version than the given one counts as missing. */
  #checkNotExists({ path, version }: PathVersionRequest): Prepared {
    const parent = parentPath(path);
    if (parent === undefined || !isValidPath(path)) return ReplyCode.badArguments;
    if (this.#denies(parent, Perm.read)) return ReplyCode.noAuth;
    const record = this.#changes.get(path);
    if (record === undefined) return unchanged(path);
    if (version === -1) return ReplyCode.nodeExists;
    // Keeper does not check this. In ZooKeeper, only clients that may read a znode can learn its version.
    if (this.#denies(path, Perm.read)) return ReplyCode.noAuth;
    return version === record.version ? ReplyCode.nodeExists : unchanged(path);
  }

  #createIfNotExists(request: CreateRequest): Prepared {
    const { path, flags } = request;
    if (flags !== CreateMode.persistent && flags !== CreateMode.ephemeral) return ReplyCode.badArguments;
    // ClickHouse sends this for each ancestor of a znode, and a tenant may create nothing above its root.
    const tenant = this.#context.identities.find(({ scheme }) => scheme === 'tenant');
    if (tenant !== undefined && this.#changes.get(path) !== undefined) return unchanged(path);
    // The client's member may not know yet that the tenant was deleted with its root.
    if (tenant !== undefined && this.#changes.get(tenantPath(tenant.id)) === undefined) return ReplyCode.noAuth;
    const prepared = this.#prepareOrdinary({ ...request, type: OpCode.create });
    return prepared === ReplyCode.nodeExists ? unchanged(path) : prepared;
  }

  #removeRecursive({ path: root, znodesMax }: RemoveRecursiveRequest): Prepared {
    const parent = parentForDelete(root);
    if (parent === undefined || !isValidPath(root)) return ReplyCode.badArguments;
    if (this.#denies(parent, Perm.delete)) return ReplyCode.noAuth;
    // As in Keeper since ClickHouse/ClickHouse#93689.
    if (this.#changes.get(root) === undefined) return unchanged(root);
    const paths = this.#subtree(root, znodesMax);
    if (typeof paths === 'number') return paths;
    const parts: Txn[] = [];
    for (const path of paths.toReversed()) {
      const prepared = this.#prepareOrdinary({ type: OpCode.delete, path, version: -1 });
      if (typeof prepared === 'number') return prepared;
      parts.push(prepared);
    }
    return { type: OpCode.multi, parts };
  }

  /**
   * Returns the paths to delete, parents before their children, or a {@link ReplyCode}. Above a limit, the code is
   * `notEmpty`. ClickHouse then deletes the znodes with several requests.
   */
  #subtree(root: string, znodesMax: number): string[] | number {
    const paths = [root];
    // The loop also visits the paths that it appends.
    for (const path of paths) {
      if (this.#denies(path, Perm.delete)) return ReplyCode.noAuth;
      if (paths.length > znodesMax) return ReplyCode.notEmpty;
      const record = this.#changes.get(path);
      if (record === undefined || !this.#changes.hasChildren(record)) continue;
      for (const child of this.#changes.possibleChildren(path)) {
        // Children with an outstanding delete count too, so that the limit also bounds the time of the search.
        this.#spareBytes -= DELETE_OVERHEAD_BYTES + encodeUtf8(child).length;
        if (this.#spareBytes < 0) return ReplyCode.notEmpty;
        if (this.#changes.get(child) !== undefined) paths.push(child);
        if (paths.length > znodesMax) return ReplyCode.notEmpty;
      }
    }
    return paths;
  }

  /** False if the znode does not exist. */
  #denies(path: string, permission: number): boolean {
    const record = this.#changes.get(path);
    return record !== undefined && !this.#access.allows(record.acl, permission, this.#context.identities);
  }
}

/**
 * Replaces each multi among the parts with its deletes, because multis cannot be nested. If the request has failed, only
 * the last of them remains, so that each operation has one part.
 */
export function flattenParts(parts: readonly Txn[]): Txn[] {
  const hasFailed = parts.some(({ type }) => type === OpCode.error);
  return parts.flatMap((part) => {
    if (part.type !== OpCode.multi) return [part];
    return hasFailed ? part.parts.slice(-1) : part.parts;
  });
}

/** Only the leader evaluates a check. Applying one has no effect, whether the znode exists or not. */
function unchanged(path: string): Txn {
  return { type: OpCode.check, path, version: -1 };
}
