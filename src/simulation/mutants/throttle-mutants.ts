import { replace } from './mutant.ts';
import type { Mutant } from './mutant.ts';

/** Defects of the limits for requests and new sessions. */
export const THROTTLE_MUTANTS: readonly Mutant[] = [
  {
    name: 'a request overtakes an earlier one of the same client that has to wait',
    killedBy: 'throttling',
    replacements: [
      replace(
        'server/pipeline/clients/client-backpressure.ts',
        'if (!client.isPaused) {',
        'if (!client.isPaused || this.#throttle.waiting.has(client)) {',
      ),
    ],
  },
  {
    name: 'a request that waited too long is rejected and executed',
    killedBy: 'throttling',
    replacements: [
      replace(
        'server/pipeline/clients/request-router.ts',
        'this.#order.reject(client, readRequestXid(frame), frame, ReplyCode.throttledOp);',
        'this.#order.reject(client, readRequestXid(frame), frame, ReplyCode.throttledOp);\n    this.process(client, frame);',
      ),
    ],
  },
  {
    name: 'clients that have to wait are closed because of their silence',
    killedBy: {
      file: 'server/pipeline/clients/request-throttle.test.ts',
      name: 'a client that waits for its turn is not closed because of its silence',
    },
    replacements: [
      replace(
        'server/pipeline/clients/client-backpressure.ts',
        '(client.pendingRequests.length > 0 || this.#throttle.waiting.has(client))',
        'client.pendingRequests.length > 0',
      ),
    ],
  },
  {
    name: 'any number of clients connects at once',
    killedBy: {
      file: 'server/pipeline/clients/session-admission.test.ts',
      name: 'clients above the limit wait for their turn, in order; those that would wait longer than a second are rejected',
    },
    replacements: [
      replace('server/pipeline/clients/connection-throttle.ts', 'if (this.#tokens < needed) return false;', ''),
    ],
  },
];
