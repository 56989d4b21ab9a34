import { Readable } from 'node:stream';
import {
  AbortMultipartUploadCommand,
  DeleteObjectCommand,
  GetObjectCommand,
  ListMultipartUploadsCommand,
  PutObjectCommand,
  type GetObjectCommandOutput,
  type S3Client,
} from '@aws-sdk/client-s3';
import { Upload } from '@aws-sdk/lib-storage';
import { CodedError } from '../../common/errors.ts';
import type { InspectedFile } from '../streams/snapshot-file.ts';
import { createS3Client } from './s3-client.ts';
import { errorNameOf, explainS3Error, isNotImplemented, NOT_AN_S3_SERVER, statusOf } from './s3-errors.ts';
import type { S3Options, SnapshotStore, VerifySnapshot } from './snapshot-store.ts';

/**
 * The smallest part size that S3 allows. With at most 10,000 parts, a snapshot can have 52 GB. Small parts matter because a member closes
 * the connection of a backup that reads nothing for a minute: with these, 175 kB/s of upload bandwidth are enough.
 */
const PART_BYTES = 5 * 1024 * 1024;

/** Parts that are uploaded at the same time. All of them are in memory. */
const CONCURRENT_PARTS = 2;

/** How often a download resumes without receiving any data before it fails. */
const FRUITLESS_RESUMES_MAX = 5;

/** A snapshot in an S3 object `key`, with a description in `key.json` that is written after the snapshot has been verified. */
export class S3Store implements SnapshotStore {
  readonly location: string;
  readonly #object: { readonly Bucket: string; readonly Key: string };
  readonly #client: S3Client;
  readonly #signal: AbortSignal | undefined;
  /** Whether requests go to `bucket.endpoint` on a server other than AWS, which not every server supports. */
  readonly #isBucketInHost: boolean;

  /** @param signal Aborts all reads and writes. */
  constructor(location: string, bucket: string, key: string, options: S3Options, signal?: AbortSignal) {
    this.location = location;
    this.#object = { Bucket: bucket, Key: key };
    this.#client = createS3Client(options, signal);
    this.#signal = signal;
    this.#isBucketInHost = options.endpoint !== undefined && !options.pathStyle;
  }

  async write(chunks: AsyncIterable<Uint8Array>, verify: VerifySnapshot): Promise<InspectedFile> {
    if (await this.exists()) throw this.#alreadyExists();
    const isCreated = await this.#guard('write', () => this.#upload(Readable.from(chunks, { objectMode: false })));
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

  async exists(): Promise<boolean> {
    return await this.#guard('read', async () => {
      try {
        // GET instead of HEAD: error responses to HEAD have no body, and so no explanation.
        const response = await this.#client.send(new GetObjectCommand({ ...this.#object, Range: 'bytes=0-0' }));
        (response.Body as Readable).destroy();
        this.#rejectHtml(response);
        return true;
      } catch (error) {
        // An empty object has no first byte.
        if (statusOf(error) === RANGE_NOT_SATISFIABLE) return true;
        if (isObjectMissing(error)) return false;
        throw error;
      }
    });
  }

  /** Resumes a download that breaks off, which happens regularly with large objects. */
  async *read(): AsyncGenerator<Uint8Array> {
    let etag: string | undefined;
    for (let offset = 0, fruitlessResumes = 0; ;) {
      const response = await this.#guard('read', async () => await this.#readFrom(offset, etag));
      etag ??= response.ETag;
      try {
        for await (const chunk of response.Body as Readable) {
          const bytes = chunk as Uint8Array;
          offset += bytes.length;
          fruitlessResumes = 0;
          yield bytes;
        }
        return;
      } catch (error) {
        // Without an ETag, the rest could come from another version of the object.
        if (etag === undefined || this.#signal?.aborted === true || ++fruitlessResumes > FRUITLESS_RESUMES_MAX) {
          throw this.#explain('read', error);
        }
      }
    }
  }

  async writeMetadata(fields: Readonly<Record<string, unknown>>): Promise<void> {
    await this.#guard('write the description of', async () => {
      // Only bytes get a Content-MD5 header, not strings.
      const Body = Buffer.from(`${JSON.stringify(fields, undefined, 2)}\n`);
      await this.#client.send(new PutObjectCommand({ ...this.#metadataObject, Body, ContentType: 'application/json' }));
    });
  }

  async readRestoreMark(): Promise<string | undefined> {
    return await this.#guard('read the restore mark of', async () => {
      try {
        const { Body } = await this.#client.send(new GetObjectCommand(this.#markObject));
        return await Body?.transformToString();
      } catch (error) {
        if (isObjectMissing(error)) return undefined;
        throw error;
      }
    });
  }

  async writeRestoreMark(text: string): Promise<void> {
    await this.#guard('write the restore mark of', async () => {
      await this.#client.send(new PutObjectCommand({ ...this.#markObject, Body: Buffer.from(text) }));
    });
  }

  /** Aborts incomplete multipart uploads. They are invisible in the bucket, but occupy paid storage. */
  async removeIncomplete(): Promise<void> {
    const { Bucket, Key } = this.#object;
    await this.#guard('remove incomplete uploads of', async () => {
      for (const { Key: key, UploadId } of await this.#incompleteUploads()) {
        if (key === Key) {
          await ignoreMissing(this.#client.send(new AbortMultipartUploadCommand({ Bucket, Key, UploadId })));
        }
      }
    });
  }

  async remove(): Promise<void> {
    await this.removeIncomplete();
    await this.#guard('remove', async () => {
      // The description goes first: an object without one is not taken for a complete backup.
      await ignoreMissing(this.#client.send(new DeleteObjectCommand(this.#metadataObject)));
      await ignoreMissing(this.#client.send(new DeleteObjectCommand(this.#object)));
      await ignoreMissing(this.#client.send(new DeleteObjectCommand(this.#markObject)));
    });
  }

  /**
   * Uploads the object, in parts if it is large. It becomes visible when the upload completes; a failed upload is aborted.
   *
   * @returns false if an object of this name exists now: another process created it, or this upload did and the response was lost.
   */
  async #upload(body: Readable): Promise<boolean> {
    try {
      await new Upload({
        client: this.#client,
        params: { ...this.#object, Body: body, ContentType: 'application/octet-stream', IfNoneMatch: '*' },
        partSize: PART_BYTES,
        queueSize: CONCURRENT_PARTS,
      }).done();
      return true;
    } catch (error) {
      // If the response to the last request is lost, the SDK repeats the request. Some servers then answer that the object exists,
      // others that the upload does not exist any more.
      if (statusOf(error) === PRECONDITION_FAILED) return false;
      if (errorNameOf(error) === UPLOAD_MISSING && (await this.exists())) return false;
      throw error;
    }
  }

  async #readFrom(offset: number, etag: string | undefined): Promise<GetObjectCommandOutput> {
    const range = offset === 0 ? {} : { Range: `bytes=${offset}-`, IfMatch: etag };
    const response = await this.#client.send(new GetObjectCommand({ ...this.#object, ...range }));
    this.#rejectHtml(response);
    if (offset === 0 || response.ContentRange?.startsWith(`bytes ${offset}-`) === true) return response;
    throw new CodedError(
      'ZK_BACKUP_FAILED',
      `cannot read ${this.location}: the connection broke after ${offset} bytes, and this S3 server cannot resume a download; try again`,
    );
  }

  /** Web consoles of S3 servers answer every request with status 200 and an HTML page. */
  #rejectHtml({ ContentType = '' }: GetObjectCommandOutput): void {
    if (!ContentType.startsWith('text/html')) return;
    throw new CodedError('ZK_BACKUP_FAILED', `${this.location} is an HTML page: ${NOT_AN_S3_SERVER}`);
  }

  async #incompleteUploads() {
    const { Bucket, Key } = this.#object;
    try {
      const { Uploads = [] } = await this.#client.send(new ListMultipartUploadsCommand({ Bucket, Prefix: Key }));
      return Uploads;
    } catch (error) {
      // Servers without this request can still store backups.
      if (isNotImplemented(error)) return [];
      throw error;
    }
  }

  get #metadataObject(): { readonly Bucket: string; readonly Key: string } {
    const { Bucket, Key } = this.#object;
    return { Bucket, Key: `${Key}.json` };
  }

  get #markObject(): { readonly Bucket: string; readonly Key: string } {
    const { Bucket, Key } = this.#object;
    return { Bucket, Key: `${Key}.restored` };
  }

  async #guard<T>(operation: string, run: () => Promise<T>): Promise<T> {
    try {
      return await run();
    } catch (error) {
      throw this.#explain(operation, error);
    }
  }

  #explain(operation: string, error: unknown): CodedError {
    if (error instanceof CodedError) return error;
    const abortReason: unknown = this.#signal?.reason;
    if (abortReason instanceof CodedError) return abortReason;
    const explanation = explainS3Error(error, this.#isBucketInHost);
    return new CodedError('ZK_BACKUP_FAILED', `cannot ${operation} ${this.location}: ${explanation}`, { cause: error });
  }

  #alreadyExists(): CodedError {
    return new CodedError('ZK_BACKUP_FAILED', `${this.location} exists and is not replaced; use another name`);
  }
}

/** HTTP statuses. */
const [NOT_FOUND, RANGE_NOT_SATISFIABLE] = [404, 416];
export const PRECONDITION_FAILED = 412;

/**
 * Error codes of a 404 response for a missing object. `NotFound` and the two others are the SDK's names for a response without a body. Other
 * codes mean that the bucket or the user is missing.
 */
const OBJECT_MISSING: ReadonlySet<string> = new Set(['NoSuchKey', 'NotFound', 'Unknown', 'UnknownError']);

/** Error code for an upload that was completed or aborted before. */
const UPLOAD_MISSING = 'NoSuchUpload';

export function isObjectMissing(error: unknown): boolean {
  return statusOf(error) === NOT_FOUND && OBJECT_MISSING.has(errorNameOf(error));
}

/** Some servers, such as Google Cloud Storage, answer 404 when the object to delete does not exist. AWS answers 204. */
export async function ignoreMissing(removal: Promise<unknown>): Promise<void> {
  try {
    await removal;
  } catch (error) {
    if (!isObjectMissing(error) && errorNameOf(error) !== UPLOAD_MISSING) throw error;
  }
}
