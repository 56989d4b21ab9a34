import type { X509Certificate } from 'node:crypto';
import { lookup, lookupService } from 'node:dns/promises';
import { coversHost } from './certificates.ts';

/**
 * Whether a certificate is valid for the name that an IP address has in DNS. The owner of an address chooses that name, so it counts
 * only if it resolves to the address again, as in Java's `InetAddress.getHostName`.
 */
export async function coversNameOf(certificate: X509Certificate, address: string): Promise<boolean> {
  try {
    const { hostname } = await lookupService(address, 0);
    if (!coversHost(certificate, hostname)) return false;
    return (await lookup(hostname, { all: true })).some((each) => each.address === address);
  } catch {
    // The address has no name, or DNS does not answer.
    return false;
  }
}
