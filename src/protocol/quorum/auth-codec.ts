import { JuteReader, throwMalformed } from '../jute-reader.ts';
import { JuteWriter } from '../jute-writer.ts';
import type { Decoded } from './messages.ts';

/*
 * The packets of a SASL login between members (QuorumAuthPacket, ZOOKEEPER-1045). They come first at the quorum port,
 * and after the handshake at the election port.
 */

const MAGIC = 0x5f24_3501_3501_edccn;
const HEADER_BYTES = 16;

/** The limit of DIGEST-MD5 (RFC 2831, section 2.1.2). */
const TOKEN_BYTES_MAX = 4096;

/** The state of a login. The connecting side always sends `inProgress`. */
export const AuthStatus = { inProgress: 0, success: 1, error: -1 } as const;

/** One step of a login. */
export interface AuthPacket {
  /** An {@link AuthStatus}. */
  readonly status: number;
  readonly token: Uint8Array;
}

/** Encodes a packet in newly allocated memory. */
export function encodeAuthPacket({ status, token }: AuthPacket): Uint8Array {
  const writer = new JuteWriter();
  writer.writeLong(MAGIC);
  writer.writeInt(status);
  writer.writeBuffer(token);
  return writer.copy();
}

/**
 * Decodes the start of a stream. Undefined if it is incomplete. If the stream starts with something else, the value is
 * undefined and no bytes are used.
 * @throws CodedError ZK_FRAME_MALFORMED
 */
export function decodeAuthPacket(
  bytes: Uint8Array,
  tokenBytesMax = TOKEN_BYTES_MAX,
): Decoded<AuthPacket | undefined> | undefined {
  if (bytes.length < HEADER_BYTES) return undefined;
  const reader = new JuteReader(bytes);
  if (reader.readLong() !== MAGIC) return { value: undefined, length: 0 };
  const status = reader.readInt();
  const tokenBytes = Math.max(reader.readInt(), 0);
  if (tokenBytes > tokenBytesMax) throwMalformed(`a SASL token has the invalid length ${tokenBytes}`);
  if (reader.remaining < tokenBytes) return undefined;
  return { value: { status, token: reader.readRaw(tokenBytes) }, length: HEADER_BYTES + tokenBytes };
}
