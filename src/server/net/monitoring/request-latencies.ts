import { requestKind } from '../../pipeline/request-types.ts';
import { int32At } from '../../../protocol/jute-reader.ts';
import { OpCode, SpecialXid } from '../../../protocol/opcodes.ts';
import { Summary } from '../../../common/summary.ts';

/** The offset of the request type in a frame, after the xid. */
const TYPE_OFFSET = 4;

const LENGTH_BYTES = 4;

const NAMES = new Map<number, string>(Object.entries(OpCode).map(([name, type]) => [type, name]));

/** A request that awaits its reply. Each connection reuses two of them. */
class TimedRequest {
  isPending = false;
  xid = 0;
  type = 0;
  sinceMs = 0;
}

/** The sampled requests of one connection. */
export class ConnectionLatency {
  /** The type of the last request that was sampled; undefined before the first one. */
  lastType: number | undefined;
  /** Each further request replaces the newer one, until the older one has its reply. */
  older = new TimedRequest();
  newer = new TimedRequest();
  /** When the last response was sent, by the monotonic clock. */
  lastResponseAtMs = 0;
  lastMs = 0;
  minMs = 0;
  maxMs = 0;
  #sumMs = 0;
  #count = 0;

  get averageMs(): number {
    return this.#count === 0 ? 0 : this.#sumMs / this.#count;
  }

  record(latencyMs: number): void {
    this.lastMs = latencyMs;
    this.minMs = this.#count === 0 ? latencyMs : Math.min(this.minMs, latencyMs);
    this.maxMs = Math.max(this.maxMs, latencyMs);
    this.#sumMs += latencyMs;
    this.#count++;
  }
}

/**
 * The latencies of sampled requests in milliseconds, from their arrival to their own reply, with every wait between.
 * To measure every request would cost more than to answer it, so a burst is measured by its first and its last one.
 */
export class RequestLatencies {
  readonly all = new Summary();
  readonly reads = new Summary();
  readonly updates = new Summary();
  readonly #byType = new Map<number, Summary>();

  requestReceived(connection: ConnectionLatency, frame: Uint8Array, nowMs: number): void {
    if (frame.length < TYPE_OFFSET + 4) return;
    const type = int32At(frame, TYPE_OFFSET);
    const isBusy = connection.older.isPending;
    // The reply to a ping can overtake those that wait.
    if (isBusy && type === OpCode.ping) return;
    const request = isBusy ? connection.newer : connection.older;
    request.isPending = true;
    request.xid = type === OpCode.ping ? SpecialXid.ping : int32At(frame, 0);
    request.type = connection.lastType = type;
    request.sinceMs = nowMs;
  }

  /** @param frames Complete replies and events with their lengths, which are about to be sent. */
  responsesSent(connection: ConnectionLatency, frames: Uint8Array, nowMs: number): void {
    for (let at = 0; connection.older.isPending && at < frames.length; at = endOfFrame(frames, at)) {
      const xid = int32At(frames, at + LENGTH_BYTES);
      const { older, newer } = connection;
      if (xid === older.xid) {
        this.#record(connection, older, nowMs);
        connection.older = newer;
        connection.newer = older;
      } else if (newer.isPending && xid === newer.xid) {
        this.#record(connection, newer, nowMs);
      }
    }
  }

  /** A request that never gets its reply, as under a frozen leader, has still made its client wait. */
  connectionEnded(connection: ConnectionLatency, nowMs: number): void {
    if (connection.older.isPending) this.#record(connection, connection.older, nowMs);
  }

  #record(connection: ConnectionLatency, request: TimedRequest, nowMs: number): void {
    const { type } = request;
    const latencyMs = nowMs - request.sinceMs;
    request.isPending = false;
    connection.lastResponseAtMs = nowMs;
    connection.record(latencyMs);
    this.all.record(latencyMs);
    (requestKind(type) === 'write' ? this.updates : this.reads).record(latencyMs);
    let ofType = this.#byType.get(type);
    // A client can send any number as the type. Only known types are recorded, so that it cannot fill the memory.
    if (ofType === undefined && NAMES.has(type)) this.#byType.set(type, (ofType = new Summary()));
    ofType?.record(latencyMs);
  }

  /** The latencies by name of the request type, such as `getData`. */
  byName(): readonly (readonly [name: string, Summary])[] {
    return [...this.#byType].map(([type, summary]) => [NAMES.get(type) ?? String(type), summary]);
  }

  /** Discards all measurements (`srst`). */
  reset(): void {
    for (const summary of [this.all, this.reads, this.updates, ...this.#byType.values()]) summary.reset();
  }
}

function endOfFrame(frames: Uint8Array, start: number): number {
  return start + LENGTH_BYTES + (int32At(frames, start) >>> 0);
}
