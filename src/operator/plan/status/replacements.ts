import type { CoordinationClusterStatus } from '../../../api/cluster-status.ts';
import type { Replacement } from '../../../api/replacement.ts';
import { CAUSES } from '../duties/replacement/failure.ts';
import { isMisplaced } from '../duties/replacement/set-aside.ts';
import type { PlannedEvent } from '../model/result.ts';
import type { ClusterState } from '../state/cluster-state.ts';

/** A sentence about each member that is set aside, for the condition MembersHealthy. */
export function describeSetAside(state: ClusterState): readonly string[] {
  const records = (state.cluster.status?.replacements ?? []).filter(({ phase }) => phase === 'SetAside');
  // The place is what keeps a member out only once the member works.
  const works = ({ member }: Replacement): boolean =>
    state.setAside.some(({ slot, isInSync }) => slot.podName === member && isInSync);
  return records.map((record) => (works(record) && isMisplaced(record, state) ? misplaced(record) : setAside(record)));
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

function misplaced({ member }: Replacement): string {
  return `${member} stays set aside, because the zone of its new volume would get a majority of the voters. To try another place, run kubectl zab replace ${member}`;
}
