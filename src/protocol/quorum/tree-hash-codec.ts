import type { ServerId } from '../../common/types.ts';
import { JuteReader } from '../jute-reader.ts';
import { JuteWriter } from '../jute-writer.ts';

/** The data of the packet `treeHashes`: by server, the hash of its tree at the zxid of the packet. */
export type TreeHashes = ReadonlyMap<ServerId, bigint>;

export function encodeTreeHashes(hashes: TreeHashes): Uint8Array {
  const writer = new JuteWriter(16 * hashes.size + 1);
  for (const [serverId, hash] of hashes) {
    writer.writeExactLong(serverId);
    writer.writeLong(hash);
  }
  return writer.copy();
}

/** @throws CodedError ZK_FRAME_MALFORMED */
export function decodeTreeHashes(data: Uint8Array | null): TreeHashes {
  const reader = new JuteReader(data ?? new Uint8Array(0));
  const hashes = new Map<ServerId, bigint>();
  while (reader.remaining > 0) hashes.set(reader.readExactLong(), reader.readLong());
  return hashes;
}
