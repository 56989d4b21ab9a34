import { CodedError } from '../../common/errors.ts';
import type { Timeline } from '../../common/timeline.ts';
import { EPOCH_MAX, epochOf, formatZxid, type Zxid } from '../../common/zxid.ts';
import { SnapshotParser, type SnapshotVisitor, throwCorrupt } from '../database/snapshot/snapshot-parser.ts';
import { digestAt, SnapshotDecoder, type SnapshotTrailer } from '../storage/formats/snapshot-format.ts';
import { SnapshotDigest } from './snapshot-digest.ts';
import { SnapshotStatistics, type Subtree } from './snapshot-statistics.ts';

export type { SnapshotVisitor };

/** What a valid snapshot contains. */
export interface SnapshotSummary {
  /** The zxid of the last transaction in it. */
  readonly zxid: Zxid;
  /** The digest of the tree, version 2, as signed 64 bits. */
  readonly digest: bigint;
  /** Whether the file contains a digest to compare with. If it does, the two are equal. */
  readonly digestChecked: boolean;
  /** The number of znodes, including the root and `/zookeeper`. ZooKeeper's `znode_count` is one higher. */
  readonly znodes: number;
  readonly ephemerals: number;
  readonly containers: number;
  readonly ttlZnodes: number;
  readonly sessions: number;
  /** The length of all paths and all data in bytes. */
  readonly dataBytes: number;
  /** The length of the uncompressed file. */
  readonly fileBytes: number;
  /** The largest subtrees, largest first. A subtree is listed beside the one that contains it. */
  readonly subtrees: readonly Subtree[];
  /** Absent if the ensemble was never restored or recovered. */
  readonly timeline?: Timeline;
}

/**
 * Verifies a snapshot file in chunks of any size: its checksums, its structure and its digest. The memory it needs does
 * not grow with the snapshot.
 *
 * It rejects fuzzy snapshots: Apache ZooKeeper writes a snapshot while it applies transactions, so some znodes can be
 * older than others. Only the transaction logs could repair that, and a backup does not contain them.
 */
export class SnapshotVerifier {
  readonly #nameZxid: Zxid | undefined;
  readonly #digest = new SnapshotDigest();
  readonly #statistics = new SnapshotStatistics();
  readonly #parser: SnapshotParser;
  readonly #decoder: SnapshotDecoder;
  #fileBytes = 0;

  /**
   * @param name Names the file in error messages.
   * @param nameZxid The zxid in the file's name, if it has one. Files from before ZooKeeper 3.9 do not contain it.
   * @param visitor Receives the content while the file is read, before it is known to be valid.
   */
  constructor(name: string, nameZxid: Zxid | undefined, visitor: SnapshotVisitor = {}) {
    this.#nameZxid = nameZxid;
    this.#parser = new SnapshotParser([this.#statistics, this.#digest, visitor]);
    this.#decoder = new SnapshotDecoder(name, (bytes) => this.#parser.push(bytes));
  }

  /** @throws CodedError ZK_SNAPSHOT_CORRUPT if the bytes cannot belong to a snapshot file. */
  push(bytes: Uint8Array): void {
    this.#fileBytes += bytes.length;
    this.#decoder.push(bytes);
  }

  /**
   * To be called at the end of the file.
   *
   * @throws CodedError ZK_SNAPSHOT_CORRUPT if the file is damaged, incomplete or fuzzy.
   */
  end(): SnapshotSummary {
    const trailer = this.#decoder.end();
    this.#parser.end();
    const statistics = this.#statistics;
    const subtrees = statistics.end();
    const zxid = this.#zxidOf(trailer);
    const expectedDigest = digestAt(trailer, zxid);
    const inconsistency = this.#findInconsistency(zxid, expectedDigest);
    if (inconsistency !== undefined) throw fuzzySnapshotError(zxid, inconsistency);
    return {
      zxid,
      digest: this.#digest.value,
      digestChecked: expectedDigest !== undefined,
      znodes: statistics.znodes,
      ephemerals: statistics.ephemerals,
      containers: statistics.containers,
      ttlZnodes: statistics.ttlZnodes,
      sessions: statistics.sessions,
      dataBytes: statistics.dataBytes,
      fileBytes: this.#fileBytes,
      subtrees,
      ...(statistics.timeline && { timeline: statistics.timeline }),
    };
  }

  #zxidOf({ zxid: trailerZxid, digest }: SnapshotTrailer): Zxid {
    const known = trailerZxid ?? this.#nameZxid;
    if (known === undefined) {
      throw new CodedError(
        'ZK_SNAPSHOT_CORRUPT',
        'the zxid of the snapshot is unknown: snapshots from before ZooKeeper 3.9 have it only in their file name. ' +
          'Rename the file to snapshot.<zxid>, its name on the server',
      );
    }
    // Apache ZooKeeper names the file after the zxid at the start of writing, and computes the digest at the end.
    const zxid = Math.max(known, digest?.zxid ?? 0);
    if (epochOf(zxid) > EPOCH_MAX) throwCorrupt(`its zxid ${formatZxid(zxid)} is out of range`);
    return zxid;
  }

  /**
   * Looks for signs that the znodes are not all from the same moment.
   *
   * @returns the first one, in words, or undefined.
   */
  #findInconsistency(zxid: Zxid, expectedDigest: bigint | undefined): string | undefined {
    const { hasMissingAcl, maxZxid } = this.#statistics;
    // Checked first, because the digest does not cover ACLs.
    if (hasMissingAcl) return 'it does not contain the ACL of one of its znodes';
    if (expectedDigest !== undefined) {
      return expectedDigest === this.#digest.value ? undefined : 'its digest does not match its znodes';
    }
    if (this.#nameZxid !== undefined && this.#nameZxid !== zxid)
      return `its file name is that of ${formatZxid(this.#nameZxid)}`;
    return maxZxid > zxid ? `one of its znodes was changed at ${formatZxid(maxZxid)}` : undefined;
  }
}

function fuzzySnapshotError(zxid: Zxid, reason: string): CodedError {
  return new CodedError(
    'ZK_SNAPSHOT_CORRUPT',
    `the snapshot is not the state at ${formatZxid(zxid)}: ${reason}. Apache ZooKeeper writes such fuzzy snapshots while it ` +
      'applies transactions. Make a backup of the snapshot and the transaction logs after it with zabctl backup --from-dir',
  );
}
