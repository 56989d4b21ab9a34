import type { Socket } from 'node:net';
import { Fifo } from '../../../common/fifo.ts';
import type { StateSnapshot } from '../../pipeline/types.ts';
import { JuteWriter } from '../../../protocol/jute-writer.ts';
import { SNAPSHOT_SIGNATURE, type QuorumPacket } from '../../../protocol/quorum/messages.ts';
import type { ProposalBatch } from '../../../protocol/quorum/proposal-batch.ts';
import { DirectWriter } from '../tcp/direct-io.ts';
import { PacketWriter } from './packet-writer.ts';
import type { PeerPortOptions } from './peer-admission.ts';

/** The usual size of a snapshot chunk: about a millisecond of work, so that other clients and learners are served between two chunks. */
const CHUNK_BYTES = 256 * 1024;

/** A snapshot advances this many times as fast as the packets that queue behind it, so that they take only a part of its size. */
const SNAPSHOT_PACE = 4;
const SNAPSHOT_CHUNK_BYTES_MAX = 8 * CHUNK_BYTES;

/** With more unsent bytes than this and one request, the learner is disconnected. A leader with little memory does that sooner. */
const QUEUED_BYTES_MAX = 256 * 1024 * 1024;

type SenderLimits = Pick<PeerPortOptions, 'requestBytesMax' | 'memory'>;

/** Callbacks of a {@link LearnerSender}. */
export interface LearnerSenderEvents {
  /** A chunk of a snapshot was written to the socket. */
  progress(): void;
  /** Too many bytes are unsent. The connection must be closed. */
  overflow(unsentBytes: number): void;
}

/**
 * Sends packets and snapshots to one learner, in order. Packets leave in one write per event loop turn. A snapshot is sent in
 * chunks, as fast as the learner reads them, and later packets are queued behind it.
 */
export class LearnerSender {
  readonly #socket: Socket;
  readonly #writer: DirectWriter;
  readonly #packets = new PacketWriter({ write: (bytes) => this.#write(bytes), isIdle: () => this.unsentBytes === 0 });
  readonly #events: LearnerSenderEvents;
  readonly #limits: SenderLimits;
  /** The snapshot that is being sent, followed by everything that waits for it. Empty if no snapshot is being sent. */
  readonly #queue = new Fifo<Uint8Array | StateSnapshot>();
  #queuedBytes = 0;
  /** What {@link #sendNext} has left in the queue. */
  #leftBytes = 0;
  #stopped = false;

  constructor(socket: Socket, events: LearnerSenderEvents, limits: SenderLimits = {}) {
    this.#limits = limits;
    this.#socket = socket;
    this.#writer = new DirectWriter(socket);
    this.#events = events;
  }

  /** Bytes that wait for the learner to read. A snapshot that is being sent is not included. */
  get unsentBytes(): number {
    return this.#queuedBytes + this.#socket.writableLength;
  }

  /** The memory that a snapshot keeps while it is being sent; -Infinity without one. */
  get retainedBytes(): number {
    const head = this.#queue.peek();
    return head === undefined || head instanceof Uint8Array ? -Infinity : head.retainedBytes;
  }

  send(packet: QuorumPacket): void {
    this.#packets.add(packet);
  }

  sendProposals({ packets }: ProposalBatch): void {
    this.#packets.addEncoded(packets);
  }

  sendSnapshot(source: StateSnapshot): void {
    this.flush();
    if (this.#stopped) return source.close();
    this.#queue.push(source);
    if (this.#queue.length === 1) this.#scheduleNext();
  }

  /** Sends the packets of this event loop turn. */
  flush(): void {
    this.#packets.flush();
  }

  /** Drops everything that is queued, and closes its snapshots. */
  stop(): void {
    this.#stopped = true;
    for (const item of this.#queue.toArray()) if (!(item instanceof Uint8Array)) item.close();
    this.#queue.clear();
  }

  #write(bytes: Uint8Array): void {
    if (this.#stopped) return;
    if (this.#queue.length === 0) {
      this.#writer.write(bytes);
    } else {
      this.#queue.push(bytes);
      this.#queuedBytes += bytes.length;
    }
    const { unsentBytes } = this;
    const { requestBytesMax = 0, memory } = this.#limits;
    const queuedBytesMax = Math.min(QUEUED_BYTES_MAX, memory?.backlogBytesMax ?? Infinity);
    if (unsentBytes > queuedBytesMax + requestBytesMax) this.#events.overflow(unsentBytes);
  }

  /** Sends the next chunk in a later event loop turn, once the socket has room for it. */
  #scheduleNext(): void {
    // While the kernel takes all bytes, Node's TLS emits `drain` within the same turn. No client or heartbeat would come between the chunks.
    const inNextTurn = (): void => void setImmediate(() => this.#sendNext());
    if (this.#socket.writableNeedDrain) this.#socket.once('drain', inNextTurn);
    else inNextTurn();
  }

  /** A busy leader adds packets in every turn. The chunks grow with them, or the learner would never catch up. */
  #sendNext(): void {
    if (this.#stopped) return;
    const head = this.#queue.peek();
    if (head === undefined) return;
    const addedBytes = this.#queuedBytes - this.#leftBytes;
    if (head instanceof Uint8Array) this.#sendPackets(CHUNK_BYTES + addedBytes);
    else this.#sendSnapshotChunk(head, Math.min(CHUNK_BYTES + SNAPSHOT_PACE * addedBytes, SNAPSHOT_CHUNK_BYTES_MAX));
    this.#leftBytes = this.#queuedBytes;
    if (this.#queue.length > 0) this.#scheduleNext();
  }

  #sendSnapshotChunk(source: StateSnapshot, bytes: number): void {
    const chunk = source.next(bytes);
    if (chunk === undefined) this.#queue.shift();
    this.#socket.write(chunk ?? SIGNATURE);
    this.#events.progress();
  }

  #sendPackets(bytesMin: number): void {
    const goalBytes = this.#queuedBytes - bytesMin;
    this.#socket.cork();
    while (this.#queuedBytes > goalBytes) {
      const head = this.#queue.peek();
      if (!(head instanceof Uint8Array)) break;
      this.#queue.shift();
      this.#queuedBytes -= head.length;
      this.#socket.write(head);
    }
    this.#socket.uncork();
  }
}

/** The text that ends a snapshot, in the encoding of a packet field. */
const SIGNATURE = encodeSignature();

function encodeSignature(): Uint8Array {
  const writer = new JuteWriter();
  writer.writeString(SNAPSHOT_SIGNATURE);
  return writer.copy();
}
