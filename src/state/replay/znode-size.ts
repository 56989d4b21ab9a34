import { encodeUtf8 } from '../../common/utf8.ts';
import { ZNODE_BYTES } from '../database/tree/size-estimate.ts';

// The rule by which a member estimates its data size, for tools that add up subtrees. Znodes share their ACLs, so those belong to no subtree.

/** The estimated memory of one znode: its record, path and data. */
export function znodeBytes(path: string, dataLength: number): number {
  return treeBytes(1, (/^[ -~]*$/.test(path) ? path : encodeUtf8(path)).length + dataLength);
}

/** The same for many znodes, from the totals that `mntr` reports. */
export function treeBytes(znodes: number, pathAndDataBytes: number): number {
  return znodes * ZNODE_BYTES + pathAndDataBytes;
}
