import { constants, createGunzip, gunzipSync } from 'node:zlib';
import { CodedError } from '../../../common/errors.ts';

/*
 * The recovery is synchronous, and Node's only public synchronous function needs the whole file and the whole result in memory. So this
 * file calls the private handle of a stream, as that function does. gunzip.test.ts fails if the project's Node lacks it.
 */

const PIECE_BYTES = 256 * 1024;

interface Handle {
  writeSync?(
    flush: number,
    input: Uint8Array,
    inputStart: number,
    inputBytes: number,
    output: Uint8Array,
    outputStart: number,
    outputBytes: number,
  ): void;
}

/**
 * Decompresses a gzip file in pieces. The caller may keep them.
 * @throws CodedError ZK_SNAPSHOT_CORRUPT
 */
export function* gunzip(compressed: Iterable<Uint8Array>): Generator<Uint8Array> {
  // The handle reports an error by destroying the stream.
  const stream = createGunzip().on('error', () => undefined);
  const handle = Reflect.get(stream, '_handle') as Handle | undefined;
  const write = handle?.writeSync?.bind(handle);
  /** After each call: how many bytes of the output and of the input are unused. */
  const unused: unknown = Reflect.get(stream, '_writeState');
  try {
    if (write === undefined || !(unused instanceof Uint32Array)) return yield gunzipAtOnce(compressed);
    for (const input of withEnd(compressed)) {
      const flush = input.length === 0 ? constants.Z_FINISH : constants.Z_NO_FLUSH;
      for (let inputLeft = input.length, outputLeft = 0; outputLeft === 0;) {
        const output = new Uint8Array(PIECE_BYTES);
        write(flush, input, input.length - inputLeft, inputLeft, output, 0, output.length);
        if (stream.errored !== null) throw corrupt(stream.errored);
        [outputLeft = 0, inputLeft = 0] = unused;
        yield output.subarray(0, output.length - outputLeft);
      }
    }
  } finally {
    stream.destroy();
  }
}

/** The pieces that have bytes, and then an empty one. */
function* withEnd(pieces: Iterable<Uint8Array>): Generator<Uint8Array> {
  for (const piece of pieces) if (piece.length > 0) yield piece;
  yield new Uint8Array(0);
}

function gunzipAtOnce(compressed: Iterable<Uint8Array>): Uint8Array {
  const file = Buffer.concat([...compressed]);
  try {
    return gunzipSync(file);
  } catch (cause) {
    throw corrupt(cause);
  }
}

function corrupt(cause: unknown): CodedError {
  return new CodedError('ZK_SNAPSHOT_CORRUPT', `the gzip compression is corrupt: ${String(cause)}`, { cause });
}
