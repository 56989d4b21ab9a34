import {
  decodeTenant,
  doRootsOverlap,
  isTenantsAcl,
  TENANT_NAME,
  tenantPath,
  TENANTS_ACL,
  TENANTS_PATH,
} from '../../../common/tenants.ts';
import type { Zxid } from '../../../common/zxid.ts';
import type { Database } from '../../../state/database/types.ts';
import { CreateMode, OpCode, ReplyCode } from '../../../protocol/opcodes.ts';
import { isValidPath } from '../../../protocol/valid-path.ts';
import type { Access } from '../auth/access.ts';
import type { ChangeRecord, OutstandingChanges } from './outstanding-changes.ts';
import { parentPath } from './paths.ts';
import type { PrepareContext } from './prepare-context.ts';
import type { AnyCreateRequest } from './prepare-create.ts';

/** For a create that {@link TenantWrites.checkCreate} has accepted. The ordinary rules reject its ACL. */
export const TABLE_ACCESS: Access = { allows: () => true, resolve: () => TENANTS_ACL };

interface Claim {
  readonly name: string;
  readonly root: string;
}

/**
 * Keeps the table of tenants valid: only the super user changes it, and each root exists, never changes, and overlaps with no other.
 * The checks return a {@link ReplyCode}.
 */
export class TenantWrites {
  readonly #database: Database;
  readonly #changes: OutstandingChanges;
  readonly #canEnforce: () => boolean;
  /** The tenants that proposals create. Some may be applied already, or belong to a multi that has failed. */
  #proposed: (Claim & { readonly zxid: Zxid })[] = [];

  /** @param canEnforce Whether all members enforce the boundary. */
  constructor(database: Database, changes: OutstandingChanges, canEnforce: () => boolean) {
    this.#database = database;
    this.#changes = changes;
    this.#canEnforce = canEnforce;
  }

  /** Whether a request creates the table or a znode in it. Without the table's ACL, its path is an ordinary one. */
  isInTable({ path, acl }: AnyCreateRequest): boolean {
    if (!path.startsWith(TENANTS_PATH)) return false;
    return isTenantsAcl(acl) || this.#hasTableAcl(parentPath(path) ?? '/');
  }

  checkCreate({ type, path, data, acl, flags }: AnyCreateRequest, context: PrepareContext): number {
    if (!isSuperUser(context)) return ReplyCode.noAuth;
    if (!isTenantsAcl(acl)) return ReplyCode.invalidAcl;
    if (flags !== CreateMode.persistent || type === OpCode.createContainer) return ReplyCode.badArguments;
    if (this.#changes.get(path) !== undefined) return ReplyCode.nodeExists;
    if (!this.#canEnforce()) return ReplyCode.unimplemented;
    if (path === TENANTS_PATH) return ReplyCode.ok;
    const name = path.slice(tenantPath('').length);
    const root = decodeTenant(data)?.root;
    if (path !== tenantPath(name) || !TENANT_NAME.test(name) || root === undefined) return ReplyCode.badArguments;
    if (!this.#hasTableAcl(TENANTS_PATH)) return ReplyCode.noNode;
    // The leader deletes znodes of all other kinds by itself.
    if (!isValidPath(root) || this.#changes.get(root)?.ephemeralOwner !== 0n) return ReplyCode.badArguments;
    if (this.#claims().some((other) => doRootsOverlap(other.root, root))) return ReplyCode.badArguments;
    this.#proposed.push({ name, root, zxid: context.zxid });
    return ReplyCode.ok;
  }

  /** @param record Has the table's ACL. */
  checkSetData({ path }: ChangeRecord, data: Uint8Array | null, context: PrepareContext): number {
    if (!isSuperUser(context)) return ReplyCode.noAuth;
    const root = decodeTenant(data)?.root;
    const own = this.#claims().filter(({ name }) => tenantPath(name) === path);
    return own.length > 0 && own.every((claim) => claim.root === root) ? ReplyCode.ok : ReplyCode.badArguments;
  }

  checkDelete({ path, acl }: ChangeRecord, context: PrepareContext): number {
    if (isTenantsAcl(acl)) return isSuperUser(context) ? ReplyCode.ok : ReplyCode.noAuth;
    const { tenants } = this.#database;
    if (!tenants.exist && this.#proposed.length === 0) return ReplyCode.ok;
    const applied = tenants.containing(path);
    const isRoot = (claim: Claim | undefined): boolean => claim?.root === path && this.#remains(claim);
    return isRoot(applied) || this.#unapplied().some(isRoot) ? ReplyCode.badArguments : ReplyCode.ok;
  }

  /** The tenants after all outstanding proposals. */
  #claims(): Claim[] {
    return [...this.#database.tenants.byName.values(), ...this.#unapplied()].filter((claim) => this.#remains(claim));
  }

  #unapplied(): readonly Claim[] {
    if (this.#proposed.length > 0) this.#proposed = this.#proposed.filter(({ zxid }) => zxid > this.#database.lastZxid);
    return this.#proposed;
  }

  #remains({ name }: Claim): boolean {
    return this.#changes.get(tenantPath(name)) !== undefined;
  }

  #hasTableAcl(path: string): boolean {
    return isTenantsAcl(this.#changes.get(path)?.acl ?? []);
  }
}

function isSuperUser({ identities }: PrepareContext): boolean {
  return identities.some(({ scheme }) => scheme === 'super');
}
