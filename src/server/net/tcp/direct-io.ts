import { writeSync } from 'node:fs';
import type { Socket } from 'node:net';
import { Readable } from 'node:stream';
import { reportMissingInterface } from '../../runtime/missing-interfaces.ts';
import { isEncrypted } from './sockets.ts';

/*
 * Reads and writes that bypass a socket's stream, which allocates memory for each and costs as much as the system call. Node offers
 * neither for accepted sockets, so this file uses its private fields. Where they are missing, the stream is used and the log says so.
 * direct-io.test.ts fails if that happens on the project's Node.
 */

interface Handle {
  readonly fd?: number;
  useUserBuffer?(buffer: Uint8Array): void;
}

/** All sockets read into it. Node reads a socket up to 32 times in a turn, so a larger one lets one client delay the others more. */
const READ_BUFFER = new Uint8Array(64 * 1024);

function handleOf(socket: Socket): Handle | undefined {
  return (Reflect.get(socket, '_handle') as Handle | null | undefined) ?? undefined;
}

/** Calls `receive` with each chunk that arrives. The next chunk of any socket overwrites its memory. */
export function readDirectly(socket: Socket, receive: (chunk: Uint8Array) => void): void {
  socket.on('data', (chunk: Buffer) => {
    // A handshake can leave bytes in the stream, which later ones must not overtake.
    if (socket.readableLength === 0) useReadBuffer(socket, receive);
    // Not a Buffer: code that sees both classes runs slower, and `slice` of a Buffer does not copy.
    receive(new Uint8Array(chunk.buffer, chunk.byteOffset, chunk.length));
  });
}

/** Does what the option `onread` of `net.connect` does. A paused socket still reads into its stream, until that is full. */
function useReadBuffer(socket: Socket, receive: (chunk: Uint8Array) => void): void {
  // A destroyed socket has no handle.
  if (socket.destroyed) return;
  const handle = handleOf(socket);
  const symbols = Object.getOwnPropertySymbols(socket);
  const buffer = symbols.find(({ description }) => description === 'kBuffer');
  const callback = symbols.find(({ description }) => description === 'kBufferCb');
  if (handle?.useUserBuffer === undefined || buffer === undefined || callback === undefined) {
    reportMissingInterface(
      'the read buffer of a socket',
      'sockets are read through their streams, which takes more CPU',
    );
    return;
  }
  if (Reflect.get(socket, buffer) !== null) return;
  Reflect.set(socket, buffer, READ_BUFFER);
  Reflect.set(socket, callback, (length: number): boolean => {
    const chunk = READ_BUFFER.subarray(0, length);
    if (socket.isPaused() || socket.readableLength > 0) return socket.push(new Uint8Array(chunk));
    receive(chunk);
    return true;
  });
  // With a buffer of its own, a paused socket would stop reading at once, and not notice that its connection ends.
  socket.pause = () => Readable.prototype.pause.call(socket) as Socket;
  handle.useUserBuffer(READ_BUFFER);
}

function descriptorOf(socket: Socket): number {
  const descriptor = handleOf(socket)?.fd;
  if (typeof descriptor === 'number') return descriptor;
  reportMissingInterface(
    'the descriptor of a socket',
    'sockets are written through their streams, which takes more CPU',
  );
  return -1;
}

/** Writes to a socket, in order with what is written to its stream. */
export class DirectWriter {
  readonly #socket: Socket;
  /** Negative with TLS, which only the stream applies, and on Windows. */
  readonly #descriptor: number;

  constructor(socket: Socket) {
    this.#socket = socket;
    this.#descriptor = isEncrypted(socket) || socket.destroyed ? -1 : descriptorOf(socket);
  }

  /** Whether the stream keeps no bytes of an earlier write. */
  isIdle(): boolean {
    return this.#socket.writableLength === 0;
  }

  /** The stream keeps what the kernel does not take at once, so the bytes must not change until {@link isIdle} is true. */
  write(bytes: Uint8Array): void {
    const written = this.tryWrite(bytes);
    if (written < bytes.length) this.#socket.write(bytes.subarray(written));
  }

  /** Returns how many bytes the kernel has taken. */
  tryWrite(bytes: Uint8Array): number {
    // Once a socket is destroyed it is not writable, and its descriptor may belong to another file.
    if (this.#descriptor < 0 || !this.#socket.writable || !this.isIdle()) return 0;
    try {
      return writeSync(this.#descriptor, bytes, 0, bytes.length);
    } catch {
      // The stream waits if the socket is full, and reports any other error.
      return 0;
    }
  }
}
