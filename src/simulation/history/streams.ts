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

/** A stretch of the archive, as a restore reads it. */
export interface RestoredPart extends StreamPart {
  readonly hasBase: boolean;
  /** Whether the archive reports that transactions before it are lost. */
  readonly followsLoss: boolean;
}

/** The transactions with `after < zxid <= last`. */
export type Span = Pick<StreamPart, 'after' | 'last'>;

/** The archive's claim that no transaction after `zxid` was committed before a time. All times are virtual. */
export interface Confirmation {
  readonly zxid: Zxid;
  /** When the server began the answer on which the claim rests. */
  readonly atMs: number;
  /** The time in the archive. */
  readonly claimedMs: number;
}

/** What the readers of the stream of committed transactions observed. */
export interface Streams {
  /** What the subscriber received, over all its restarts. */
  readonly received: StreamPart[];
  /** The segments of each archiver process, after an empty part where it began. */
  readonly written: StreamPart[][];
  /** What each restore read that did not fail. */
  readonly restores: RestoredPart[][];
  readonly recordedGaps: Span[];
  readonly lostSegments: Span[];
  /** The times that the archive gives to transactions which an archiver read while it knew the time. */
  readonly datings: { readonly zxid: Zxid; readonly timeMs: number; readonly storedAtMs: number }[];
  readonly confirmations: Confirmation[];
  /** The last committed zxid at the moments when a server began to answer a reader. */
  readonly committedAt: Map<number, Zxid>;
  /** The zxids after which no server had the next transaction. Only there may a gap begin. */
  readonly lostCursors: Set<Zxid | undefined>;
  /** What readers concluded that cannot be true of a single history, such as that it has diverged. */
  readonly errors: string[];
}

export function emptyStreams(): Streams {
  return {
    received: [],
    written: [],
    restores: [],
    recordedGaps: [],
    lostSegments: [],
    datings: [],
    confirmations: [],
    committedAt: new Map(),
    lostCursors: new Set(),
    errors: [],
  };
}
