import type { InspectedFile } from '../../../history/streams/snapshot-file.ts';

// What an earlier release of zabctl printed. Scripts may rely on it.

/** For the result of `zabctl inspect`: the former names of `compression` and `bytesUncompressed`. */
export function formerInspectFields({ compression, summary }: InspectedFile): Record<string, unknown> {
  return { packing: compression, bytesUnpacked: summary.fileBytes };
}
