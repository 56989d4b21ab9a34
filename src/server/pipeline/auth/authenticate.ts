import { equalsInConstantTime } from '../../../common/constant-time.ts';
import { hashCredentials, type HashFunction } from '../../../common/digest-auth.ts';
import { decodeUtf8 } from '../../../common/utf8.ts';
import type { AuthPacket } from '../../protocol/client/requests.ts';
import type { Identity } from '../../protocol/records.ts';

/** The settings of the `digest` scheme. */
export interface DigestAuth {
  /** `DigestAuthenticationProvider.digestAlg` */
  readonly hash: HashFunction;
  /** The digest identity of the super user (`DigestAuthenticationProvider.superDigest`); undefined if there is none. */
  readonly superDigest: string | undefined;
}

/** The super user passes every ACL check. */
const SUPER: Identity = { scheme: 'super', id: '' };

/**
 * Returns the identities that an auth packet proves, or undefined if the scheme is unknown or the credentials are
 * missing. Corresponds to ZooKeeper's DigestAuthenticationProvider and IPAuthenticationProvider.
 *
 * @param digestAuth Undefined if the `digest` scheme is disabled.
 */
export function authenticate(
  packet: AuthPacket,
  address: string,
  digestAuth: DigestAuth | undefined,
): readonly Identity[] | undefined {
  if (packet.scheme === 'ip') return [{ scheme: 'ip', id: address }];
  if (packet.scheme !== 'digest' || packet.auth === null || digestAuth === undefined) return undefined;
  const { hash, superDigest } = digestAuth;
  const digest: Identity = { scheme: 'digest', id: hashCredentials(decodeUtf8(packet.auth), hash) };
  return superDigest !== undefined && equalsInConstantTime(digest.id, superDigest) ? [SUPER, digest] : [digest];
}
