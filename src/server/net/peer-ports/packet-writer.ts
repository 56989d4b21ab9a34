import { JuteWriter } from '../../../protocol/jute-writer.ts';
import type { QuorumPacket } from '../../../protocol/quorum/messages.ts';
import { writeQuorumPacket } from '../../../protocol/quorum/packet-codec.ts';

/** The packets of a longer turn leave in several writes. The receiver can begin earlier, and the buffer stays small. */
const WRITE_BYTES = 256 * 1024;

/** Must copy the bytes that it keeps, unless they are immutable. */
type WriteBytes = (bytes: Uint8Array, isImmutable: boolean) => void;

/** Joins the packets of one turn of the event loop for one connection. */
export class PacketWriter {
  readonly #writer = new JuteWriter(4096);
  readonly #write: WriteBytes;

  constructor(write: WriteBytes) {
    this.#write = write;
  }

  add(packet: QuorumPacket): void {
    writeQuorumPacket(this.#writer, packet);
    if (this.#writer.length >= WRITE_BYTES) this.flush();
  }

  /** @param packets Never modified afterwards. */
  addEncoded(packets: Uint8Array): void {
    if (this.#writer.length + packets.length < WRITE_BYTES) return this.#writer.writeRaw(packets);
    this.flush();
    this.#write(packets, true);
  }

  flush(): void {
    if (this.#writer.length === 0) return;
    const bytes = this.#writer.view();
    this.#writer.recycle();
    this.#write(bytes, false);
  }
}
