import assert from 'node:assert/strict';
import { gzipSync } from 'node:zlib';
import type { ChangeBatch } from '../../common/change-stream.ts';
import { makeZxid, type Zxid } from '../../common/zxid.ts';
import { Archiver } from '../archive/archiver.ts';
import { ARCHIVE_FORMAT, baseKey, FORMAT_KEY, markKey, segmentKey, timelineKey } from '../archive/layout.ts';
import { encodeSegment } from '../archive/segment.ts';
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
  readonly #store: ArchiveStore;
  readonly #timeline: string;
  readonly #archiver: Archiver;
  #nextZxid: Zxid;
  #entries: LogEntry[] = [];
  #storedZxid: Zxid = 0;

  constructor(objects: ObjectStore, timeline = 'initial', epoch = 1) {
    this.#store = new ArchiveStore(objects);
    this.#timeline = timeline;
    this.#nextZxid = makeZxid(epoch, 1);
    const end = { nextSegment: 0, tail: undefined, bytes: 0 };
    this.#archiver = new Archiver(end, { timeline, ensembleTimeline: timeline, members: 1 });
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
    await this.#store.createJson(timelineKey(this.#timeline), { id: this.#timeline, ensembleTimeline: this.#timeline });
    this.#entries = [];
    this.#storedZxid = this.database.lastZxid;
    await this.sync(timeMs);
    await this.base(timeMs);
  }

  /** Stores a segment, or a mark if nothing was committed. */
  async sync(timeMs: number): Promise<void> {
    const batch: ChangeBatch = { ...batchOf(this.#storedZxid, this.#entries.splice(0)), syncedAtMs: timeMs };
    this.#storedZxid = batch.last.zxid;
    const { request } = this.#archiver.nextRead() ?? assert.fail('the buffer is full');
    this.#archiver.handleAnswer(request, batch, timeMs);
    const [segment, mark] = [this.#archiver.nextSegment(), this.#archiver.takeMark()];
    if (mark !== undefined) await this.#store.createNamed(markKey(this.#timeline, mark));
    if (segment === undefined) return;
    const bytes = await this.#store.compress(encodeSegment(segment));
    assert.ok(await this.#store.objects.create(segmentKey(this.#timeline, segment.header.number), bytes));
    this.#archiver.handleStored(bytes.length);
  }

  /** Returns its key. */
  async base(timeMs: number): Promise<string> {
    const range = this.#archiver.end.tail?.range ?? 0;
    const key = baseKey(this.#timeline, { range, zxid: this.database.lastZxid, timeMs });
    const file = Buffer.concat(Array.from(streamSnapshotFile(this.database.snapshot()), (chunk) => Buffer.from(chunk)));
    await this.#store.objects.create(key, gzipSync(file));
    return key;
  }
}
