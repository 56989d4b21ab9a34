import { Fifo } from '../../../common/fifo.ts';
import type { Zxid } from '../../../common/zxid.ts';
import { writeReplyHeader } from '../../../protocol/client/headers.ts';
import { JuteWriter, outlivesRecycling, RECYCLED_BYTES_MAX } from '../../../protocol/jute-writer.ts';
import type { MemberObserver } from '../member-observer.ts';
import { FRAME_OVERHEAD_BYTES } from '../request-types.ts';
import type { MemberOutput } from '../types.ts';
import { framesOf, separateLongSegments, type ClientOutput } from './client-output.ts';
import type { Client } from './client.ts';
import type { SessionLeases } from './session-leases.ts';

/** The size of the prefix of a frame. */
const LENGTH_BYTES = 4;

const NO_CLIENTS: readonly Client[] = [];

/**
 * Collects the replies and events of one step in a single buffer. Each client has a list of its parts of the buffer,
 * and gets them when the step ends, as one output unless a part has several MiB. A hundred replies to a client cost one socket write, and an event for
 * ten thousand clients is serialized once. The output of a client without a lease is withheld.
 */
export class ReplyBuffer {
  /** Write the body of a reply here, between {@link beginReply} and {@link end}. */
  readonly writer = new JuteWriter(64 * 1024);
  #client: Client | undefined;
  #start = 0;
  readonly #pendingClients = new Fifo<Client>();
  readonly #withheld = new Map<Client, Uint8Array[]>();
  #withheldBytes = 0;
  /** The sum of {@link Client.unsentEventBytes}. */
  #eventBytes = 0;
  /** Between {@link withholdAll} and {@link endWithholdingAll}. */
  #withholdsAll = false;
  readonly #leases: SessionLeases;
  #framesSent = 0;
  readonly #observer: MemberObserver;

  constructor(leases: SessionLeases, observer: MemberObserver) {
    this.#leases = leases;
    this.#observer = observer;
  }

  /** Frames sent since the start. */
  get framesSent(): number {
    return this.#framesSent;
  }

  get withheldBytes(): number {
    return this.#withheldBytes;
  }

  /** Makes room for the next reply, which may be long. */
  expect(bytes: number): void {
    if (bytes <= RECYCLED_BYTES_MAX) return;
    this.#observer.allocationExpected?.(bytes);
    // Without room for the rest of the step, the buffer would grow again, and copy this reply.
    this.writer.expect(bytes + RECYCLED_BYTES_MAX);
  }

  /** Begins a reply: writes the length prefix and the reply header. */
  beginReply(client: Client, xid: number, zxid: Zxid, error: number): void {
    this.beginFrame(client);
    // The xids of pings and authentications are negative.
    if (xid >= 0) client.lastCxid = xid;
    client.lastZxid = zxid;
    writeReplyHeader(this.writer, xid, zxid, error);
  }

  /** Begins a frame that has no reply header: the response to a ConnectRequest. */
  beginFrame(client: Client): void {
    this.#client = client;
    this.#start = this.writer.beginLength();
  }

  end(): void {
    this.writer.endLength(this.#start);
    this.#observer.onReply?.(this.writer.length - this.#start - LENGTH_BYTES);
    if (this.#client !== undefined) this.#sendFrame(this.#client, this.#start, this.writer.length);
  }

  /** Writes a reply without a body. */
  replyHeader(client: Client, xid: number, zxid: Zxid, error: number): void {
    this.beginReply(client, xid, zxid, error);
    this.end();
  }

  /** Sends the event at `[start, end)` of the buffer to a client. Several clients can share it. */
  sendEvent(client: Client, start: number, end: number): void {
    this.#countEventBytes(client, end - start);
    this.#sendFrame(client, start, end);
  }

  #sendFrame(client: Client, start: number, end: number): void {
    const { replySegments: segments } = client;
    const last = segments.length - 1;
    if (last < 0) this.#pendingClients.push(client);
    if (last >= 0 && segments[last] === start) segments[last] = end;
    else segments.push(start, end);
    client.framesSent++;
    client.replyBytes += end - start;
    this.#framesSent++;
  }

  /**
   * Sends the last replies of a connection that is closed next.
   *
   * @param isRejection Whether they end with an error that needs no lease.
   */
  flushLast(client: Client, outputs: MemberOutput[], isRejection: boolean): void {
    if (isRejection ? !this.#withholdsAll : this.#mayAnswer(client)) this.#send(client, outputs);
  }

  /** Drops the output of a closed connection. */
  remove(client: Client): void {
    client.replySegments.length = 0;
    this.#countEventBytes(client, -client.unsentEventBytes);
    this.#takeWithheld(client);
  }

  /** Sends what is written so far, and withholds all further frames. */
  withholdAll(outputs: MemberOutput[]): void {
    for (const client of this.#pendingClients.toArray()) if (this.#mayAnswer(client)) this.#send(client, outputs);
    this.#withholdsAll = true;
  }

  endWithholdingAll(): void {
    this.#withholdsAll = false;
    this.retryWithheld();
  }

  /** Lets this step send the withheld frames of the clients that have a lease now. */
  retryWithheld(): void {
    for (const client of this.#withheld.keys()) this.#pendingClients.push(client);
  }

  /** The clients whose events must be withheld and do not fit, because each client needs a copy. Those with the fewest bytes stay. */
  overflowing(eventBytesMax: number): readonly Client[] {
    if (this.#eventBytes <= eventBytesMax) return NO_CLIENTS;
    let bytes = 0;
    return [...new Set([...this.#withheld.keys(), ...this.#pendingClients.toArray()])]
      .filter((client) => !this.#mayAnswer(client))
      .sort((a, b) => a.unsentEventBytes - b.unsentEventBytes)
      .filter(({ unsentEventBytes }) => (bytes += unsentEventBytes) > eventBytesMax);
  }

  /** Ends the step: emits the output of each client with replies. */
  flush(outputs: MemberOutput[]): void {
    for (let client = this.#pendingClients.shift(); client !== undefined; client = this.#pendingClients.shift()) {
      this.#flushClient(client, outputs);
    }
    this.writer.recycle();
  }

  #mayAnswer(client: Client): boolean {
    return !this.#withholdsAll && this.#leases.mayAnswer(client);
  }

  #countEventBytes(client: Client, addedBytes: number): void {
    client.unsentEventBytes += addedBytes;
    this.#eventBytes += addedBytes;
  }

  #flushClient(client: Client, outputs: MemberOutput[]): void {
    if (this.#mayAnswer(client)) {
      this.#send(client, outputs);
    } else if (client.replySegments.length > 0) {
      const withheld = this.#withheld.get(client) ?? [];
      for (const output of this.#takeOutputs(client)) {
        const frames = framesOf(output);
        withheld.push(outlivesRecycling(frames) ? frames : frames.slice());
        this.#withheldBytes += frames.length;
      }
      // The copy of one short event takes several times its bytes.
      if (client.unsentEventBytes > 0) this.#countEventBytes(client, FRAME_OVERHEAD_BYTES);
      this.#withheld.set(client, withheld);
    }
  }

  #send(client: Client, outputs: MemberOutput[]): void {
    if (this.#withheld.size > 0) {
      for (const bytes of this.#takeWithheld(client)) outputs.push({ type: 'toClient', client: client.id, bytes });
    }
    // Only now, so that backpressure bounds the withheld replies too.
    client.replyBytes = 0;
    this.#countEventBytes(client, -client.unsentEventBytes);
    if (client.replySegments.length === 0) return;
    for (const { bytes, segments } of this.#takeOutputs(client))
      outputs.push({ type: 'toClient', client: client.id, bytes, segments });
  }

  #takeWithheld(client: Client): readonly Uint8Array[] {
    const withheld = this.#withheld.get(client) ?? [];
    this.#withheld.delete(client);
    for (const { length } of withheld) this.#withheldBytes -= length;
    return withheld;
  }

  #takeOutputs(client: Client): ClientOutput[] {
    const { replySegments: segments } = client;
    client.replySegments = [];
    return segments.length === 2
      ? [{ bytes: this.writer.view(segments[0], segments[1]) }]
      : separateLongSegments({ bytes: this.writer.view(), segments });
  }
}
