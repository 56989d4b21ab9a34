import { Readable, pipeline } from 'node:stream';
import { createGzip } from 'node:zlib';
import type { HistoryPoint, HistorySource } from '../timeline/source.ts';
import { streamSnapshotFile } from '../../state/snapshots/snapshot-stream.ts';
import { abortable } from '../streams/abortable.ts';
import { storeVerified } from './backup.ts';
import { replayTo, type ReplayOptions } from '../sources/replay-history.ts';
import type { InspectedFile } from '../streams/snapshot-file.ts';
import type { SnapshotStore } from '../stores/snapshot-store.ts';

/**
 * Stores the state at a point as a backup, without a server. It is compressed if the location ends in `.gz`. The tree must fit in memory.
 *
 * @throws CodedError ZK_BACKUP_FAILED, and the errors of the source
 */
export async function backUpHistory(
  store: SnapshotStore,
  source: HistorySource,
  point: HistoryPoint,
  options: ReplayOptions & { readonly signal?: AbortSignal | undefined },
): Promise<InspectedFile> {
  async function* snapshot(): AsyncGenerator<Uint8Array> {
    const { tree } = await replayTo(source, point, options);
    const file = Readable.from(streamSnapshotFile(tree.snapshot()));
    const stored = store.location.endsWith('.gz') ? pipeline(file, createGzip(), () => undefined) : file;
    yield* abortable(stored, options.signal);
  }
  return await storeVerified(store, snapshot(), options.signal);
}
