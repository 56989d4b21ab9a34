import { readKeeperOperations } from '../../../protocol/client/keeper.ts';
import { isMalformed, JuteReader } from '../../../protocol/jute-reader.ts';
import { OpCode } from '../../../protocol/opcodes.ts';
import { readRequestType, REQUEST_HEADER_BYTES, type Client } from '../connections/client.ts';
import { typeInDialect } from '../connections/dialect.ts';
import { DELETES_BYTES_MAX } from '../request-types.ts';

/** The work that a write may cause, in bytes. The leader searches a subtree also if it then refuses to remove it. */
export function weightOf({ dialect, eventBytesPerWrite }: Client, frame: Uint8Array): number {
  const type = typeInDialect(readRequestType(frame), dialect);
  return frame.length + eventBytesPerWrite + (removesSubtree(type, frame) ? DELETES_BYTES_MAX : 0);
}

function removesSubtree(type: number, frame: Uint8Array): boolean {
  if (type !== OpCode.keeperMulti) return type === OpCode.removeRecursive;
  try {
    const operations = readKeeperOperations(new JuteReader(frame, REQUEST_HEADER_BYTES), type);
    return operations.some((operation) => operation.type === OpCode.removeRecursive);
  } catch (error) {
    if (isMalformed(error)) return false;
    throw error;
  }
}
