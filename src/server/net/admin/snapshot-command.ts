import type { IncomingMessage, ServerResponse } from 'node:http';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { setImmediate } from 'node:timers/promises';
import { constants, createGzip } from 'node:zlib';
import {
  BASE_SNAPSHOT_PARAMETER,
  SNAPSHOT,
  SNAPSHOT_CONTENT_TYPE,
  SNAPSHOT_TIME_HEADER,
  SNAPSHOT_ZXID_HEADER,
  TIMELINE_HEADER,
} from '../../../common/admin-api.ts';
import { formatZxid } from '../../../common/zxid.ts';
import { streamSnapshotFile, snapshotFileBytes } from '../../../state/snapshots/snapshot-stream.ts';
import type { DatabaseSnapshot } from '../../../state/database/types.ts';
import { timelineOf, type ServerView } from '../server-view.ts';
import type { AdminAuth } from './admin-auth.ts';
import { NOT_SERVING, sendError, type AdminError } from './admin-response.ts';

/**
 * A download that makes no progress for this long is aborted, because an open snapshot keeps all data in memory that changes
 * meanwhile. Shorter pauses are normal: `zabctl backup` reads nothing while it uploads a part of several megabytes to S3. Node
 * detects the timeout after one to two times this value.
 */
const STALL_TIMEOUT_MS = 60_000;

const OUT_OF_MEMORY =
  'aborting a snapshot download: the member lacks the memory for the old content of the znodes that have changed meanwhile; raise the memory';

/** When to ask again while another download runs. Most take seconds. */
const BUSY_RETRY_MS = 5_000;

/**
 * Answers `GET /commands/snapshot`, for administrators: a consistent snapshot of the tree in ZooKeeper's file format. The header
 * `last_zxid` has its zxid, and `snapshot_size` its size in bytes before compression.
 *
 * ZooKeeper 3.9 has the same command (Commands.SnapshotCommand), but first writes the snapshot to a file. This server streams it
 * from memory, one at a time, with a minimum interval between two.
 */
export class SnapshotCommand {
  readonly #view: ServerView;
  readonly #auth: AdminAuth;
  /** Monotonic time at which the last download started that was not a base. */
  #startedMs = -Infinity;

  constructor(view: ServerView, auth: AdminAuth) {
    this.#view = view;
    this.#auth = auth;
  }

  /** Sends a snapshot, or an error that says why there is none. Resolves when the response has ended. */
  async answer(request: IncomingMessage, query: URLSearchParams, response: ServerResponse): Promise<void> {
    const error = this.#check(request, query);
    const snapshot = error === undefined ? this.#view.snapshot() : undefined;
    if (snapshot === undefined) {
      return sendError(response, SNAPSHOT, error ?? { status: 503, error: NOT_SERVING });
    }
    if (!query.has(BASE_SNAPSHOT_PARAMETER)) this.#startedMs = performance.now();
    const { snapshotRequests } = this.#view;
    snapshotRequests.streaming = true;
    snapshotRequests.relieveMemory = (bytesMin) => {
      if (snapshot.retainedBytes <= bytesMin) return;
      this.#view.logger.warn(OUT_OF_MEMORY, { retainedBytes: snapshot.retainedBytes });
      snapshotRequests.relieveMemory = undefined;
      response.destroy();
      // At once, because the member may be about to change most of the tree in this turn.
      snapshot.close();
    };
    try {
      await this.#stream(snapshot, acceptsGzip(request), response);
    } finally {
      snapshotRequests.streaming = false;
      snapshotRequests.relieveMemory = undefined;
    }
  }

  #check(request: IncomingMessage, query: URLSearchParams): AdminError | undefined {
    const { admin } = this.#view.config;
    const { snapshotRequests } = this.#view;
    const accessError = this.#auth.authorize(request);
    if (accessError !== undefined) return accessError;
    if (!admin.snapshotsEnabled) {
      return { status: 503, error: 'snapshots are disabled by admin.snapshot.enabled=false in zoo.cfg' };
    }
    if ((query.get('streaming') ?? 'true') !== 'true') {
      return { status: 400, error: 'this server can only stream snapshots: remove streaming=false' };
    }
    const dueMs = query.has(BASE_SNAPSHOT_PARAMETER) ? -Infinity : this.#startedMs + admin.snapshotIntervalMs;
    const waitMs = Math.max(snapshotRequests.streaming ? BUSY_RETRY_MS : 0, dueMs - performance.now());
    if (waitMs <= 0) return undefined;
    snapshotRequests.rateLimited++;
    return {
      status: 429,
      error: 'too many snapshots: use another member, retry later, or lower admin.rateLimiterIntervalInMS in zoo.cfg',
      headers: { 'retry-after': String(Math.ceil(waitMs / 1000)) },
    };
  }

  async #stream(snapshot: DatabaseSnapshot, gzip: boolean, response: ServerResponse): Promise<void> {
    const { logger } = this.#view;
    const zxid = formatZxid(snapshot.zxid);
    const bytes = snapshotFileBytes(snapshot);
    response.writeHead(200, {
      'content-type': SNAPSHOT_CONTENT_TYPE,
      'cache-control': 'no-store',
      [SNAPSHOT_ZXID_HEADER]: zxid,
      [TIMELINE_HEADER]: timelineOf(this.#view),
      [SNAPSHOT_TIME_HEADER]: Date.now(),
      snapshot_size: bytes,
      ...(gzip ? { 'content-encoding': 'gzip' } : { 'content-length': bytes }),
    });
    response.setTimeout(STALL_TIMEOUT_MS, () => response.destroy());
    logger.info('streaming a snapshot', { zxid, bytes, role: this.#view.status().role.state });
    const chunks = Readable.from(yieldBetweenChunks(snapshot, response), { objectMode: false, highWaterMark: 1 });
    chunks.once('end', () => (this.#view.snapshotRequests.relieveMemory = undefined));
    try {
      // The fastest level, because the server shares this processor with its clients.
      if (gzip) await pipeline(chunks, createGzip({ level: constants.Z_BEST_SPEED }), response);
      else await pipeline(chunks, response);
      logger.info('streamed a snapshot', { zxid, bytes });
    } catch (error) {
      logger.warn('a snapshot download was aborted', { zxid, reason: String(error) });
    } finally {
      // If the client disconnected before the first chunk, the generator never ran and did not close it.
      snapshot.close();
    }
  }
}

/** The chunks of the snapshot, one per event loop turn, so that the server answers its clients in between. */
async function* yieldBetweenChunks(
  snapshot: DatabaseSnapshot,
  response: ServerResponse,
): AsyncGenerator<Uint8Array, void, undefined> {
  for (const chunk of streamSnapshotFile(snapshot)) {
    yield chunk;
    await setImmediate();
    // A shortage of memory closes the snapshot too, which would then seem to be corrupt.
    if (response.destroyed) throw new Error('the connection is closed');
  }
}

/** True if the Accept-Encoding header lists gzip, with a quality other than 0. */
function acceptsGzip({ headers }: IncomingMessage): boolean {
  return /(?:^|[\s,])gzip(?!\s*;\s*q=0(?:\.0*)?\s*(?:,|$))/i.test(headers['accept-encoding']?.toString() ?? '');
}
