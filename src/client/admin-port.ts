import type { IncomingMessage } from 'node:http';
import { ADMIN_PATHS, MISDIRECTED } from '../common/admin-api.ts';
import { CodedError } from '../common/errors.ts';
import { adminRequest, type AdminRequestOptions } from './admin-request.ts';

/** The admin address behind each client address, until a request to it fails. */
const located = new Map<string, string>();

/**
 * Like {@link adminRequest}, but the address may also be that of the member's client port, which then names the admin port.
 * @throws CodedError ZK_MEMBERS_UNAVAILABLE if that port does not lead to the same member.
 */
export async function requestAtMember(
  address: string,
  path: string,
  options: AdminRequestOptions,
): Promise<IncomingMessage> {
  const response = await adminRequest(located.get(address) ?? address, path, options).catch((error: unknown) => {
    located.delete(address);
    throw error;
  });
  const [port, instance] = [MISDIRECTED.portHeader, MISDIRECTED.instanceHeader].map((name) => response.headers[name]);
  if (response.statusCode !== MISDIRECTED.status || !/^\d{1,5}$/.test(String(port))) return response;
  response.destroy();
  const admin = address.replace(/\d+$/, String(port));
  // Behind a port mapping, another program can have that port, and must not get the credentials.
  const { tls, signal } = options;
  const found = await adminRequest(admin, ADMIN_PATHS.live, { tls, signal }).then(
    (probe) =>
      probe.destroy().headers[MISDIRECTED.instanceHeader] === instance ? undefined : 'another program has it',
    (error: unknown) => (error instanceof Error ? error.message.trim() : String(error)),
  );
  if (found !== undefined) {
    throw new CodedError(
      'ZK_MEMBERS_UNAVAILABLE',
      `its admin port is ${String(port)}, but ${admin} does not lead there (${found}); check the --tls options, or give --server an address that reaches the admin port`,
    );
  }
  located.set(address, admin);
  return await adminRequest(admin, path, options);
}
