import { Fifo } from '../../../common/fifo.ts';
import type { SessionId } from '../../../common/types.ts';
import type { Zxid } from '../../../common/zxid.ts';
import type { Database } from '../../../state/database/types.ts';
import type { Acl } from '../../../protocol/records.ts';
import { ChildIndex } from './child-index.ts';
import { EndingSessions } from './ending-sessions.ts';
import { OutstandingQuotaUsage } from './outstanding-quota-usage.ts';
import { PathTable } from './path-table.ts';
import { parentForDelete, parentPath } from './paths.ts';

/**
 * The state of a znode after all outstanding proposals, as far as preparing a request needs it. Corresponds to
 * ZooKeeper's ChangeRecord.
 */
export interface ChangeRecord {
  readonly path: string;
  /** The latest proposal that changes the znode. */
  zxid: Zxid;
  exists: boolean;
  version: number;
  /** The stored value: the number of children ever created. `Stat.cversion` counts deletions too. */
  cversion: number;
  aversion: number;
  /** The stored value: 0, a session id, or the marker of a container or TTL znode. */
  ephemeralOwner: SessionId;
  /** May include children that the end of a session without a list deletes. See {@link OutstandingChanges.hasChildren}. */
  childCountMax: number;
  /** In bytes. */
  dataLength: number;
  acl: readonly Acl[];
}

interface Change {
  readonly record: ChangeRecord;
  readonly zxid: Zxid;
}

/**
 * The effects of proposals that are not applied yet. The leader prepares each request against the database plus these
 * changes.
 *
 * There is one record for each changed path, with its newest state. It is removed when the last proposal that changes
 * the path has been applied. The end of a session without a list of paths changes no record.
 */
export class OutstandingChanges {
  /** What the changes add to the usage of quotas. */
  readonly quotaUsage: OutstandingQuotaUsage;
  readonly #database: Database;
  readonly #records: PathTable<ChangeRecord>;
  readonly #changes = new Fifo<Change>();
  readonly #endingSessions = new EndingSessions();
  /**
   * Ephemeral znodes created by outstanding proposals, by session. closeSession must delete them although the database
   * does not contain them yet.
   */
  readonly #pendingEphemerals = new Map<SessionId, Set<string>>();
  /**
   * Set while a multi is prepared: copies of the records that it changed, by path. Undefined means that there was no
   * record.
   */
  #recordsBeforeMulti: Map<string, ChangeRecord | undefined> | undefined;
  /**
   * The paths of the records. It exists only from a call of {@link possibleChildren} until no record is left, so that
   * other writes do not pay for it.
   */
  #childIndex: ChildIndex | undefined;
  /** False from the end of a session without a list, until no record is left that could count its znodes. */
  #areChildCountsExact = true;
  /** What {@link hasChildren} has found last. The search can pass millions of deleted siblings. */
  #foundChild = '';

  constructor(database: Database) {
    this.#database = database;
    this.#records = new PathTable(database.hashSeed);
    this.quotaUsage = new OutstandingQuotaUsage(database);
  }

  /** Whether the ends of sessions take so much memory or time that further expiries must wait for a commit. */
  get hasManyEndingSessions(): boolean {
    return this.#endingSessions.isFull;
  }

  /**
   * Returns the state of the znode after all outstanding proposals, or undefined if it will not exist. Call
   * {@link recordChange} before you modify the result.
   */
  get(path: string): ChangeRecord | undefined {
    const record = this.#records.get(path);
    if (record !== undefined) return this.#isAlive(record) ? record : undefined;
    const znode = this.#database.znode(path);
    if (znode === undefined) return undefined;
    const ephemeralOwner = znode.storedEphemeralOwner;
    if (this.#endingSessions.deletes(ephemeralOwner, 0)) return undefined;
    return {
      path,
      zxid: 0,
      exists: true,
      version: znode.version,
      cversion: znode.storedCversion,
      aversion: znode.aversion,
      ephemeralOwner,
      childCountMax: znode.children.size,
      dataLength: znode.dataLength,
      acl: znode.acl,
    };
  }

  /**
   * The paths of the children that a znode other than the root has in the database or in outstanding proposals.
   * {@link get} tells which of them will exist.
   */
  *possibleChildren(path: string): Generator<string> {
    for (const name of this.#database.znode(path)?.children ?? []) {
      const child = `${path}/${name}`;
      if (!this.#records.has(child)) yield child;
    }
    this.#childIndex ??= new ChildIndex(this.#records.paths());
    yield* this.#childIndex.childrenOf(path);
  }

  /** Whether a znode other than the root will have children. */
  hasChildren({ path, childCountMax }: ChangeRecord): boolean {
    if (childCountMax === 0 || this.#areChildCountsExact) return childCountMax > 0;
    if (parentPath(this.#foundChild) === path && this.get(this.#foundChild) !== undefined) return true;
    for (const child of this.possibleChildren(path)) {
      if (this.get(child) === undefined) continue;
      this.#foundChild = child;
      return true;
    }
    return false;
  }

  /** True if the znode has a record. */
  has(path: string): boolean {
    return this.#records.has(path);
  }

  /**
   * Registers that the proposal `zxid` changes a znode. Call it before you modify the record, which {@link get}
   * returned.
   */
  recordChange(record: ChangeRecord, zxid: Zxid): void {
    const known = this.#records.get(record.path);
    if (this.#recordsBeforeMulti !== undefined && !this.#recordsBeforeMulti.has(record.path)) {
      this.#recordsBeforeMulti.set(record.path, known === undefined ? undefined : { ...known });
    }
    record.zxid = zxid;
    if (known === undefined) {
      this.#records.add(record);
      this.#childIndex?.add(record.path);
    }
    this.#changes.push({ record, zxid });
  }

  /** Registers that the proposal `zxid` creates a znode. None exists at this path. */
  recordCreate(path: string, zxid: Zxid, ephemeralOwner: SessionId, acl: readonly Acl[], dataLength: number): void {
    const record = this.#records.get(path) ?? missingRecord(path);
    this.recordChange(record, zxid);
    this.#untrackEphemeral(record);
    record.exists = true;
    record.version = 0;
    record.cversion = 0;
    record.aversion = 0;
    record.ephemeralOwner = ephemeralOwner;
    record.childCountMax = 0;
    record.dataLength = dataLength;
    record.acl = acl;
    this.#trackEphemeral(record);
    this.quotaUsage.add(path, zxid, { znodes: 1, bytes: dataLength });
  }

  /** Registers that the proposal `zxid` replaces the data of a znode. */
  recordSetData(record: ChangeRecord, zxid: Zxid, version: number, dataLength: number): void {
    this.recordChange(record, zxid);
    this.quotaUsage.add(record.path, zxid, { znodes: 0, bytes: dataLength - record.dataLength });
    record.version = version;
    record.dataLength = dataLength;
  }

  /** Registers that the proposal `zxid` deletes a znode. */
  recordDelete(record: ChangeRecord, parent: ChangeRecord, zxid: Zxid): void {
    this.recordChange(parent, zxid);
    parent.childCountMax--;
    this.recordChange(record, zxid);
    this.#untrackEphemeral(record);
    record.exists = false;
    record.ephemeralOwner = 0n;
    this.quotaUsage.add(record.path, zxid, { znodes: -1, bytes: -record.dataLength });
  }

  /** Registers that the proposal `zxid` ends a session. Returns the paths of its znodes, or null if they have more characters than this. */
  recordSessionEnd(session: SessionId, zxid: Zxid, listLengthMax: number): string[] | null {
    const records: ChangeRecord[] = [];
    let length = 0;
    for (const record of this.#ephemerals(session)) {
      records.push(record);
      if ((length += record.path.length) <= listLengthMax) continue;
      this.quotaUsage.addDeletions(this.#ephemerals(session), zxid);
      this.#endingSessions.add(session, zxid, null);
      this.#areChildCountsExact = false;
      return null;
    }
    for (const record of records) {
      const parent = parentForDelete(record.path);
      const parentRecord = parent === undefined ? undefined : this.get(parent);
      if (parentRecord !== undefined) this.recordDelete(record, parentRecord, zxid);
    }
    const paths = records.map(({ path }) => path);
    this.#endingSessions.add(session, zxid, paths);
    return paths;
  }

  /** Removes the changes of all proposals up to `zxid`: the database contains them now. */
  discardApplied(zxid: Zxid): void {
    this.quotaUsage.discardApplied(zxid);
    this.#endingSessions.discardApplied(zxid);
    const changes = this.#changes;
    for (let change = changes.peek(); change !== undefined && change.zxid <= zxid; change = changes.peek()) {
      changes.shift();
      const { record } = change;
      if (record.zxid === change.zxid && this.#records.get(record.path) === record) this.#discard(record);
    }
    this.#areChildCountsExact ||= this.#records.size === 0 && !this.#endingSessions.hasUnlisted;
  }

  /** Starts to keep copies of changed records, until {@link commitMulti} or {@link rollbackMulti}. */
  beginMulti(): void {
    this.#recordsBeforeMulti = new Map();
    this.quotaUsage.beginMulti();
  }

  commitMulti(): void {
    this.#recordsBeforeMulti = undefined;
    this.quotaUsage.commitMulti();
  }

  /** Reverts all changes since {@link beginMulti}. */
  rollbackMulti(): void {
    const recordsBefore = this.#recordsBeforeMulti ?? new Map<string, ChangeRecord | undefined>();
    this.#recordsBeforeMulti = undefined;
    this.quotaUsage.rollbackMulti();
    for (const [path, before] of recordsBefore) {
      const record = this.#records.get(path);
      if (record === undefined) continue;
      this.#untrackEphemeral(record);
      if (before === undefined) {
        this.#remove(path);
      } else {
        Object.assign(record, before);
        this.#trackEphemeral(record);
      }
    }
  }

  #isAlive({ exists, ephemeralOwner, zxid }: ChangeRecord): boolean {
    return exists && !this.#endingSessions.deletes(ephemeralOwner, zxid);
  }

  /** The znodes that a session owns after all outstanding proposals. */
  *#ephemerals(session: SessionId): Generator<ChangeRecord> {
    const stored = this.#endingSessions.deletes(session, 0) ? [] : this.#database.ephemerals(session);
    const pending = this.#pendingEphemerals.get(session);
    for (const paths of [stored, pending ?? []]) {
      for (const path of paths) {
        const record = paths === stored && pending?.has(path) === true ? undefined : this.get(path);
        if (record?.ephemeralOwner === session) yield record;
      }
    }
  }

  #discard(record: ChangeRecord): void {
    this.#remove(record.path);
    this.#untrackEphemeral(record);
  }

  #remove(path: string): void {
    this.#records.delete(path);
    this.#childIndex?.delete(path);
    if (this.#records.size === 0) this.#childIndex = undefined;
  }

  #trackEphemeral(record: ChangeRecord): void {
    if (record.ephemeralOwner === 0n || !record.exists) return;
    const paths = this.#pendingEphemerals.get(record.ephemeralOwner);
    if (paths === undefined) this.#pendingEphemerals.set(record.ephemeralOwner, new Set([record.path]));
    else paths.add(record.path);
  }

  #untrackEphemeral(record: ChangeRecord): void {
    if (record.ephemeralOwner === 0n) return;
    const paths = this.#pendingEphemerals.get(record.ephemeralOwner);
    if (paths === undefined || !paths.delete(record.path)) return;
    if (paths.size === 0) this.#pendingEphemerals.delete(record.ephemeralOwner);
  }
}

function missingRecord(path: string): ChangeRecord {
  return {
    path,
    zxid: 0,
    exists: false,
    version: 0,
    cversion: 0,
    aversion: 0,
    ephemeralOwner: 0n,
    childCountMax: 0,
    dataLength: 0,
    acl: [],
  };
}
