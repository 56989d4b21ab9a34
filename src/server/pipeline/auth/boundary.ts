import { unreachable } from '../../../common/errors.ts';
import { isInRoot, TENANTS_PATH } from '../../../common/tenants.ts';
import { CONFIG_PATH } from '../../../state/database/state.ts';
import type { Database, Tenant } from '../../../state/database/types.ts';
import {
  API_VERSION_PATH,
  FEATURE_FLAGS_PATH,
  readKeeperOperation,
  readKeeperRead,
} from '../../../protocol/client/keeper.ts';
import { readOperations } from '../../../protocol/client/multi.ts';
import type { SetWatchesRequest } from '../../../protocol/client/requests.ts';
import { isMalformed, JuteReader } from '../../../protocol/jute-reader.ts';
import { OpCode, ReplyCode } from '../../../protocol/opcodes.ts';
import { QUOTA_ROOT } from '../../../protocol/quota-format.ts';
import type { Identity } from '../../../protocol/records.ts';

/** What a request does with the path at the start of its body. */
type PathUse = 'read' | 'readSubtree' | 'change' | 'create' | 'createIfMissing' | 'delete' | 'deleteSubtree';

/**
 * What a request can reach: a path, the paths of its `operations`, the whole `ensemble`, or only its own `session`. The paths of
 * `watches` are filtered when they are restored, because clients ignore an error there.
 */
type Reach = PathUse | 'operations' | 'ensemble' | 'session' | 'watches';

/** A new opcode does not compile without a row. */
const REACHES = {
  exists: 'read',
  getData: 'read',
  getACL: 'read',
  getChildren: 'read',
  getChildren2: 'read',
  filteredList: 'read',
  addWatch: 'read',
  checkWatches: 'read',
  removeWatches: 'read',
  check: 'read',
  checkNotExists: 'read',
  getAllChildrenNumber: 'readSubtree',
  setData: 'change',
  setACL: 'change',
  create: 'create',
  create2: 'create',
  createContainer: 'create',
  createTTL: 'create',
  createIfNotExists: 'createIfMissing',
  delete: 'delete',
  deleteContainer: 'delete',
  removeRecursive: 'deleteSubtree',
  multi: 'operations',
  multiRead: 'operations',
  keeperMulti: 'operations',
  reconfig: 'ensemble',
  setWatches: 'watches',
  setWatches2: 'watches',
  // Its path is only echoed.
  sync: 'session',
  getEphemerals: 'session',
  whoAmI: 'session',
  ping: 'session',
  auth: 'session',
  sasl: 'session',
  createSession: 'session',
  closeSession: 'session',
  notification: 'session',
  error: 'session',
} as const satisfies Record<keyof typeof OpCode, Reach>;

const REACH_BY_TYPE: ReadonlyMap<number, Reach> = new Map(
  Object.entries(REACHES).map(([name, reach]) => [OpCode[name as keyof typeof OpCode], reach]),
);

/** Clients read these without their chroot: Java's `getConfig`, which Curator calls, and ClickHouse after it has connected. */
const SHARED_PATHS: ReadonlySet<string> = new Set([CONFIG_PATH, FEATURE_FLAGS_PATH, API_VERSION_PATH]);

/** A quota shows how many znodes are at its path, and can stop their writes. */
const SUPER_USER_ROOTS = [TENANTS_PATH, QUOTA_ROOT];

const LENGTH_BYTES = 4;
const SLASH = 0x2f;

/** The sender of a request. */
export interface Caller {
  readonly tenant: { readonly record: Tenant } | undefined;
  readonly identities: readonly Identity[];
}

/**
 * Keeps a tenant inside its root, and all others except the super user out of it, whatever the ACLs say. It decides by the path alone
 * and never looks up a znode, so its answer cannot reveal whether one exists.
 */
export class Boundary {
  readonly #database: Pick<Database, 'tenants'>;

  constructor(database: Pick<Database, 'tenants'>) {
    this.#database = database;
  }

  /** False in an ensemble without tenants, where nothing needs a check. */
  get isActive(): boolean {
    return this.#database.tenants.exist;
  }

  /**
   * Returns `ok` if the request may be processed, or else the code of its reply. A multi is rejected as a whole.
   *
   * @param offset Start of the request body in the frame.
   */
  check(caller: Caller, type: number, frame: Uint8Array, offset: number): number {
    if (isUnconfined(caller)) return ReplyCode.ok;
    const tenant = caller.tenant?.record;
    const reach = REACH_BY_TYPE.get(type) ?? 'session';
    try {
      switch (reach) {
        case 'session':
        case 'watches':
          return ReplyCode.ok;
        case 'ensemble':
          return tenant === undefined ? ReplyCode.ok : ReplyCode.noAuth;
        case 'operations':
          return this.#checkOperations(tenant, new JuteReader(frame, offset));
        default: {
          if (tenant !== undefined && startsBelow(frame, offset, tenant.rootBytes)) return ReplyCode.ok;
          const path = new JuteReader(frame, offset).readString();
          if (type === OpCode.exists && isAboveRoot(path, tenant)) return ReplyCode.ok;
          return this.#checkPath(tenant, reach, path);
        }
      }
    } catch (error) {
      if (!isMalformed(error)) throw error;
      return ReplyCode.marshallingError;
    }
  }

  /** Whether a client may have a watch on this path, and get its events. */
  mayWatch(caller: Caller, path: string): boolean {
    return isUnconfined(caller) || this.#checkPath(caller.tenant?.record, 'read', path) === ReplyCode.ok;
  }

  /** Drops the watches that a reconnected client may not restore. The events that a restore sends at once would reveal their znodes. */
  filterWatches(caller: Caller, request: SetWatchesRequest): SetWatchesRequest {
    if (!this.isActive) return request;
    const allowed = (paths: readonly string[]): string[] => paths.filter((path) => this.mayWatch(caller, path));
    return {
      relativeZxid: request.relativeZxid,
      dataWatches: allowed(request.dataWatches),
      existWatches: allowed(request.existWatches),
      childWatches: allowed(request.childWatches),
      persistentWatches: allowed(request.persistentWatches),
      persistentRecursiveWatches: allowed(request.persistentRecursiveWatches),
    };
  }

  #checkOperations(tenant: Tenant | undefined, reader: JuteReader): number {
    for (const { type, path } of readOperations(reader, readAnyOperation)) {
      const code = this.#checkPath(tenant, REACH_BY_TYPE.get(type) as PathUse, path);
      if (code !== ReplyCode.ok) return code;
    }
    return ReplyCode.ok;
  }

  #checkPath(tenant: Tenant | undefined, use: PathUse, path: string): number {
    if (tenant === undefined) return this.#reachesTenant(use, path) ? ReplyCode.noAuth : ReplyCode.ok;
    const creates = use === 'create' || use === 'createIfMissing';
    if (path === tenant.root || (creates && isAboveRoot(path, tenant))) return checkOwnRoot(use);
    if (isInRoot(path, tenant.root)) return ReplyCode.ok;
    return use === 'read' && SHARED_PATHS.has(path) ? ReplyCode.ok : ReplyCode.noAuth;
  }

  #reachesTenant(use: PathUse, path: string): boolean {
    const { tenants } = this.#database;
    if (tenants.containing(path) !== undefined || SUPER_USER_ROOTS.some((root) => isInRoot(path, root))) return true;
    if (use !== 'readSubtree' && use !== 'deleteSubtree') return false;
    const roots = [...SUPER_USER_ROOTS, ...[...tenants.byName.values()].map(({ root }) => root)];
    // The tree takes the empty path for `/`, and every root is below that.
    return path === '/' || roots.some((root) => isInRoot(root, path));
  }
}

/**
 * Whether a path is an ancestor of the tenant's root. Libraries create the parents of a znode from the top, so for the
 * tenant an ancestor exists, with an empty stat and without watches.
 */
export function isAboveRoot(path: string, tenant: Tenant | undefined): boolean {
  if (tenant === undefined || path.length >= tenant.root.length) return false;
  return path === '/' || (path !== '' && isInRoot(tenant.root, path));
}

/** A connection with the login of a tenant stays inside its root, even if it has that of the super user too. */
function isUnconfined({ tenant, identities }: Caller): boolean {
  return tenant === undefined && identities.some(({ scheme }) => scheme === 'super');
}

function checkOwnRoot(use: PathUse): number {
  switch (use) {
    case 'read':
    case 'readSubtree':
    case 'change':
      return ReplyCode.ok;
    // The znode exists, so the leader changes nothing.
    case 'createIfMissing':
      return ReplyCode.ok;
    // Applications create their chroot when they start. With a sequence number, the name would be that of a sibling.
    case 'create':
      return ReplyCode.nodeExists;
    case 'delete':
    case 'deleteSubtree':
      return ReplyCode.noAuth;
    default:
      return unreachable(use, 'use of a path');
  }
}

/** An operation of any kind of multi. Each type has the same encoding in all of them. */
function readAnyOperation(reader: JuteReader, type: number): { readonly type: number; readonly path: string } {
  const isKeeperRead = type === OpCode.exists || type === OpCode.getChildren2 || type === OpCode.filteredList;
  return isKeeperRead ? readKeeperRead(reader, type) : readKeeperOperation(reader, type);
}

/** Whether the body begins with a path below the root. Nearly all requests of a tenant do, and are spared the decoding. */
function startsBelow(frame: Uint8Array, offset: number, root: Uint8Array): boolean {
  const start = offset + LENGTH_BYTES;
  // The lower half of the length. Unless the length is negative, the path is at least that long.
  const length = ((frame[offset + 2] ?? 0) << 8) | (frame[offset + 3] ?? 0);
  if (frame[offset] !== 0 || length <= root.length || frame[start + root.length] !== SLASH) return false;
  for (let i = 0; i < root.length; i++) if (frame[start + i] !== root[i]) return false;
  return true;
}
