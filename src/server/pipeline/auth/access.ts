import { checkAcl, resolveAcl } from '../../../state/database/acl/acl.ts';
import type { AclCheck } from '../../../state/database/types.ts';
import type { Acl, Identity } from '../../../protocol/records.ts';
import type { DigestAuth } from './authenticate.ts';
import type { LoginSettings } from './login-settings.ts';

/** ACL checks by ZooKeeper's rules, or without restrictions if `skipACL` is set. */
export interface Access {
  /** True if at least one of the identities has at least one of the permissions. */
  readonly allows: AclCheck;
  /**
   * Converts the ACL of a request into the ACL to store: without duplicates, and with the scheme `auth` replaced by the
   * client's own identities. Returns undefined if the ACL is invalid.
   */
  readonly resolve: (acl: readonly Acl[], identities: readonly Identity[]) => readonly Acl[] | undefined;
}

/** The part of the member's configuration that access control needs. */
export interface AccessSettings {
  /** Grants every permission to every client (`skipACL`). ACLs in requests must still be valid. */
  readonly skipAcl: boolean;
  /** Undefined if the `digest` scheme is disabled. New ACLs must not contain it then. */
  readonly digestAuth: DigestAuth | undefined;
  readonly logins?: Pick<LoginSettings, 'anySaslUser'>;
}

export function createAccess({ skipAcl, digestAuth, logins }: AccessSettings): Access {
  return {
    allows: skipAcl ? () => true : aclCheck(logins?.anySaslUser),
    resolve: (acl, identities) =>
      digestAuth === undefined && acl.some(({ scheme }) => scheme === 'digest')
        ? undefined
        : resolveAcl(acl, identities),
  };
}

/** The name is no identity of the client, because `auth` in a new ACL would then admit all SASL users. */
function aclCheck(anySaslUser: string | undefined): AclCheck {
  if (anySaslUser === undefined) return checkAcl;
  const anyone = [{ scheme: 'sasl', id: anySaslUser }];
  return (acl, perm, identities) =>
    checkAcl(acl, perm, identities) ||
    (identities.some(({ scheme }) => scheme === 'sasl') && checkAcl(acl, perm, anyone));
}

/** An entry without its password hash, for logs and for clients without the admin permission (ZOOKEEPER-1392). */
export function withoutHash(entry: Acl): Acl {
  return entry.scheme === 'digest' ? { ...entry, id: entry.id.replace(/:.*/, ':x') } : entry;
}
