import type { SessionId } from './types.ts';

/** Formats a session id as ZooKeeper does: `0x1000a2b3c4d0000`. */
export function formatSessionId(id: SessionId): string {
  return `0x${BigInt.asUintN(64, id).toString(16)}`;
}
