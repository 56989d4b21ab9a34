import { JuteWriter } from '../../../protocol/jute-writer.ts';
import type { QuorumPacket } from '../../../protocol/quorum/messages.ts';
import { writeQuorumPacket } from '../../../protocol/quorum/packet-codec.ts';

/** The packets of a longer turn leave in several writes. The receiver can begin earlier, and the buffer stays small. */
const WRITE_BYTES = 256 * 1024;

/** Joins the packets of one turn of the event loop for one connection. */
export class PacketWriter {
  readonly #writer = new JuteWriter(4096);
  readonly #write: (bytes: Uint8Array) => void;

  /** @param write Must copy the bytes that it keeps. */
  constructor(write: (bytes: Uint8Array) => void) {
    this.#write = write;
  }

  add(packet: QuorumPacket): void {
    writeQuorumPacket(this.#writer, packet);
    if (this.#writer.length >= WRITE_BYTES) this.flush();
  }

  addEncoded(packets: Uint8Array): void {
    if (this.#writer.length + packets.length < WRITE_BYTES) return this.#writer.writeRaw(packets);
    this.flush();
    this.#write(packets);
  }

  flush(): void {
    if (this.#writer.length === 0) return;
    const bytes = this.#writer.view();
    this.#writer.recycle();
    this.#write(bytes);
  }
}
