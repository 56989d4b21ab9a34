import { encodeUtf8 } from '../../../common/utf8.ts';
import { checkAcl } from '../../../state/database/acl/acl.ts';
import { Perm } from '../../../protocol/opcodes.ts';
import type { Acl } from '../../../protocol/records.ts';
import { authenticate, type AuthSettings, type Origin } from './authenticate.ts';

/** Result of {@link checkAdminAccess}; `missing` means that the request has no Authorization header. */
export type AdminAccess = 'allowed' | 'missing' | 'notAuthenticated' | 'notAuthorized';

const EVERY_PERMISSION = [Perm.read, Perm.write, Perm.create, Perm.delete, Perm.admin] as const;

/**
 * Checks the Authorization header of an administrative HTTP request: `digest user:password`, `x509` or `ip`.
 *
 * Super users are administrators. ZooKeeper also accepts all permissions on `/`, but by default every client has them,
 * and can give them to a user of its own. `skipACL` does not apply here.
 *
 * @param administrators Gives all permissions to further administrators. `world:anyone` does not count.
 */
export function checkAdminAccess(
  authorization: string | undefined,
  origin: Origin,
  settings: AuthSettings,
  administrators: readonly Acl[] = [],
): AdminAccess {
  if (authorization === undefined) return 'missing';
  const [scheme = '', proof, ...more] = authorization.trim().split(/\s+/);
  const auth = proof === undefined ? null : encodeUtf8(proof);
  const identities = more.length > 0 ? undefined : authenticate({ type: 0, scheme, auth }, origin, settings);
  if (identities === undefined) return 'notAuthenticated';
  if (identities.some((identity) => identity.scheme === 'super')) return 'allowed';
  const acl = administrators.filter((entry) => entry.scheme !== 'world');
  // An empty ACL would allow everything.
  const isListed = acl.length > 0 && EVERY_PERMISSION.every((perm) => checkAcl(acl, perm, identities));
  return isListed ? 'allowed' : 'notAuthorized';
}
