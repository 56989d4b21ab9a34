import type { ApplyResult } from '../../../state/database/types.ts';
import { readKeeperOperations, type KeeperOperation } from '../../../protocol/client/keeper.ts';
import { JuteReader } from '../../../protocol/jute-reader.ts';
import { OpCode } from '../../../protocol/opcodes.ts';
import type { ClientWrite } from '../member-observer.ts';

/** An operation of a request, and the parts of the transaction that it became. */
export interface KeeperResult {
  readonly operation: KeeperOperation;
  readonly parts: readonly ApplyResult[];
}

/**
 * Assigns the parts of a successful transaction to the operations of a Keeper write. Each has one part, except for a
 * removeRecursive: its parts end with the one that has its own path.
 */
export function keeperResults({ type, frame, offset }: ClientWrite, parts: readonly ApplyResult[]): KeeperResult[] {
  let next = 0;
  return readKeeperOperations(new JuteReader(frame, offset), type).map((operation) => {
    const first = next;
    if (operation.type === OpCode.removeRecursive) {
      while (next < parts.length && parts[next]?.path !== operation.path) next++;
    }
    next++;
    return { operation, parts: parts.slice(first, next) };
  });
}
