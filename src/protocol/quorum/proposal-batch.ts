import type { Zxid } from '../../common/zxid.ts';
import { int32At, JuteReader } from '../jute-reader.ts';
import { JuteWriter } from '../jute-writer.ts';
import type { LogEntry } from '../transactions.ts';
import { PacketType } from './messages.ts';

/* A PROPOSAL has the type (4 bytes), the zxid (8), the length of the entry (4), the entry, and -1 for no identities (4). */
const ZXID_OFFSET = 4;
const LENGTH_OFFSET = 12;
const ENTRY_OFFSET = 16;

/** How much longer a PROPOSAL is than its entry. */
export const PROPOSAL_OVERHEAD_BYTES = 20;

/** Consecutive log entries, in either form. */
export type LogEntries = readonly LogEntry[] | ProposalBatch;

/**
 * Log entries with consecutive zxids, encoded as the PROPOSAL packets that ZooKeeper sends for them. The leader encodes them once. Sockets,
 * histories and logs then take the same piece of bytes, and an entry becomes an object only while it is applied or written.
 */
export class ProposalBatch implements Iterable<LogEntry> {
  readonly packets: Uint8Array;
  /** The number of entries, at least one. */
  readonly length: number;
  readonly firstZxid: Zxid;
  readonly lastZxid: Zxid;

  /** @param packets From {@link beginProposal} and {@link endProposal}, or accepted by {@link proposalEnd}. Never modified afterwards. */
  constructor(packets: Uint8Array, length: number) {
    this.packets = packets;
    this.length = length;
    this.firstZxid = new JuteReader(packets, ZXID_OFFSET).readExactLong();
    this.lastZxid = this.firstZxid + length - 1;
  }

  /** @param entries With consecutive zxids. */
  static of(entries: readonly LogEntry[]): ProposalBatch {
    const writer = new JuteWriter();
    for (const { zxid, bytes } of entries) {
      const mark = beginProposal(writer, zxid);
      writer.writeRaw(bytes);
      endProposal(writer, mark);
    }
    return new ProposalBatch(writer.copy(), entries.length);
  }

  /** The length of all entries. */
  get entryBytes(): number {
    return this.packets.length - this.length * PROPOSAL_OVERHEAD_BYTES;
  }

  /** The entry of the packet at this offset, as a view. */
  entryAt(offset: number, zxid: Zxid): LogEntry {
    const start = offset + ENTRY_OFFSET;
    return { zxid, bytes: this.packets.subarray(start, start + int32At(this.packets, offset + LENGTH_OFFSET)) };
  }

  /** Calls `visit` with the range of each entry in {@link packets}, which costs no objects. */
  forEachRange(visit: (start: number, end: number) => void): void {
    const { packets } = this;
    for (let at = 0; at < packets.length;) {
      const length = int32At(packets, at + LENGTH_OFFSET);
      visit(at + ENTRY_OFFSET, at + ENTRY_OFFSET + length);
      at += PROPOSAL_OVERHEAD_BYTES + length;
    }
  }

  *[Symbol.iterator](): Generator<LogEntry> {
    for (let at = 0, zxid = this.firstZxid; at < this.packets.length; zxid++) {
      const entry = this.entryAt(at, zxid);
      at += PROPOSAL_OVERHEAD_BYTES + entry.bytes.length;
      yield entry;
    }
  }
}

/** Writes the start of a PROPOSAL. Write its entry next, and then call {@link endProposal} with the result. */
export function beginProposal(writer: JuteWriter, zxid: Zxid): number {
  writer.writeInt(PacketType.proposal);
  writer.writeExactLong(zxid);
  return writer.beginLength();
}

export function endProposal(writer: JuteWriter, mark: number): void {
  writer.endLength(mark);
  writer.writeInt(-1);
}

/**
 * Finds the next packet of a batch in received bytes.
 *
 * @returns the end of the packet at this offset, or -1 unless it is a complete PROPOSAL with an entry, with this zxid and no identities.
 */
export function proposalEnd(bytes: Uint8Array, at: number, zxid: Zxid): number {
  if (at + PROPOSAL_OVERHEAD_BYTES > bytes.length || int32At(bytes, at) !== PacketType.proposal) return -1;
  if (int32At(bytes, at + ZXID_OFFSET) * 2 ** 32 + (int32At(bytes, at + ZXID_OFFSET + 4) >>> 0) !== zxid) return -1;
  const length = int32At(bytes, at + LENGTH_OFFSET);
  const end = at + PROPOSAL_OVERHEAD_BYTES + length;
  return length >= 0 && end <= bytes.length && int32At(bytes, end - 4) === -1 ? end : -1;
}
