import type { Acl, Identity } from '../../../protocol/records.ts';
import type { AclCheck } from '../types.ts';
import { isInIpRange, parseClientAddress, parseIpRange } from '../../../common/ip-address.ts';

/** The rules of an authentication scheme (ZooKeeper's AuthenticationProvider). */
interface Scheme {
  /** Whether an identity of this scheme identifies the client, so that `auth` in an ACL can stand for it. */
  readonly isAuthenticated: boolean;
  /** Whether an ACL may contain this id. */
  isValid(id: string): boolean;
  /**
   * Prepares an ACL's entries of this scheme for lookups.
   *
   * @returns a function from a client's id to its permissions.
   */
  compile(entries: readonly Acl[]): (clientId: string) => number;
}

/** `user`, `user@REALM` or `user/host@REALM`, as ZooKeeper's KerberosName accepts them. */
const SASL_NAME = /^(?:[^@]*|[^/@]*(?:\/[^/@]*)?@[^/@]*)$/;
/** The beginning of a distinguished name. It detects the usual mistake, a name without `CN=`. */
const X509_NAME = /^[\w.]+=/;

/** A scheme in which an id stands for exactly one user. */
function userScheme(isValidId: Scheme['isValid']): Scheme {
  return {
    isAuthenticated: true,
    isValid: isValidId,
    compile: (entries) => {
      const perms = new Map<string, number>();
      for (const entry of entries) perms.set(entry.id, (perms.get(entry.id) ?? 0) | entry.perms);
      return (clientId) => perms.get(clientId) ?? 0;
    },
  };
}

const SCHEMES: ReadonlyMap<string, Scheme> = new Map<string, Scheme>([
  ['digest', userScheme((id) => javaPartCount(id) === 2)],
  ['sasl', userScheme((id) => SASL_NAME.test(id))],
  ['x509', userScheme((id) => X509_NAME.test(id))],
  [
    'ip',
    {
      isAuthenticated: false,
      isValid: (id) => parseIpRange(id) !== undefined,
      compile: (entries) => {
        const ranges = entries.map(({ perms, id }) => ({ perms, range: parseIpRange(id) }));
        return (clientId) => {
          const address = parseClientAddress(clientId);
          if (address === undefined) return 0;
          return ranges.reduce(
            (sum, { perms, range }) => (range !== undefined && isInIpRange(address, range) ? sum | perms : sum),
            0,
          );
        };
      },
    },
  ],
]);

/**
 * Checks a client's permissions like ZooKeeperServer.checkACL. An empty ACL gives all permissions to every client, and
 * every ACL gives all to `super`. Entries with an unknown scheme give none.
 */
export const checkAcl: AclCheck = (acl, perm, identities) => {
  if (acl.length === 0) return true;
  for (const entry of acl) {
    if ((entry.perms & perm) !== 0 && entry.scheme === 'world' && entry.id === 'anyone') return true;
  }
  return identities.some(({ scheme }) => scheme === 'super') || (compiledAclOf(acl).permsOf(identities) & perm) !== 0;
};

/**
 * An ACL prepared for lookups. A single request can check one ACL tens of thousands of times, and an ACL can have up to
 * {@link ACL_ENTRIES_MAX} entries.
 */
class CompiledAcl {
  readonly #schemes = new Map<string, (clientId: string) => number>();
  /** The identities of the last lookup and their permissions: one client often checks the same ACL repeatedly. */
  #identities: readonly Identity[] | undefined;
  #perms = 0;

  constructor(acl: readonly Acl[]) {
    for (const [name, scheme] of SCHEMES) {
      const entries = acl.filter((entry) => entry.scheme === name);
      if (entries.length > 0) this.#schemes.set(name, scheme.compile(entries));
    }
  }

  permsOf(identities: readonly Identity[]): number {
    if (identities !== this.#identities) {
      this.#identities = identities;
      this.#perms = 0;
      for (const { scheme, id } of identities) this.#perms |= this.#schemes.get(scheme)?.(id) ?? 0;
    }
    return this.#perms;
  }
}

/** A cache by array identity. That is safe, because ACLs and the identities of clients are replaced, never modified. */
const COMPILED_ACLS = new WeakMap<readonly Acl[], CompiledAcl>();

function compiledAclOf(acl: readonly Acl[]): CompiledAcl {
  const known = COMPILED_ACLS.get(acl);
  if (known !== undefined) return known;
  const compiled = new CompiledAcl(acl);
  COMPILED_ACLS.set(acl, compiled);
  return compiled;
}

/** Much more than any real ACL has. */
const ACL_ENTRIES_MAX = 1000;

/**
 * Turns the ACL of a request into the one to store, like PrepRequestProcessor.fixupACL: removes duplicates and replaces
 * `auth` by the client's authenticated identities.
 *
 * @returns undefined if the reply must be InvalidACL: the ACL is empty or too long, contains `auth` although the client
 * is not authenticated, an invalid id, or an unknown scheme.
 */
export function resolveAcl(acl: readonly Acl[], identities: readonly Identity[]): readonly Acl[] | undefined {
  // The usual ACL has one entry, and so no duplicates.
  const only = acl.length === 1 ? acl[0] : undefined;
  if (only !== undefined && only.scheme !== 'auth') return isValid(only) ? acl : undefined;
  const resolved: Acl[] = [];
  // A set instead of pairwise comparisons, because the ACL of a request can have as many entries as fit into it.
  const seen = new Set<string>();
  for (const entry of acl) {
    const key = `${entry.perms} ${entry.scheme.length} ${entry.scheme} ${entry.id}`;
    if (seen.has(key)) continue;
    seen.add(key);
    if (entry.scheme === 'auth') {
      const authenticated = identities.filter(({ scheme }) => SCHEMES.get(scheme)?.isAuthenticated === true);
      if (authenticated.length === 0) return undefined;
      for (const { scheme, id } of authenticated) resolved.push({ perms: entry.perms, scheme, id });
    } else if (isValid(entry)) {
      resolved.push(entry);
    } else {
      return undefined;
    }
    if (resolved.length > ACL_ENTRIES_MAX) return undefined;
  }
  return resolved.length === 0 ? undefined : resolved;
}

function isValid({ scheme, id }: Acl): boolean {
  return (scheme === 'world' && id === 'anyone') || SCHEMES.get(scheme)?.isValid(id) === true;
}

/** The number of parts that Java's `id.split(":")` returns, which omits trailing empty ones. */
function javaPartCount(id: string): number {
  const parts = id.split(':');
  while (parts.length > 0 && parts.at(-1) === '') parts.pop();
  return parts.length;
}
