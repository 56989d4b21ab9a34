import { Perm } from '../../protocol/opcodes.ts';
import type { Acl } from '../../protocol/records.ts';
import { invalidArgument } from './arguments.ts';

/** The letters of zkCli, in its order. */
const LETTERS = { c: Perm.create, d: Perm.delete, r: Perm.read, w: Perm.write, a: Perm.admin } as const;

/** The shortest is that of SHA-1. */
const DIGEST_ID = /^[^:]*:[A-Za-z0-9+/]{27,}={0,2}$/;

export const ABOUT_ACLS = `
An ACL is a list of scheme:id:permissions, separated by commas. The permissions are letters:
c (create children), d (delete children), r (read), w (write), a (admin: set the ACL).
  world:anyone:r    auth::cdrwa (the logins of this client)    ip:10.0.0.0/8:r
  sasl:shop:cdrw    x509:CN=shop,O=Example:r    digest:shop:HASH:r (see zabctl digest)
`;

/**
 * The counterpart of {@link formatAcl}. Unlike zkCli, it rejects what it does not understand: a skipped entry can lock a client out.
 * @throws CodedError ZK_CLI_ARGUMENTS
 */
export function parseAcl(text: string): Acl[] {
  // The subject of a certificate has commas of its own.
  const entries = text.match(/\s*x509:.*?:[cdrwa]*(?=\s*(?:,|$))|[^,]+/g) ?? [text];
  return entries.map((entry, index) => {
    // The messages do not repeat the entry, because it may contain a password.
    const [, scheme, id = '', letters = ''] = /^([^:]+):(.*):([cdrwa]*)$/s.exec(entry.trim()) ?? [];
    if (scheme === undefined) {
      throw invalidArgument(
        `entry ${index + 1} of the ACL is not scheme:id:permissions with letters of cdrwa; write for example world:anyone:r`,
      );
    }
    if (scheme === 'digest' && !DIGEST_ID.test(id)) {
      throw invalidArgument(
        `entry ${index + 1} of the ACL has no hash, so no password would match it; write digest:USER:HASH:${letters} with the output of zabctl digest, or log in and write auth::${letters}`,
      );
    }
    const perms = Object.entries(LETTERS).reduce(
      (sum, [letter, bit]) => (letters.includes(letter) ? sum | bit : sum),
      0,
    );
    return { perms, scheme, id };
  });
}

/** As zkCli's `setAcl` takes it: `digest:alice:HASH:cdrwa,world:anyone:r`. */
export function formatAcl(acl: readonly Acl[]): string {
  return acl.map(({ scheme, id, perms }) => `${scheme}:${id}:${formatPerms(perms)}`).join(',');
}

function formatPerms(perms: number): string {
  return Object.entries(LETTERS)
    .map(([letter, bit]) => ((perms & bit) === 0 ? '' : letter))
    .join('');
}
