import { JuteWriter } from '../../../protocol/jute-writer.ts';
import type { QuorumPacket } from '../../../protocol/quorum/messages.ts';
import { writeQuorumPacket } from '../../../protocol/quorum/packet-codec.ts';

/** The packets of a longer turn leave in several writes. The receiver can begin earlier, and the buffer stays small. */
const WRITE_BYTES = 256 * 1024;

/** From this length on, encoded packets get a write of their own, which costs less than copying them. */
const UNCOPIED_BYTES_MIN = 64 * 1024;

const FIRST_BUFFER_BYTES = 4096;

/** The connection of a {@link PacketWriter}. */
export interface PacketSink {
  /** May keep the bytes, without a copy, until {@link isIdle} is true. */
  write(bytes: Uint8Array): void;
  /** Whether the sink keeps no bytes of any earlier write. */
  isIdle(): boolean;
}

/**
 * Joins the packets of one turn of the event loop for one connection. With TLS, a socket keeps even a short write until the next turn. So two
 * buffers alternate, and bytes are copied only for a connection that is behind.
 */
export class PacketWriter {
  #writer = new JuteWriter(FIRST_BUFFER_BYTES);
  /** The sink may still keep its bytes. */
  #lent = new JuteWriter(FIRST_BUFFER_BYTES);
  readonly #sink: PacketSink;

  constructor(sink: PacketSink) {
    this.#sink = sink;
  }

  add(packet: QuorumPacket): void {
    writeQuorumPacket(this.#writer, packet);
    if (this.#writer.length >= WRITE_BYTES) this.flush();
  }

  /** @param packets Never modified afterwards. */
  addEncoded(packets: Uint8Array): void {
    if (packets.length < UNCOPIED_BYTES_MIN) {
      this.#writer.writeRaw(packets);
      if (this.#writer.length >= WRITE_BYTES) this.flush();
    } else {
      this.flush();
      this.#sink.write(packets);
    }
  }

  flush(): void {
    const full = this.#writer;
    if (full.length === 0) return;
    const mayLend = this.#sink.isIdle();
    const bytes = mayLend ? full.view() : full.copy();
    if (mayLend) {
      this.#writer = this.#lent;
      this.#lent = full;
    }
    this.#writer.recycle();
    this.#sink.write(bytes);
  }
}
