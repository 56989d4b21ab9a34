import { JuteWriter } from '../../../protocol/jute-writer.ts';

/** What one client gets from a step. The next step overwrites its memory. */
export interface ClientOutput {
  readonly bytes: Uint8Array;
  /**
   * If set, the client gets only these parts of the bytes: start and end offsets in turn. A driver joins them when it sends them,
   * because the events of a step, copied for thousands of watchers at once, would not fit into memory.
   */
  readonly segments?: readonly number[] | undefined;
}

/** Returns complete frames with length prefixes. Segments are appended to `joined`. */
export function framesOf({ bytes, segments }: ClientOutput, joined?: JuteWriter): Uint8Array {
  if (segments === undefined) return bytes;
  const writer = joined ?? new JuteWriter();
  const start = writer.length;
  for (let at = 0; at < segments.length; at += 2) writer.writeRaw(bytes.subarray(segments[at], segments[at + 1]));
  return writer.view(start);
}
