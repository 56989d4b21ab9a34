import type { Step } from '../step.ts';
import type { Client, CloseClient, DeferredFrame } from './client.ts';
import type { FairShares } from './fair-shares.ts';
import type { GreedyClients } from './greedy-clients.ts';
import type { RequestThrottle } from './request-throttle.ts';
import { QUEUED_READ_COST_MAX } from '../request-types.ts';

/**
 * Reply bytes that a client may cause in one step. Its further requests wait until it has received them. Without this
 * limit a packet of 64 KiB could request gigabytes, which the server would create at once and keep until the client
 * reads them.
 */
export const REPLY_BYTES_PER_STEP = 1024 * 1024;

/**
 * The server continues to read from a client that is behind until its waiting frames take this much memory. Otherwise the heartbeats of a
 * slow reader would not arrive.
 */
const DEFERRED_BYTES_MAX = 4 * 1024 * 1024;

/** The memory of a waiting frame besides its bytes. */
const DEFERRED_FRAME_BYTES = 256;

/** Closing clients frees this much more than the limit demands, so that a flood does not sort them in every step. */
const SHED_SHARE = 1 / 8;

/** What {@link ClientBackpressure} does with frames. */
export interface FrameHandler {
  process(client: Client, frame: Uint8Array): void;
  /** Processes a frame that had to wait. */
  processLate(client: Client, frame: DeferredFrame): void;
}

/** What decides whether a request has to wait for those of other clients, and what reports it. */
interface Limits {
  readonly throttle: RequestThrottle;
  readonly shares: FairShares;
  readonly greedy: GreedyClients;
}

/**
 * Pauses clients that request more than they receive, or more than their share. Their further requests wait here or, unread, in their
 * sockets.
 */
export class ClientBackpressure {
  readonly #bytesPerStep: number;
  readonly #throttle: RequestThrottle;
  readonly #shares: FairShares;
  readonly #greedy: GreedyClients;
  readonly #step: Step;
  readonly #handler: FrameHandler;
  readonly #finished: (client: Client) => void;
  readonly #paused = new Set<Client>();
  /** Of all clients. */
  #deferredBytes = 0;

  /** @param finished Called when all frames of a disconnected client are processed. */
  constructor(
    bytesPerStep: number,
    { throttle, shares, greedy }: Limits,
    step: Step,
    handler: FrameHandler,
    finished: (client: Client) => void,
  ) {
    this.#bytesPerStep = bytesPerStep;
    this.#throttle = throttle;
    this.#shares = shares;
    this.#greedy = greedy;
    this.#step = step;
    this.#handler = handler;
    this.#finished = finished;
  }

  /** Processes a frame now or, if the client is paused, later. */
  handleFrame(client: Client, frame: Uint8Array): void {
    if (!client.isPaused) {
      const isThrottled = this.#throttle.mustWait(client, frame);
      if (!isThrottled && this.#mayContinue(client) && this.#shares.admit(client, frame)) {
        this.#handler.process(client, frame);
        return;
      }
      client.isPaused = true;
      this.#paused.add(client);
      if (isThrottled) this.#throttle.add(client);
    }
    // A frame that waits for long must not keep the memory that it shares with the requests of other clients.
    client.deferredFrames.push({ frame: client.isBehind ? frame.slice() : frame, sinceMs: this.#step.nowMs });
    this.#countDeferred(client, DEFERRED_FRAME_BYTES + frame.length);
    this.#updateSocket(client);
  }

  /** Lets the further frames of a client wait until {@link handleDrain}. */
  handleBehind(client: Client): void {
    client.isBehind = true;
    // From now on it waits for its own reading, and not for this server.
    this.#greedy.endWait(client);
    this.#updateSocket(client);
  }

  /** Continues with the deferred frames, because the client has received everything that was sent to it. */
  handleDrain(client: Client): void {
    client.isBehind = false;
    if (client.isPaused && !this.#waitsForTurn(client)) this.#continue(client);
    this.#updateSocket(client);
  }

  /** Processes the waiting writes of a paused client that has disconnected, and then calls `finished`. */
  finishDisconnected(client: Client): void {
    client.isDisconnected = true;
    if (!this.#waitsForTurn(client)) this.#continue(client);
  }

  /** Whether the next request of the client waits until {@link admitWaiting} lets it in. */
  #waitsForTurn(client: Client): boolean {
    return this.#throttle.waiting.has(client) || this.#shares.isWaiting(client);
  }

  /** True if {@link admitWaiting} can let a request in. */
  get canAdmitWaiting(): boolean {
    return this.#shares.canAdmitWaiting || (this.#throttle.waiting.size > 0 && !this.#throttle.isFull);
  }

  /** Continues with the requests that waited for their turn, as far as the limits allow. */
  admitWaiting(): void {
    if (!this.canAdmitWaiting) return;
    const proceed = (client: Client): void => {
      this.#continue(client);
      this.#updateSocket(client);
    };
    this.#shares.admitWaiting(proceed);
    for (const client of this.#throttle.waiting) {
      if (this.#throttle.isFull) return;
      this.#throttle.remove(client);
      proceed(client);
    }
  }

  /**
   * Closes the clients with the most waiting frames if those of all clients take more than `bytesMax`. Pausing cannot bound them: a frame
   * is known to wait only once it is read, and to read from no socket would delay every client.
   */
  shedAbove(bytesMax: number, close: CloseClient): void {
    if (this.#deferredBytes <= bytesMax) return;
    for (const client of [...this.#paused].sort((a, b) => b.deferredBytes - a.deferredBytes)) {
      if (this.#deferredBytes <= bytesMax * (1 - SHED_SHARE)) return;
      const text =
        `the waiting requests of all clients exceed ${bytesMax} bytes, and this client has the most (${client.deferredBytes} bytes); ` +
        'send fewer requests at once, or raise the memory of the server';
      close(client, { code: 'tooManyWaitingRequests', text });
    }
  }

  /** The clients that are paused now. */
  get pausedClients(): Iterable<Client> {
    return this.#paused;
  }

  /**
   * True if the client may be silent because of this server, which has paused reading from it. A client that is paused only because it
   * does not read its replies can still time out.
   */
  isReadPaused(client: Client): boolean {
    return client.isPaused && !client.isDisconnected && (!client.isBehind || client.pendingRequests.length > 0);
  }

  /** Removes a client whose connection is closed. */
  remove(client: Client): void {
    client.deferredFrames.clear();
    this.#countDeferred(client, -client.deferredBytes);
    this.#paused.delete(client);
    this.#throttle.remove(client);
    this.#shares.remove(client);
    this.#greedy.remove(client);
  }

  #continue(client: Client): void {
    while (client.isDisconnected || this.#mayContinue(client)) {
      const next = client.deferredFrames.peek();
      if (next === undefined) {
        this.#resume(client);
        return;
      }
      if (this.#throttle.mustWait(client, next.frame)) {
        this.#throttle.add(client);
        return;
      }
      if (!this.#shares.admit(client, next.frame)) return;
      this.#greedy.endWait(client);
      client.deferredFrames.shift();
      this.#countDeferred(client, -(DEFERRED_FRAME_BYTES + next.frame.length));
      this.#handler.processLate(client, next);
      // Closing the client has removed its deferred frames.
      if (client.phase === 'closed') return;
    }
  }

  #countDeferred(client: Client, bytes: number): void {
    client.deferredBytes += bytes;
    this.#deferredBytes += bytes;
  }

  #resume(client: Client): void {
    if (client.isDisconnected) {
      this.#finished(client);
      return;
    }
    this.#greedy.endWait(client);
    client.isPaused = false;
    this.#paused.delete(client);
  }

  #updateSocket(client: Client): void {
    const paused = client.isPaused && (!client.isBehind || client.deferredBytes >= DEFERRED_BYTES_MAX);
    if (paused === client.isSocketPaused || client.phase === 'closed') return;
    client.isSocketPaused = paused;
    this.#step.emit({ type: 'pauseClient', client: client.id, paused });
  }

  /** False if the client has to receive replies first. */
  #mayContinue(client: Client): boolean {
    if (client.isBehind || client.queuedReadCost >= QUEUED_READ_COST_MAX) return false;
    return this.#shares.mayReadMore(client, this.#bytesPerStep);
  }
}
