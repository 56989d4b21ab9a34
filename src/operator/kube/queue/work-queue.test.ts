import assert from 'node:assert/strict';
import { afterEach, beforeEach, mock, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { ApiError } from '../client/errors.ts';
import { WorkQueue } from './work-queue.ts';
import { runWorkers } from './workers.ts';

beforeEach(() => mock.timers.enable({ apis: ['setTimeout'] }));
afterEach(() => mock.timers.reset());

/** Asserts that something happens within the second half of a delay. */
async function tickUntil(delayMs: number, isDone: () => boolean): Promise<void> {
  mock.timers.tick(delayMs / 2);
  await setImmediate();
  assert.ok(!isDone(), `earlier than ${delayMs / 2} ms`);
  mock.timers.tick(delayMs / 2);
  await setImmediate();
  assert.ok(isDone(), `not within ${delayMs} ms`);
}

test('a key that is added several times is queued once', async () => {
  const queue = new WorkQueue();
  for (const key of ['a', 'b', 'a', 'a']) queue.add(key);
  assert.equal(queue.depth, 2);
  assert.equal(await queue.take(), 'a');
  assert.equal(await queue.take(), 'b');
  assert.equal(queue.depth, 0);
});

test('a key that is added while a worker processes it is queued again afterwards', async () => {
  const queue = new WorkQueue();
  queue.add('a');
  await queue.take();
  queue.add('a');
  queue.add('a');
  assert.equal(queue.depth, 0);
  queue.done('a');
  assert.equal(await queue.take(), 'a');
  queue.done('a');
  assert.equal(queue.depth, 0);
});

test('a waiting worker receives the next key', async () => {
  const queue = new WorkQueue();
  const taken = queue.take();
  queue.add('a');
  assert.equal(await taken, 'a');
});

test('the shortest of several delays applies', () => {
  const queue = new WorkQueue();
  queue.addAfter('a', 5_000);
  queue.addAfter('a', 1_000);
  queue.addAfter('a', 3_000);
  mock.timers.tick(999);
  assert.equal(queue.depth, 0);
  mock.timers.tick(1);
  assert.equal(queue.depth, 1);
});

test('retries back off to at most 15 s, and start again after a success', () => {
  const queue = new WorkQueue();
  const delays = Array.from({ length: 12 }, () => queue.retry('a'));
  assert.ok((delays[0] ?? Infinity) <= 100);
  assert.ok((delays[5] ?? 0) > (delays[1] ?? Infinity));
  assert.ok(delays.every((delayMs) => delayMs <= 15_000));
  assert.ok((delays[11] ?? 0) >= 11_000);
  queue.resetFailures('a');
  assert.ok(queue.retry('a') <= 100);
});

test('a key is retried no earlier than Retry-After allows', async () => {
  const queue = new WorkQueue();
  const retries: number[] = [];
  const error = new ApiError('PATCH /a', 429, { reason: 'TooManyRequests' }, 7_000);
  queue.add('a');
  await runWorkers({
    queue,
    concurrency: 1,
    work: () => Promise.reject(error),
    onFailure: (_, __, retryInMs) => {
      retries.push(retryInMs);
      queue.close();
    },
  });
  assert.deepEqual(retries, [7_000]);
});

test('a requeued key backs off, and does not count as a failure', async () => {
  const queue = new WorkQueue();
  queue.add('a');
  let attempts = 0;
  const finished = runWorkers({
    queue,
    concurrency: 1,
    work: async () => {
      attempts += 1;
      return { requeue: true };
    },
    onFailure: () => assert.fail('requeueing is not a failure'),
  });
  await setImmediate();
  for (let delayMs = 100; delayMs <= 800; delayMs *= 2) {
    const before = attempts;
    await tickUntil(delayMs, () => attempts > before);
  }
  assert.equal(attempts, 5);
  queue.close();
  await finished;
});

test('workers continue after a failure and end when the queue is closed', async () => {
  const queue = new WorkQueue();
  const failures: string[] = [];
  const processed: string[] = [];
  const finished = runWorkers({
    queue,
    concurrency: 1,
    work: async (key) => {
      processed.push(key);
      if (key === 'bad') throw new Error('no');
      if (processed.length === 3) queue.close();
      return {};
    },
    onFailure: (key) => {
      failures.push(key);
      queue.add('good');
      queue.add('better');
    },
  });
  queue.add('bad');
  await finished;
  assert.deepEqual(failures, ['bad']);
  assert.deepEqual(processed, ['bad', 'good', 'better']);
});

test('keys that have changed go before those that are due, which still get every fourth turn', async () => {
  const queue = new WorkQueue();
  for (const key of ['due-1', 'due-2', 'promoted']) queue.add(key, 'due');
  for (const key of ['promoted', 'a', 'b', 'c']) queue.add(key);
  queue.add('c', 'due');
  const order = [];
  while (queue.depth > 0) order.push(await queue.take());
  assert.deepEqual(order, ['promoted', 'a', 'b', 'due-1', 'c', 'due-2']);
});

test('work that only waits leaves its worker to other keys, up to a limit', async () => {
  const queue = new WorkQueue();
  const answer = Promise.withResolvers<object>();
  const started: string[] = [];
  for (const key of ['a', 'b', 'c', 'd']) queue.add(key);
  const third = Promise.withResolvers<void>();
  const finished = runWorkers({
    queue,
    concurrency: 1,
    waitingMax: 2,
    work: async (key) => {
      if (started.push(key) === 3) third.resolve();
      return await answer.promise;
    },
    onFailure: (_, error) => assert.fail(String(error)),
  });
  await third.promise;
  assert.equal(queue.depth, 1);
  queue.close();
  answer.resolve({});
  await finished;
  assert.deepEqual(started, ['a', 'b', 'c']);
});
