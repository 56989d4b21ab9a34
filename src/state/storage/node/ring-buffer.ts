import { assert } from '../../../common/errors.ts';

/*
 * A ring buffer in shared memory that carries bytes from the main thread to a worker thread. The writer never blocks. The reader blocks in
 * Atomics.wait while the ring is empty. Compared with MessagePort.postMessage, a request costs the event loop less: no message object, no
 * structured clone and no second event loop that must wake up. The README has the measurements.
 *
 * Positions and counts are modulo 2^32.
 */

// Indexes into the control words before the data.
/** How many bytes were written. */
const HEAD = 0;
/** How many bytes were read. */
const TAIL = 1;
/** Changes when the writer should check the ring: the reader has completed requests, or freed the space that the writer asked for. */
const SIGNAL = 2;
/** 1 if the writer waits for space. */
const SPACE_REQUESTED = 3;
/** How many requests the reader has completed. */
const COMPLETED = 4;
const CONTROL_BYTES = 64;

const BUFFER_METHODS = Buffer.prototype as Buffer;

/** Allocates a ring buffer. `capacity` is in bytes, and must be a power of two. */
export function createRing(capacity: number): SharedArrayBuffer {
  assert((capacity & (capacity - 1)) === 0, `the capacity of a ring must be a power of two, and not ${capacity}`);
  return new SharedArrayBuffer(CONTROL_BYTES + capacity);
}

/** `set` of a typed array would copy shared memory word by word, or even byte by byte. The methods of a Buffer accept any Uint8Array. */
function copy(source: Uint8Array, from: number, target: Uint8Array, to: number, count: number): void {
  BUFFER_METHODS.copy.call(source, target, to, from, from + count);
}

/** The side of the main thread. */
export class RingWriter {
  readonly #control: Int32Array;
  readonly #bytes: Uint8Array;
  #head = 0;

  constructor(memory: SharedArrayBuffer) {
    this.#control = new Int32Array(memory, 0, CONTROL_BYTES / 4);
    this.#bytes = new Uint8Array(memory, CONTROL_BYTES);
  }

  /**
   * Copies `bytes[from, end)` into the ring, until the ring is full. The reader sees them after {@link publish}.
   * @returns how many bytes were copied.
   */
  write(bytes: Uint8Array, from: number, end: number): number {
    const capacity = this.#bytes.length;
    const used = (this.#head - Atomics.load(this.#control, TAIL)) >>> 0;
    const count = Math.min(end - from, capacity - used);
    const at = this.#head & (capacity - 1);
    const first = Math.min(count, capacity - at);
    copy(bytes, from, this.#bytes, at, first);
    if (first < count) copy(bytes, from + first, this.#bytes, 0, count - first);
    this.#head = (this.#head + count) >>> 0;
    return count;
  }

  /** Makes all written bytes visible to the reader, and wakes it. */
  publish(): void {
    Atomics.store(this.#control, HEAD, this.#head | 0);
    Atomics.notify(this.#control, HEAD);
  }

  /** Asks for a signal when the reader frees space. Try {@link write} once more afterwards, because it may have done so just before. */
  requestSpaceSignal(): void {
    Atomics.store(this.#control, SPACE_REQUESTED, 1);
  }

  /** How many requests the reader has completed. */
  completed(): number {
    return Atomics.load(this.#control, COMPLETED) >>> 0;
  }

  /** Calls the handler now and after every signal, until it returns false. */
  onSignal(handler: () => boolean): void {
    for (;;) {
      const seen = Atomics.load(this.#control, SIGNAL);
      if (!handler()) return;
      const wait = Atomics.waitAsync(this.#control, SIGNAL, seen);
      if (!wait.async) continue;
      void wait.value.then(() => this.onSignal(handler));
      return;
    }
  }

  /** Sends a signal to {@link onSignal}, so that its handler can end it. */
  wake(): void {
    Atomics.add(this.#control, SIGNAL, 1);
    Atomics.notify(this.#control, SIGNAL);
  }
}

/** The side of the worker thread. */
export class RingReader {
  readonly #control: Int32Array;
  readonly #bytes: Uint8Array;
  #tail = 0;

  constructor(memory: SharedArrayBuffer) {
    this.#control = new Int32Array(memory, 0, CONTROL_BYTES / 4);
    this.#bytes = new Uint8Array(memory, CONTROL_BYTES);
  }

  /** How many bytes can be read without blocking. */
  available(): number {
    return (Atomics.load(this.#control, HEAD) - this.#tail) >>> 0;
  }

  /** Blocks until bytes are available. */
  wait(): void {
    while (this.available() === 0) Atomics.wait(this.#control, HEAD, this.#tail | 0);
  }

  /** Fills `target[start, end)`. That many bytes must be {@link available}. */
  read(target: Uint8Array, start: number, end: number): void {
    const capacity = this.#bytes.length;
    const count = end - start;
    const at = this.#tail & (capacity - 1);
    const first = Math.min(count, capacity - at);
    copy(this.#bytes, at, target, start, first);
    if (first < count) copy(this.#bytes, 0, target, start + first, count - first);
    this.#tail = (this.#tail + count) >>> 0;
    this.#release();
  }

  /** Reports to the writer that `count` more requests are complete. */
  complete(count: number): void {
    Atomics.add(this.#control, COMPLETED, count);
    this.#signal();
  }

  /** Frees the bytes that were read. */
  #release(): void {
    Atomics.store(this.#control, TAIL, this.#tail | 0);
    if (Atomics.exchange(this.#control, SPACE_REQUESTED, 0) === 1) this.#signal();
  }

  #signal(): void {
    Atomics.add(this.#control, SIGNAL, 1);
    Atomics.notify(this.#control, SIGNAL);
  }
}
