import { codeUnitAt, encodeUtf8 } from '../../common/utf8.ts';
import { formatQuota, LIMITS_NAME, parseQuota, QUOTA_ROOT, STATS_NAME } from '../../protocol/quota-format.ts';
import type { DataTree } from './tree/data-tree.ts';
import { IntField, NO_NODE, type NodeId, walkSubtree } from './tree/node-records.ts';
import type { Quota, QuotaAmount } from './types.ts';
import { hashByte, type PathKey, SLASH } from './tree/path-key.ts';

const QUOTA_PREFIX = `${QUOTA_ROOT}/`;

/**
 * Quotas limit the number of znodes and the data below a path. The limits for `/a` are the data of
 * `/zookeeper/quota/a/zookeeper_limits`, which clients write. Its usage is the data of
 * `/zookeeper/quota/a/zookeeper_stats`, which this class keeps up to date. The leader enforces the limits, see
 * `QuotaCheck` in the pipeline.
 *
 * Every server updates the usage by itself, not through transactions, and without changing the znode's stat.
 * ZooKeeper's DataTree does the same.
 */
export class Quotas {
  readonly #tree: DataTree;
  readonly #key: PathKey;
  /** The paths with a quota, by hash. */
  readonly #paths = new Map<number, Set<string>>();

  constructor(tree: DataTree) {
    this.#tree = tree;
    this.#key = tree.paths.newKey();
  }

  /**
   * The nearest path with a quota among the path and its ancestors, or undefined. The root has no quota.
   *
   * A path can be as long as a request and consist of one-letter names. So this reads the path once, and not once for
   * each ancestor.
   */
  quotaPath(path: string): string | undefined {
    if (this.#paths.size === 0) return undefined;
    const candidates: string[] = [];
    this.#forEachPrefix(path, (hash, length) => {
      for (const quotaPath of this.#paths.get(hash) ?? []) if (quotaPath.length === length) candidates.push(quotaPath);
    });
    return candidates.findLast((quotaPath) => path.startsWith(quotaPath));
  }

  /** The quota that was set on exactly this path; undefined if its limits or its usage are missing. */
  quota(path: string): Quota | undefined {
    const limits = this.#read(`${QUOTA_ROOT}${path}/${LIMITS_NAME}`);
    const usage = this.#read(`${QUOTA_ROOT}${path}/${STATS_NAME}`);
    if (limits === undefined || usage === undefined) return undefined;
    return {
      path,
      softLimits: amount(limits, 'count', 'bytes'),
      hardLimits: amount(limits, 'countHardLimit', 'byteHardLimit'),
      usage: amount(usage, 'count', 'bytes'),
    };
  }

  *all(): Generator<Quota> {
    for (const paths of this.#paths.values()) {
      for (const path of paths) {
        const quota = this.quota(path);
        if (quota !== undefined) yield quota;
      }
    }
  }

  /** To be called after a znode was created. */
  onCreate(path: string, dataLength: number): void {
    if (path.startsWith(QUOTA_PREFIX)) {
      const { parent, name } = splitPath(path);
      const quotaPath = parent.slice(QUOTA_ROOT.length);
      if (name === LIMITS_NAME && quotaPath !== '') this.#add(quotaPath);
      if (name === STATS_NAME) this.#recountUsage(quotaPath);
    }
    this.#adjustUsage(path, dataLength, 1);
  }

  /** To be called after a znode was deleted. */
  onDelete(path: string, dataLength: number): void {
    if (path.startsWith(QUOTA_PREFIX)) {
      const { parent, name } = splitPath(path);
      if (name === LIMITS_NAME) this.#remove(parent.slice(QUOTA_ROOT.length));
    }
    this.#adjustUsage(path, -dataLength, -1);
  }

  /** To be called after the data of a znode was changed. */
  onSetData(path: string, addedBytes: number): void {
    this.#adjustUsage(path, addedBytes, 0);
  }

  /** Finds the quotas of a tree that was loaded from a snapshot, and recounts their usage. */
  rebuild(): void {
    this.#key.set(QUOTA_ROOT);
    const limits: NodeId[] = [];
    const root = this.#tree.paths.find(this.#key);
    if (root !== NO_NODE) {
      walkSubtree(this.#tree.records, root, (id) => {
        const isLeaf = this.#tree.records.int(id, IntField.childCount) === 0;
        if (isLeaf && this.#tree.paths.nameOf(id) === LIMITS_NAME) limits.push(id);
      });
    }
    for (const id of limits) {
      const quotaPath = splitPath(this.#tree.paths.pathOf(id)).parent.slice(QUOTA_ROOT.length);
      if (quotaPath === '') continue;
      this.#recountUsage(quotaPath);
      this.#add(quotaPath);
    }
  }

  #add(quotaPath: string): void {
    const hash = this.#hashOf(quotaPath);
    const paths = this.#paths.get(hash);
    if (paths === undefined) this.#paths.set(hash, new Set([quotaPath]));
    else paths.add(quotaPath);
  }

  #remove(quotaPath: string): void {
    const hash = this.#hashOf(quotaPath);
    const paths = this.#paths.get(hash);
    if (paths?.delete(quotaPath) === true && paths.size === 0) this.#paths.delete(hash);
  }

  #hashOf(path: string): number {
    let last = 0;
    this.#forEachPrefix(path, (hash) => (last = hash));
    return last;
  }

  /** Calls `visit` for the path of every ancestor except the root, shortest first, and then for the path itself. */
  #forEachPrefix(path: string, visit: (hash: number, length: number) => void): void {
    let hash = this.#key.hashSeed;
    const { length } = path;
    for (let i = 0; i < length; i++) {
      const unit = codeUnitAt(path, i);
      if (unit === SLASH && i > 0) visit(hash, i);
      hash = hashByte(hash, unit);
    }
    visit(hash, length);
  }

  #adjustUsage(path: string, addedBytes: number, addedZnodes: number): void {
    const quotaPath = this.quotaPath(path);
    if (quotaPath === undefined) return;
    this.#writeStats(quotaPath, (stats) => {
      stats.set('count', (stats.get('count') ?? -1) + addedZnodes);
      stats.set('bytes', (stats.get('bytes') ?? -1) + addedBytes);
    });
  }

  #recountUsage(quotaPath: string): void {
    this.#key.set(quotaPath);
    const top = this.#tree.paths.find(this.#key);
    let count = 0;
    let bytes = 0;
    if (top !== NO_NODE) {
      walkSubtree(this.#tree.records, top, (id) => {
        count++;
        bytes += Math.max(0, this.#tree.records.int(id, IntField.dataLength));
      });
    }
    this.#writeStats(quotaPath, (stats) => {
      stats.clear();
      stats.set('count', count);
      stats.set('bytes', bytes);
    });
  }

  #read(path: string): Map<string, number> | undefined {
    this.#key.set(path);
    const id = this.#tree.paths.find(this.#key);
    return id === NO_NODE ? undefined : parseQuota(this.#tree.dataOf(id));
  }

  #writeStats(quotaPath: string, change: (stats: Map<string, number>) => void): void {
    this.#key.set(`${QUOTA_ROOT}${quotaPath}/${STATS_NAME}`);
    const id = this.#tree.paths.find(this.#key);
    if (id === NO_NODE) return;
    const stats = parseQuota(this.#tree.dataOf(id));
    change(stats);
    this.#tree.setDataOnly(id, this.#key, encodeUtf8(formatQuota(stats)));
  }
}

function amount(pairs: ReadonlyMap<string, number>, znodes: string, bytes: string): QuotaAmount {
  return { znodes: pairs.get(znodes) ?? -1, bytes: pairs.get(bytes) ?? -1 };
}

function splitPath(path: string): { readonly parent: string; readonly name: string } {
  const slash = path.lastIndexOf('/');
  return { parent: path.slice(0, slash), name: path.slice(slash + 1) };
}
