import type { Client, PendingRequest } from './client.ts';

/** Finding and sending a watch event takes about as long as replicating this many bytes of a write. */
const EVENT_BYTES = 256;

/** The estimate of a client's events follows about this many of its last writes. */
const AVERAGED_WRITES = 8;

/** A write is heavy if fewer than this many of its kind reach the limit. Light writes are limited by their number. */
const LIGHT_WRITES_IN_LIMIT = 256;

/**
 * The heavy writes of this member's clients that are in progress. The weight of a write is its size, plus that of the watch events which
 * it will probably cause on this member.
 */
export class HeavyWrites {
  /** Further heavy writes wait from this weight on. */
  readonly bytesMax: number;
  readonly lightBytesMax: number;
  #bytes = 0;

  constructor(bytesMax: number) {
    this.bytesMax = bytesMax;
    this.lightBytesMax = Math.floor(bytesMax / LIGHT_WRITES_IN_LIMIT);
  }

  /** Includes the writes of closed connections: a client must not get a new share by reconnecting. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Whether this frame is heavy if it is a write. */
  isHeavy(client: Client, frame: Uint8Array): boolean {
    return frame.length + client.eventBytesPerWrite > this.lightBytesMax;
  }

  add(request: PendingRequest): void {
    const { client, frame } = request;
    if (!this.isHeavy(client, frame)) return;
    request.heavyBytes = frame.length + client.eventBytesPerWrite;
    client.heavyBytes += request.heavyBytes;
    this.#bytes += request.heavyBytes;
  }

  remove({ client, heavyBytes }: PendingRequest): void {
    client.heavyBytes -= heavyBytes;
    this.#bytes -= heavyBytes;
  }

  /** The member begins to serve. Of the writes of earlier epochs, only those of these remaining clients complete. */
  restart(clients: Iterable<Client>): void {
    this.#bytes = 0;
    for (const { heavyBytes } of clients) this.#bytes += heavyBytes;
  }
}

/** Notes how many watch events a write of the client has caused. They are known only once it is applied, so they weigh on its next writes. */
export function countEvents(client: Client, events: number): void {
  const sum = (AVERAGED_WRITES - 1) * client.eventBytesPerWrite + events * EVENT_BYTES;
  client.eventBytesPerWrite = Math.floor(sum / AVERAGED_WRITES);
}
