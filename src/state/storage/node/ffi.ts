import type * as Ffi from 'node:ffi';

/** Calls `load` with `node:ffi`. Undefined if this Node lacks that module, or if `load` does not find its function. */
export function loadThroughFfi<T>(load: (ffi: typeof Ffi) => T): T | undefined {
  // Node's warning about an experimental module would be the only line of the log that is not JSON.
  const emitWarning = process.emitWarning.bind(process);
  process.emitWarning = () => undefined;
  try {
    return load(process.getBuiltinModule('node:ffi'));
  } catch {
    return undefined;
  } finally {
    process.emitWarning = emitWarning;
  }
}
