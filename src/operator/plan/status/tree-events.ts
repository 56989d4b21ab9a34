import { describeHashes } from '../../../common/tree-comparison.ts';
import type { PlannedEvent } from '../model/result.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Member } from '../state/members.ts';

/** Kubernetes deletes an Event after an hour. A member reports its last divergence for ever, which must not become news again. */
const DIVERGENCE_NEWS_MS = 3_600_000;

/** The Events about trees that differ. The members compare and react by themselves, so the operator only reports. */
export function treeEvents({ members, now }: ClusterState): readonly PlannedEvent[] {
  return members.flatMap((member) => [...divergenceEvents(member, Date.parse(now)), ...undecidedEvents(member)]);
}

function divergenceEvents({ slot, report }: Member, nowMs: number): readonly PlannedEvent[] {
  const divergence = report?.divergence;
  if (report === undefined || divergence === undefined || nowMs - divergence.atMs >= DIVERGENCE_NEWS_MS) return [];
  const message =
    `The tree of ${slot.podName} (server ${report.serverId}) differed from that of a quorum: ${describeHashes(divergence)}. ` +
    'The member stopped serving, set its files aside, and synchronizes from the leader. Check the memory of its node';
  return [{ type: 'Warning', reason: 'MemberDiverged', message, isUnique: true }];
}

/** Without the hashes, which are new in each comparison. */
function undecidedEvents({ slot, report }: Member): readonly PlannedEvent[] {
  if (report?.state !== 'leader' || report.treeComparison?.outcome !== 'undecided') return [];
  const message =
    'The trees of the members differ, and no quorum has the same tree, so all members keep serving. ' +
    `Bring absent members back. The log of ${slot.podName} has the hashes`;
  return [{ type: 'Warning', reason: 'TreesDiffer', message }];
}
