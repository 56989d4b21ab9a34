import type { Step } from '../step.ts';
import type { Client, DeferredFrame } from './client.ts';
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

/** What {@link ClientBackpressure} does with frames. */
export interface FrameHandler {
  process(client: Client, frame: Uint8Array): void;
  /** Processes a frame that had to wait. */
  processLate(client: Client, frame: DeferredFrame): void;
}

/**
 * Pauses clients that request more than they receive, and all that request more while too many requests are
 * outstanding. Their further requests wait here or, unread, in their sockets.
 */
export class ClientBackpressure {
  readonly #bytesPerStep: number;
  readonly #throttle: RequestThrottle;
  readonly #step: Step;
  readonly #handler: FrameHandler;
  readonly #finished: (client: Client) => void;
  readonly #paused = new Set<Client>();
  #areAllPaused = false;

  /** @param finished Called when all frames of a disconnected client are processed. */
  constructor(
    bytesPerStep: number,
    throttle: RequestThrottle,
    step: Step,
    handler: FrameHandler,
    finished: (client: Client) => void,
  ) {
    this.#bytesPerStep = bytesPerStep;
    this.#throttle = throttle;
    this.#step = step;
    this.#handler = handler;
    this.#finished = finished;
  }

  /** Processes a frame now or, if the client is paused, later. */
  handleFrame(client: Client, frame: Uint8Array): void {
    if (!client.isPaused) {
      const isThrottled = this.#throttle.mustWait(client, frame);
      if (!isThrottled && !this.#isOverLimit(client)) {
        this.#handler.process(client, frame);
        return;
      }
      client.isPaused = true;
      this.#paused.add(client);
      if (isThrottled) this.#throttle.add(client);
    }
    // A frame that waits for long must not keep the memory that it shares with the requests of other clients.
    client.deferredFrames.push({ frame: client.isBehind ? frame.slice() : frame, sinceMs: this.#step.nowMs });
    client.deferredBytes += DEFERRED_FRAME_BYTES + frame.length;
    this.#updateSocket(client);
  }

  /** Lets the further frames of a client wait until {@link handleDrain}. */
  handleBehind(client: Client): void {
    client.isBehind = true;
    this.#updateSocket(client);
  }

  /** Continues with the deferred frames, because the client has received everything that was sent to it. */
  handleDrain(client: Client): void {
    client.isBehind = false;
    if (client.isPaused && !this.#throttle.waiting.has(client)) this.#continue(client);
    this.#updateSocket(client);
  }

  /** True if {@link admitWaiting} can let a request in. */
  get canAdmitWaiting(): boolean {
    return this.#throttle.waiting.size > 0 && !this.#throttle.isFull;
  }

  /** Continues with the requests that waited because too many were outstanding, as far as the limit allows. */
  admitWaiting(): void {
    for (const client of this.#throttle.waiting) {
      if (this.#throttle.isFull) return;
      this.#throttle.remove(client);
      this.#continue(client);
      this.#updateSocket(client);
    }
  }

  /** The clients that are paused now. */
  get pausedClients(): Iterable<Client> {
    return this.#paused;
  }

  /** True while reading from all clients is paused, because too many requests are outstanding. */
  get areAllPaused(): boolean {
    return this.#areAllPaused;
  }

  /**
   * Pauses reading from all clients above the limit of outstanding requests, and resumes below half of it, so that the
   * state does not change with every request.
   */
  limitOutstanding(outstanding: number, outstandingMax: number): void {
    const paused = outstanding > (this.#areAllPaused ? outstandingMax / 2 : outstandingMax);
    if (paused === this.#areAllPaused) return;
    this.#areAllPaused = paused;
    this.#step.emit({ type: 'pauseClients', paused });
  }

  /**
   * True if the client may be silent because of this server: it has paused reading from all clients, or from this one
   * until its writes are committed or admitted. A client that is paused because it does not read its replies can still
   * time out.
   */
  isReadPaused(client: Client): boolean {
    if (client.isDisconnected) return false;
    return (
      this.#areAllPaused ||
      (client.isPaused && (client.pendingRequests.length > 0 || this.#throttle.waiting.has(client)))
    );
  }

  /** Removes a client whose connection is closed. */
  remove(client: Client): void {
    client.deferredFrames.clear();
    this.#paused.delete(client);
    this.#throttle.remove(client);
  }

  #continue(client: Client): void {
    while (client.isDisconnected || !this.#isOverLimit(client)) {
      const next = client.deferredFrames.peek();
      if (next === undefined) {
        this.#resume(client);
        return;
      }
      if (this.#throttle.mustWait(client, next.frame)) {
        this.#throttle.add(client);
        return;
      }
      client.deferredFrames.shift();
      client.deferredBytes -= DEFERRED_FRAME_BYTES + next.frame.length;
      this.#handler.processLate(client, next);
      // Closing the client has removed its deferred frames.
      if (client.phase === 'closed') return;
    }
  }

  #resume(client: Client): void {
    if (client.isDisconnected) {
      this.#finished(client);
      return;
    }
    client.isPaused = false;
    this.#paused.delete(client);
  }

  #updateSocket(client: Client): void {
    const paused = client.isPaused && (!client.isBehind || client.deferredBytes >= DEFERRED_BYTES_MAX);
    if (paused === client.isSocketPaused || client.phase === 'closed') return;
    client.isSocketPaused = paused;
    this.#step.emit({ type: 'pauseClient', client: client.id, paused });
  }

  #isOverLimit({ isBehind, replyBytes, queuedReadCost }: Client): boolean {
    return isBehind || replyBytes >= this.#bytesPerStep || queuedReadCost >= QUEUED_READ_COST_MAX;
  }
}
