import type { CoordinationClusterStatus } from '../../../api/coordination-cluster.ts';
import type { Replacement } from '../../../api/replacement.ts';
import { CAUSES } from '../duties/replacement/failure.ts';
import type { PlannedEvent } from '../model/result.ts';
import type { ClusterState } from '../state/cluster-state.ts';

/** A sentence about each member that is set aside, for the condition MembersHealthy. */
export function describeSetAside({ cluster }: ClusterState): readonly string[] {
  return (cluster.status?.replacements ?? []).filter(({ phase }) => phase === 'SetAside').map(setAside);
}

/** An Event for each replacement that has entered a later phase. The reason ReplacingMember announces the first one. */
export function replacementEvents(
  previous: CoordinationClusterStatus | undefined,
  { replacements = [] }: CoordinationClusterStatus,
): readonly PlannedEvent[] {
  return replacements.flatMap((record): PlannedEvent[] => {
    const { member, startedAt, phase } = record;
    const before = previous?.replacements?.find((one) => one.member === member && one.startedAt === startedAt);
    if (before === undefined || before.phase === phase) return [];
    if (phase === 'SetAside') return [{ type: 'Warning', reason: 'MemberSetAside', message: setAside(record) }];
    if (phase !== 'Completed') return [];
    return [{ type: 'Normal', reason: 'ReplacementCompleted', message: `The replacement of ${member} has ended` }];
  });
}

function setAside({ member, cause }: Replacement): string {
  return `${member} is set aside (${CAUSES[cause]}), and a stand-in has its place until ${member} works again`;
}
