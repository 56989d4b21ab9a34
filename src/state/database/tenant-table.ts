import { decodeTenant, isInRoot, isTenantsAcl, tenantPath, TENANTS_PATH } from '../../common/tenants.ts';
import { encodeUtf8 } from '../../common/utf8.ts';
import type { Acl } from '../../protocol/records.ts';
import type { DataTree } from './tree/data-tree.ts';
import { IntField, NO_NODE, type NodeId } from './tree/node-records.ts';
import type { PathKey } from './tree/path-key.ts';
import { TreeZnode } from './tree/znode.ts';
import type { Tenant, Tenants } from './types.ts';

const RECORD_PREFIX = tenantPath('');

interface CountedTenant extends Tenant {
  readonly usage: { znodes: number; bytes: number };
}

/** What an ACL adds to the bytes of a tenant. Like a path, it can be as long as any data. */
export function aclTextBytes(acl: readonly Acl[]): number {
  let bytes = 0;
  for (const { scheme, id } of acl) bytes += scheme.length + id.length;
  return bytes;
}

/** The tenants in the znodes below `/zookeeper/tenants`, and their usage. Each member derives both from its tree. */
export class TenantTable implements Tenants {
  byName: ReadonlyMap<string, CountedTenant> = new Map();
  exist = false;
  readonly #tree: DataTree;
  readonly #key: PathKey;
  #byRoot = new Map<string, CountedTenant>();
  #rootLengths: readonly number[] = [];
  /** Successive writes are often those of one tenant. */
  #lastFound: CountedTenant | undefined;

  constructor(tree: DataTree) {
    this.#tree = tree;
    this.#key = tree.paths.newKey();
  }

  containing(path: string): CountedTenant | undefined {
    if (this.#lastFound !== undefined && isInRoot(path, this.#lastFound.root)) return this.#lastFound;
    for (const length of this.#rootLengths) {
      const tenant =
        path.length === length || path[length] === '/' ? this.#byRoot.get(path.slice(0, length)) : undefined;
      if (tenant !== undefined) return (this.#lastFound = tenant);
    }
    return undefined;
  }

  /** Whether {@link onChange} has to be called for this path. */
  concerns(path: string): boolean {
    return this.exist || path.startsWith(RECORD_PREFIX);
  }

  /** To be called after a znode was created, changed or deleted. */
  onChange(path: string, addedZnodes: number, addedBytes: number): void {
    const usage = this.containing(path)?.usage;
    if (usage !== undefined) {
      usage.znodes += addedZnodes;
      usage.bytes += addedBytes;
    } else if (path.startsWith(RECORD_PREFIX)) {
      this.#read([path.slice(RECORD_PREFIX.length)]);
    }
  }

  /** Finds the tenants of a tree that was loaded from a snapshot. */
  rebuild(): void {
    const table = this.#find(TENANTS_PATH);
    if (table !== NO_NODE) this.#read([...new TreeZnode(this.#tree, table).children]);
  }

  #read(names: readonly string[]): void {
    const byName = new Map(this.byName);
    for (const name of names) {
      const id = this.#find(tenantPath(name));
      const isRecord = id !== NO_NODE && isTenantsAcl(this.#tree.aclOf(id));
      const record = isRecord ? decodeTenant(this.#tree.dataOf(id)) : undefined;
      if (record === undefined) {
        byName.delete(name);
      } else {
        const usage = this.#byRoot.get(record.root)?.usage ?? this.#count(record.root);
        byName.set(name, { ...record, name, rootBytes: encodeUtf8(record.root), usage });
      }
    }
    this.byName = byName;
    this.exist = byName.size > 0;
    this.#byRoot = new Map([...byName.values()].map((tenant) => [tenant.root, tenant]));
    this.#rootLengths = [...new Set([...this.#byRoot.keys()].map(({ length }) => length))];
    this.#lastFound = undefined;
  }

  #count(root: string): CountedTenant['usage'] {
    const { records } = this.#tree;
    const usage = { znodes: 0, bytes: 0 };
    const top = this.#find(root);
    const pending = top === NO_NODE ? [] : [{ id: top, pathBytes: this.#key.length }];
    for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
      const { id, pathBytes } = next;
      usage.znodes++;
      usage.bytes += pathBytes + Math.max(0, records.int(id, IntField.dataLength)) + aclTextBytes(this.#tree.aclOf(id));
      let child = records.int(id, IntField.firstChild);
      for (; child !== NO_NODE; child = records.int(child, IntField.nextSibling)) {
        pending.push({ id: child, pathBytes: pathBytes + 1 + records.int(child, IntField.nameLength) });
      }
    }
    return usage;
  }

  #find(path: string): NodeId {
    this.#key.set(path);
    return this.#tree.paths.find(this.#key);
  }
}
