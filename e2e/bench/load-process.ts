import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { JuteWriter } from '../interop/raw/jute.ts';
import { requestFrame, type Operation } from '../interop/raw/operations.ts';
import { worldAll } from '../interop/raw/records.ts';

// The load generator: `node load-process.ts SPEC` runs a LoadSpec, given as JSON, and prints a LoadResult as JSON. Each session keeps a
// constant number of requests outstanding. Frames are serialized only once, because this process shares the CPU with the servers.

/** The requests of a workload. */
export type Workload =
  /** Reads and writes of the same znodes. */
  | { readonly kind: 'mixed'; readonly readShare: number }
  /** Creates znodes, or creates and deletes an ephemeral znode alternately. */
  | { readonly kind: 'create' | 'ephemeral' }
  /** Multis with this number of writes. */
  | { readonly kind: 'multi'; readonly parts: number };

export interface LoadSpec {
  readonly ports: readonly number[];
  /** The certificates and the key of the sessions, in PEM. Undefined for plaintext. */
  readonly tls?: { readonly ca: string; readonly cert: string; readonly key: string } | undefined;
  readonly workload: Workload;
  readonly payloadBytes: number;
  readonly sessions: number;
  /** Outstanding requests per session. */
  readonly outstanding: number;
  readonly warmUpMs: number;
  readonly measureMs: number;
  /** An existing znode without children, below which the workload creates its znodes. */
  readonly root: string;
}

export interface LoadResult {
  readonly operationsPerSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
}

const xidOffset = 4;
const errorOffset = 16;
const pingEveryMs = 3000;
/** Length of a Stat, which the reply to a multi contains for each setData. */
const statBytes = 68;

interface SlotRequest {
  readonly frame: Buffer;
  /** Minimum length of a successful reply. */
  readonly replyBytesMin: number;
}

/** One session. Each of its outstanding requests has a slot with a znode of its own. */
class LoadSession {
  readonly #socket: Socket;
  readonly #spec: LoadSpec;
  readonly #number: number;
  readonly #data: Buffer;
  readonly #onLatency: (ms: number) => void;
  readonly #sentMs: Float64Array;
  /** Minimum length of the reply to each slot's outstanding request. */
  readonly #replyBytesMin: Uint32Array;
  /** The possible requests of each slot. */
  readonly #requests: (readonly SlotRequest[])[] = [];
  /** The number of requests that each slot has sent. */
  readonly #sentCount: Uint32Array;
  /** The number of replies. They arrive in the order of the requests. */
  #replyCount = 0;
  #received: Buffer = Buffer.alloc(0);
  #onReply: (frame: Buffer) => void = () => undefined;
  #pings = 0;

  constructor(socket: Socket, spec: LoadSpec, number: number, onLatency: (ms: number) => void) {
    this.#socket = socket;
    this.#spec = spec;
    this.#number = number;
    this.#data = Buffer.alloc(spec.payloadBytes, 'x');
    this.#onLatency = onLatency;
    this.#sentMs = new Float64Array(spec.outstanding);
    this.#replyBytesMin = new Uint32Array(spec.outstanding);
    this.#sentCount = new Uint32Array(spec.outstanding);
    socket.setNoDelay(true);
    socket.on('data', (chunk: Buffer) => this.#receive(chunk));
    socket.on('error', (error) => {
      throw error;
    });
    socket.on('close', () => {
      throw new Error('the server closed a connection under load');
    });
  }

  /** Opens the session and creates the znodes of its slots. */
  async prepare(): Promise<void> {
    const connectRequest = new JuteWriter().int(0).long(0n).int(30_000).long(0n).buffer(Buffer.alloc(16)).bool(false);
    await this.#exchange(connectRequest.frame());
    for (let slot = 0; slot < this.#spec.outstanding; slot++) {
      const reply = await this.#exchange(requestFrame(1, this.#creation(slot)));
      if (reply.readInt32BE(errorOffset - 4) !== 0)
        throw new Error(`${this.#pathOf(slot)} could not be created; is ${this.#spec.root} empty?`);
      this.#requests.push(this.#requestsOf(slot));
    }
    setInterval(() => this.#ping(), pingEveryMs).unref();
  }

  /** Sends the first request of each slot. Each reply triggers the next request. */
  start(): void {
    const first = Array.from({ length: this.#spec.outstanding }, (_, slot) => this.#next(slot));
    this.#socket.write(Buffer.concat(first));
  }

  #exchange(frame: Buffer): Promise<Buffer> {
    return new Promise((resolve) => {
      this.#onReply = resolve;
      this.#socket.write(frame);
    });
  }

  #ping(): void {
    this.#pings++;
    this.#socket.write(requestFrame(-2, { op: 'ping' }));
  }

  #pathOf(slot: number): string {
    return `${this.#spec.root}/${this.#number}-${slot % this.#spec.outstanding}`;
  }

  #creation(slot: number): Operation {
    const sequential = this.#spec.workload.kind === 'create';
    const path = sequential ? `${this.#pathOf(slot)}-` : this.#pathOf(slot);
    return { op: 'create', path, data: this.#data, acl: worldAll, flags: sequential ? 2 : 0 };
  }

  /** The requests of a slot. They are sent in order, except in a mixed workload, which chooses at random. */
  #requestsOf(slot: number): readonly SlotRequest[] {
    const { workload, payloadBytes } = this.#spec;
    const path = this.#pathOf(slot);
    const set = (at: number) => ({ op: 'setData', path: this.#pathOf(at), data: this.#data, version: -1 }) as const;
    const request = (operation: Operation, leastBytes = 0): SlotRequest => ({
      frame: requestFrame(1, operation),
      replyBytesMin: leastBytes,
    });
    switch (workload.kind) {
      case 'mixed':
        return [request({ op: 'getData', path, watch: false }, payloadBytes), request(set(slot))];
      case 'create':
        return [request(this.#creation(slot))];
      case 'ephemeral': {
        const ephemeral = `${path}-ephemeral`;
        const creation: Operation = { op: 'create', path: ephemeral, data: this.#data, acl: worldAll, flags: 1 };
        return [request(creation), request({ op: 'delete', path: ephemeral, version: -1 })];
      }
      case 'multi': {
        const parts = Array.from({ length: workload.parts }, (_, part) => set(slot + part));
        return [request({ op: 'multi', parts }, workload.parts * statBytes)];
      }
    }
  }

  #next(slot: number): Buffer {
    const { workload } = this.#spec;
    const requests = this.#requests[slot] ?? [];
    const index =
      workload.kind === 'mixed' ? Number(Math.random() >= workload.readShare) : (this.#sentCount[slot] ?? 0);
    const request = requests[index % requests.length];
    if (request === undefined) throw new RangeError(`no slot ${slot}`);
    this.#sentCount[slot] = index + 1;
    this.#sentMs[slot] = performance.now();
    this.#replyBytesMin[slot] = request.replyBytesMin;
    return request.frame;
  }

  #receive(chunk: Buffer): void {
    const bytes = this.#received.length === 0 ? chunk : Buffer.concat([this.#received, chunk]);
    const nowMs = performance.now();
    const nextRequests: Buffer[] = [];
    let offset = 0;
    while (bytes.length - offset >= 4) {
      const end = offset + 4 + bytes.readInt32BE(offset);
      if (end > bytes.length) break;
      this.#reply(bytes, offset, end, nowMs, nextRequests);
      offset = end;
    }
    this.#received = offset === bytes.length ? Buffer.alloc(0) : Buffer.from(bytes.subarray(offset));
    if (nextRequests.length > 0)
      this.#socket.write(nextRequests.length === 1 ? (nextRequests[0] ?? '') : Buffer.concat(nextRequests));
  }

  #reply(bytes: Buffer, start: number, end: number, nowMs: number, nextRequests: Buffer[]): void {
    if (this.#sentMs[0] === 0) {
      this.#onReply(bytes.subarray(start + 4, end));
      return;
    }
    if (this.#pings > 0 && bytes.readInt32BE(start + xidOffset) === -2) {
      this.#pings--;
      return;
    }
    const error = bytes.readInt32BE(start + errorOffset);
    if (error !== 0) throw new Error(`a request failed with error ${error}`);
    const slot = this.#replyCount++ % this.#spec.outstanding;
    if (end - start < (this.#replyBytesMin[slot] ?? 0)) throw new Error('a reply is too short');
    this.#onLatency(nowMs - (this.#sentMs[slot] ?? 0));
    nextRequests.push(this.#next(slot));
  }
}

async function run(spec: LoadSpec): Promise<LoadResult> {
  let latenciesMs: number[] | undefined;
  const onLatency = (ms: number): void => {
    latenciesMs?.push(ms);
  };
  const sessions = Array.from({ length: spec.sessions }, (_, number) => {
    const address = { port: spec.ports[number % spec.ports.length] ?? 0, host: '127.0.0.1' };
    const socket = spec.tls === undefined ? connect(address) : connectTls({ ...address, ...spec.tls });
    return new LoadSession(socket, spec, number, onLatency);
  });
  await Promise.all(sessions.map((session) => session.prepare()));
  for (const session of sessions) session.start();
  await new Promise((resolve) => setTimeout(resolve, spec.warmUpMs));
  const measured: number[] = [];
  latenciesMs = measured;
  const startMs = performance.now();
  await new Promise((resolve) => setTimeout(resolve, spec.measureMs));
  latenciesMs = undefined;
  const seconds = (performance.now() - startMs) / 1000;
  const sorted = Float64Array.from(measured).sort();
  const percentile = (share: number): number => sorted[Math.floor(share * (sorted.length - 1))] ?? Number.NaN;
  return { operationsPerSecond: sorted.length / seconds, p50Ms: percentile(0.5), p99Ms: percentile(0.99) };
}

const result = await run(JSON.parse(process.argv[2] ?? '') as LoadSpec);
process.stdout.write(JSON.stringify(result), () => process.exit(0));
