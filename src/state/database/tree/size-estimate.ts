import type { Acl } from '../../../protocol/records.ts';

// Estimates of memory, for the limit on the size of all data. Without them, empty znodes and long ACLs would be free.

/** A znode without its path and data: its record, and its entries in the indexes. */
export const ZNODE_BYTES = 100;

/** The old record of a znode, or the entry for its old data, while an open snapshot keeps it. */
export const RETIRED_ITEM_BYTES = 128;

const ACL_BYTES = 200;
const ACL_ENTRY_BYTES = 100;

/** An ACL that no other znode has. Its text is stored twice, as the entries and as their key. */
export function aclBytes(acl: readonly Acl[]): number {
  let bytes = ACL_BYTES;
  for (const { scheme, id } of acl) bytes += ACL_ENTRY_BYTES + 2 * (scheme.length + id.length);
  return bytes;
}
