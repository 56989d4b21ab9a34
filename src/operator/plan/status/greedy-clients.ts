import { describeGreedCause } from '../../../common/greed.ts';
import type { PlannedEvent } from '../model/result.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Member } from '../state/members.ts';

/** An application with many pods must not flood the Events. */
const CLIENTS_PER_MEMBER_MAX = 3;

/** A sentence for each member that slows clients. It has no measured numbers, which change in each report. */
export function describeGreedyClients({ members }: ClusterState): readonly string[] {
  return members.flatMap((member) => {
    const clients = listClients(member);
    return clients === '' ? [] : [`${member.slot.podName} slows clients that take more than their share: ${clients}`];
  });
}

/** The members slow such clients by themselves, so the operator only reports. */
export function greedyClientEvents(state: ClusterState): readonly PlannedEvent[] {
  return describeGreedyClients(state).map((sentence) => ({
    type: 'Warning',
    reason: 'GreedyClient',
    message: `${sentence}. The requests of other clients have priority. Check whether this load is intended; kubectl zab status shows the numbers`,
  }));
}

function listClients({ report }: Member): string {
  const all = report?.greedyClients?.map(({ address, cause }) => `${address} (${describeGreedCause(cause)})`);
  const distinct = [...new Set(all)].sort();
  const more = distinct.length > CLIENTS_PER_MEMBER_MAX ? ' and others' : '';
  return distinct.slice(0, CLIENTS_PER_MEMBER_MAX).join(', ') + more;
}
