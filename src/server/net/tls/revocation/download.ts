import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { request, type IncomingMessage } from 'node:http';
import type { Readable } from 'node:stream';

/** What to fetch, and within which limits. */
export interface Download {
  readonly url: string;
  readonly bytesMax: number;
  readonly timeoutMs: number;
  /** Is sent with POST. */
  readonly ocspRequest?: Buffer;
}

/**
 * Fetches an `http:` URL, or for a CRL also a `file:` URL. It follows no redirect, so that only a CA chooses where this server connects.
 * @throws Error with the cause
 */
export async function download({ url, bytesMax, timeoutMs, ocspRequest }: Download): Promise<Buffer> {
  const signal = AbortSignal.timeout(timeoutMs);
  try {
    const chunks: Buffer[] = [];
    let length = 0;
    for await (const chunk of (await open(new URL(url), signal, ocspRequest)) as AsyncIterable<Buffer>) {
      length += chunk.length;
      if (length > bytesMax) throw new Error(`the answer is larger than ${bytesMax} bytes`);
      chunks.push(chunk);
    }
    return Buffer.concat(chunks);
  } catch (error) {
    if (signal.aborted) throw new Error(`no answer within ${timeoutMs} ms`, { cause: error });
    // The error for a host with several addresses has no message.
    if (error instanceof Error && 'code' in error)
      throw new Error(`cannot be read: ${String(error.code)}`, { cause: error });
    throw error;
  }
}

async function open(url: URL, signal: AbortSignal, ocspRequest: Buffer | undefined): Promise<Readable> {
  if (url.protocol === 'file:' && ocspRequest === undefined) {
    // Opening a named pipe would block a thread.
    if (!(await stat(url)).isFile()) throw new Error('it is not a regular file');
    return createReadStream(url, { signal });
  }
  if (url.protocol !== 'http:') throw new Error(`${url.protocol} URLs are not supported`);
  const post = ocspRequest && { method: 'POST', headers: { 'content-type': 'application/ocsp-request' } };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    const outgoing = request(url, { ...post, signal, agent: false }, resolve);
    outgoing.on('error', reject).end(ocspRequest);
    outgoing.on('close', () => reject(new Error('the connection closed without an answer')));
  });
  if (response.statusCode === 200) return response;
  response.destroy();
  throw new Error(`the answer has the HTTP status ${response.statusCode}`);
}
