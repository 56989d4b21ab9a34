import { isIP } from 'node:net';

/**
 * Whether a host may connect with a server id that is in no known configuration. A new member must synchronize before a
 * reconfiguration can add it. Its CA is no proof that it belongs to the ensemble, because a CA can be shared.
 * @param patterns The value of `ssl.quorum.joiningHosts`.
 */
export function mayJoin(
  host: string,
  memberHosts: readonly string[],
  patterns: readonly string[] | undefined,
): boolean {
  const name = normalized(host);
  const members = memberHosts.map(normalized);
  const allowed = new Set([...members, ...(patterns ?? []).map(normalized)]);
  if (allowed.has(name)) return true;
  if (isIP(name) !== 0) return false;
  if (patterns !== undefined) return allowed.has(name.replace(/^[^.]+\./, '*.'));
  return members.some((member) => withNumberZero(member) === withNumberZero(name));
}

function normalized(host: string): string {
  return host.toLowerCase().replace(/\.$/, '');
}

/** Only in the first label: the others name a namespace or an organization. */
function withNumberZero(host: string): string {
  return host.replace(/^([^.]*[^.\d])\d+(?=\.|$)/, (_, stem: string) => `${stem}0`);
}
