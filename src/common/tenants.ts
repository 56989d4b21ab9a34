import type { Unchecked } from './types.ts';
import { decodeUtf8, encodeUtf8 } from './utf8.ts';
import type { Zxid } from './zxid.ts';

// The stored table of tenants. src/server/pipeline/auth/README.md describes it.
// A later release may add fields, so readers ignore unknown ones.

/** Each child is a tenant, with a {@link TenantRecord} as JSON. In the tree, the table reaches every member and every backup. */
export const TENANTS_PATH = '/zookeeper/tenants';

/**
 * The ACL of the table and its records. Apache ZooKeeper and earlier releases reject it as invalid. So they cannot create a tenant, and a
 * znode that one of their clients has put at the same path is none.
 */
export const TENANTS_ACL = [{ perms: 31, scheme: 'super', id: '' }] as const;

/** Of the ancestors of a new root: other clients must not put znodes where the roots of later tenants belong. */
export const ROOT_PARENT_ACL = [{ perms: 1, scheme: 'world', id: 'anyone' }] as const;

/** The name is also the user of the login. */
export const TENANT_NAME = /^[a-z0-9][a-z0-9._-]{0,127}$/;

/** `znodes` and `bytes` count in the ensemble, the others on each member. */
export const TENANT_LIMITS = ['znodes', 'bytes', 'connections', 'watches', 'requestsPerSecond'] as const;

export type TenantLimit = (typeof TENANT_LIMITS)[number];

/** A missing limit is none. */
export type TenantLimits = { readonly [Name in TenantLimit]?: number | undefined };

/** The current password and, during a rotation, the previous one. */
export const PASSWORDS_MAX = 2;

const ROOT_LENGTH_MAX = 512;

/** ZooKeeper's own znodes, and those at which ClickHouse asks for the features of a server. */
const RESERVED_ROOTS = ['/zookeeper', '/keeper'];

export interface TenantRecord {
  /** It never changes. */
  readonly root: string;
  /** See {@link hashTenantPassword}. The newest comes first. Without any, only the super user reaches the data. */
  readonly passwordHashes: readonly string[];
  readonly limits: TenantLimits;
  /** The uid of the CoordinationTenant, if the operator manages the tenant. Servers do not use it. */
  readonly owner?: string | undefined;
  /** Lets the same manifests get the tenant back when they rebuild the cluster. Servers do not use it. */
  readonly grant?: TenantGrant | undefined;
  /** A restore has removed the login, and the operator has yet to decide on it. Clients are made to retry meanwhile. */
  readonly isSuspended?: true | undefined;
}

/** The tenants without an `owner` in the data that a restore has replaced on one member. */
export interface ReplacedTenants {
  /** The last one of that data. */
  readonly zxid: Zxid;
  readonly tenants: readonly (TenantRecord & { readonly name: string })[];
}

/** Which CoordinationTenant got the login from which CoordinationCluster. Both names are `namespace/name`. */
export interface TenantGrant {
  readonly tenant: string;
  readonly cluster: string;
  readonly clusterUid: string;
}

/** What a tenant uses of its limits, as one member sees it. */
export type TenantUsage = Readonly<Record<Exclude<TenantLimit, 'requestsPerSecond'>, number>>;

/** Whether a record has a login, or awaits one after a restore. */
export function hasLogin({ passwordHashes, isSuspended }: TenantRecord): boolean {
  return passwordHashes.length > 0 || isSuspended === true;
}

export function tenantPath(name: string): string {
  return `${TENANTS_PATH}/${name}`;
}

/** No znode is stored at this path. A member answers the super user's `getData` with the {@link TenantUsage} as JSON. */
export function tenantUsagePath(name: string): string {
  return `${tenantPath(name)}/usage`;
}

export function defaultTenantRoot(name: string): string {
  return `/tenants/${name}`;
}

export function newRootAcl(name: string) {
  return [{ perms: 31, scheme: 'sasl', id: name }] as const;
}

export function isTenantsAcl(acl: readonly { readonly scheme: string }[]): boolean {
  return acl.length === 1 && acl[0]?.scheme === TENANTS_ACL[0].scheme;
}

/** Compares whole names: `/a` does not contain `/ab`. */
export function isInRoot(path: string, root: string): boolean {
  return path.startsWith(root) && (path.length === root.length || path[root.length] === '/');
}

export function doRootsOverlap(one: string, other: string): boolean {
  return isInRoot(one, other) || isInRoot(other, one);
}

/** @param root A valid path. */
export function canBeTenantRoot(root: string): boolean {
  return root.length > 1 && root.length <= ROOT_LENGTH_MAX && !RESERVED_ROOTS.some((each) => isInRoot(root, each));
}

/**
 * The secret from which SASL's DIGEST-MD5 computes its proofs (RFC 2831, section 3.9), with ZooKeeper's realm. It also verifies a
 * password of the scheme `digest`. Passwords are generated, so they cannot be guessed from it.
 */
export function hashTenantPassword(name: string, password: string, md5: (bytes: Uint8Array) => Uint8Array): string {
  return md5(encodeUtf8(`${name}:zk-sasl-md5:${password}`)).toHex();
}

/**
 * The data of a znode for a display. A hash is enough for a login, so only its first four digits remain, which tell
 * two passwords apart. The length stays, and the leader rejects the result as a record.
 *
 * @param path With the chroot.
 */
export function maskLogins(path: string, data: Uint8Array | null): Uint8Array | null {
  if (data === null || !isInRoot(path, TENANTS_PATH)) return data;
  const hashes = decodeTenant(data)?.passwordHashes;
  const mask = (text: string, hash: string): string => text.replaceAll(hash, hash.slice(0, 4).padEnd(hash.length, '*'));
  return hashes === undefined ? data : encodeUtf8(hashes.reduce(mask, decodeUtf8(data)));
}

export function encodeTenant({ root, passwordHashes, limits, owner, grant, isSuspended }: TenantRecord): Uint8Array {
  return encodeUtf8(JSON.stringify({ root, passwordHashes, limits, owner, grant, isSuspended }));
}

/** Undefined if the data is no valid record. */
export function decodeTenant(data: Uint8Array | null): TenantRecord | undefined {
  const { root, passwordHashes, limits, owner, grant, isSuspended } = parseObject(data);
  if (typeof root !== 'string' || !canBeTenantRoot(root)) return undefined;
  if (!Array.isArray(passwordHashes) || passwordHashes.length > PASSWORDS_MAX) return undefined;
  if (!passwordHashes.every(isHash) || !areLimits(limits)) return undefined;
  if (owner !== undefined && typeof owner !== 'string') return undefined;
  const optional = { ...(isGrant(grant) && { grant }), ...(isSuspended === true && { isSuspended: true as const }) };
  return { root, passwordHashes, limits, owner, ...optional };
}

function isGrant(value: unknown): value is TenantGrant {
  const { tenant, cluster, clusterUid }: Unchecked<TenantGrant> = { ...(value as object) };
  return [tenant, cluster, clusterUid].every((field) => typeof field === 'string');
}

function isHash(value: unknown): value is string {
  return typeof value === 'string' && /^[0-9a-f]{32}$/.test(value);
}

function areLimits(value: unknown): value is TenantLimits {
  if (typeof value !== 'object' || value === null) return false;
  const limits: Unchecked<TenantLimits> = value;
  return TENANT_LIMITS.map((name) => limits[name]).every(
    (limit) => limit === undefined || (Number.isSafeInteger(limit) && Number(limit) > 0),
  );
}

function parseObject(data: Uint8Array | null): Unchecked<TenantRecord> {
  try {
    return { ...(JSON.parse(data === null ? '' : decodeUtf8(data)) as object) };
  } catch {
    return {};
  }
}
