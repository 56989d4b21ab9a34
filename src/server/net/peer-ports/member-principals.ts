/** The principal of the member at a host. Without a realm in the pattern, it has that of this member's own principal. */
export function servicePrincipalOf(pattern: string, host: string, ownPrincipal: string): string {
  const principal = pattern.replace(/\/_HOST(?=@|$)/, () => `/${host.toLowerCase()}`);
  return principal.includes('@') ? principal : principal + (/@[^@]+$/.exec(ownPrincipal)?.[0] ?? '');
}

/**
 * Whether an authenticated principal may act as a member: as in ZooKeeper, it is `NAME/HOST@REALM` with exactly the host of a member.
 * A backslash escapes a separator, with which the name of a user could look like that.
 */
export function isMemberPrincipal(principal: string, memberHosts: readonly string[]): boolean {
  const host = /^[^/@\\]+\/([^/@\\]+)@[^/@\\]+$/.exec(principal)?.[1];
  return host !== undefined && memberHosts.includes(host);
}
