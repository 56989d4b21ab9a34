import { Perm } from '../../../protocol/opcodes.ts';
import type { Acl } from '../../../protocol/records.ts';
import { aclBytes } from './size-estimate.ts';

/** An index into an {@link AclTable}. */
export type AclIndex = number;

/** The id of `OPEN_ACL_UNSAFE` in snapshots, whose ACL map omits it (ReferenceCountedACLCache.OPEN_UNSAFE_ACL_ID). */
export const OPEN_ACL_ID = -1;
/** The index of `OPEN_ACL_UNSAFE` in every table. */
export const OPEN_ACL_INDEX: AclIndex = 0;

/** Gives all permissions to every client, as ZooKeeper's constant of that name. */
export const OPEN_ACL_UNSAFE: readonly Acl[] = [{ perms: Perm.all, scheme: 'world', id: 'anyone' }];
/** Gives no permission to any client. (An empty ACL would give all permissions, see `checkAcl`.) */
const NO_ACCESS_ACL: readonly Acl[] = [{ perms: 0, scheme: 'world', id: 'anyone' }];

interface Entry {
  /** The number that stands for the ACL in snapshots. */
  readonly id: number;
  readonly acl: readonly Acl[];
  /** See {@link contentKey}. */
  readonly key: string;
  /** How many znodes have this ACL. */
  refCount: number;
}

/**
 * Stores each distinct ACL once and counts the znodes that have it (ZooKeeper's ReferenceCountedACLCache). Two ACLs are
 * the same if they have the same entries in the same order.
 */
export class AclTable {
  readonly #entries: (Entry | undefined)[] = [{ id: OPEN_ACL_ID, acl: OPEN_ACL_UNSAFE, key: '', refCount: 0 }];
  readonly #free: AclIndex[] = [];
  readonly #byKey = new Map<string, AclIndex>();
  #maxId = 0;
  /** The last acquired ACL. The next znode usually has the same, which saves building its key. */
  #recent: AclIndex = OPEN_ACL_INDEX;
  #bytes = 0;

  /** The estimated memory of all ACLs. */
  get bytes(): number {
    return this.#bytes;
  }

  get(index: AclIndex): readonly Acl[] {
    return this.#entry(index).acl;
  }

  has(acl: readonly Acl[]): boolean {
    return sameAcl(acl, OPEN_ACL_UNSAFE) || this.#byKey.has(contentKey(acl));
  }

  /** Finds or adds an ACL and counts one more znode for it. */
  acquire(acl: readonly Acl[]): AclIndex {
    const recent = this.#entries[this.#recent];
    if (recent !== undefined && this.#recent !== OPEN_ACL_INDEX && sameAcl(recent.acl, acl)) {
      recent.refCount++;
      return this.#recent;
    }
    const key = contentKey(acl);
    const index = this.#byKey.get(key) ?? this.#add(this.#maxId + 1, acl.map(copyAcl), key);
    this.#recent = index;
    this.#entry(index).refCount++;
    return index;
  }

  /** Counts one more znode for an ACL. */
  retain(index: AclIndex): void {
    this.#entry(index).refCount++;
  }

  /** Counts one znode fewer for an ACL, and removes the ACL after the last one. */
  release(index: AclIndex): void {
    const entry = this.#entry(index);
    entry.refCount--;
    if (entry.refCount <= 0 && index !== OPEN_ACL_INDEX) this.#remove(index, entry);
  }

  /**
   * The content of a snapshot's ACL map, in the order of the ids. Includes placeholders, so that the map is complete.
   */
  list(): readonly { readonly id: number; readonly acl: readonly Acl[] }[] {
    const listed = this.#entries.flatMap((entry) => (entry === undefined || entry.id === OPEN_ACL_ID ? [] : [entry]));
    return listed.toSorted((a, b) => a.id - b.id);
  }

  /** The ACLs at their indexes. */
  byIndex(): readonly (readonly Acl[] | undefined)[] {
    return this.#entries.map((entry) => entry?.acl);
  }

  /** Maps each index in use to the ACL's id in snapshots. */
  ids(): ReadonlyMap<AclIndex, number> {
    const ids = new Map<AclIndex, number>();
    for (const [index, entry] of this.#entries.entries()) if (entry !== undefined) ids.set(index, entry.id);
    return ids;
  }

  /** Adds an entry of a snapshot's ACL map. Call {@link AclTable.retain} for each znode that has it. */
  load(id: number, acl: readonly Acl[]): AclIndex {
    const key = contentKey(acl);
    // The map may contain the same ACL under two ids. The znodes of both then share the first entry.
    return this.#byKey.get(key) ?? this.#add(id, acl, key);
  }

  /**
   * Adds an entry for an id that a znode of a snapshot refers to, but the snapshot's ACL map does not contain.
   * ZooKeeper writes such fuzzy snapshots: it writes the map first and then the znodes, while transactions are applied.
   * Replaying these transactions sets the znode's ACL. Until then, the placeholder gives no permissions.
   */
  addPlaceholder(id: number): AclIndex {
    if (id === OPEN_ACL_ID) return OPEN_ACL_INDEX;
    return this.#insert({ id, acl: NO_ACCESS_ACL, key: '', refCount: 0 });
  }

  /** Removes the ACLs that no znode has. For use after loading a snapshot. */
  purgeUnused(): void {
    for (const index of this.#byKey.values()) {
      const entry = this.#entry(index);
      if (entry.refCount === 0) this.#remove(index, entry);
    }
  }

  #add(id: number, acl: readonly Acl[], key: string): AclIndex {
    const index = this.#insert({ id, acl, key, refCount: 0 });
    this.#byKey.set(key, index);
    return index;
  }

  #insert(entry: Entry): AclIndex {
    const index = this.#free.pop() ?? this.#entries.length;
    this.#entries[index] = entry;
    this.#bytes += aclBytes(entry.acl);
    this.#maxId = Math.max(this.#maxId, entry.id);
    return index;
  }

  #remove(index: AclIndex, entry: Entry): void {
    this.#entries[index] = undefined;
    this.#bytes -= aclBytes(entry.acl);
    this.#free.push(index);
    if (entry.acl !== NO_ACCESS_ACL) this.#byKey.delete(entry.key);
  }

  #entry(index: AclIndex): Entry {
    return this.#entries[index] as Entry;
  }
}

function sameAcl(a: readonly Acl[], b: readonly Acl[]): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) {
    const x = a[i] as Acl;
    const y = b[i] as Acl;
    if (x.perms !== y.perms || x.scheme !== y.scheme || x.id !== y.id) return false;
  }
  return true;
}

/** A string that identifies the ACL. It includes lengths, because schemes and ids may contain any separator. */
function contentKey(acl: readonly Acl[]): string {
  let key = '';
  for (const { perms, scheme, id } of acl) key += `${perms}:${scheme.length}:${scheme}:${id.length}:${id}:`;
  return key;
}

/** A new object, because the one from a request can keep the memory of the whole request alive. */
function copyAcl({ perms, scheme, id }: Acl): Acl {
  return { perms, scheme, id };
}
