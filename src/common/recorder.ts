import type { CommandResponse, Sickness } from './admin-api.ts';
import type { ClientOperation } from './client-operation.ts';
import type { Greed } from './greed.ts';
import type { TenantLimit } from './tenants.ts';

// What a member remembers of its last hours: the answer of `GET /commands/recorder`. `recorded-events.ts` merges and explains it.
// Members keep these objects in files, and programs read members of other releases: never rename a field, and make a new one optional.

export const RECORDER = 'recorder';

/** The query parameters of `recorder`, for the fields of a {@link RecorderQuery}. */
export const RECORDER_PARAMETERS = { sinceMs: 'since', untilMs: 'until', session: 'session' } as const;

/** The time between two {@link Sample}s. A longer gap means that the member did not run. */
export const SAMPLE_INTERVAL_MS = 5000;

/** From these averages on, writes to the log and answers are slow. */
export const SLOW_MS = { syncMs: 100, latencyMs: 250 } as const;

/** A limit that keeps applying has one event in this time. */
export const LIMIT_EVENT_INTERVAL_MS = 60_000;

/** Selects a part of a record. Times are milliseconds since 1970, and both ends are included. */
export interface RecorderQuery {
  readonly sinceMs?: number | undefined;
  readonly untilMs?: number | undefined;
  /** As `0x1000a2b3c4d0000`: only the events of this session, and no samples. */
  readonly session?: string | undefined;
}

/** A member answers without a quorum too. Only an administrator may ask. */
export interface RecorderResponse extends CommandResponse {
  readonly serverId: number;
  /** The member's clock, to compare with that of the reader. */
  readonly nowMs: number;
  /** Oldest first. */
  readonly samples: readonly Sample[];
  /** Oldest first. */
  readonly events: readonly RecordedEvent[];
  /** Why the member cannot write its files at the moment. It still records in memory. */
  readonly fileError?: string | undefined;
  /** The lists that now take more than half of `jute.maxbuffer`, the longest first. At most ten. */
  readonly largeChildLists?: readonly LargeChildList[] | undefined;
}

/** A client whose `jute.maxbuffer` is below the length of a list loses its connection whenever it reads that list. */
export interface LargeChildList {
  /** That of the parent. */
  readonly path: string;
  readonly children: number;
  /** The length of their names in a reply. */
  readonly bytes: number;
  /** The `jute.maxbuffer` of the member. A server cannot know that of a client, which usually is the same. */
  readonly bytesMax: number;
}

/** The key figures of one member, in the interval that ends at `atMs`. */
export interface Sample {
  readonly atMs: number;
  /** From its own clients, with pings. */
  readonly requestsPerSecond: number;
  /** The average and the maximum of the sampled requests. Absent if there was none. */
  readonly latencyMs?: number | undefined;
  readonly latencyMaxMs?: number | undefined;
  /** How long writes to the log took until they were durable. The maximum includes a write that still waits. Absent if there was none. */
  readonly syncMs?: number | undefined;
  readonly syncMaxMs?: number | undefined;
  /** Of the whole ensemble. */
  readonly sessions: number;
  /** The connections to this member. */
  readonly clients: number;
  readonly znodes: number;
  /** The estimated memory of all znodes, as `dataSize.bytes` of the status. */
  readonly dataBytes: number;
  /** Of the clients of this member. */
  readonly watches?: number | undefined;
  /** The resident memory of the process. */
  readonly memoryBytes?: number | undefined;
  /** When the first slow work of this sample began and the last ended, to half a second. See {@link SLOW_MS}. */
  readonly slowSyncsFromMs?: number | undefined;
  readonly slowSyncsUntilMs?: number | undefined;
  readonly slowAnswersFromMs?: number | undefined;
  readonly slowAnswersUntilMs?: number | undefined;
}

/** `atMs` is by the member's clock; for the end of a session, by that of the leader. A newer member may have further types. */
export type RecordedEvent = { readonly atMs: number } & (MemberEvent | GreedyClientEvent | SessionEnd | Incident);

/** No member stores these: `incidents.ts` derives them from the records. They last from `atMs` on for `durationMs`. */
export type Incident = { readonly durationMs: number } &
  /** Until its member became the leader. `election` is the first one that any member began. */
  (
    | {
        readonly type: 'outage';
        readonly epoch: number;
        readonly election: { readonly serverId: number; readonly reason: string };
      }
    | { readonly type: 'slowdown'; readonly figure: 'syncMs' | 'latencyMs'; readonly averageMs: number }
  );

export type MemberEvent =
  /** `isAfterCrash` is not stored, but set by {@link markCrashes}. */
  | { readonly type: 'started'; readonly version: string; readonly isAfterCrash?: boolean }
  | { readonly type: 'stopped' }
  /** The member has left its role. Further rounds are left out until it serves again, unless their reason is another one. */
  | { readonly type: 'election'; readonly reason: string }
  | {
      readonly type: 'serving';
      readonly role: 'leader' | 'follower' | 'observer';
      readonly leaderId: number;
      readonly epoch: number;
      /** For how long the member did not serve before, from the last sign of life of its leader or followers. */
      readonly outageMs: number;
    }
  /** On a leader: a synchronized learner is no longer connected. */
  | { readonly type: 'learnerLost'; readonly learnerId: number }
  | ({ readonly type: 'sick' } & Sickness)
  | { readonly type: 'healthy' }
  /** `atMs` is the start of the write. With `isPending`, it had not ended after `durationMs`; another event follows if it ends. */
  | { readonly type: 'slowSync'; readonly durationMs: number; readonly isPending: boolean }
  /** From `atMs` on, the member processed nothing for at least `durationMs`, in which it used `cpuMs` of CPU time. */
  | { readonly type: 'pause'; readonly durationMs: number; readonly cpuMs: number }
  /** How often a limit has rejected something since the last event of this limit. */
  | { readonly type: 'throttled'; readonly limit: ThrottleLimit; readonly count: number }
  /** The same for a limit of a tenant. `value` is absent if the limit was removed since. */
  | {
      readonly type: 'tenantLimited';
      readonly tenant: string;
      readonly limit: TenantLimit;
      readonly value?: number | undefined;
      readonly count: number;
    }
  /** See `TreeComparison`. */
  | { readonly type: 'treeMismatch'; readonly outcome: 'outvoted' | 'undecided'; readonly zxid: string };

export type ThrottleLimit = 'connections' | 'requestWait' | 'largeRequests' | 'dataSize';

export interface RecordedClient {
  readonly address: string;
  /** As `digest:alice`. */
  readonly users: readonly string[];
}

/** The member has begun to slow a client. The event is repeated each minute while this lasts. */
export interface GreedyClientEvent {
  readonly type: 'greedyClient';
  readonly session: string;
  readonly client: RecordedClient;
  readonly greed: Greed;
  /** The most frequent first. */
  readonly operations: readonly ClientOperation[];
}

/**
 * Why a session has ended. With all but `closed`, it has expired.
 *
 * - `closed`: the client closed it.
 * - `clientSilent`: the client sent nothing, or read nothing, on an open connection; or no member knows more.
 * - `clientGone`: the client's side ended the connection, and the client did not return.
 * - `clientRejected`: the member closed the connection because of something that the client did, and the client did not return.
 * - `memberCutOff`: the client's member was cut off, paused, sick or stopped, and the client reached no other one in time.
 * - `noLeader`: the client lost its connection in an election, and did not return in time afterwards.
 */
export type SessionEndCause = 'closed' | 'clientSilent' | 'clientGone' | 'clientRejected' | 'memberCutOff' | 'noLeader';

/** What one member knows about the end of a session. Several members may record it, and `mergeEvents` combines them. */
export interface SessionEnd {
  readonly type: 'sessionEnded';
  /** As `0x1000a2b3c4d0000`. */
  readonly session: string;
  /** That of its closeSession transaction, as `0x300000005`. */
  readonly zxid: string;
  readonly timeoutMs: number;
  readonly cause: SessionEndCause;
  /** The member of the client's last connection, if it is known. */
  readonly memberId?: number | undefined;
  /** Only from a member to which the client was connected. */
  readonly client?: RecordedClient | undefined;
  /** When that connection ended. Absent if it was still open. */
  readonly disconnectedAtMs?: number | undefined;
  /** Why the member closed that connection, as `tooManyWatches`. */
  readonly closeCode?: string | undefined;
  /** The first of the ephemeral znodes that were deleted with the session. Long paths are shortened. */
  readonly ephemerals: readonly string[];
  readonly ephemeralCount: number;
}

/** Says of each start whether the events before it show no orderly stop. A start that says so already stays as it is. */
export function markCrashes(events: readonly RecordedEvent[]): RecordedEvent[] {
  let isRunning = false;
  return events.map((event) => {
    const isAfterCrash = isRunning;
    // The end of a session has the time of another clock, so its place among the others proves nothing.
    if (event.type !== 'sessionEnded') isRunning = event.type !== 'stopped';
    return event.type === 'started' ? { isAfterCrash, ...event } : event;
  });
}
