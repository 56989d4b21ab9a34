import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { CodedError } from '../../common/errors.ts';
import type { InspectedFile } from '../streams/snapshot-file.ts';
import { unlessMissing, type Bucket, type Resumption } from './bucket.ts';
import type { SnapshotStore, VerifySnapshot } from './snapshot-store.ts';

/** How often a download resumes without receiving any data before it fails. */
const FRUITLESS_RESUMES_MAX = 5;

/** A snapshot in the object `key`, with a description in `key.json` that is written once the snapshot is verified. */
export class BucketStore implements SnapshotStore {
  readonly location: string;
  readonly #bucket: Bucket;
  readonly #key: string;
  readonly #signal: AbortSignal | undefined;

  /** @param signal The one that aborts the requests of the bucket. */
  constructor(bucket: Bucket, key: string, signal?: AbortSignal) {
    this.location = `${bucket.url}${key}`;
    this.#bucket = bucket;
    this.#key = key;
    this.#signal = signal;
  }

  async write(chunks: AsyncIterable<Uint8Array>, verify: VerifySnapshot): Promise<InspectedFile> {
    if (await this.exists()) throw this.#alreadyExists();
    const body = Readable.from(chunks, { objectMode: false });
    const isCreated = await this.#guard('write', this.#bucket.upload(this.#key, body)).finally(() => body.destroy());
    try {
      return await verify(this.read());
    } catch (error) {
      // Another process created the object after the check above.
      if (!isCreated && this.#signal?.aborted !== true) throw this.#alreadyExists();
      // Safe to delete: the location was free, so the damaged object is the one that this call stored.
      if (error instanceof CodedError && error.code === 'ZK_SNAPSHOT_CORRUPT') await this.remove();
      throw error;
    }
  }

  exists(): Promise<boolean> {
    return this.#guard('read', this.#bucket.exists(this.#key));
  }

  /** Resumes a download that breaks off, which happens regularly with large objects. */
  async *read(): AsyncGenerator<Uint8Array> {
    let from: Resumption | undefined;
    for (let offset = 0, fruitlessResumes = 0; ;) {
      const download = await this.#guard('read', this.#bucket.download(this.#key, from));
      try {
        for await (const bytes of download.body) {
          offset += bytes.length;
          fruitlessResumes = 0;
          yield bytes;
        }
        return;
      } catch (error) {
        const { version } = from ?? download;
        if (version === undefined || this.#signal?.aborted === true || ++fruitlessResumes > FRUITLESS_RESUMES_MAX) {
          throw this.#explain('read', error);
        }
        if (offset > 0) from = { offset, version };
      }
    }
  }

  writeMetadata(fields: Readonly<Record<string, unknown>>): Promise<void> {
    const bytes = Buffer.from(`${JSON.stringify(fields, undefined, 2)}\n`);
    return this.#guard('write the description of', this.#bucket.put(this.#metadataKey, bytes, 'application/json'));
  }

  readRestoreMark(): Promise<string | undefined> {
    const mark = this.#bucket.download(this.#markKey).then(({ body }) => text(body));
    return this.#guard('read the restore mark of', unlessMissing(this.#bucket, mark));
  }

  writeRestoreMark(mark: string): Promise<void> {
    return this.#guard('write the restore mark of', this.#bucket.put(this.#markKey, Buffer.from(mark), 'text/plain'));
  }

  /** Incomplete uploads are invisible in the bucket, but occupy paid storage. */
  async removeIncomplete(): Promise<void> {
    const aborted = this.#bucket.abortUploads?.(this.#key, (key) => key === this.#key);
    if (aborted !== undefined) await this.#guard('remove incomplete uploads of', aborted);
  }

  async remove(): Promise<void> {
    await this.removeIncomplete();
    // The description goes first: an object without one is not taken for a complete backup.
    for (const key of [this.#metadataKey, this.#key, this.#markKey]) {
      await this.#guard('remove', unlessMissing(this.#bucket, this.#bucket.remove(key)));
    }
  }

  get #metadataKey(): string {
    return `${this.#key}.json`;
  }

  get #markKey(): string {
    return `${this.#key}.restored`;
  }

  async #guard<T>(operation: string, request: Promise<T>): Promise<T> {
    try {
      return await request;
    } catch (error) {
      throw this.#explain(operation, error);
    }
  }

  #explain(operation: string, error: unknown): CodedError {
    if (error instanceof CodedError) return error;
    const abortReason: unknown = this.#signal?.reason;
    if (abortReason instanceof CodedError) return abortReason;
    const explanation = this.#bucket.explain(error);
    return new CodedError('ZK_BACKUP_FAILED', `cannot ${operation} ${this.location}: ${explanation}`, { cause: error });
  }

  #alreadyExists(): CodedError {
    return new CodedError(
      'ZK_BACKUP_FAILED',
      `${this.location} exists and is not replaced; use another name, or --resume if an interrupted backup has stored it`,
    );
  }
}
