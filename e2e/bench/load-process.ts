import { connect, type OnReadOpts, type Socket } from 'node:net';
import { createHistogram } from 'node:perf_hooks';
import { createInterface } from 'node:readline';
import { JuteWriter } from '../interop/raw/jute.ts';
import { requestFrame, type Operation } from '../interop/raw/operations.ts';
import { worldAll } from '../interop/raw/records.ts';
import type { LoadReport, LoadSpec } from './load.ts';

// Our load generator: `node load-process.ts SPEC`. load.ts describes its input and output. Each session keeps a constant number of
// requests outstanding. This process shares the CPU with the servers, so it serializes each request once, and reads only the header of
// a reply, in place.

const XID_OFFSET = 4;
const ERROR_OFFSET = 16;
const HEADER_BYTES = 20;
const PING_XID = -2;
const PERSISTENT_RECURSIVE = 1;
const CONNECTING_MAX = 100;
const SLAB_BYTES = 1024 * 1024;

interface SlotRequest {
  readonly frame: Buffer;
  /** Minimum length of a successful reply. */
  readonly replyBytesMin: number;
}

const spec = JSON.parse(process.argv[2] ?? '') as LoadSpec;
const data = Buffer.alloc(spec.payloadBytes, 'x');
const znodesPerSession = spec.hasOneZnode === true ? 1 : spec.outstanding;
const latenciesUs = createHistogram();
const input = Buffer.alloc(SLAB_BYTES);
/** The requests that the current read has triggered. */
const due: Buffer[] = [];
let slab = Buffer.allocUnsafe(0);

/** Sends the due requests in one write. They are joined in a slab, which is used again unless the socket still holds the bytes. */
function flush(socket: Socket, count: number): void {
  if (count === 1) {
    socket.write(due[0] ?? '');
    return;
  }
  let bytes = 0;
  for (let at = 0; at < count; at++) bytes += due[at]?.length ?? 0;
  if (bytes > slab.length) slab = Buffer.allocUnsafe(Math.max(bytes, SLAB_BYTES));
  for (let at = 0, offset = 0; at < count; at++) offset += due[at]?.copy(slab, offset) ?? 0;
  socket.write(slab.subarray(0, bytes));
  if (socket.writableLength > 0) slab = slab.subarray(bytes);
}

/** One session. Each of its outstanding requests has a slot with a znode of its own. */
class LoadSession {
  readonly #socket: Socket;
  readonly #number: number;
  readonly #sentMs = new Float64Array(spec.outstanding);
  /** Minimum length of the reply to each slot's outstanding request. */
  readonly #replyBytesMin = new Uint32Array(spec.outstanding);
  /** The possible requests of each slot. */
  readonly #requests: (readonly SlotRequest[])[] = [];
  /** The slot of the next reply. Replies arrive in the order of the requests. */
  #slot = 0;
  /** The start of a header that the last read has cut. */
  readonly #header = Buffer.alloc(HEADER_BYTES);
  #headerBytes = 0;
  /** The bytes of the current reply, after its header, that have not arrived yet. */
  #missingBytes = 0;
  /** The current frame is the reply to a ping, or a watch event. */
  #isUnnumbered = false;
  #isOpen = false;
  /** Set while a request of the preparation is outstanding. */
  #onPrepared: (() => void) | undefined;

  constructor(number: number) {
    this.#number = number;
    const onread: OnReadOpts = { buffer: input, callback: (bytes) => this.#receive(bytes) };
    const address = { port: spec.ports[number % spec.ports.length] ?? 0, host: '127.0.0.1', onread };
    this.#socket = connect(address);
    this.#socket.setNoDelay(true);
    this.#socket.on('close', () => {
      throw new Error('the server closed a connection under load');
    });
  }

  /** Opens the session and creates the znodes of its slots. */
  async prepare(): Promise<void> {
    await this.#open();
    for (let slot = 0; slot < spec.outstanding; slot++) {
      if (slot < znodesPerSession) await this.#exchange(requestFrame(1, this.#creation(slot)));
      this.#requests.push(this.#requestsOf(slot));
    }
  }

  /** In place of {@link prepare} and {@link start}. */
  async watch(): Promise<void> {
    await this.#open();
    await this.#exchange(requestFrame(1, { op: 'addWatch', path: spec.root, mode: PERSISTENT_RECURSIVE }));
  }

  async #open(): Promise<void> {
    await this.#exchange(
      new JuteWriter().int(0).long(0n).int(40_000).long(0n).buffer(Buffer.alloc(16)).bool(false).frame(),
    );
    this.#isOpen = true;
  }

  /** Sends the first request of each slot. Each reply triggers the next request. */
  start(): void {
    for (let slot = 0; slot < spec.outstanding; slot++) due[slot] = this.#next(slot, performance.now());
    flush(this.#socket, spec.outstanding);
  }

  ping(): void {
    if (this.#isOpen) this.#socket.write(requestFrame(PING_XID, { op: 'ping' }));
  }

  #exchange(frame: Buffer): Promise<void> {
    return new Promise((resolve) => {
      this.#onPrepared = resolve;
      this.#socket.write(frame);
    });
  }

  #pathOf(slot: number): string {
    return `${spec.root}/${this.#number}-${slot % znodesPerSession}`;
  }

  #creation(slot: number): Operation {
    const sequential = spec.workload.kind === 'create';
    const path = sequential ? `${this.#pathOf(slot)}-` : this.#pathOf(slot);
    return { op: 'create', path, data, acl: worldAll, flags: sequential ? 2 : 0 };
  }

  /** The requests of a slot. A mixed workload chooses between them at random. */
  #requestsOf(slot: number): readonly SlotRequest[] {
    const { workload, payloadBytes } = spec;
    const path = this.#pathOf(slot);
    const request = (operation: Operation, replyBytesMin = 0): SlotRequest => ({
      frame: requestFrame(1, operation),
      replyBytesMin,
    });
    switch (workload.kind) {
      case 'mixed':
        return [
          request({ op: 'getData', path, watch: false }, payloadBytes),
          request({ op: 'setData', path, data, version: -1 }),
        ];
      case 'create':
        return [request(this.#creation(slot))];
      default:
        throw new Error(`our generator has no workload ${workload.kind}`);
    }
  }

  #next(slot: number, nowMs: number): Buffer {
    const { workload } = spec;
    const requests = this.#requests[slot];
    const index = workload.kind === 'mixed' ? Number(Math.random() >= workload.readShare) : 0;
    const request = requests?.[index];
    if (request === undefined) throw new RangeError(`no slot ${slot}`);
    this.#sentMs[slot] = nowMs;
    this.#replyBytesMin[slot] = request.replyBytesMin;
    return request.frame;
  }

  #receive(bytes: number): boolean {
    const nowMs = performance.now();
    let dueCount = 0;
    for (let offset = 0; offset < bytes;) {
      if (this.#missingBytes === 0) {
        if (this.#headerBytes === 0 && bytes - offset >= HEADER_BYTES) {
          this.#readHeader(input, offset);
          offset += HEADER_BYTES;
        } else {
          const copied = input.copy(this.#header, this.#headerBytes, offset, bytes);
          offset += copied;
          this.#headerBytes = (this.#headerBytes + copied) % HEADER_BYTES;
          if (this.#headerBytes > 0) break;
          this.#readHeader(this.#header, 0);
        }
      }
      const skipped = Math.min(this.#missingBytes, bytes - offset);
      offset += skipped;
      this.#missingBytes -= skipped;
      if (this.#missingBytes > 0 || this.#isUnnumbered) continue;
      if (this.#onPrepared === undefined) {
        const slot = this.#slot;
        this.#slot = (slot + 1) % spec.outstanding;
        latenciesUs.record(Math.max(1, Math.round(1000 * (nowMs - (this.#sentMs[slot] ?? 0)))));
        due[dueCount++] = this.#next(slot, nowMs);
      } else {
        this.#onPrepared();
        this.#onPrepared = undefined;
      }
    }
    if (dueCount > 0) flush(this.#socket, dueCount);
    return true;
  }

  #readHeader(bytes: Buffer, start: number): void {
    const frameBytes = 4 + bytes.readInt32BE(start);
    this.#missingBytes = frameBytes - HEADER_BYTES;
    // The reply to the connect request has another header.
    if (!this.#isOpen) return;
    this.#isUnnumbered = bytes.readInt32BE(start + XID_OFFSET) < 0;
    if (this.#isUnnumbered) return;
    const error = bytes.readInt32BE(start + ERROR_OFFSET);
    if (error !== 0) throw new Error(`a request below ${spec.root} failed with error ${error}`);
    if (frameBytes < (this.#replyBytesMin[this.#slot] ?? 0)) throw new Error('a reply is too short');
  }
}

const sessions: LoadSession[] = [];
// Under load, the requests keep a session alive. Before that, it may wait long for the other sessions.
const pings = setInterval(() => sessions.forEach((session) => session.ping()), 10_000);
const prepareSessions = async (): Promise<void> => {
  while (sessions.length < spec.sessions) {
    const session = new LoadSession(sessions.length);
    sessions.push(session);
    await session.prepare();
  }
};
await Promise.all(Array.from({ length: CONNECTING_MAX }, prepareSessions));
await Promise.all(Array.from({ length: spec.watchers ?? 0 }, (_, number) => new LoadSession(number).watch()));
clearInterval(pings);
for (const session of sessions) session.start();

let sinceMs = performance.now();
createInterface({ input: process.stdin })
  .on('line', () => {
    const nowMs = performance.now();
    const report: LoadReport = {
      operations: latenciesUs.count,
      seconds: (nowMs - sinceMs) / 1000,
      p99Ms: latenciesUs.percentile(99) / 1000,
      maxMs: latenciesUs.max / 1000,
    };
    latenciesUs.reset();
    sinceMs = nowMs;
    process.stdout.write(`${JSON.stringify(report)}\n`);
  })
  .on('close', () => process.exit(0));
