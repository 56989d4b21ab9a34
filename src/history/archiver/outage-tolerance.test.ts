import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OutageTolerance } from './outage-tolerance.ts';

test('the estimate follows the writes of the last hour, and the limit that they reach first', () => {
  const tolerance = new OutageTolerance({ atMs: 0, transactions: 0, bytes: 0 });
  const secondsAfter = (seconds: number, transactions: number, bytes: number): number => {
    tolerance.add({ atMs: seconds * 1000, transactions, bytes }, { transactions: 100_000, bytes: 1e9 });
    return (tolerance.estimateMs ?? Number.NaN) / 1000;
  };
  assert.equal(secondsAfter(60, 6000, 600_000), 1000);
  assert.equal(secondsAfter(120, 6100, 1e9), 120);
  assert.equal(secondsAfter(4000, 6100, 1e9), 30 * 86_400);
});
