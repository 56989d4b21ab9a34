import { isMainThread } from 'node:worker_threads';

// Loaded before a test file, so that a file that does not end fails under its name. After a failed clean-up, for example, a server is still
// running, and the runner would wait for ever without printing the failure.

const FILE_TIMEOUT_MS = 600_000;

if (isMainThread && process.env['NODE_TEST_CONTEXT'] !== undefined) {
  setTimeout(() => {
    process.stderr.write(
      `this file has not ended after ${FILE_TIMEOUT_MS} ms; still open: ${process.getActiveResourcesInfo().join(', ')}\n`,
    );
    process.exit(1);
  }, FILE_TIMEOUT_MS).unref();
}
