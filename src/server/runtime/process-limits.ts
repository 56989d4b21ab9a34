import { readFileSync, readdirSync } from 'node:fs';
import { totalmem } from 'node:os';

/** How much memory this process may use: the limit of its container, or else the memory of the machine. */
export function memoryBytes(): number {
  // Without a limit, Node returns 0 or a number above the memory of the machine.
  const limit = process.constrainedMemory();
  return limit > 0 ? Math.min(limit, totalmem()) : totalmem();
}

/** The resident memory and its limit. Undefined while all file descriptors are in use, because Linux reports it in a file. */
export function memoryUsage(): { readonly bytes: number; readonly bytesMax: number } | undefined {
  try {
    return { bytes: process.memoryUsage.rss(), bytesMax: memoryBytes() };
  } catch {
    return undefined;
  }
}

/** The resident memory without the pages of files, such as Node's program, which the kernel can evict. Undefined except on Linux. */
export function anonymousBytes(proc = '/proc'): number | undefined {
  try {
    const status = readFileSync(`${proc}/self/status`, 'utf8');
    const own = bytesIn(status, 'RssAnon');
    if (own !== undefined) return own;
    // gVisor lacks that field, and counts all of Node's program as resident. Its meminfo covers only the sandbox, as its memory limit does.
    const resident = bytesIn(status, 'VmRSS');
    const ofSandbox = bytesIn(readFileSync(`${proc}/meminfo`, 'utf8'), 'AnonPages');
    return resident === undefined || ofSandbox === undefined ? undefined : Math.min(resident, ofSandbox);
  } catch {
    return undefined;
  }
}

function bytesIn(text: string, field: string): number | undefined {
  const kibibytes = new RegExp(`^${field}:\\s+(\\d+)`, 'm').exec(text)?.[1];
  return kibibytes === undefined ? undefined : Number(kibibytes) * 1024;
}

/** The number of open file descriptors and its limit; undefined except on Linux. */
export function fileDescriptors(): { readonly open: number; readonly max: number } | undefined {
  try {
    const limits = readFileSync('/proc/self/limits', 'utf8');
    const max = /^Max open files\s+(\d+)/m.exec(limits)?.[1];
    return { open: readdirSync('/proc/self/fd').length, max: Number(max) };
  } catch {
    return undefined;
  }
}
