import type { Timeline } from '../../common/timeline.ts';
import { decodeUtf8 } from '../../common/utf8.ts';
import type { Zxid } from '../../common/zxid.ts';
import {
  longAt,
  pathIn,
  type SnapshotVisitor,
  StatOffset,
  throwCorrupt,
  type ZnodeRecord,
} from '../database/snapshot/snapshot-parser.ts';
import { decodeTimeline, TIMELINE_PATH } from '../database/timeline-znode.ts';
import { OPEN_ACL_ID } from '../database/tree/acl-table.ts';
import { SLASH } from '../database/tree/path-key.ts';
import { isSystemZnode } from './snapshot-digest.ts';

/** How many of the largest subtrees are reported. */
const SUBTREES_MAX = 10;

/** The size of a znode together with everything below it. */
export interface Subtree {
  readonly path: string;
  readonly znodes: number;
  /** Bytes of paths and data. */
  readonly bytes: number;
}

interface OpenSubtree {
  readonly pathLength: number;
  znodes: number;
  bytes: number;
}

/**
 * Counts what is in a snapshot, and checks that its znodes are a tree in depth-first order. That order is what makes
 * the check possible with little memory: only the path from the root to the last znode is kept.
 */
export class SnapshotStatistics implements SnapshotVisitor {
  sessions = 0;
  znodes = 0;
  ephemerals = 0;
  containers = 0;
  ttlZnodes = 0;
  /** Bytes of all paths and data. */
  dataBytes = 0;
  /** The largest zxid in the stat of a znode. */
  maxZxid: Zxid = 0;
  /** Whether a znode's ACL is not in the ACL map. This happens when it was set after the map was written. */
  hasMissingAcl = false;
  timeline: Timeline | undefined;
  readonly #aclIds = new Set([OPEN_ACL_ID]);
  readonly #largest: Subtree[] = [];
  /** The znodes from the root to the last one. The path of each is a prefix of `#path`. */
  readonly #open: OpenSubtree[] = [];
  #path = new Uint8Array(256);
  #pathLength = 0;

  /**
   * To be called at the end of the snapshot.
   *
   * @returns the largest subtrees without the root's, largest first.
   * @throws CodedError ZK_SNAPSHOT_CORRUPT if the snapshot contains no znodes.
   */
  end(): readonly Subtree[] {
    if (this.znodes === 0) throwCorrupt('it has no root');
    while (this.#open.length > 0) this.#closeSubtree();
    return this.#largest;
  }

  sessionCount(count: number): void {
    this.sessions = count;
  }

  aclEntry(id: number): void {
    this.#aclIds.add(id);
  }

  znode(znode: ZnodeRecord): void {
    this.#moveTo(znode);
    if (!this.#aclIds.has(znode.aclId)) this.hasMissingAcl = true;
    const bytes = znode.pathEnd - znode.pathStart + znode.dataEnd - znode.dataStart;
    this.#open.push({ pathLength: this.#pathLength, znodes: 1, bytes });
    this.znodes++;
    this.dataBytes += bytes;
    if (znode.ownerKind === 'session') this.ephemerals++;
    else if (znode.ownerKind === 'container') this.containers++;
    else if (znode.ownerKind === 'ttl') this.ttlZnodes++;
    // Servers write the configuration outside of transactions, and its zxid can be higher than the last transaction's.
    if (isSystemZnode(znode)) return this.#noteTimeline(znode);
    for (const offset of [StatOffset.czxid, StatOffset.mzxid, StatOffset.pzxid]) {
      this.maxZxid = Math.max(this.maxZxid, longAt(znode.view, znode.statStart + offset));
    }
  }

  #noteTimeline(znode: ZnodeRecord): void {
    if (pathIn(znode) !== TIMELINE_PATH) return;
    const { memory, view, dataStart, dataEnd, statStart } = znode;
    this.timeline = decodeTimeline(memory.subarray(dataStart, dataEnd), longAt(view, statStart + StatOffset.mzxid));
  }

  /** Makes the znode's path the current one, and closes the subtrees that do not contain it. */
  #moveTo(znode: ZnodeRecord): void {
    const { memory, pathStart, pathEnd } = znode;
    const length = pathEnd - pathStart;
    const isRoot = length === 0;
    if (isRoot !== (this.znodes === 0)) {
      throwCorrupt(isRoot ? 'it has two roots' : `its first znode is ${pathIn(znode)} instead of the root`);
    }
    // A restore omits ephemeral znodes and everything below them, which would be the whole tree.
    if (isRoot && znode.ownerKind === 'session') throwCorrupt('the root is ephemeral');
    if (isRoot) return;
    const parentLength = memory.lastIndexOf(SLASH, pathEnd - 1) - pathStart;
    let common = 0;
    while (common < this.#pathLength && this.#path[common] === memory[pathStart + common]) common++;
    // A damaged path may contain no slash. Then `lastIndexOf` finds one before the path, or none.
    let isChild = parentLength >= 0 && parentLength < length - 1 && parentLength <= common;
    if (isChild) {
      while ((this.#open.at(-1)?.pathLength ?? 0) > parentLength) this.#closeSubtree();
      isChild = this.#open.at(-1)?.pathLength === parentLength;
    }
    if (!isChild) throwCorrupt(`${pathIn(znode)} does not follow its parent`);
    if (length > this.#path.length) this.#path = enlarge(this.#path, length * 2);
    this.#path.set(memory.subarray(pathStart, pathEnd));
    this.#pathLength = length;
  }

  /** Adds the innermost open subtree to the one around it, and to the largest ones if it is one of them. */
  #closeSubtree(): void {
    const subtree = this.#open.pop();
    const parent = this.#open.at(-1);
    if (subtree === undefined || parent === undefined) return;
    parent.znodes += subtree.znodes;
    parent.bytes += subtree.bytes;
    const rank = this.#largest.findIndex(({ bytes }) => bytes < subtree.bytes);
    if (rank === -1 && this.#largest.length === SUBTREES_MAX) return;
    const { znodes, bytes } = subtree;
    const path = decodeUtf8(this.#path, 0, subtree.pathLength);
    this.#largest.splice(rank === -1 ? this.#largest.length : rank, 0, { path, znodes, bytes });
    this.#largest.length = Math.min(this.#largest.length, SUBTREES_MAX);
  }
}

function enlarge(bytes: Uint8Array, length: number): Uint8Array<ArrayBuffer> {
  const larger = new Uint8Array(length);
  larger.set(bytes);
  return larger;
}
