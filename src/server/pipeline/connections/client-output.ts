import { JuteWriter, RECYCLED_BYTES_MAX } from '../../../protocol/jute-writer.ts';

/** What one client gets from a step. The next step overwrites its memory, unless it `outlivesRecycling`. */
export interface ClientOutput {
  readonly bytes: Uint8Array;
  /**
   * If set, the client gets only these parts of the bytes: start and end offsets in turn. A driver joins them when it sends them,
   * because the events of a step, copied for thousands of watchers at once, would not fit into memory.
   */
  readonly segments?: readonly number[] | undefined;
}

/** Makes each segment that outlives the step an output of its own, so that nobody copies it to join it with the others. */
export function separateLongSegments(output: ClientOutput): ClientOutput[] {
  const { bytes, segments } = output;
  if (segments === undefined || bytes.length <= RECYCLED_BYTES_MAX) return [output];
  const outputs: ClientOutput[] = [];
  let first = 0;
  for (let at = 0; at < segments.length; at += 2) {
    const [start = 0, end = 0] = [segments[at], segments[at + 1]];
    if (end - start <= RECYCLED_BYTES_MAX) continue;
    if (at > first) outputs.push({ bytes, segments: segments.slice(first, at) });
    outputs.push({ bytes: bytes.subarray(start, end) });
    first = at + 2;
  }
  if (first < segments.length) outputs.push({ bytes, segments: segments.slice(first) });
  return outputs;
}

/** Returns complete frames with length prefixes. Segments are appended to `joined`. */
export function framesOf({ bytes, segments }: ClientOutput, joined?: JuteWriter): Uint8Array {
  if (segments === undefined) return bytes;
  const writer = joined ?? new JuteWriter();
  const start = writer.length;
  for (let at = 0; at < segments.length; at += 2) writer.writeRaw(bytes.subarray(segments[at], segments[at + 1]));
  return writer.view(start);
}
