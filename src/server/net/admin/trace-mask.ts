import type { ServerView } from '../server-view.ts';

// In Apache ZooKeeper the trace mask selects what is logged at the level TRACE, and has no effect at other levels. This server logs
// nothing at that level. It keeps the value for tools that set it and read it back.

/** ZooKeeper's default: requests, quorum packets, sessions and warnings. */
export const DEFAULT_TRACE_MASK = 306n;

/**
 * The answer to `stmk`.
 * @param argument The mask as eight bytes, big-endian.
 */
export function setTraceMaskFromBytes(view: ServerView, argument: Uint8Array): string {
  if (argument.length < BigInt64Array.BYTES_PER_ELEMENT) return 'stmk needs the mask as eight bytes after the word\n';
  return String(setTraceMask(view, Buffer.from(argument).readBigInt64BE()));
}

/** The answer to `/commands/set_trace_mask?traceMask=N`. */
export function setTraceMaskFromQuery(view: ServerView, query: URLSearchParams): Record<string, unknown> {
  const text = query.get('traceMask') ?? '';
  if (!/^-?\d{1,15}$/.test(text)) return { error: 'set_trace_mask needs an integer, as in ?traceMask=306' };
  return { tracemask: Number(setTraceMask(view, BigInt(text))) };
}

function setTraceMask(view: ServerView, mask: bigint): bigint {
  view.traceMask = mask;
  view.logger.info('the trace mask has no effect on this log: to log more, start the server with LOG_LEVEL=debug');
  return mask;
}
