import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CodedError } from '../../common/errors.ts';
import { SILENT } from '../../common/testing/silent-logger.ts';
import { Health } from './health.ts';

test('a failure is reported and logged once when it has lasted, and until the task succeeds', (t) => {
  t.mock.timers.enable({ apis: ['Date'] });
  const error = t.mock.fn();
  const health = new Health({ ...SILENT, error });
  const failAt = (nowMs: number): unknown => {
    t.mock.timers.setTime(nowMs);
    health.fail('read', new CodedError('ZK_CHANGES_UNAVAILABLE', 'no quorum'));
    return health.failure;
  };
  const failure = { code: 'ZK_CHANGES_UNAVAILABLE', message: 'no quorum', since: '1970-01-01T00:00:00.000Z' };
  assert.deepEqual([0, 2999, 3000, 9000].map(failAt), [undefined, undefined, failure, failure]);
  assert.deepEqual([error.mock.callCount(), health.errors.get('read')], [1, 4]);
  health.succeed('read');
  assert.equal(health.failure, undefined);
});

test('a store that does not answer is a failure too', async (t) => {
  t.mock.timers.enable({ apis: ['Date', 'setTimeout'] });
  const health = new Health(SILENT);
  const write = Promise.withResolvers<boolean>();
  const retried = health.retry('store', new AbortController().signal, () => write.promise);
  t.mock.timers.tick(15_000);
  assert.match(health.failure?.message ?? '', /has not answered for 15 s/);
  write.resolve(true);
  assert.deepEqual([await retried, health.failure], [true, undefined]);
});
