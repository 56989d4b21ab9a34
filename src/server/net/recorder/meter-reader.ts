import {
  LIMIT_EVENT_INTERVAL_MS,
  SLOW_MS,
  type RecordedEvent,
  type Sample,
  type ThrottleLimit,
} from '../../../common/recorder.ts';
import { TENANT_LIMITS, type TenantLimit } from '../../../common/tenants.ts';
import type { MemberCounts, MemberStatus, TenantCounts, TenantStatus } from '../../pipeline/member-status.ts';
import type { Now } from '../../pipeline/types.ts';
import type { MemberMeter } from '../monitoring/member-meter.ts';
import type { Summary } from '../../../common/summary.ts';
import { memoryUsage } from '../../runtime/process-limits.ts';

const REJECTIONS: Readonly<Record<ThrottleLimit, (counts: MemberCounts) => number>> = {
  connections: (counts) => counts.connectionsThrottled,
  requestWait: (counts) => counts.requestsThrottled + counts.requestsDropped,
  largeRequests: (counts) => counts.largeRequestsRejected,
  dataSize: (counts) => counts.dataSizeRejections,
};

const TENANT_HITS: Readonly<Record<TenantLimit, (counts: TenantCounts) => number>> = {
  znodes: (counts) => counts.znodesRejected,
  bytes: (counts) => counts.writesRejected - counts.znodesRejected,
  connections: (counts) => counts.connectionsRejected,
  watches: (counts) => counts.watchesRejected,
  requestsPerSecond: (counts) => counts.rateDelays,
};

/** For each limit, its count at its last event. */
type Reported = Map<string, { readonly atMs: number; readonly count: number }>;

export interface Meters {
  readonly log: Pick<MemberMeter, 'persistMs' | 'persistingSinceMs' | 'heardAtMs'>;
  readonly latencyMs: Summary;
  /** From this duration on, a write to the log is slow. */
  readonly slowSyncMs: number;
}

/** The durations that have ended since the last sample. */
class Durations {
  count = 0;
  sum = 0;
  max = 0;
  slowFromMs: number | undefined;
  slowUntilMs: number | undefined;

  /** Adds those of one tick. */
  add({ count, sum, max }: ReturnType<Summary['takeInterval']>, slowMs: number, wallMs: number): void {
    if (count === 0) return;
    this.count += count;
    this.sum += sum;
    this.max = Math.max(this.max, max);
    if (sum / count < slowMs) return;
    this.slowFromMs ??= Math.round(wallMs - max);
    this.slowUntilMs = wallMs;
  }
}

/** Derives samples and events from what the server measures anyway. */
export class MeterReader {
  readonly #meters: Meters;
  #syncs = new Durations();
  #latencies = new Durations();
  /** The start of the pending write that has its event. */
  #reportedSinceMs: number | undefined;
  #sampled: { readonly atMs: number; readonly requests: number };
  readonly #throttled: Reported = new Map();
  readonly #limited = new WeakMap<TenantCounts, Reported>();

  constructor(meters: Meters, nowMs: number) {
    this.#meters = meters;
    this.#sampled = { atMs: nowMs, requests: 0 };
  }

  collectLatencies({ wallMs }: Now): void {
    this.#latencies.add(this.#meters.latencyMs.takeInterval(), SLOW_MS.latencyMs, wallMs);
  }

  /** @param pausedMs A pause that has just ended. The disk is not to blame for it. */
  slowSync({ monotonicMs, wallMs }: Now, pausedMs: number): RecordedEvent | undefined {
    const { log, slowSyncMs } = this.#meters;
    const ended = log.persistMs.takeInterval();
    const { max } = ended;
    const sinceMs = log.persistingSinceMs;
    const pendingMs = monotonicMs - (sinceMs ?? monotonicMs);
    this.#syncs.add(ended, SLOW_MS.syncMs, wallMs);
    this.#syncs.max = Math.max(this.#syncs.max, pendingMs);
    const isPending = max - pausedMs <= slowSyncMs;
    if (isPending && (pendingMs - pausedMs <= slowSyncMs || sinceMs === this.#reportedSinceMs)) return undefined;
    if (isPending) this.#reportedSinceMs = sinceMs;
    const durationMs = Math.round(isPending ? pendingMs : max);
    return { atMs: wallMs - durationMs, type: 'slowSync', durationMs, isPending };
  }

  sample(status: MemberStatus, { monotonicMs, wallMs }: Now): Sample {
    const [syncs, latency, before] = [this.#syncs, this.#latencies, this.#sampled];
    this.#syncs = new Durations();
    this.#latencies = new Durations();
    this.#sampled = { atMs: monotonicMs, requests: status.packetsReceived };
    return {
      atMs: wallMs,
      requestsPerSecond: rounded((1000 * (status.packetsReceived - before.requests)) / (monotonicMs - before.atMs)),
      ...(latency.count > 0 && { latencyMs: rounded(latency.sum / latency.count), latencyMaxMs: rounded(latency.max) }),
      ...(syncs.count > 0 && { syncMs: rounded(syncs.sum / syncs.count) }),
      ...(syncs.max > 0 && { syncMaxMs: rounded(syncs.max) }),
      sessions: status.sessions,
      clients: status.clients,
      znodes: status.znodes,
      dataBytes: status.sizeBytes,
      watches: status.watches,
      memoryBytes: memoryUsage()?.bytes,
      slowSyncsFromMs: syncs.slowFromMs,
      slowSyncsUntilMs: syncs.slowUntilMs,
      slowAnswersFromMs: latency.slowFromMs,
      slowAnswersUntilMs: latency.slowUntilMs,
    };
  }

  *throttled({ counts }: MemberStatus, { monotonicMs, wallMs }: Now): Generator<RecordedEvent> {
    for (const limit of Object.keys(REJECTIONS) as ThrottleLimit[]) {
      const count = takeUnreported(this.#throttled, limit, REJECTIONS[limit](counts), monotonicMs);
      if (count > 0) yield { atMs: wallMs, type: 'throttled', limit, count };
    }
  }

  *limitedTenants(tenants: readonly TenantStatus[], { monotonicMs, wallMs }: Now): Generator<RecordedEvent> {
    for (const { name: tenant, limits, counts } of tenants) {
      const reported: Reported = this.#limited.get(counts) ?? new Map();
      this.#limited.set(counts, reported);
      for (const limit of TENANT_LIMITS) {
        const count = takeUnreported(reported, limit, TENANT_HITS[limit](counts), monotonicMs);
        if (count > 0) yield { atMs: wallMs, type: 'tenantLimited', tenant, limit, value: limits[limit], count };
      }
    }
  }
}

/** By how much a count has grown since its last event; 0 while that event is recent. */
function takeUnreported(reported: Reported, limit: string, count: number, nowMs: number): number {
  const before = reported.get(limit) ?? { atMs: -Infinity, count: 0 };
  if (count === before.count || nowMs - before.atMs < LIMIT_EVENT_INTERVAL_MS) return 0;
  reported.set(limit, { atMs: nowMs, count });
  return count - before.count;
}

function rounded(value: number): number {
  return Number(value.toFixed(2));
}
