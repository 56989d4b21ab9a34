import { decodeUtf8 } from '../../common/utf8.ts';
import { int32At } from '../../protocol/jute-reader.ts';
import { OpCode } from '../../protocol/opcodes.ts';
import type { ProposalBatch } from '../../protocol/quorum/proposal-batch.ts';
import { decodeLogEntry } from '../../protocol/transaction-codec.ts';
import type { LogEntry } from '../../protocol/transactions.ts';

/** The offset of the transaction type in an entry, after session id, cxid, zxid and time. */
const TYPE_OFFSET = 28;

/**
 * The text of the new configuration if the entry is a reconfiguration, else undefined. Every entry passes through here,
 * so the type is read without decoding the entry.
 */
export function parseReconfigEntry({ bytes }: LogEntry): string | undefined {
  if (!isReconfig(bytes, 0, bytes.length)) return undefined;
  const { txn } = decodeLogEntry(bytes);
  return txn.type === OpCode.reconfig && txn.data !== null ? decodeUtf8(txn.data) : undefined;
}

export function hasReconfigEntry(batch: ProposalBatch): boolean {
  let isFound = false;
  batch.forEachRange((start, end) => (isFound ||= isReconfig(batch.packets, start, end)));
  return isFound;
}

function isReconfig(bytes: Uint8Array, start: number, end: number): boolean {
  return start + TYPE_OFFSET + 4 <= end && int32At(bytes, start + TYPE_OFFSET) === OpCode.reconfig;
}
