import { readKeeperOperations } from '../../../protocol/client/keeper.ts';
import { isMalformed, JuteReader } from '../../../protocol/jute-reader.ts';
import { OpCode } from '../../../protocol/opcodes.ts';
import { readRequestType, REQUEST_HEADER_BYTES, type Client } from '../connections/client.ts';
import { typeInDialect } from '../connections/dialect.ts';
import { DELETE_OVERHEAD_BYTES, DELETES_BYTES_MAX } from '../request-types.ts';

/** The work that a write may cause, in bytes of a transaction. */
export function weightOf({ dialect, eventBytesPerWrite }: Client, frame: Uint8Array): number {
  const type = typeInDialect(readRequestType(frame), dialect);
  const mayRemoveSubtrees = type === OpCode.removeRecursive || type === OpCode.keeperMulti;
  return frame.length + eventBytesPerWrite + (mayRemoveSubtrees ? recursiveDeleteBytes(type, frame) : 0);
}

/** The leader searches for that many deletes, also if it then refuses the request. */
function recursiveDeleteBytes(type: number, frame: Uint8Array): number {
  try {
    let bytes = 0;
    for (const operation of readKeeperOperations(new JuteReader(frame, REQUEST_HEADER_BYTES), type)) {
      if (operation.type !== OpCode.removeRecursive) continue;
      bytes += operation.znodesMax * (DELETE_OVERHEAD_BYTES + operation.path.length);
    }
    return Math.min(bytes, DELETES_BYTES_MAX);
  } catch (error) {
    if (isMalformed(error)) return 0;
    throw error;
  }
}
