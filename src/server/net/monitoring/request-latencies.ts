import { requestKind } from '../../pipeline/request-types.ts';
import { int32At } from '../../../protocol/jute-reader.ts';
import { OpCode } from '../../../protocol/opcodes.ts';
import { Summary } from './summary.ts';

/** The offset of the request type in a frame, after the xid. */
const TYPE_OFFSET = 4;

const NAMES = new Map<number, string>(Object.entries(OpCode).map(([name, type]) => [type, name]));

/** The sampled requests of one connection. */
export class ConnectionLatency {
  /** The type of the last request that was sampled; undefined before the first one. */
  lastType: number | undefined;
  /** When the request that is in progress arrived; undefined if none is. */
  pendingSinceMs: number | undefined;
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
 * The latencies of sampled requests in milliseconds. Only requests on an idle connection are measured: a pipelined request also waits
 * for the ones before it, and to measure every request would cost more than to answer it.
 */
export class RequestLatencies {
  readonly all = new Summary();
  readonly reads = new Summary();
  readonly updates = new Summary();
  readonly #byType = new Map<number, Summary>();

  /** A client has sent a request. */
  requestReceived(connection: ConnectionLatency, frame: Uint8Array): void {
    if (connection.pendingSinceMs !== undefined) return;
    connection.pendingSinceMs = performance.now();
    connection.lastType = typeOf(frame);
  }

  /** A response is about to be sent to a client. */
  responseSent(connection: ConnectionLatency, nowMs: number): void {
    const { pendingSinceMs, lastType: type = 0 } = connection;
    if (pendingSinceMs === undefined) return;
    connection.pendingSinceMs = undefined;
    connection.lastResponseAtMs = nowMs;
    const latencyMs = nowMs - pendingSinceMs;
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

function typeOf(frame: Uint8Array): number {
  if (frame.length < TYPE_OFFSET + 4) return 0;
  return int32At(frame, TYPE_OFFSET);
}
