import { isMainThread } from 'node:worker_threads';

// `make unit` loads this before each test file, so that a property that does not end fails under its name and can be repeated. An endless
// loop lets no timer run: the Makefile limits the CPU time for that.

/** Shrinking a long scenario can take far longer than finding it. */
const PROPERTY_TIMEOUT_MS = 240_000;

if (isMainThread && process.env['NODE_TEST_CONTEXT'] !== undefined) {
  const { configureGlobal, installGlobalPlugin, interruptAfterTimeLimit } = await import('fast-check');
  configureGlobal({ seed: Number(process.env['SEED']) });
  installGlobalPlugin(interruptAfterTimeLimit(PROPERTY_TIMEOUT_MS, { failOnInterrupt: true }));
}
