import { replace, type Mutant, type Replacement } from './mutant.ts';

function mutant(name: string, violation: string, ...replacements: readonly Replacement[]): Mutant {
  return { name: `operator: ${name}`, replacements, killedBy: { violation } };
}

const inPlan = (file: string, from: string, to: string): Replacement => replace(`operator/plan/${file}`, from, to);

/** Ways in which the operator harms an ensemble. The simulator in src/operator/testing must name the harm. */
export const OPERATOR_MUTANTS: readonly Mutant[] = [
  mutant(
    'leaves a stand-in on the node of a voter',
    'keeps a voter from its node',
    inPlan('duties/rival-pods.ts', 'steps: isDue ?', 'steps: false ?'),
  ),
  mutant(
    'forgets a rejection with each new pod',
    'a rejection is forgotten',
    inPlan('state/observed-member.ts', '? recorded?.podRejection : undefined', '? undefined : undefined'),
  ),
  mutant(
    'deletes a StatefulSet without trying its successor',
    'a policy rejects its successor',
    inPlan('steps/cluster-objects.ts', '{ keepsDependents: true, successors }', '{ keepsDependents: true }'),
  ),
  mutant(
    'restores while the members lack a Secret',
    'stopped although it cannot start again',
    inPlan(
      'duties/recovery/request.ts',
      'if (problem !== undefined) return reject(state, `no member',
      'if (false) return reject(state, `no member',
    ),
  ),
  mutant(
    'ignores minEpoch',
    'begins below minEpoch',
    inPlan('state/snapshot-check.ts', 'Math.max(checked.epoch, minEpoch)', 'checked.epoch'),
  ),
  mutant(
    'restarts a member that lacks a Secret',
    'restarts although it cannot start again',
    inPlan('duties/listeners.ts', 'message }, occupiesMembers: true }', 'message } }'),
  ),
  mutant(
    'opens a port before its members require a login',
    'a member that requires no login',
    inPlan('steps/network-policy.ts', 'apply(build(kept))', 'apply(build())'),
  ),
  mutant(
    'restarts one of two voters',
    'a restart takes the quorum',
    inPlan('gate/rules.ts', 'voters.length !== 2 || isMeant', 'true'),
  ),
  mutant(
    'deletes a voter past its budget',
    'a restart takes the quorum',
    inPlan('gate/budget.ts', 'isEviction: true', 'isEviction: false'),
  ),
  mutant(
    'leaves a surplus pod in its budget',
    'lets a drain take a second voter',
    inPlan('steps/voter-budget.ts', 'pods === 0 ? [] : surplus', '[]'),
  ),
  mutant(
    'stops all members beside a pod that cannot end',
    'one of its pods cannot end',
    inPlan('gate/rules.ts', 'if (leaderId === undefined && !isQuorumUnknown) return', 'return'),
  ),
  mutant(
    'waits for a StatefulSet controller that is stuck',
    'the operator keeps writing',
    inPlan('duties/pod-creation.ts', '(!isOwn || lacksClaim)', 'false'),
  ),
  mutant(
    'knows stand-ins only from the status',
    'not Ready with all voters',
    inPlan('state/wanted-members.ts', 'if (standIn === undefined) return [];', 'return [];'),
  ),
  mutant(
    'takes its own blindness for an outage',
    'while clients are served',
    inPlan('state/members.ts', '!hasQuorum && hasSilent', 'false'),
  ),
  mutant(
    'advises to delete a volume without a quorum',
    'advice: it deletes a volume',
    inPlan('duties/rebuild.ts', 'objectToVolumeLoss(state, [serverId]) !== undefined', 'false'),
  ),
  mutant(
    'deletes a volume that waits to be detached',
    'an intact volume is deleted',
    inPlan(
      'duties/replacement/start.ts',
      "cause === 'VolumeHangs'",
      "(cause === 'VolumeHangs' || cause === 'MountFailed')",
    ),
    inPlan('duties/replacement/set-aside.ts', "record.cause === 'VolumeHangs'", 'true'),
  ),
  mutant(
    'does not wait for an autoscaler',
    'while the autoscaler adds a node',
    inPlan('duties/join-diagnosis.ts', '15 * 60_000', '80_000'),
  ),
  mutant(
    'counts a dead zone for the spread',
    'gets no stand-in',
    replace('operator/resources/pod-template.ts', 'return isReplacing ?', 'return false ?'),
  ),
  mutant(
    'knows local volumes only by the host name',
    'gets no new volume',
    replace('operator/controllers/observe/volume-affinity.ts', 'if (!namesNodes)', 'if (key !== PLACE_LABELS.node)'),
  ),
  mutant(
    'replaces a member for a mistake in the manifest',
    'its stand-in would share',
    inPlan('duties/replacement/failure.ts', ' || mayBeTemplatesFault(cause, member, state)', ''),
  ),
  mutant(
    'counts the wait for a Secret as a failure of the member',
    'just before its pod starts',
    inPlan('duties/replacement/failure.ts', ' ?? mounted?.lastTransitionTime', ''),
  ),
  mutant(
    'schedules backups while an earlier one cannot start',
    'scheduled backups pile up',
    inPlan('backup/plan-schedule.ts', 'if (waiting !== undefined) return skip(', 'if (false) return skip('),
  ),
  mutant(
    'hides that a schedule skips its backups',
    'Active while it skips',
    inPlan('backup/plan-schedule.ts', 'waiting !== undefined && lastTime !== undefined', 'false'),
  ),
  mutant(
    'removes a backup during its restore in place',
    'while the members restore it',
    replace('operator/controllers/backup/backup-kinds.ts', ' ?? spec?.restore', ''),
  ),
  mutant(
    'takes a source that it cannot reach for one without a quorum',
    'while clients are served',
    inPlan('state/take-over.ts', 'mayHaveQuorum(ensemble)', 'mayHaveQuorum({ ...ensemble, oldServers: [] })'),
  ),
  mutant(
    'keeps restarting a pod of the source that cannot end',
    'in progress for ever',
    inPlan('duties/take-over/source-restarts.ts', '!isTerminating(one.pod)', 'true'),
  ),
  mutant(
    'lets a pod without a vote keep the volume of a restore',
    'neither the advice nor working nodes help',
    inPlan('duties/recovery/phases.ts', ' ?? members.find(isPrepared)', ''),
  ),
];
