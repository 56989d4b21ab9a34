import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MemberReport } from '../model/member-report.ts';
import type { PlannedEvent } from '../model/result.ts';
import { readyCluster } from '../testing/fake-cluster.ts';

function eventsWith(change: (report: MemberReport, nowMs: number) => Partial<MemberReport>): readonly PlannedEvent[] {
  const cluster = readyCluster();
  cluster.overrideObserved((observed) => {
    const nowMs = Date.parse(observed.now);
    const reports = [...observed.reports].map(([name, one]) => [name, { ...one, ...change(one, nowMs) }] as const);
    return { ...observed, reports: new Map(reports) };
  });
  return cluster.plan().events;
}

function eventsAfterDivergence(ageMs: number): readonly PlannedEvent[] {
  const evidence = { zxid: '0x5', hashes: { 1: 'aa', 2: 'bb', 3: 'aa' } };
  return eventsWith(({ serverId }, nowMs) =>
    serverId === 2 ? { divergence: { ...evidence, atMs: nowMs - ageMs } } : {},
  );
}

test('a divergence is one Event with the member, the evidence and the reaction, until it is an hour old', () => {
  const [event, ...others] = eventsAfterDivergence(10_000);
  assert.deepEqual([event?.type, event?.reason, event?.isUnique, others], ['Warning', 'MemberDiverged', true, []]);
  assert.match(event?.message ?? '', /-1 \(server 2\).*0x5.*server 2 has hash bb.*set its files aside/);
  assert.deepEqual(eventsAfterDivergence(3_600_000), []);
});

test('a difference that no quorum decides is one Event, although all members report it', () => {
  const reasonsFor = (outcome: string): string[] =>
    eventsWith(() => ({ treeComparison: { outcome } })).map(({ reason }) => reason);
  assert.deepEqual(reasonsFor('undecided'), ['TreesDiffer']);
  assert.deepEqual(reasonsFor('confirmed'), []);
});
