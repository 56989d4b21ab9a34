import {
  AbortMultipartUploadCommand,
  DeleteObjectCommand,
  GetObjectCommand,
  ListMultipartUploadsCommand,
  paginateListObjectsV2,
  PutObjectCommand,
  type S3Client,
} from '@aws-sdk/client-s3';
import { CodedError } from '../../common/errors.ts';
import type { ListedObject } from '../archive/objects.ts';
import { byName, type ObjectStore } from './object-store.ts';
import { createS3Client } from './s3-client.ts';
import { explainS3Error, isNotImplemented, NOT_AN_S3_SERVER, statusOf } from './s3-errors.ts';
import { ignoreMissing, isObjectMissing, PRECONDITION_FAILED, S3Store } from './s3-store.ts';
import type { S3Options, SnapshotStore } from './snapshot-store.ts';

/** The library repeats a request that fails, but not one whose body breaks off. */
const DOWNLOAD_ATTEMPTS_MAX = 3;

/** The objects below a prefix of an S3 bucket. */
export class S3Objects implements ObjectStore {
  readonly location: string;
  readonly #bucket: string;
  readonly #prefix: string;
  readonly #options: S3Options;
  readonly #signal: AbortSignal | undefined;
  readonly #client: S3Client;

  /** @param prefix Empty, or ends with a slash. */
  constructor(bucket: string, prefix: string, options: S3Options, signal?: AbortSignal) {
    this.location = `s3://${bucket}/${prefix}`;
    this.#bucket = bucket;
    this.#prefix = prefix;
    this.#options = options;
    this.#signal = signal;
    this.#client = createS3Client(options, signal);
  }

  list(directory: string): Promise<readonly ListedObject[]> {
    const Prefix = `${this.#prefix}${directory}`;
    return this.#guard('list', directory, async () => {
      const listed: ListedObject[] = [];
      const request = { Bucket: this.#bucket, Prefix, Delimiter: '/' };
      for await (const page of paginateListObjectsV2({ client: this.#client }, request)) {
        // Otherwise a web page would count as an empty archive.
        if (page.Name === undefined) throw this.#failed('list', directory, NOT_AN_S3_SERVER);
        for (const { Key = '', Size = 0 } of page.Contents ?? []) listed.push({ name: Key, bytes: Size });
        for (const { Prefix: name = '' } of page.CommonPrefixes ?? []) listed.push({ name, bytes: 0 });
      }
      return listed
        .map(({ name, bytes }) => ({ name: name.slice(Prefix.length), bytes }))
        .filter(({ name }) => name !== '')
        .sort(byName);
    });
  }

  read(key: string): Promise<Uint8Array | undefined> {
    return this.#guard('read', key, async () => {
      for (let attempt = 1; ; attempt++) {
        const response = await this.#client.send(new GetObjectCommand(this.#object(key))).catch((error: unknown) => {
          if (!isObjectMissing(error)) throw error;
        });
        try {
          const bytes = await response?.Body?.transformToByteArray();
          if (response?.ContentType?.startsWith('text/html') !== true) return bytes;
        } catch (error) {
          if (attempt < DOWNLOAD_ATTEMPTS_MAX) continue;
          throw error;
        }
        throw this.#failed('read', key, NOT_AN_S3_SERVER);
      }
    });
  }

  create(key: string, Body: Uint8Array): Promise<boolean> {
    return this.#guard('write', key, async () => {
      try {
        await this.#client.send(new PutObjectCommand({ ...this.#object(key), Body, IfNoneMatch: '*' }));
        return true;
      } catch (error) {
        if (statusOf(error) === PRECONDITION_FAILED) return false;
        throw error;
      }
    });
  }

  remove(key: string): Promise<void> {
    return this.#guard('remove', key, () =>
      ignoreMissing(this.#client.send(new DeleteObjectCommand(this.#object(key)))),
    );
  }

  snapshot(key: string): SnapshotStore {
    return new S3Store(`${this.location}${key}`, this.#bucket, `${this.#prefix}${key}`, this.#options, this.#signal);
  }

  removeAbandoned(directory: string, beforeMs: number): Promise<void> {
    const { Bucket, Key: Prefix } = this.#object(directory);
    return this.#guard('remove incomplete uploads in', directory, async () => {
      const listing = await this.#client
        .send(new ListMultipartUploadsCommand({ Bucket, Prefix }))
        .catch((error: unknown) => {
          if (!isNotImplemented(error)) throw error;
        });
      for (const { Key, UploadId, Initiated } of listing?.Uploads ?? []) {
        if (Initiated === undefined || Initiated.getTime() >= beforeMs) continue;
        await ignoreMissing(this.#client.send(new AbortMultipartUploadCommand({ Bucket, Key, UploadId })));
      }
    });
  }

  #object(key: string): { readonly Bucket: string; readonly Key: string } {
    return { Bucket: this.#bucket, Key: `${this.#prefix}${key}` };
  }

  async #guard<T>(operation: string, key: string, run: () => Promise<T>): Promise<T> {
    try {
      return await run();
    } catch (error) {
      this.#signal?.throwIfAborted();
      if (error instanceof CodedError) throw error;
      const { endpoint, pathStyle } = this.#options;
      throw this.#failed(operation, key, explainS3Error(error, endpoint !== undefined && !pathStyle), error);
    }
  }

  #failed(operation: string, key: string, explanation: string, cause?: unknown): CodedError {
    return new CodedError('ZK_ARCHIVE_FAILED', `cannot ${operation} ${this.location}${key}: ${explanation}`, { cause });
  }
}
