import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';

/** For the transactions that are archived meanwhile, and for one step of a replay. */
const RESERVE_BYTES = 64 * 1024 * 1024;

/** Whether the proof may use this much more memory. An archiver that runs out of memory would do so again at each start. */
export function hasMemory(bytes: number): boolean {
  // Without a limit, Node returns 0 or a number above the memory of the machine.
  const limit = process.constrainedMemory();
  // In a container, `availableMemory` counts the page cache as used, and an archive on a volume fills that cache.
  const spare = limit > 0 && limit < totalmem() ? limit - process.memoryUsage.rss() : process.availableMemory();
  return bytes + RESERVE_BYTES < spare && RESERVE_BYTES < getHeapStatistics().total_available_size;
}
