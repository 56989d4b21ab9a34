import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MemberReport } from '../model/member-report.ts';
import { readyCluster } from '../testing/fake-cluster.ts';

// Pod addresses are reused, so another server may answer at the address of a member.
const others: Readonly<Record<string, (report: MemberReport) => MemberReport>> = {
  'another pod': (report) => ({ ...report, podUid: 'uid-of-another-pod' }),
  'another server id': (report) => ({ ...report, serverId: 7 }),
};

for (const [what, change] of Object.entries(others)) {
  test(`a report from ${what} is not taken for that of the member`, () => {
    const cluster = readyCluster({ replicas: 3 });
    cluster.overrideObserved((observed) => {
      const reports = [...observed.reports].map(
        ([name, report]) => [name, name === 'test-1' ? change(report) : report] as const,
      );
      return { ...observed, reports: new Map(reports) };
    });
    cluster.reconcile();
    assert.equal(
      cluster.status.message,
      'Waiting for members to return: test-1 (ready, but the operator cannot connect to its port 8080)',
    );
    assert.deepEqual(
      cluster.status.members?.map(({ role }) => role),
      ['leader', 'unknown', 'follower'],
    );
  });
}
