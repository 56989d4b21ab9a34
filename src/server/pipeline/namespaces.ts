import { detached, shorten } from '../../common/text.ts';

/** A name can be as long as a frame, and metrics repeat it in many lines. */
const NAMESPACE_BYTES_MAX = 256;

/** How many namespaces have metrics of quotas. */
export const QUOTA_NAMESPACES_MAX = 10_000;

/** The first name of a path, by which ZooKeeper groups metrics. Long names that begin alike are one namespace. */
export function namespaceOf(path: string): string {
  const end = path.indexOf('/', 1);
  return shorten(end === -1 ? path.slice(1) : path.slice(1, end), NAMESPACE_BYTES_MAX);
}

/** Values by {@link namespaceOf}. Clients can create any number of namespaces, so a full map ignores new ones. */
export class NamespaceMap<Value> extends Map<string, Value> {
  readonly #sizeMax: number;

  constructor(sizeMax: number) {
    super();
    this.#sizeMax = sizeMax;
  }

  get isFull(): boolean {
    return this.size >= this.#sizeMax;
  }

  override set(namespace: string, value: Value): this {
    if (this.has(namespace)) return super.set(namespace, value);
    return this.isFull ? this : super.set(detached(namespace), value);
  }
}
