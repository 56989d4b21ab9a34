import type { SessionId } from '../../common/types.ts';
import type { Zxid } from '../../common/zxid.ts';
import { OpCode } from '../../protocol/opcodes.ts';
import { decodeLogEntry } from '../../protocol/transaction-codec.ts';
import type { History } from '../history/history.ts';
import { textOf } from '../workload/client-frames.ts';

/** The values of the workload are shorter. */
const VALUE_BYTES_MAX = 64;

/** What the committed log shows, also of requests that got no reply. */
export interface CommittedFacts {
  /** Where each value was written. */
  readonly zxidsOfValue: ReadonlyMap<string, readonly Zxid[]>;
  /** When each session of the ensemble ended; Infinity if it did not. */
  readonly endedMs: ReadonlyMap<SessionId, number>;
  readonly expired: ReadonlySet<SessionId>;
  /** The sessions with a closeSession request in the log, also after their expiry. */
  readonly closed: ReadonlySet<SessionId>;
}

export function committedFacts(history: History): CommittedFacts {
  const zxidsOfValue = new Map<string, Zxid[]>();
  const endedMs = new Map<SessionId, number>();
  const [expired, closed] = [new Set<SessionId>(), new Set<SessionId>()];
  for (const { bytes, atMs } of committedEntries(history)) {
    const { header, txn } = decodeLogEntry(bytes);
    const { sessionId, cxid, zxid } = header;
    if (txn.type === OpCode.createSession) endedMs.set(sessionId, Infinity);
    if (txn.type === OpCode.closeSession) {
      (cxid === 0 ? expired : closed).add(sessionId);
      if (endedMs.get(sessionId) === Infinity) endedMs.set(sessionId, atMs);
    }
    const write = txn.type === OpCode.multi ? txn.parts[0] : txn;
    if (write === undefined || !('data' in write) || !write.data?.length || write.data.length > VALUE_BYTES_MAX)
      continue;
    const value = textOf(write.data);
    zxidsOfValue.set(value, [...(zxidsOfValue.get(value) ?? []), zxid]);
  }
  return { zxidsOfValue, endedMs, expired, closed };
}

interface CommittedEntry {
  readonly bytes: Uint8Array;
  readonly atMs: number;
}

/** In order. Includes the entries that a quorum had only in a snapshot: they count as committed with the next reported one. */
function committedEntries({ committedLog, committedMs, appliedEntries }: History): CommittedEntry[] {
  return committedLog.zxids().flatMap((zxid) => {
    const atMs = committedMs.get(zxid) ?? Infinity;
    const chain: CommittedEntry[] = [];
    for (let entry = appliedEntries.get(zxid); entry !== undefined; entry = appliedEntries.get(entry.previousZxid)) {
      chain.unshift({ bytes: entry.bytes, atMs });
      if (committedLog.has(entry.previousZxid)) break;
    }
    return chain;
  });
}
