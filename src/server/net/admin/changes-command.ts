import { open, readdir, type FileHandle } from 'node:fs/promises';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { join } from 'node:path';
import {
  CHANGES,
  CHANGES_HEADERS,
  CHANGES_PARAMETERS,
  CHANGES_REJECTION_HEADER,
  SESSION_ORIGINS,
  TIMELINE_HEADER,
  type SessionOriginsResponse,
} from '../../../common/admin-api.ts';
import {
  encodeOrigin,
  type ChangeAnswer,
  type ChangeBatch,
  type ChangeRejection,
  type ChangeRequest,
} from '../../../common/change-stream.ts';
import { formatZxid } from '../../../common/zxid.ts';
import { CommittedLogReader, type Reading } from '../../../state/storage/committed-log.ts';
import { VERSION_DIRECTORY } from '../../../state/storage/formats/file-names.ts';
import type { ZabRole } from '../../zab/types.ts';
import { createLane } from '../../runtime/thread-pool.ts';
import { isServing, timelineOf, type ServerView } from '../server-view.ts';
import type { AdminAuth } from './admin-auth.ts';
import { NOT_SERVING, sendError, streamJson, type AdminError } from './admin-response.ts';

const inLane = createLane();

/** Each request holds one batch in memory until its client has received it. */
const CONCURRENT_REQUESTS_MAX = 16;

/** A client that reads nothing of its batch for this time is disconnected. */
const STALL_TIMEOUT_MS = 10_000;

const REJECTIONS: Readonly<Record<ChangeRejection['type'], AdminError>> = {
  tooOld: { status: 410, error: 'the log of this member does not reach back to the cursor: ask another member' },
  ahead: { status: 503, error: 'the cursor is ahead of this member: retry, or ask another member' },
  otherTimeline: { status: 409, error: 'the ensemble is on another timeline than the cursor' },
  diverged: { status: 409, error: 'the history of the ensemble does not contain the transaction of the cursor' },
};

const INVALID_NUMBER: AdminError = { status: 400, error: 'after and checksum must be numbers such as 0x300000005' };

/**
 * Answers `GET /commands/changes`, for administrators: the committed transactions after a cursor, as the records of the log files.
 * Readers pull one batch after the other, so nothing is buffered or retained for a reader that is slow or gone.
 */
export class ChangesCommand {
  readonly #view: ServerView;
  readonly #auth: AdminAuth;
  /** A member has another role object for each period in which it serves. */
  readonly #readers = new WeakMap<ZabRole, CommittedLogReader>();
  #requests = 0;

  constructor(view: ServerView, auth: AdminAuth) {
    this.#view = view;
    this.#auth = auth;
  }

  /** Resolves when the response has ended. */
  async answer(request: IncomingMessage, query: URLSearchParams, response: ServerResponse): Promise<void> {
    const error = this.#auth.authorize(request) ?? this.#checkLoad();
    const changeRequest = parseRequest(query);
    if (error !== undefined || changeRequest === undefined)
      return sendError(response, CHANGES, error ?? INVALID_NUMBER);
    const closed = new Promise((resolve) => response.once('close', resolve));
    this.#requests++;
    try {
      const answer = await this.#read(changeRequest);
      if (answer === undefined) sendError(response, CHANGES, { status: 503, error: NOT_SERVING });
      else if (answer.type === 'batch') sendBatch(response, answer);
      else sendRejection(response, answer);
    } catch (reason) {
      // Most likely a purge has removed the file. The next request finds out what remains.
      sendError(response, CHANGES, { status: 503, error: `cannot read the log (${String(reason)}): retry` });
    }
    await closed;
    this.#requests--;
  }

  #checkLoad(): AdminError | undefined {
    if (this.#requests < CONCURRENT_REQUESTS_MAX) return undefined;
    const error = `${CONCURRENT_REQUESTS_MAX} readers are served already: use another member, or retry`;
    return { status: 429, error, headers: { 'retry-after': '1' } };
  }

  /** Undefined unless the member serves all the time: otherwise it may have applied or logged entries that are not committed. */
  async #read(request: ChangeRequest): Promise<ChangeAnswer | undefined> {
    const view = this.#view;
    const { role } = view.status();
    const syncedAtMs = Date.now();
    if (!isServing(view) || !(await view.sync())) return undefined;
    const { lastZxid: committedZxid, epoch } = view.status();
    const timeline = timelineOf(view);
    await view.flushLog();
    const [logs, snapshots] = [
      join(view.config.dataLogDir, VERSION_DIRECTORY),
      join(view.config.dataDir, VERSION_DIRECTORY),
    ];
    const fileNames = await inLane(async () => [...new Set([...(await readdir(logs)), ...(await readdir(snapshots))])]);
    const reader = this.#readers.get(role) ?? new CommittedLogReader();
    this.#readers.set(role, reader);
    const answer = await run(reader.answer(request, { timeline, epoch, committedZxid, syncedAtMs, fileNames }), logs);
    return view.status().role === role ? answer : undefined;
  }
}

/** Answers `GET /commands/session_origins`, for administrators. */
export async function answerSessionOrigins(
  view: ServerView,
  auth: AdminAuth,
  query: URLSearchParams,
  response: ServerResponse,
): Promise<void> {
  const after = parseNumber(query.get(CHANGES_PARAMETERS.zxid)) ?? 0;
  const error = auth.authorize(response.req) ?? (Number.isNaN(after) ? INVALID_NUMBER : undefined);
  if (error !== undefined) return sendError(response, SESSION_ORIGINS, error);
  const origins = view.inspect().sessionOrigins(after).values().map(encodeOrigin);
  const body = { command: SESSION_ORIGINS, error: null, timeline: timelineOf(view), origins };
  await streamJson(response, body satisfies Record<keyof SessionOriginsResponse, unknown>);
}

function parseRequest(query: URLSearchParams): ChangeRequest | undefined {
  const zxid = parseNumber(query.get(CHANGES_PARAMETERS.zxid));
  const checksum = parseNumber(query.get(CHANGES_PARAMETERS.checksum));
  if (Number.isNaN(zxid) || Number.isNaN(checksum)) return undefined;
  const timeline = query.get(CHANGES_PARAMETERS.timeline) ?? undefined;
  return { timeline, after: zxid === undefined ? undefined : { zxid, checksum } };
}

/** NaN if the text is invalid. */
function parseNumber(text: string | null): number | undefined {
  if (text === null) return undefined;
  return /^0x[0-9a-f]+$/i.test(text) && Number.isSafeInteger(Number(text)) ? Number(text) : NaN;
}

/** Carries out the reads in libuv's threads, so that a slow disk does not block the event loop. */
async function run<Result>(reading: Reading<Result>, directory: string): Promise<Result> {
  let file: { readonly name: string; readonly handle: FileHandle } | undefined;
  try {
    let step = reading.next();
    while (step.done !== true) {
      const { name, offset, length } = step.value;
      if (file?.name !== name) {
        await file?.handle.close();
        file = { name, handle: await inLane(() => open(join(directory, name))) };
      }
      const { handle } = file;
      const { buffer, bytesRead } = await inLane(() => handle.read(Buffer.allocUnsafeSlow(length), 0, length, offset));
      step = reading.next(buffer.subarray(0, bytesRead));
    }
    return step.value;
  } finally {
    await file?.handle.close();
  }
}

function sendBatch(response: ServerResponse, batch: ChangeBatch): void {
  const { zxid, checksum } = batch.last;
  response.setTimeout(STALL_TIMEOUT_MS, () => response.destroy());
  response.writeHead(200, {
    'content-type': 'application/octet-stream',
    'content-length': batch.records.reduce((sum, { length }) => sum + length, 0),
    'cache-control': 'no-store',
    [TIMELINE_HEADER]: batch.timeline,
    [CHANGES_HEADERS.after]: formatZxid(batch.after),
    [CHANGES_HEADERS.lastZxid]: formatZxid(zxid),
    ...(checksum !== undefined && { [CHANGES_HEADERS.lastChecksum]: `0x${checksum.toString(16)}` }),
    [CHANGES_HEADERS.committedZxid]: formatZxid(batch.committedZxid),
    [CHANGES_HEADERS.syncedAtMs]: batch.syncedAtMs,
  });
  for (const part of batch.records) response.write(part);
  response.end();
}

function sendRejection(response: ServerResponse, { type, timeline, committedZxid }: ChangeRejection): void {
  const headers = {
    [CHANGES_REJECTION_HEADER]: type,
    [TIMELINE_HEADER]: timeline,
    [CHANGES_HEADERS.committedZxid]: formatZxid(committedZxid),
  };
  sendError(response, CHANGES, { ...REJECTIONS[type], headers });
}
