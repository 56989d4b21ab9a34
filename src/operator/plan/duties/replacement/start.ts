import type { Replacement } from '../../../../api/replacement.ts';
import { elapsedMs } from '../../shared/pod-diagnosis.ts';
import type { ClusterState } from '../../state/cluster-state.ts';
import { listAbsent, notReadyReason, spreadAdvice } from '../../state/member-health.ts';
import type { Member } from '../../state/members.ts';
import { isAmong, replacedPods, wantedSlots } from '../../state/wanted-members.ts';
import { DAY_MS } from '../../tls/validity.ts';
import { hold, NOTHING_TO_DO, type DutyResult } from '../duty.ts';
import { mixedTimelines } from '../mixed-timelines.ts';
import { occupantOfNode } from '../rebuild.ts';
import { missingSourceFile } from '../take-over/credentials.ts';
import { CAUSES, failureOf, isRequested } from './failure.ts';

/** A new pod needs time for its volume, its image and its name in DNS, however short `afterSeconds` is. */
const START_MIN_MS = 120_000;

interface Candidate {
  readonly member: Member;
  readonly cause: Replacement['cause'];
}

/** Records the next replacement, or reports why one that is due may not start. Nothing else changes before the record is written. */
export function startReplacement(state: ClusterState): DutyResult {
  const next = nextCandidate(state);
  if (next === undefined) return NOTHING_TO_DO;
  const { member, cause } = next;
  const { podName } = member.slot;
  const obstacle = obstacleTo(next, state);
  if (obstacle !== undefined) {
    // A later duty names a remedy that needs no stand-in. It may cost a volume, which a looser spread does not.
    const concerned = spreadAdvice(state) === '' ? state.members : [member];
    const isDisplaced = concerned.some((one) => occupantOfNode(one, state) !== undefined);
    if (isDisplaced || mixedTimelines(state) !== undefined) return NOTHING_TO_DO;
    const why = member.isInSync ? CAUSES[cause] : notReadyReason(member);
    const wayOut =
      cause === 'Requested' && state.isComplete
        ? `. To withdraw the request, run kubectl zab replace ${podName} --cancel`
        : '';
    return hold('ReplacementBlocked', `${podName} (${why}) is not replaced: ${obstacle}${wayOut}`);
  }
  // A volume that cannot be mounted may be intact: Kubernetes detaches it from a deleted node only after six minutes.
  const faultyClaimUid = cause === 'VolumeHangs' ? member.claim?.metadata.uid : undefined;
  const phase = member.isListed ? 'Replacing' : 'SetAside';
  const record: Replacement = { member: podName, cause, phase, startedAt: state.now, faultyClaimUid };
  return {
    records: { replacements: withRecord(state.replacements, record) },
    report: { reason: 'ReplacingMember', message: `Replacing ${podName}: ${CAUSES[cause]}` },
  };
}

/** Whether the replacement started within the last 24 hours. One from the future, after the clock was set back, expires too. */
export function isRecent({ startedAt }: Replacement, now: string): boolean {
  return Math.abs(elapsedMs(startedAt, now)) < DAY_MS;
}

/** The records with a new one. Earlier records of its member remain only for the daily limit. */
function withRecord(records: readonly Replacement[], record: Replacement): Replacement[] {
  const earlier = records.flatMap((one): Replacement[] => {
    if (one.member !== record.member) return [one];
    return one.cause === 'Requested' ? [] : [{ ...one, phase: 'Completed' }];
  });
  return [...earlier, record];
}

/** What becomes of an absent member, as a sentence that follows its diagnosis. Empty if a replacement would not help. */
export function replacementOutlook(member: Member, state: ClusterState): string {
  const isPossible = state.stage === 'Running' && state.hasQuorum && !spansClusters(state);
  if (!isPossible || !member.isListed || !isAmong(state.wanted, member.slot) || failureOf(member, state) === undefined)
    return '';
  const { replacement } = state.cluster.spec;
  return replacement === undefined
    ? `. To replace the member, run kubectl zab replace ${member.slot.podName}. If you set spec.replacement, the operator replaces failed members by itself`
    : `. The operator replaces the member after ${replacement.afterSeconds} seconds, as spec.replacement asks`;
}

/** Failed members come first: a request for a healthy one would have to wait for them. Scaling removes a member that is not wanted. */
function nextCandidate(state: ClusterState): Candidate | undefined {
  const { cluster, members, wanted, replacements } = state;
  const afterMs = (cluster.spec.replacement?.afterSeconds ?? Infinity) * 1000;
  const leaving = members.filter(({ slot }) => replacedPods(replacements).includes(slot.podName));
  // One member of a role is replaced at a time, but a failed one does not wait for a healthy one. Only a stand-in is passed over.
  const isEligible = ({ slot, isListed, isInSync }: Member): boolean => {
    const others = leaving.filter((other) => other.slot.role === slot.role);
    return isListed ? others.every((other) => other.isInSync && !isInSync) : others.length > 0;
  };
  return members
    .filter((member) => isAmong(wanted, member.slot) && isEligible(member))
    .toSorted((a, b) => Number(a.isInSync) - Number(b.isInSync))
    .flatMap((member): Candidate[] => {
      if (member.isListed && isRequested(member, state)) return [{ member, cause: 'Requested' }];
      const failure = afterMs === Infinity ? undefined : failureOf(member, state);
      const dueMs = member.isListed ? afterMs : Math.max(afterMs, START_MIN_MS);
      return failure !== undefined && failure.lastedMs >= dueMs ? [{ member, cause: failure.cause }] : [];
    })[0];
}

/** Why the replacement may not start, and what to do. */
function obstacleTo({ member, cause }: Candidate, state: ClusterState): string | undefined {
  const { cluster, members, wanted, replacements, now } = state;
  const { slot } = member;
  if (spansClusters(state)) {
    return 'the ensemble spans several clusters, where a stand-in may have no address or free server id. Repair the member';
  }
  const replaced = [...replacedPods(replacements), slot.podName];
  const withStandIn = wantedSlots(cluster, replaced);
  if (withStandIn.some(({ role, podName }) => role === slot.role && replaced.includes(podName))) {
    return 'no server id is left for a stand-in. Repair this member, or a member that is set aside';
  }
  const missing = missingSourceFile(state, withStandIn);
  if (missing !== undefined) return `its stand-in could not start. ${missing}`;
  // An observer that has failed with the same node must not delay the repair of the quorum.
  const others = members.filter((one) => one !== member && one.isListed && (one.isVoter || slot.role === 'observer'));
  const absent = others.filter((one) => isAmong(wanted, one.slot) && !one.isInSync);
  if (absent.length > 0) {
    const outlook = member.isInSync && absent.length === 1 && absent[0] ? replacementOutlook(absent[0], state) : '';
    return `other members are not in sync either, so a zone or the network may have failed: ${listAbsent(absent)}. Bring these members back${outlook}${spreadAdvice(state)}`;
  }
  const started = replacements.filter((one) => one.cause !== 'Requested' && isRecent(one, now)).length;
  if (cause !== 'Requested' && started >= (cluster.spec.replacement?.perDayMax ?? 0)) {
    return `spec.replacement.perDayMax is reached, with ${started} replacement${started === 1 ? '' : 's'} in the last 24 hours. Find out why members fail, and run kubectl zab replace ${slot.podName}`;
  }
  return undefined;
}

function spansClusters({ cluster, foreignServers }: ClusterState): boolean {
  return cluster.spec.multiCluster !== undefined || foreignServers.length > 0;
}
