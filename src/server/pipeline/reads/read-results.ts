import type { ChildFilter, KeeperRead } from '../../../protocol/client/keeper.ts';
import type { JuteWriter } from '../../../protocol/jute-writer.ts';
import { OpCode } from '../../../protocol/opcodes.ts';
import { STAT_BYTES } from '../../../protocol/record-codecs.ts';
import type { Znode } from '../../../state/database/types.ts';

// The size and the encoding of what a multiRead or a filteredList returns for an existing znode.

/** Cost of visiting a znode that is not part of the reply, in reply bytes that take as long to write. */
export const VISITED_ZNODE_BYTES = 16;

/** The header, the length and the stat of a result. */
export const RESULT_OVERHEAD_BYTES = 9 + 4 + STAT_BYTES;

/** The body of a reply that may be too long for a copy. It must be written before the tree changes. */
export interface LongBody {
  /** An upper bound. */
  readonly bytes: number;
  write(writer: JuteWriter): void;
}

/** The data or the names of the children. */
export function contentBytes(read: KeeperRead, znode: Znode): number {
  if (read.type === OpCode.getData) return znode.dataLength;
  return read.type === OpCode.exists ? 0 : znode.childNamesBytes(Infinity, filterOf(read));
}

export function writeResult(writer: JuteWriter, read: KeeperRead, znode: Znode): void {
  if (read.type === OpCode.getData) znode.writeData(writer);
  else if (read.type !== OpCode.exists) znode.writeChildNames(writer, filterOf(read));
  if (read.type !== OpCode.getChildren) znode.writeStat(writer);
}

/** A filter visits all children, even if the reply has none. */
export function filterCost(read: KeeperRead, znode: Znode): number {
  return filterOf(read) === 'all' ? 0 : znode.children.size * VISITED_ZNODE_BYTES;
}

function filterOf(read: KeeperRead): ChildFilter {
  return read.type === OpCode.filteredList ? read.filter : 'all';
}
