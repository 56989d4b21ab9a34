import { readRequestType, type Client } from '../connections/client.ts';
import type { ReplyBuffer } from '../connections/reply-buffer.ts';
import type { ReadService } from '../connections/request-service.ts';
import type { MemberConfig } from '../member-config.ts';
import { REPLY_BYTES_PER_STEP } from '../request-types.ts';

/** The replies of one step end at this many times the share of one account. With one more value, they fit the buffer that steps reuse. */
const SHARES_PER_STEP = 3;

/** A reply is large if fewer than this many of its kind reach the share of one account. */
const SMALL_REPLIES_IN_SHARE = 64;

/** Says whether the member has the memory for a further large reply. Without it, a herd that reads a large znode would get a copy for each client. */
export class ReplyRoom {
  /** As the last input `socketsFull` has said. */
  areSocketsFull = false;
  /** The expected replies of the reads behind writes. When a write completes, they can no longer wait. */
  promisedBytes = 0;
  readonly #replies: ReplyBuffer;
  readonly #reads: ReadService;
  readonly #stepBytesMax: number;
  readonly #heldBytesMax: number;
  readonly #smallBytesMax: number;

  constructor(config: MemberConfig, replies: ReplyBuffer, reads: ReadService) {
    const shareBytes = config.replyBytesPerStep ?? REPLY_BYTES_PER_STEP;
    this.#replies = replies;
    this.#reads = reads;
    this.#stepBytesMax = SHARES_PER_STEP * shareBytes;
    this.#heldBytesMax = config.unsentBytesMax ?? Infinity;
    this.#smallBytesMax = Math.floor(shareBytes / SMALL_REPLIES_IN_SHARE);
  }

  get isFull(): boolean {
    const { writer, withheldBytes } = this.#replies;
    return (
      this.areSocketsFull ||
      writer.length >= this.#stepBytesMax ||
      this.promisedBytes + withheldBytes >= this.#heldBytesMax
    );
  }

  hasLargeReply(frame: Uint8Array): boolean {
    return this.#reads.largeReplyBytes(readRequestType(frame), frame) > this.#smallBytesMax;
  }

  /** Without room, many small replies must not add up to a large one for each connection. */
  isUsedUpBy({ replyBytes }: Client): boolean {
    return replyBytes > this.#smallBytesMax && this.isFull;
  }
}
