import type { Replacement } from '../../../../api/replacement.ts';
import { serverLine, type MemberSlot } from '../../../resources/names.ts';
import type { Report } from '../../model/report.ts';
import type { ClusterState } from '../../state/cluster-state.ts';
import { listAbsent, notReadyReason } from '../../state/member-health.ts';
import type { Member } from '../../state/members.ts';
import { isListed } from '../../state/membership.ts';
import { isAmong, replacedPods, wantedSlots } from '../../state/wanted-members.ts';
import type { DutyResult } from '../duty.ts';
import { diagnoseJoin } from '../join-diagnosis.ts';
import { reconfigure, type Change } from '../reconfiguration.ts';
import { deleteRetiredClaims } from '../retired-claims.ts';
import { keptSizes, leftoverVolume, outdatedConfiguration } from '../scaling.ts';
import { removalBlocker } from '../terminating-claims.ts';
import { CAUSES, failureOf, isRequested } from './failure.ts';
import { isVoterDue, startedToday, withRecord } from './start.ts';

/** A new pod needs time for its volume, its image and its name in DNS, however short `afterSeconds` is. */
const START_SECONDS_MIN = 120;

/** A record with the member that it is about. */
export interface Subject {
  readonly record: Replacement;
  readonly slot: MemberSlot;
  /** Undefined if it has no pod and is not listed. */
  readonly member: Member | undefined;
}

/** The phase that follows Replacing. Until the member has left the configuration, the replacement ends if its reason does. */
export function afterReplacing({ record, slot, member }: Subject, state: ClusterState): Replacement['phase'] {
  const { cluster } = state;
  const isAskedFor = member !== undefined && isRequested(member, state);
  // The quorum goes first: no configuration changes while a voter is absent.
  if (slot.role === 'observer' && isVoterDue(state)) return member?.isListed === true ? 'Returning' : 'SetAside';
  if (member?.isListed === true) {
    const others = replacedPods(cluster).filter((name) => name !== slot.podName);
    const isSurplus = !isAmong(wantedSlots(cluster, slot.role, others), slot);
    const isFailing = !member.isPodReady || member.isSick;
    const isDue = record.cause !== 'Requested' && cluster.spec.replacement !== undefined && isFailing;
    return !isSurplus && (isAskedFor || isDue) ? 'Replacing' : 'Returning';
  }
  const standIn = nextStandIn(slot, state);
  if (standIn === undefined) return 'SetAside';
  const hasTradedHealth = member?.isInSync === true && memberIn(standIn, state)?.isInSync !== true;
  return hasTradedHealth && !isAskedFor ? 'Returning' : 'Replacing';
}

/** Sets a stand-in aside that has failed before it could join, so that the next one starts. That counts as a replacement. */
export function passOverStandIn({ slot }: Subject, state: ClusterState): DutyResult | undefined {
  const { cluster, now } = state;
  const { replacement } = cluster.spec;
  const records = cluster.status?.replacements ?? [];
  const next = nextStandIn(slot, state);
  const standIn = next && memberIn(next, state);
  const failure = standIn && failureOf(standIn, state);
  if (replacement === undefined || next === undefined || failure === undefined) return undefined;
  const isDue = failure.lastedMs >= 1000 * Math.max(replacement.afterSeconds, START_SECONDS_MIN);
  const replaced = [...replacedPods(cluster), next.podName];
  const hasNext = wantedSlots(cluster, slot.role, replaced).every(({ podName }) => !replaced.includes(podName));
  if (!isDue || !hasNext || startedToday(records, now) >= replacement.perDayMax) return undefined;
  const record = { member: next.podName, cause: failure.cause, phase: 'SetAside', startedAt: now } as const;
  return { records: { replacements: withRecord(records, record) }, sizes: keptSizes(state) };
}

/**
 * Starts a stand-in, and changes the configuration only once that has synchronized: if no node has room, the member keeps its place.
 * A failed member leaves before the stand-in joins, and a healthy one afterwards, so no configuration tolerates fewer failures than before.
 */
export function swapMembers(subject: Subject, state: ClusterState): DutyResult {
  const { record, slot, member } = subject;
  const what = `Replacing ${slot.podName} (${CAUSES[record.cause]})`;
  const progress = (detail: string): Report => ({ reason: 'ReplacingMember', message: `${what}: ${detail}` });
  const kept = keptSizes(state);
  if (!state.membership.isCurrent) return { sizes: kept };
  const next = nextStandIn(slot, state);
  const leftover = next && next.index >= kept[slot.role] ? leftoverVolume(state, next) : undefined;
  if (leftover !== undefined) return { sizes: kept, report: leftover, steps: deleteRetiredClaims(state, kept) };

  const sizes = { ...kept, [slot.role]: Math.max(kept[slot.role], (next?.index ?? 0) + 1) };
  const standIn = next && memberIn(next, state);
  if (next !== undefined && standIn?.isInSync !== true) {
    const detail = standIn === undefined ? 'no pod yet' : notReadyReason(standIn);
    const report =
      diagnoseJoin(next, state, `repair ${slot.podName}, so that no stand-in is needed`) ??
      progress(`waiting until ${next.podName} has synchronized (${detail})`);
    // The quorum has no voter to spare for an update. But an update or a rebuild may be what the stand-in needs.
    const needsRepair = standIn?.isOutdated === true || standIn?.diagnosis !== undefined;
    return { sizes, report, occupiesMembers: member?.isListed !== true && !needsRepair };
  }

  const others = state.members.filter((other) => other.isVoter && other !== member);
  const absent = others.filter(({ isInSync }) => !isInSync);
  if (absent.length > 0) return { sizes, report: progress(`waiting for ${listAbsent(absent)}`) };
  const isLeaving = member?.isListed === true && (next === undefined || !member.isInSync);
  const obstacle =
    (isLeaving && member.isVoter ? removalBlocker(what, others, state) : undefined) ??
    outdatedConfiguration(state, what, isLeaving ? others : state.members.filter(({ isVoter }) => isVoter));
  if (obstacle !== undefined) return { sizes, report: obstacle };
  const change = isLeaving || next === undefined ? leave(slot) : join(next, slot);
  return {
    sizes,
    steps: reconfigure(state, change),
    report: progress('changing the configuration'),
    occupiesMembers: true,
  };
}

/** The first member that should be listed and is not. */
function nextStandIn({ role }: MemberSlot, { cluster, membership }: ClusterState): MemberSlot | undefined {
  const replaced = replacedPods(cluster);
  return wantedSlots(cluster, role).find((slot) => !isListed(membership, slot) && !replaced.includes(slot.podName));
}

function memberIn({ podName }: MemberSlot, { members }: ClusterState): Member | undefined {
  return members.find(({ slot }) => slot.podName === podName);
}

function leave({ podName, serverId }: MemberSlot): Change {
  const message = `Removing ${podName} from the ensemble. Its server id ${serverId} no longer counts for the quorum, even if its pod still runs`;
  return { leaving: serverId, announce: { type: 'Normal', reason: 'MemberLeaving', message } };
}

function join(standIn: MemberSlot, replaced: MemberSlot): Change {
  const message = `${standIn.podName} has synchronized and takes the place of ${replaced.podName}`;
  return { joining: serverLine(standIn), announce: { type: 'Normal', reason: 'MemberJoining', message } };
}
