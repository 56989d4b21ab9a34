import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { gzipSync } from 'node:zlib';
import type { ChangeBatch } from '../../common/change-stream.ts';
import { makeZxid, type Zxid } from '../../common/zxid.ts';
import { Archiver } from '../archive/archiver.ts';
import { ArchiveClock } from '../archive/clock.ts';
import type { TimelineObject } from '../archive/json-objects.ts';
import { ARCHIVE_FORMAT, baseKey, FORMAT_KEY, markKey, segmentKey, timelineKey } from '../archive/layout.ts';
import { encodeSegment, nameOf } from '../archive/segment.ts';
import { streamSnapshotFile } from '../../state/snapshots/snapshot-stream.ts';
import { createDatabase } from '../../state/database/database.ts';
import { OpCode } from '../../protocol/opcodes.ts';
import { encodeLogEntry } from '../../protocol/transaction-codec.ts';
import type { LogEntry, Txn } from '../../protocol/transactions.ts';
import { batchOf } from './batches.ts';
import type { ObjectStore } from '../stores/object-store.ts';
import { ArchiveStore } from '../sources/archive-store.ts';

export const OPEN_ACL = [{ perms: 31, scheme: 'world', id: 'anyone' }];

export function createTxn(path: string, data: Uint8Array | null = null): Txn {
  return { type: OpCode.create, path, data, acl: OPEN_ACL, ephemeral: false, parentCVersion: -1 };
}

/** Writes one timeline of an archive as an archiver does, with made-up transactions and times instead of an ensemble. */
export class ArchiveBuilder {
  readonly database = createDatabase({ watchSink: () => undefined });
  /** The keys of its segments, in the order in which they were stored. */
  readonly segments: string[] = [];
  readonly #writer = randomBytes(4).toString('hex');
  readonly #description: TimelineObject;
  readonly #store: ArchiveStore;
  readonly #timeline: string;
  readonly #archiver: Archiver;
  #nextZxid: Zxid;
  #entries: LogEntry[] = [];
  #storedZxid: Zxid = 0;

  constructor(objects: ObjectStore, timeline = 'initial', epoch = 1, description: Partial<TimelineObject> = {}) {
    this.#store = new ArchiveStore(objects);
    this.#timeline = timeline;
    this.#nextZxid = makeZxid(epoch, 1);
    this.#description = { id: timeline, ensembleTimeline: timeline, ...description };
    const options = { timeline, ensembleTimeline: timeline, members: 1, clock: new ArchiveClock() };
    this.#archiver = new Archiver(undefined, options);
  }

  /** Commits a transaction, by default the creation of a znode. The next segment has it. */
  commit(timeMs: number, txn: Txn = createTxn(`/${this.#nextZxid.toString(16)}`)): Zxid {
    const header = { sessionId: 7n, cxid: 0, zxid: this.#nextZxid++, timeMs, type: txn.type };
    this.database.apply(header, txn);
    this.#entries.push(encodeLogEntry(header, txn));
    return header.zxid;
  }

  beginEpoch(epoch: number): void {
    this.#nextZxid = makeZxid(epoch, 1);
  }

  /** Begins a range at the current state: the transactions since the last segment are lost. */
  async beginRange(timeMs: number): Promise<void> {
    await this.#store.createJson(FORMAT_KEY, { format: ARCHIVE_FORMAT });
    await this.#store.createJson(timelineKey(this.#timeline), this.#description);
    this.#entries = [];
    this.#storedZxid = this.database.lastZxid;
    await this.sync(timeMs);
    await this.base(timeMs);
  }

  /**
   * Stores a segment, or a mark if nothing was committed.
   * @param clocks What those of the member and the archiver show, if not the true time.
   */
  async sync(timeMs: number, { memberMs = timeMs, wallMs = timeMs } = {}): Promise<void> {
    const batch: ChangeBatch = { ...batchOf(this.#storedZxid, this.#entries.splice(0)), syncedAtMs: memberMs };
    this.#storedZxid = batch.last.zxid;
    this.#archiver.handleAnswer(batch, { wallMs, monotonicMs: timeMs });
    const [segment, { mark }] = [this.#archiver.nextSegment(), this.#archiver];
    if (segment === undefined) {
      if (mark !== undefined) await this.#store.createNamed(markKey(this.#timeline, mark));
      return;
    }
    const key = segmentKey(this.#timeline, nameOf(segment.header, this.#writer));
    assert.ok(await this.#store.objects.create(key, await this.#store.compress(encodeSegment(segment))));
    this.segments.push(key);
    this.#archiver.handleStored();
  }

  /** Returns its key. */
  async base(timeMs: number): Promise<string> {
    const key = baseKey(this.#timeline, { zxid: this.database.lastZxid, timeMs });
    const file = Buffer.concat(Array.from(streamSnapshotFile(this.database.snapshot()), (chunk) => Buffer.from(chunk)));
    await this.#store.objects.create(key, gzipSync(file));
    return key;
  }
}
