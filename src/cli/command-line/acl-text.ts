import { Perm } from '../../server/protocol/opcodes.ts';
import type { Acl } from '../../server/protocol/records.ts';

/** The letters of zkCli, in its order. */
const LETTERS = { c: Perm.create, d: Perm.delete, r: Perm.read, w: Perm.write, a: Perm.admin } as const;

/** As zkCli's `setAcl` takes it: `digest:alice:HASH:cdrwa,world:anyone:r`. */
export function formatAcl(acl: readonly Acl[]): string {
  return acl.map(({ scheme, id, perms }) => `${scheme}:${id}:${formatPerms(perms)}`).join(',');
}

function formatPerms(perms: number): string {
  return Object.entries(LETTERS)
    .map(([letter, bit]) => ((perms & bit) === 0 ? '' : letter))
    .join('');
}
