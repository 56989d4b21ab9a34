import { reportMissingInterface } from './missing-interfaces.ts';

/** Undefined with another C library than glibc, and if Node was started without `node:ffi`. */
export function loadMallocTrim(): (() => void) | undefined {
  if (process.platform !== 'linux') return undefined;
  // Node's warning about an experimental module would be the only line of the log that is not JSON.
  const emitWarning = process.emitWarning.bind(process);
  process.emitWarning = () => undefined;
  try {
    const { dlopen } = process.getBuiltinModule('node:ffi');
    const { functions } = dlopen(null, { malloc_trim: { arguments: ['u64'], return: 'i32' } });
    const trim = (): void => void functions.malloc_trim(0n);
    // If the way to call a function has changed, it fails here and not in a timer.
    trim();
    return trim;
  } catch {
    reportMissingInterface('malloc_trim through node:ffi', 'freed memory returns to the operating system later');
    return undefined;
  } finally {
    process.emitWarning = emitWarning;
  }
}
