import type { ServerId } from '../../common/types.ts';
import type { Zxid } from '../../common/zxid.ts';
import { decodeLogEntry } from '../../protocol/transaction-codec.ts';
import type { LogEntry } from '../../protocol/transactions.ts';
import type { ObservedEntry } from './committed-log.ts';
import type { History } from './history.ts';

/**
 * Records in the {@link History} which entries a server has committed.
 *
 * A server applies entries before it knows that they are committed: at start it replays its whole log, and a new leader
 * applies its history before a quorum has it. Those entries wait here until the server commits a later one or starts to serve clients.
 */
export class CommitRecorder {
  readonly #server: ServerId;
  readonly #history: History;
  readonly #clock: { readonly nowMs: number };
  readonly #uncommitted = new Map<Zxid, ObservedEntry>();

  constructor(server: ServerId, history: History, clock: { readonly nowMs: number }) {
    this.#clock = clock;
    this.#server = server;
    this.#history = history;
  }

  /** Forgets the entries that are not known to be committed: the server loads its state again. */
  reset(): void {
    this.#uncommitted.clear();
  }

  /** @param previousZxid The last zxid of the server's state before it applied the entry. */
  applied(entry: LogEntry, previousZxid: Zxid): void {
    const { zxid, bytes } = entry;
    // A malformed entry throws here, as a failure of its server, and not later in a checker.
    const { sessionId } = decodeLogEntry(bytes).header;
    this.#history.appliedEntries.set(zxid, { bytes, previousZxid });
    this.#uncommitted.set(zxid, { zxid, previousZxid, checksum: checksumOf(bytes), sessionId });
  }

  /** The entry with this zxid is committed, and with it every entry before it. */
  committed(zxid: Zxid): void {
    const { committedLog, committedMs, contradictions } = this.#history;
    const chain: ObservedEntry[] = [];
    for (let entry = this.#uncommitted.get(zxid); entry; entry = this.#uncommitted.get(entry.previousZxid)) {
      if (chain.length > 0 && committedLog.has(entry.zxid)) break;
      chain.push(entry);
    }
    this.#uncommitted.clear();
    for (const entry of chain.toReversed()) {
      if (!committedMs.has(entry.zxid)) committedMs.set(entry.zxid, this.#clock.nowMs);
      const contradiction = committedLog.record(this.#server, entry);
      if (contradiction !== undefined) contradictions.push(contradiction);
    }
  }
}

/** FNV-1a: enough to tell two entries apart. */
export function checksumOf(bytes: Uint8Array): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < bytes.length; at++) hash = Math.imul(hash ^ (bytes[at] as number), 0x01000193);
  return hash >>> 0;
}
