import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { DownloadQueue } from './download-queue.ts';

const WAIT_MS = 2000;
const ANSWER = Buffer.from('answer');

/** Two downloads run at once. The test ends each through `started`. */
function queueOfTwo() {
  const queue = new DownloadQueue(2, WAIT_MS);
  const started = new Map<string, PromiseWithResolvers<Buffer>>();
  const run = (name: string): Promise<string> =>
    queue.run(() => started.getOrInsert(name, Promise.withResolvers()).promise).then(String, String);
  const startedNames = async (): Promise<string> => {
    await setImmediate();
    return [...started.keys()].join('');
  };
  return { run, started, startedNames };
}

test('a download that ends or fails starts the oldest waiting one', async () => {
  const { run, started, startedNames } = queueOfTwo();
  const results = ['a', 'b', 'c', 'd'].map(run);
  assert.equal(await startedNames(), 'ab');
  started.get('b')?.reject(new Error('failed'));
  assert.equal(await startedNames(), 'abc');
  for (const name of ['a', 'c']) started.get(name)?.resolve(ANSWER);
  assert.equal(await startedNames(), 'abcd');
  started.get('d')?.resolve(ANSWER);
  assert.deepEqual(await Promise.all(results), ['answer', 'Error: failed', 'answer', 'answer']);
});

test('a download that has waited too long fails, and never starts', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const { run, started, startedNames } = queueOfTwo();
  const results = ['a', 'b', 'c'].map(run);
  t.mock.timers.tick(WAIT_MS);
  for (const download of started.values()) download.resolve(ANSWER);
  assert.match((await Promise.all(results)).join(), /^answer,answer,.*waited 2000 ms.*ulimit -n$/);
  for (const name of ['d', 'e', 'f']) void run(name);
  assert.equal(await startedNames(), 'abde');
});

test('the wait counts against the time of a download', async (t) => {
  const now = t.mock.method(performance, 'now', () => 0);
  const queue = new DownloadQueue(1, WAIT_MS);
  const timeoutsMs: number[] = [];
  const download = async (timeoutMs: number): Promise<Buffer> => {
    timeoutsMs.push(timeoutMs);
    await setImmediate();
    now.mock.mockImplementation(() => 1500);
    return ANSWER;
  };
  await Promise.all([queue.run(download), queue.run(download)]);
  assert.deepEqual(timeoutsMs, [WAIT_MS, 500]);
});
