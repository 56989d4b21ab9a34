import { SUPER_DIGEST_KEY } from '../../../../api/zoo-cfg-keys.ts';
import { isDynamic } from '../../../../client/take-over/source-ensemble.ts';
import type { MemberRole } from '../../../resources/names.ts';
import { superDigest } from '../../../resources/operator-secret.ts';
import { joiningLine } from '../../../resources/take-over/member-config.ts';
import { CONSENT_ANNOTATION } from '../../../resources/take-over/source-objects.ts';
import type { Reconfiguration } from '../../model/result.ts';
import { isFinal, type Server } from '../../state/take-over.ts';
import { hold, NOTHING_TO_DO, type DutyResult } from '../duty.ts';
import { awaitServing, proceed, resultOf, type Action, type TakeOverState } from './action.ts';
import { checkIdentity } from './identity.ts';
import { replaceServers } from './in-place.ts';
import { awaitDns } from './source-restarts.ts';

/** {@link checkSource} while the cluster has no members yet. */
export function awaitSource(state: TakeOverState): DutyResult {
  return state.observed.statefulSet === undefined ? checkSource(state) : NOTHING_TO_DO;
}

/** Holds until the source is the ensemble that was examined, and can be reconfigured. Pods that were replaced in place restart for that. */
export function checkSource(state: TakeOverState): DutyResult {
  const action = checkIdentity(state) ?? (state.stage === 'Joining' ? prepareSource(state) : replaceServers(state));
  // The source may have no leader because members that vote cannot start, and only the duties below can repair those.
  const needsMembers = state.takeOver.leader === undefined && state.voters.length > 0;
  return { ...resultOf(state, action), ...(needsMembers && { occupiesMembers: false }) };
}

/** Gives the wanted members their roles, one at a time. While the way back is open, all are observers first. */
export function admitMembers(state: TakeOverState): DutyResult {
  const { newServers, listed, record } = state.takeOver;
  const wantedRole = ({ id }: Server): MemberRole | undefined => state.wanted.find((one) => one.serverId === id)?.role;
  const unlisted = isFinal(record) ? undefined : newServers.find(({ role }) => role === undefined);
  const next = unlisted ?? newServers.find((server) => server.role !== wantedRole(server));
  const role = unlisted ? 'observer' : next && wantedRole(next);
  if (next === undefined || role === undefined) return NOTHING_TO_DO;
  const message = `${next.name} becomes ${role === 'observer' ? 'an observer' : 'a voter'}`;
  // A serving voter more never costs the quorum. So once the way back is closed, a lost old server does not block the way forward.
  const waiting = awaitServing(state, isFinal(record) ? newServers : listed);
  return resultOf(state, waiting ?? reconfigure(state, { joining: joiningLine(next, role) }, message));
}

/** Removes the old servers from the configuration. */
export function removeOldServers(state: TakeOverState): DutyResult {
  const action = removeUnwanted(state, state.takeOver.newServers);
  return resultOf(state, action ?? proceed('The old servers have left'), action ? 'Moving' : 'Retiring');
}

/**
 * Leads an administrator through one rolling restart after which a source elsewhere can be reconfigured. Changing static server lists
 * instead would take a rolling restart for each server that joins or leaves, and a mistake in one could split the ensemble.
 */
function prepareSource(state: TakeOverState): Action | undefined {
  const { credentials } = state.source;
  const { oldServers, leader, configuration } = state.takeOver;
  if (credentials === undefined) return missingCredentials(state);
  const waiting = awaitServing(state, oldServers);
  if (waiting !== undefined || configuration === undefined) return waiting;
  const pending = oldServers.filter(({ probe }) => probe?.acceptsCredentials !== true);
  const next = pending.find((server) => server !== leader) ?? pending[0];
  if (next === undefined) {
    if (isDynamic(configuration)) return undefined;
    return hold(
      'SourceNeedsConfiguration',
      `Set "reconfigEnabled=true" in zoo.cfg of every server. Restart them one at a time, the leader ${leader?.name} last`,
    );
  }
  const lines = `"reconfigEnabled=true" and "${SUPER_DIGEST_KEY}=${superDigest(state.cluster, credentials)}"`;
  return isDynamic(configuration)
    ? hold(
        'CredentialsRejected',
        `${next.name} does not allow the user of takeOver.credentialsSecret to reconfigure the ensemble. Correct the Secret, or set ${lines} in the zoo.cfg of that server and restart the server`,
      )
    : hold(
        'SourceNeedsConfiguration',
        `Set ${lines} in zoo.cfg of ${next.name}, and restart only this server (${pending.length} of ${oldServers.length} left)`,
      );
}

/** Removes the servers that are not wanted, one at a time: absent ones first, the leader last. A vote goes only while all of `staying` serve. */
export function removeUnwanted(state: TakeOverState, staying: readonly Server[]): Action | undefined {
  const { takeOver, wanted, dismissed } = state;
  const { leader } = takeOver;
  if (leader === undefined) return awaitServing(state, staying);
  const listed = takeOver.listed.filter(({ id, isOwn }) =>
    isOwn ? !wanted.some(({ serverId }) => serverId === id) : dismissed.includes(id),
  );
  const followers = listed.filter((server) => server !== leader);
  const next = followers.find(({ isServing }) => !isServing) ?? followers[0] ?? listed[0];
  if (next === undefined) return undefined;
  return (
    (next.role === 'participant' ? awaitServing(state, staying) : undefined) ??
    awaitDns(state, next) ??
    reconfigure(state, { leaving: next.id }, `${next.name} leaves the ensemble`)
  );
}

function reconfigure(
  state: TakeOverState,
  change: Pick<Reconfiguration, 'joining' | 'leaving'>,
  message: string,
): Action {
  const { leader, configuration, record } = state.takeOver;
  if (leader?.address === undefined || configuration === undefined) return proceed('Waiting for a leader');
  // The password of the cluster's super user is never sent to a server that the operator has not started.
  const user = leader.isOwn || record.statefulSet !== undefined ? state.superUser : state.source.credentials;
  if (user === undefined) return missingCredentials(state);
  const through = { podName: leader.name, address: leader.address };
  const reason = change.joining === undefined ? 'MemberLeaving' : 'MemberJoining';
  const announce = { type: 'Normal', reason, message } as const;
  return proceed(message, [{ do: 'reconfigure', through, user, ...change, version: configuration.version, announce }]);
}

/** Asks for the user that may reconfigure a source elsewhere. */
export function missingCredentials({ cluster }: Pick<TakeOverState, 'cluster'>): Action {
  return hold(
    'ConsentMissing',
    `The Secret of takeOver.credentialsSecret must exist, and have the keys username and password and the annotation ${CONSENT_ANNOTATION}=${cluster.metadata.name}`,
  );
}
