import { AdminClient } from '../../client/admin-client.ts';
import type { ClientTls } from '../../client/tls.ts';
import type { AdminStatus } from '../../common/admin-api.ts';
import { CodedError } from '../../common/errors.ts';
import { withoutLogin } from '../../common/text.ts';

/** A member that can be asked for a snapshot. */
export interface SnapshotSource {
  /** `host:port` of its admin server. */
  readonly address: string;
  /** Its version. Undefined for Apache ZooKeeper, and for a member that did not answer. */
  readonly version: string | undefined;
}

const STATUS_TIMEOUT_MS = 3_000;

/** A host name, an IPv4 address or an IPv6 address in brackets; then a port. */
const ADMIN_ADDRESS = /^(\[[^\]]+\]|[^:/@?#]+):\d+$/;

/**
 * Splits a list of admin addresses.
 *
 * @param servers `host:port,host:port`
 * @throws CodedError ZK_CLI_ARGUMENTS
 */
export function parseAdminAddresses(servers: string): string[] {
  const addresses = servers.split(',').map((address) => address.trim());
  for (const address of addresses) {
    if (!ADMIN_ADDRESS.test(address) || !URL.canParse(`http://${address}/`)) {
      throw new CodedError(
        'ZK_CLI_ARGUMENTS',
        `'${withoutLogin(address)}' is not the address of an admin server; write --server host:8080,host:8080`,
      );
    }
  }
  return addresses;
}

/**
 * Sorts members by how suitable they are as the source of a backup: followers and observers first, because the leader has the most work;
 * among them the one with the newest zxid. Sick members follow the leader. Members that are not serving, or did not answer, come last.
 */
export async function rankSnapshotSources(
  addresses: readonly string[],
  tls: ClientTls | undefined,
): Promise<SnapshotSource[]> {
  const members = await Promise.all(
    addresses.map(async (address) => ({ address, status: await fetchStatus(address, tls) })),
  );
  return members
    .toSorted(
      (a, b) =>
        rankOf(a.status) - rankOf(b.status) || Number(b.status?.lastZxid ?? 0) - Number(a.status?.lastZxid ?? 0),
    )
    .map(({ address, status }) => ({ address, version: status?.version }));
}

/** The lowest is asked first. */
function rankOf(status: AdminStatus | undefined): number {
  if (status === undefined || !status.serving) return 3;
  if (status.sickness !== undefined) return 2;
  return status.state === 'leader' ? 1 : 0;
}

/** Undefined if the member does not answer, or has no `/status`, as Apache ZooKeeper. It may still return a snapshot. */
async function fetchStatus(address: string, tls: ClientTls | undefined): Promise<AdminStatus | undefined> {
  const member = new AdminClient(address, { tls, signal: AbortSignal.timeout(STATUS_TIMEOUT_MS) });
  return await member.status().catch(() => undefined);
}
