import { STAT_BYTES } from '../../../protocol/record-codecs.ts';
import type { MemberConfig } from '../member-config.ts';

const MULTI_READ_BYTES_MAX = 64 * 1024 * 1024;

/**
 * Maximum reply to a multiRead, without its longest result: whatever a single read returns, a multiRead returns too. A member with
 * little memory allows less.
 */
export function multiReadBytesMax({ affordableReplyBytes = Infinity }: MemberConfig): number {
  return Math.min(MULTI_READ_BYTES_MAX, affordableReplyBytes);
}

/** The header, the length and the stat of a result of a multiRead. */
export const RESULT_OVERHEAD_BYTES = 9 + 4 + STAT_BYTES;

/** Cost of visiting a znode that is not part of the reply, in reply bytes that take as long to write. */
export const VISITED_ZNODE_BYTES = 16;

/** Length prefix of each child name in a reply. */
export const STRING_LENGTH_BYTES = 4;
