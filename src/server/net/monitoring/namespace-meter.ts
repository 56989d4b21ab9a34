import { STAT_BYTES } from '../../../protocol/record-codecs.ts';
import { NamespaceMap, namespaceOf } from '../../pipeline/namespaces.ts';
import { Summary } from '../../../common/summary.ts';

/** Further namespaces are not measured: clients can create any number, and each needs memory and a line for each quantile. */
const NAMESPACES_MAX = 100;

/**
 * The bytes of reads and writes by namespace, as ZooKeeper calls the znodes below the root. They show which application causes the load.
 */
export class NamespaceMeter {
  readonly reads = new NamespaceSummaries();
  readonly writes = new NamespaceSummaries();

  read(path: string, bytes: number): void {
    this.reads.record(path, path.length + bytes + STAT_BYTES);
  }

  write(path: string, bytes: number): void {
    this.writes.record(path, path.length + bytes);
  }
}

class NamespaceSummaries {
  readonly #summaries = new NamespaceMap<Summary>(NAMESPACES_MAX);
  /** The namespace of the last call with a slash at both ends. Comparing it is much cheaper than a lookup. */
  #lastPrefix = '';
  #last: Summary | undefined;

  record(path: string, value: number): void {
    if (this.#last === undefined || !path.startsWith(this.#lastPrefix)) this.#select(path);
    this.#last?.record(value);
  }

  [Symbol.iterator](): Iterator<readonly [namespace: string, Summary]> {
    return this.#summaries.entries();
  }

  #select(path: string): void {
    const namespace = namespaceOf(path);
    this.#lastPrefix = `/${namespace}/`;
    this.#last = this.#summaries.get(namespace);
    if (this.#last !== undefined || namespace === '' || this.#summaries.isFull) return;
    this.#last = new Summary();
    this.#summaries.set(namespace, this.#last);
  }
}
