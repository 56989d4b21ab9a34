import { BytePool } from '../../common/byte-pool.ts';
import { decodeUtf8 } from '../../common/utf8.ts';
import { COUNTER_MAX, counterOf, type Zxid } from '../../common/zxid.ts';
import { ByteQueue } from '../byte-queue.ts';
import { int32At, JuteReader, throwMalformed } from '../jute-reader.ts';
import { PacketType, SNAPSHOT_SIGNATURE } from './messages.ts';
import type { QuorumPacket } from './messages.ts';
import { readQuorumPacket } from './packet-codec.ts';
import { ProposalBatch, proposalEnd } from './proposal-batch.ts';
import { SnapshotScanner } from './snapshot-scanner.ts';

/** Receives what a {@link QuorumPacketStream} finds, in the order of the bytes. Nothing is a view of a chunk. */
export interface QuorumStreamSink {
  packet(packet: QuorumPacket): void;
  /** If present, it receives two or more PROPOSAL packets that follow each other, instead of {@link packet}. */
  proposals?(batch: ProposalBatch): void;
  /** Receives part of the snapshot that follows a SNAP packet. */
  snapshotBytes(bytes: Uint8Array): void;
  /** The snapshot is complete, including its signature. */
  snapshotEnd(): void;
}

/** The maximum data of a packet besides the request of a client in it. A PING has 12 bytes for each session. */
const QUORUM_DATA_BYTES_MAX = 64 * 1024 * 1024;

/** The maximum total size of the identities in a packet, much more than real ones need. */
const AUTHINFO_BYTES_MAX = 1024 * 1024;

const FIXED_BYTES = 16;
const SIGNATURE_BYTES = 4 + SNAPSHOT_SIGNATURE.length;

/**
 * Splits the byte stream between a leader and a learner into packets, which have no length prefix. A SNAP packet is
 * followed by a snapshot of any size, which is passed on in parts as it arrives.
 */
export class QuorumPacketStream {
  readonly #sink: QuorumStreamSink;
  readonly #allowsSnapshots: boolean;
  readonly #dataBytesMax: number;
  readonly #queue = new ByteQueue();
  readonly #pool = new BytePool();
  #state: 'packets' | 'snapshot' | 'signature' = 'packets';
  #scanner = new SnapshotScanner();

  /**
   * @param allowsSnapshots False on the leader's side, where a SNAP packet is an error.
   * @param requestBytesMax `jute.maxbuffer`.
   */
  constructor(sink: QuorumStreamSink, allowsSnapshots: boolean, requestBytesMax = 0) {
    this.#dataBytesMax = QUORUM_DATA_BYTES_MAX + requestBytesMax;
    this.#sink = sink;
    this.#allowsSnapshots = allowsSnapshots;
  }

  /** The bytes of an incomplete packet that are kept in memory. */
  get bufferedBytes(): number {
    return this.#queue.length;
  }

  /**
   * Processes the next bytes of the stream. Do not use the stream again after an error, including errors of the sink.
   * @throws CodedError ZK_FRAME_MALFORMED. Close the connection.
   */
  push(chunk: Uint8Array): void {
    if (this.#queue.length === 0) {
      const used = this.#consume(chunk);
      if (used < chunk.length) this.#queue.append(chunk.subarray(used));
      return;
    }
    this.#queue.append(chunk);
    this.#queue.drop(this.#consume(this.#queue.view()));
  }

  /** Processes all complete items and returns the number of bytes used. */
  #consume(bytes: Uint8Array): number {
    let at = 0;
    for (;;) {
      const used = this.#consumeOne(bytes, at);
      if (used === 0) return at;
      at += used;
    }
  }

  #consumeOne(bytes: Uint8Array, at: number): number {
    switch (this.#state) {
      case 'packets':
        return this.#consumePacket(bytes, at);
      case 'snapshot':
        return this.#consumeSnapshot(bytes, at);
      case 'signature':
        return this.#consumeSignature(bytes, at);
    }
  }

  #consumePacket(bytes: Uint8Array, at: number): number {
    const length = packetLength(bytes, at, this.#dataBytesMax);
    if (length === -1) return 0;
    const { type, zxid, data, authinfo } = readQuorumPacket(new JuteReader(bytes, at, at + length));
    const batchBytes = type === PacketType.proposal ? this.#consumeBatch(bytes, at, zxid) : 0;
    if (batchBytes > 0) return batchBytes;
    const packet = { type, zxid, data: data && this.#pool.copy(data), authinfo };
    if (packet.type === PacketType.snap) {
      if (!this.#allowsSnapshots) throwMalformed('a learner sent a snapshot');
      this.#state = 'snapshot';
      this.#scanner = new SnapshotScanner();
    }
    this.#sink.packet(packet);
    return length;
  }

  #consumeBatch(bytes: Uint8Array, start: number, firstZxid: Zxid): number {
    if (this.#sink.proposals === undefined) return 0;
    // The number after the last zxid of an epoch is no entry, which the check of a single proposal reports.
    const countMax = COUNTER_MAX - counterOf(firstZxid) + 1;
    let count = 0;
    let end = start;
    for (; count < countMax; count++) {
      const next = proposalEnd(bytes, end, firstZxid + count);
      if (next === -1) break;
      end = next;
    }
    if (count < 2) return 0;
    this.#sink.proposals(new ProposalBatch(this.#pool.copy(bytes.subarray(start, end)), count));
    return end - start;
  }

  #consumeSnapshot(bytes: Uint8Array, at: number): number {
    if (at === bytes.length) return 0;
    const end = this.#scanner.scan(bytes, at);
    const pieceEnd = end === -1 ? bytes.length : end;
    if (end !== -1) this.#state = 'signature';
    this.#sink.snapshotBytes(new Uint8Array(bytes.subarray(at, pieceEnd)));
    return pieceEnd - at;
  }

  #consumeSignature(bytes: Uint8Array, at: number): number {
    if (bytes.length - at < SIGNATURE_BYTES) return 0;
    const reader = new JuteReader(bytes, at);
    const length = reader.readInt();
    const signature = length === SNAPSHOT_SIGNATURE.length ? decodeUtf8(reader.readRaw(length)) : '';
    if (signature !== SNAPSHOT_SIGNATURE) throwMalformed('a snapshot does not end with its signature');
    this.#state = 'packets';
    this.#sink.snapshotEnd();
    return SIGNATURE_BYTES;
  }
}

/** The length of the packet at this offset; -1 if it is incomplete. */
function packetLength(bytes: Uint8Array, at: number, dataBytesMax: number): number {
  const available = bytes.length - at;
  if (available < FIXED_BYTES) return -1;
  const dataLength = int32At(bytes, at + 12);
  if (dataLength < -1) throwMalformed(`the data of a packet has the invalid length ${dataLength}`);
  if (dataLength > dataBytesMax) {
    throwMalformed(
      `a packet has ${dataLength} bytes, and ${dataBytesMax} are allowed; set the same jute.maxbuffer on all members`,
    );
  }
  let length = FIXED_BYTES + Math.max(dataLength, 0);
  if (available < length + 4) return -1;
  const identities = int32At(bytes, at + length);
  if (identities < -1 || identities * 8 > AUTHINFO_BYTES_MAX) {
    throwMalformed(`a packet has the invalid number of ${identities} identities`);
  }
  length += 4;
  const stringsMax = length + AUTHINFO_BYTES_MAX;
  for (let strings = identities * 2; strings > 0; strings--) {
    if (available < length + 4) return -1;
    const stringLength = int32At(bytes, at + length);
    if (stringLength < -1) throwMalformed(`a string in the identities of a packet has the length ${stringLength}`);
    length += 4 + Math.max(stringLength, 0);
    if (length > stringsMax) throwMalformed('the identities of a packet are too long');
  }
  return available < length ? -1 : length;
}
