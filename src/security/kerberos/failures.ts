import { GssError } from '../sasl/gssapi.ts';
import type { KerberosFailure } from '../sasl/mechanism.ts';

/** MIT numbers the errors of the protocol (RFC 4120, section 7.5.9) from here, and its own after them (krb5_err.et). */
const BASE = -1_765_328_384;

const FAILURES: readonly (readonly [KerberosFailure, codes: readonly number[], remedy: string])[] = [
  ['kerberosTicketExpired', [32], 'renew the ticket of the client, for example with kinit'],
  ['kerberosFailed', [141, 195], 'get a ticket with kinit'],
  ['kerberosKdcUnreachable', [154, 156, 220], 'check the KDC, and its address in krb5.conf'],
  ['kerberosClockSkew', [33, 37], 'synchronize the clocks of client, server and KDC'],
  ['kerberosReplay', [34], 'the token was used before; find out who sent it again'],
  [
    'kerberosUnknownPrincipal',
    [7, 35, 45, 144, 181],
    'create the principal of the server, and add its key to the keytab',
  ],
  [
    'kerberosWrongKey',
    [31, 41, 44, 230],
    'export the current key of the server to the keytab, or renew the ticket of the client',
  ],
];

const BAD_MECHANISM = 1;
const BAD_SIGNATURE = 6;
const DEFECTIVE_TOKEN = 9;
/** The range of asn1_err.et. */
const ASN1_BASE = 1_859_794_432;

/** Classifies the status of a failed call. */
export function gssError(major: number, minor: number, text: string): GssError {
  const known = FAILURES.find(([, codes]) => codes.includes(minor - BASE));
  if (known !== undefined) return new GssError(known[0], `${text}: ${known[2]}`);
  const isMalformed =
    minor === 0 ||
    [BAD_MECHANISM, BAD_SIGNATURE, DEFECTIVE_TOKEN].includes((major >>> 16) & 0xff) ||
    minor >> 8 === ASN1_BASE >> 8;
  return isMalformed
    ? new GssError('kerberosMalformedToken', `${text}: check that both sides use the mechanism GSSAPI`)
    : new GssError('kerberosFailed', text);
}
