import type { Zxid } from '../../common/zxid.ts';
import { ProposalBatch, type LogEntries } from '../../protocol/quorum/proposal-batch.ts';
import type { LogEntry } from '../../protocol/transactions.ts';

/** The entries that were appended together. A batch stays encoded, so that the garbage collector has one object to keep for it. */
export type Segment = LogEntry | ProposalBatch;

export function firstZxidOf(segment: Segment): Zxid {
  return segment instanceof ProposalBatch ? segment.firstZxid : segment.zxid;
}

export function lastZxidOf(segment: Segment): Zxid {
  return segment instanceof ProposalBatch ? segment.lastZxid : segment.zxid;
}

export function entriesOf(segment: Segment): Iterable<LogEntry> {
  return segment instanceof ProposalBatch ? segment : [segment];
}

export function bytesOf(entries: LogEntries): number {
  if (entries instanceof ProposalBatch) return entries.packets.length;
  return entries.reduce((sum, { bytes }) => sum + bytes.length, 0);
}
