import { JuteReader } from '../../../protocol/jute-reader.ts';
import { JuteWriter } from '../../../protocol/jute-writer.ts';
import { readAcl, readStatPersisted, writeAcl, writeStatPersisted } from '../../../protocol/record-codecs.ts';
import type { Acl } from '../../../protocol/records.ts';
import type { Database, DatabaseSnapshot } from '../types.ts';
import { type Model, type ModelZnode, textOf } from './model.ts';

/** The content of a snapshot, for `assert.deepEqual`. */
export interface SnapshotContent {
  readonly sessions: ReadonlyMap<bigint, number>;
  readonly znodes: ReadonlyMap<string, ModelZnode>;
}

/** Reads a snapshot from its current position to its end. */
export function readRemaining(snapshot: DatabaseSnapshot, chunkBytes = 1000): Uint8Array {
  const chunks: Uint8Array[] = [];
  for (let chunk = snapshot.next(chunkBytes); chunk !== undefined; chunk = snapshot.next(chunkBytes)) {
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

export function contentOf(database: Database): SnapshotContent {
  return parseContent(readRemaining(database.snapshot()));
}

export function modelContent(model: Model): SnapshotContent {
  const znodes = new Map<string, ModelZnode>();
  for (const [path, znode] of model.znodes) znodes.set(path, { ...znode });
  return { sessions: new Map(model.sessions), znodes };
}

/** Parses a snapshot independently of the code under test, which shares only the jute encoding. */
export function parseContent(body: Uint8Array): SnapshotContent {
  const reader = new JuteReader(body);
  const sessions = new Map<bigint, number>();
  for (let left = reader.readInt(); left > 0; left--) sessions.set(reader.readLong(), reader.readInt());
  const acls = new Map<number, readonly Acl[]>([[-1, [{ perms: 31, scheme: 'world', id: 'anyone' }]]]);
  for (let left = reader.readInt(); left > 0; left--) acls.set(reader.readExactLong(), readAcl(reader));
  const znodes = new Map<string, ModelZnode>();
  for (let path = reader.readString(); path !== '/'; path = reader.readString()) {
    const data = textOf(reader.readBuffer());
    const acl = acls.get(reader.readExactLong()) ?? [];
    znodes.set(path === '' ? '/' : path, { data, acl, ...readStatPersisted(reader) });
  }
  if (reader.remaining > 0) throw new Error(`${reader.remaining} bytes follow the end`);
  return { sessions, znodes };
}

/**
 * Writes a snapshot like Apache ZooKeeper: first the ACL map, and then each znode as it is at that time. If
 * transactions are applied in between, the snapshot is fuzzy.
 */
export class FuzzySnapshotWriter {
  readonly #writer = new JuteWriter();
  /** ACL as JSON -> its id in the snapshot. */
  readonly #ids = new Map<string, number>();

  constructor(sessions: ReadonlyMap<bigint, number>, acls: readonly (readonly Acl[])[]) {
    this.#writer.writeInt(sessions.size);
    for (const [id, timeoutMs] of sessions) {
      this.#writer.writeLong(id);
      this.#writer.writeInt(timeoutMs);
    }
    for (const key of new Set(acls.map((acl) => JSON.stringify(acl)))) this.#ids.set(key, this.#ids.size + 1);
    this.#writer.writeInt(this.#ids.size);
    for (const [acl, id] of this.#ids) {
      this.#writer.writeExactLong(id);
      writeAcl(this.#writer, JSON.parse(acl) as Acl[]);
    }
  }

  znode(path: string, znode: ModelZnode): void {
    this.#writer.writeString(path === '/' ? '' : path);
    this.#writer.writeBuffer(znode.data === null ? null : Buffer.from(znode.data, 'latin1'));
    // An ACL that is newer than the map has an id that the map does not contain.
    this.#writer.writeExactLong(this.#ids.get(JSON.stringify(znode.acl)) ?? 1_000_000);
    writeStatPersisted(this.#writer, znode);
  }

  end(): Uint8Array {
    this.#writer.writeString('/');
    return this.#writer.copy();
  }
}
