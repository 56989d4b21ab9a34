import { encodeUtf8 } from '../../common/utf8.ts';
import { CRC_START, crcUpdate, crcValue } from '../database/memory/crc32.ts';
import { type SnapshotVisitor, StatOffset, type ZnodeRecord } from '../database/snapshot/snapshot-parser.ts';
import { DigestSum } from '../database/tree/digest-sum.ts';
import { startsWith } from './bytes.ts';

/** The digest omits what is below this path, because servers maintain parts of that on their own. */
const SYSTEM_PREFIX = encodeUtf8('/zookeeper/');

/**
 * Computes the digest of the tree in a snapshot: version 2 of ZooKeeper's digest (DigestCalculator), the sum of every
 * znode's CRC-32 over path, data and stat. So a server need not keep a digest up to date to put one into its snapshots.
 */
export class SnapshotDigest implements SnapshotVisitor {
  readonly #sum = new DigestSum();

  /** Signed 64 bits. */
  get value(): bigint {
    return this.#sum.value;
  }

  znode(znode: ZnodeRecord): void {
    if (isSystemZnode(znode)) return;
    const { memory, statStart, end } = znode;
    let crc = crcUpdate(CRC_START, memory, znode.pathStart, znode.pathEnd);
    crc = crcUpdate(crc, memory, znode.dataStart, znode.dataEnd);
    // The digest has the fields of the stat in another order than the snapshot: pzxid comes third.
    crc = crcUpdate(crc, memory, statStart, statStart + StatOffset.ctimeMs);
    crc = crcUpdate(crc, memory, statStart + StatOffset.pzxid, end);
    crc = crcUpdate(crc, memory, statStart + StatOffset.ctimeMs, statStart + StatOffset.pzxid);
    this.#sum.add(crcValue(crc));
  }
}

/** Whether a znode is below `/zookeeper`: the ensemble's configuration and the quotas. */
export function isSystemZnode({ memory, pathStart, pathEnd }: ZnodeRecord): boolean {
  return startsWith(memory.subarray(pathStart, pathEnd), SYSTEM_PREFIX);
}
