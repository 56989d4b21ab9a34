/** Passes chunks through until `signal` is aborted, and then throws its reason, even if the stream fails with another error. */
export async function* abortable(
  chunks: AsyncIterable<Uint8Array>,
  signal: AbortSignal | undefined,
): AsyncGenerator<Uint8Array> {
  try {
    for await (const chunk of chunks) {
      signal?.throwIfAborted();
      yield chunk;
    }
  } finally {
    signal?.throwIfAborted();
  }
}
