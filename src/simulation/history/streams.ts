import type { Zxid } from '../../common/zxid.ts';
import type { LogEntry } from '../../protocol/transactions.ts';

/** Transactions that a subscriber received at once, or that one segment of the archive has. */
export interface StreamPart {
  readonly after: Zxid;
  readonly last: Zxid;
  readonly entries: readonly LogEntry[];
  /** Whether the reader says that a gap or nothing precedes it. */
  readonly startsRange: boolean;
}

/** The archive's claim that no transaction after `zxid` was committed before a moment of virtual time. */
export interface Confirmation {
  readonly zxid: Zxid;
  readonly atMs: number;
}

/** What the readers of the stream of committed transactions observed. */
export interface Streams {
  /** What the subscriber received, over all its restarts. */
  readonly received: StreamPart[];
  /** The stored segments, by their number. */
  readonly archived: StreamPart[];
  readonly confirmations: Confirmation[];
  /** The last committed zxid at the moments when a server began to answer a reader. */
  readonly committedAt: Map<number, Zxid>;
  /** The zxids after which no server had the next transaction. Only there may a gap begin. */
  readonly lostCursors: Set<Zxid | undefined>;
  /** What readers concluded that cannot be true of a single history, such as that it has diverged. */
  readonly errors: string[];
}

export function emptyStreams(): Streams {
  return { received: [], archived: [], confirmations: [], committedAt: new Map(), lostCursors: new Set(), errors: [] };
}
