import { open, rm, type FileHandle } from 'node:fs/promises';
import { join } from 'node:path';
import { savingName, type SnapshotCompression } from '../formats/file-names.ts';
import { SnapshotEncoder } from '../formats/snapshot-format.ts';
import { SNAPSHOT_OBSOLETE, SYNC_EVERY_BYTES } from '../snapshot-files.ts';
import type { SnapshotSource } from '../types.ts';
import { createCompressor, type Compressor } from './compression.ts';
import { diskError } from './node-disk.ts';

/** Producing a chunk of this size takes less than a millisecond of the event loop. */
const CHUNK_BYTES = 64 * 1024;

interface SnapshotSaverEvents {
  /** The file is complete and durable, under its temporary name. */
  readonly onWritten: (bytes: number) => void;
  /** The snapshot was cancelled or failed. Its file is removed now or at the next start. */
  readonly onAborted: (reason: string) => void;
}

/**
 * Saves a snapshot one chunk at a time, so that the event loop serves clients in between. Node's thread pool writes and syncs the file.
 * A worker thread would cost another JavaScript engine, which has to start and compile its code for every snapshot.
 */
export class SnapshotSaver {
  readonly #path: string;
  readonly #source: SnapshotSource;
  readonly #compressor: Compressor | undefined;
  #isCancelled = false;
  #size = 0;
  #synced = 0;

  constructor(
    directory: string,
    compression: SnapshotCompression,
    source: SnapshotSource,
    events: SnapshotSaverEvents,
  ) {
    this.#path = join(directory, savingName(source.zxid));
    this.#source = source;
    this.#compressor = createCompressor(compression);
    void this.#save(events);
  }

  /** Aborts the snapshot because its transactions are being truncated. Its file must never get its final name. */
  cancel(): void {
    this.#isCancelled = true;
  }

  async #save(events: SnapshotSaverEvents): Promise<void> {
    let failure: string | undefined;
    try {
      await rm(this.#path, { force: true });
      const file = await open(this.#path, 'wx', 0o640);
      try {
        await this.#writeFile(file);
      } finally {
        await file.close();
      }
    } catch (error) {
      // Any other error is a defect, and ends the process.
      if (!(error instanceof Error && 'errno' in error)) throw error;
      failure = diskError('write', this.#path, error).message;
    }
    if (failure === undefined && !this.#isCancelled) {
      events.onWritten(this.#size);
      return;
    }
    // If this fails, the next start removes the file.
    await rm(this.#path, { force: true }).catch(() => undefined);
    events.onAborted(failure ?? SNAPSHOT_OBSOLETE);
  }

  async #writeFile(file: FileHandle): Promise<void> {
    const encoder = new SnapshotEncoder();
    // With room for the record that reaches the size of a chunk.
    const buffer = new Uint8Array(2 * CHUNK_BYTES);
    await this.#write(file, encoder.header());
    for (;;) {
      if (this.#isCancelled) return;
      const chunk = this.#source.next(CHUNK_BYTES, buffer);
      if (chunk === undefined) break;
      await this.#write(file, encoder.body(chunk));
    }
    await this.#write(file, encoder.trailer(this.#source.zxid, this.#source.digest()));
    if (this.#compressor !== undefined) await this.#append(file, this.#compressor.end());
    await file.datasync();
  }

  async #write(file: FileHandle, bytes: Uint8Array): Promise<void> {
    await this.#append(file, (await this.#compressor?.push(bytes)) ?? bytes);
    if (this.#size - this.#synced < SYNC_EVERY_BYTES) return;
    await file.datasync();
    this.#synced = this.#size;
  }

  async #append(file: FileHandle, bytes: Uint8Array): Promise<void> {
    // After a partial write, the next one fails with the reason, such as a full disk.
    for (let at = 0; at < bytes.length;) at += (await file.write(bytes, at)).bytesWritten;
    this.#size += bytes.length;
  }
}
