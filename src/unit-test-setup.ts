import { isMainThread } from 'node:worker_threads';

// `make unit` loads this before each test file, so that a file that does not end fails under its name and can be repeated. An endless
// loop lets no timer run: the Makefile limits the CPU time for that.

/** Shrinking a long scenario can take far longer than finding it. */
const PROPERTY_TIMEOUT_MS = 240_000;
const FILE_TIMEOUT_MS = 600_000;

if (isMainThread && process.env['NODE_TEST_CONTEXT'] !== undefined) {
  const { configureGlobal } = await import('fast-check');
  configureGlobal({
    seed: Number(process.env['SEED']),
    interruptAfterTimeLimit: PROPERTY_TIMEOUT_MS,
    markInterruptAsFailure: true,
  });
  setTimeout(() => {
    process.stderr.write(
      `this file has not ended after ${FILE_TIMEOUT_MS} ms; still open: ${process.getActiveResourcesInfo().join(', ')}\n`,
    );
    process.exit(1);
  }, FILE_TIMEOUT_MS).unref();
}
