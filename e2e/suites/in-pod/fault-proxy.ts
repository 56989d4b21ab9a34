// A proxy between the operator under test and the API server that injects faults. `PUT /faults` sets them, `GET /faults` reports what
// was injected. Runs in the operator's pod with its service account. SEED makes the random numbers repeatable.
import { readFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { Agent, request as httpsRequest } from 'node:https';

/** Numbers are probabilities from 0 to 1. */
interface Faults {
  /** A request is answered with 409 (writes only), 429 or 500, and not forwarded. */
  rejectRequest: number;
  /** A write is forwarded, and the connection is closed instead of sending the response. */
  dropResponse: number;
  /** The connection is closed after half of the response. */
  truncateResponse: number;
  /** After an event, a watch ends, breaks, or sends nothing for a while. */
  interruptWatch: number;
  /** Every deletion and eviction is answered with 500, and not forwarded. */
  rejectDeletions: boolean;
  /** Deletions and evictions of pods wait until this is false. */
  holdPodDeletions: boolean;
  /** Reads get the last response from before this was set, and watches send nothing. Writes are forwarded. */
  staleReads: boolean;
}

interface RecordedResponse {
  readonly status: number;
  readonly body: Buffer;
}

/** How long a silent watch stays open, in milliseconds. */
const SILENCE_MS = 15_000;
const ACCOUNT = '/var/run/secrets/kubernetes.io/serviceaccount';
const { PORT = '6443', SEED = '1', KUBERNETES_SERVICE_HOST, KUBERNETES_SERVICE_PORT } = process.env;

const faults: Faults = {
  rejectRequest: 0,
  dropResponse: 0,
  truncateResponse: 0,
  interruptWatch: 0,
  rejectDeletions: false,
  holdPodDeletions: false,
  staleReads: false,
};
const injected: Record<string, number> = {};
/** Paths of the deletions that `rejectDeletions` has rejected. */
const rejectedDeletions: string[] = [];
/** Deletions of pods that reached the API server, with the status of its response. */
const podDeletions: { readonly path: string; readonly status: number }[] = [];
/** The requests that `holdPodDeletions` keeps waiting. */
const held: { readonly path: string; readonly release: () => void }[] = [];
const recorded = new Map<string, RecordedResponse>();
const watches = new Set<ServerResponse>();
const upstream = new Agent({ keepAlive: true, ca: readFileSync(`${ACCOUNT}/ca.crt`) });
const random = mulberry32(Number(SEED));

createServer((request, response) => {
  answer(request, response).catch((error: unknown) => {
    log('failed', request, String(error));
    response.destroy();
  });
}).listen(Number(PORT), '127.0.0.1');

async function answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
  // The operator may close a connection before it has the response.
  response.on('error', () => undefined);
  const body = await readBody(request);
  const { method = '', url = '' } = request;
  if (url === '/faults') return control(method, body, response);
  const isRead = method === 'GET';
  const isWatch = url.includes('watch=true');
  if (faults.staleReads && isRead && !isLease(url)) {
    if (isWatch) return openSilentWatch(response);
    const before = recorded.get(url);
    if (before !== undefined) return inject('stale read', request, () => reply(response, before.status, before.body));
  }
  const path = url.replace(/\/eviction$/, '');
  const isDeletion = method === 'DELETE' || path !== url;
  const endsPod = isDeletion && path.includes('/pods/');
  if (faults.holdPodDeletions && endsPod) await new Promise<void>((release) => void held.push({ path, release }));
  if (faults.rejectDeletions && isDeletion) {
    rejectedDeletions.push(path);
    return reject(request, response, 500);
  }
  if (occurs(faults.rejectRequest)) {
    const status = pick(isRead ? [429, 500] : [409, 429, 500]);
    return reject(request, response, status);
  }
  const upstreamResponse = await forward(request, body);
  if (isWatch && upstreamResponse.statusCode === 200) return forwardWatch(request, upstreamResponse, response);
  const status = upstreamResponse.statusCode ?? 502;
  const content = await readBody(upstreamResponse);
  if (isRead && !faults.staleReads) recorded.set(url, { status, body: content });
  if (endsPod) podDeletions.push({ path: url, status });
  if (!isRead && occurs(faults.dropResponse)) return inject('response dropped', request, () => response.destroy());
  if (occurs(faults.truncateResponse)) {
    return inject('response truncated', request, () => truncate(response, status, content));
  }
  reply(response, status, content);
}

function control(method: string, body: Buffer, response: ServerResponse): void {
  if (method === 'PUT') {
    const wereReadsStale = faults.staleReads;
    Object.assign(faults, JSON.parse(body.toString()));
    // The open watches have missed events. A broken connection makes the operator list again.
    if (wereReadsStale && !faults.staleReads) for (const watch of watches) watch.destroy();
    if (!faults.holdPodDeletions) for (const { release } of held.splice(0)) release();
  }
  reply(response, 200, Buffer.from(JSON.stringify({ faults, injected, rejectedDeletions, podDeletions, held })));
}

function reject(request: IncomingMessage, response: ServerResponse, status: number): void {
  inject(String(status), request, () => {
    if (status === 429) response.setHeader('Retry-After', '1');
    const content = { kind: 'Status', apiVersion: 'v1', status: 'Failure', code: status, message: 'injected' };
    reply(response, status, Buffer.from(JSON.stringify(content)));
  });
}

function forwardWatch(request: IncomingMessage, upstreamResponse: IncomingMessage, response: ServerResponse): void {
  watches.add(response);
  response.writeHead(200, { 'Content-Type': 'application/json' });
  response.flushHeaders();
  let isInterrupted = false;
  upstreamResponse.on('data', (chunk: Buffer) => {
    if (isInterrupted || faults.staleReads) return;
    response.write(chunk);
    if (!occurs(faults.interruptWatch)) return;
    isInterrupted = true;
    const how = pick(['end', 'break', 'silence'] as const);
    inject(`watch: ${how}`, request, () => {
      if (how === 'end') response.end();
      if (how === 'break') response.destroy();
      if (how === 'silence') setTimeout(() => response.destroy(), SILENCE_MS);
    });
  });
  upstreamResponse.once('error', () => response.destroy());
  upstreamResponse.once('close', () => response.end());
  response.once('close', () => {
    watches.delete(response);
    upstreamResponse.destroy();
  });
}

function openSilentWatch(response: ServerResponse): void {
  watches.add(response);
  response.once('close', () => watches.delete(response));
  response.writeHead(200, { 'Content-Type': 'application/json' });
  response.flushHeaders();
}

/** Sends a request to the API server. Resolves with its response. */
async function forward(from: IncomingMessage, body: Buffer): Promise<IncomingMessage> {
  const { promise, resolve, reject: fail } = Promise.withResolvers<IncomingMessage>();
  const { accept = '*/*', 'content-type': type = 'application/json' } = from.headers;
  const token = readFileSync(`${ACCOUNT}/token`, 'utf8').trim();
  const request = httpsRequest({
    agent: upstream,
    host: KUBERNETES_SERVICE_HOST,
    port: KUBERNETES_SERVICE_PORT,
    method: from.method,
    path: from.url,
    headers: { accept, 'content-type': type, 'content-length': body.length, authorization: `Bearer ${token}` },
  });
  request.once('response', resolve);
  request.once('error', fail);
  request.end(body);
  return await promise;
}

async function readBody(stream: IncomingMessage): Promise<Buffer> {
  const chunks: Buffer[] = [];
  for await (const chunk of stream) chunks.push(chunk as Buffer);
  return Buffer.concat(chunks);
}

function reply(response: ServerResponse, status: number, body: Buffer): void {
  response.writeHead(status, { 'Content-Type': 'application/json' });
  response.end(body);
}

function truncate(response: ServerResponse, status: number, body: Buffer): void {
  response.writeHead(status, { 'Content-Type': 'application/json', 'Content-Length': body.length });
  response.write(body.subarray(0, body.length / 2), () => response.destroy());
}

/** Counts and logs a fault, then carries it out. */
function inject(fault: string, request: IncomingMessage, carryOut: () => void): void {
  injected[fault] = (injected[fault] ?? 0) + 1;
  log(fault, request);
  carryOut();
}

function log(fault: string, { method, url }: IncomingMessage, error?: string): void {
  process.stdout.write(`${JSON.stringify({ time: new Date().toISOString(), fault, method, url, error })}\n`);
}

/** With a stale Lease, the operator would only stop leading. */
function isLease(url: string): boolean {
  return url.includes('/leases');
}

function occurs(probability: number): boolean {
  return probability > 0 && random() < probability;
}

function pick<T>(choices: readonly [T, ...T[]]): T {
  return choices[Math.floor(random() * choices.length)] ?? choices[0];
}

/** A small pseudorandom number generator. */
function mulberry32(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 4_294_967_296;
  };
}
