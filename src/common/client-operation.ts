/** One kind of request of a client, estimated from a sample of the last minute's requests. */
export interface ClientOperation {
  /** As `getData`. */
  readonly operation: string;
  /** For a multi, that of its first operation. Shortened if it is long, and absent if the request has none. */
  readonly path?: string | undefined;
  /** Its part of the client's sampled requests, from 0 to 1. */
  readonly share: number;
}
