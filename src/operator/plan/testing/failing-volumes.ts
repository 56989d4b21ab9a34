import type { MemberReport } from '../model/member-report.ts';
import type { FakeCluster } from './fake-cluster.ts';

/** For tests: the member leaves the ensemble and its pod is not ready, but it still answers the operator, until its pod is replaced. */
export function failWithReport(cluster: FakeCluster, podName: string, change: Partial<MemberReport>): void {
  const last = cluster.observe().reports.get(podName);
  if (last === undefined) return;
  cluster.hang(podName);
  const report = { ...last, state: 'looking', serving: false, learners: undefined, ...change } as const;
  cluster.overrideObserved((observed) =>
    cluster.pods.get(podName)?.metadata.uid === last.podUid
      ? { ...observed, reports: new Map([...observed.reports, [podName, report]]) }
      : observed,
  );
}

/** For tests: the volume of the member hangs. */
export function hangVolume(cluster: FakeCluster, podName: string): void {
  failWithReport(cluster, podName, { sickness: { cause: 'slowDisk' } });
}
