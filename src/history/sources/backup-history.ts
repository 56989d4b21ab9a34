import { createHash } from 'node:crypto';
import { CodedError } from '../../common/errors.ts';
import { epochOf, formatZxid } from '../../common/zxid.ts';
import {
  checkTimeline,
  targetUnavailable,
  type BaseSnapshot,
  type HistoryPoint,
  type HistoryRange,
  type HistorySource,
} from '../timeline/source.ts';
import { formatTarget, type Target } from '../timeline/target.ts';
import type { LogEntry } from '../../protocol/transactions.ts';
import { abortable } from '../streams/abortable.ts';
import { inspectSnapshot, type InspectedFile } from '../streams/snapshot-file.ts';
import type { SnapshotStore } from '../stores/snapshot-store.ts';

/** A backup as a source of history. It has a single point. */
export class BackupHistory implements HistorySource {
  readonly kind = 'backup';
  readonly location: string;
  readonly store: SnapshotStore;
  readonly #signal: AbortSignal | undefined;
  #inspected: Promise<InspectedFile> | undefined;

  constructor(store: SnapshotStore, signal?: AbortSignal) {
    this.location = store.location;
    this.store = store;
    this.#signal = signal;
  }

  get restoreMarks(): SnapshotStore {
    return this.store;
  }

  /** Reads and verifies the file at the first call. Its zxid is at its end. */
  async inspect(): Promise<InspectedFile> {
    this.#inspected ??= inspectSnapshot(abortable(this.store.read(), this.#signal), this.location);
    return await this.#inspected;
  }

  async lastEpoch(): Promise<number> {
    return epochOf((await this.#point()).zxid);
  }

  async ranges(): Promise<readonly HistoryRange[]> {
    const point = await this.#point();
    return [{ from: point, to: point }];
  }

  async resolve(target: Target, timeline?: string): Promise<HistoryPoint> {
    const point = await this.#point();
    checkTimeline(this.location, point.timeline, timeline);
    if (target.type === 'latest' || (target.type === 'zxid' && target.zxid === point.zxid)) return point;
    const reason = `a backup has only one state, ${formatZxid(point.zxid)}; use that or latest, or use an archive`;
    throw targetUnavailable(this.location, formatTarget(target), reason);
  }

  async base(): Promise<BaseSnapshot> {
    const { summary, sha256 } = await this.inspect();
    return { name: this.location, zxid: summary.zxid, mayBeFuzzy: false, read: () => this.#readAgain(sha256) };
  }

  async *transactions(): AsyncGenerator<readonly LogEntry[]> {}

  async #point(): Promise<HistoryPoint> {
    const { summary } = await this.inspect();
    return { timeline: summary.timeline?.id, zxid: summary.zxid, timeMs: undefined };
  }

  async *#readAgain(sha256: string): AsyncGenerator<Uint8Array> {
    const hash = createHash('sha256');
    for await (const chunk of abortable(this.store.read(), this.#signal)) {
      hash.update(chunk);
      yield chunk;
    }
    if (hash.digest('hex') === sha256) return;
    throw new CodedError('ZK_SNAPSHOT_CORRUPT', `${this.location} was replaced while it was read; try again`);
  }
}
