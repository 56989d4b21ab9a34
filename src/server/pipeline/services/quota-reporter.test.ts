import assert from 'node:assert/strict';
import { test } from 'node:test';
import { retainedBytes } from '../../../common/testing/retained-bytes.ts';
import { QUOTA_NAMESPACES_MAX } from '../namespaces.ts';
import type { QuotaExcess } from '../prepare/quota-check.ts';
import { Step } from '../step.ts';
import { QuotaReporter } from './quota-reporter.ts';

function excessAt(path: string): QuotaExcess {
  const amount = { znodes: 1, bytes: 1 };
  const quota = { path, usage: amount, hardLimits: amount, softLimits: amount };
  return { quota, unit: 'znodes', usage: 2, limit: 1, isHardLimit: true, isRejected: true };
}

test('quotas with long paths do not stay in memory', () => {
  const step = new Step();
  const reporter = new QuotaReporter(step);
  const bytes = retainedBytes(() => {
    for (let i = 0; i < 100; i++) reporter.report(excessAt(`/${i}${'n'.repeat(1_000_000)}`));
  });
  assert.ok(bytes < 10_000_000, `${bytes} bytes`);
  reporter.report(excessAt('/short'));
  assert.equal(step.counts.quotaRejections.get('short'), 1);
});

test('any number of quotas causes a limited number of counters, and of log lines in each interval', () => {
  const step = new Step();
  const reporter = new QuotaReporter(step);
  for (let i = 0; i <= QUOTA_NAMESPACES_MAX; i++) reporter.report(excessAt(`/${i}`));
  assert.deepEqual([step.counts.quotaRejections.size, step.outputs.length], [QUOTA_NAMESPACES_MAX, 100]);
  step.begin({ monotonicMs: 10_000, wallMs: 0 });
  reporter.report(excessAt('/500'));
  assert.deepEqual([step.counts.quotaRejections.get('500'), step.outputs.length], [2, 1]);
});
