import { SUPER_DIGEST_KEY } from '../../../api/zoo-cfg-keys.ts';
import { isDynamic } from '../../../common/source-ensemble.ts';
import type { MemberRole } from '../../resources/names.ts';
import { superDigest } from '../../resources/operator-secret.ts';
import { joiningLine } from '../../resources/take-over/member-config.ts';
import { CONSENT_ANNOTATION } from '../../resources/take-over/source-objects.ts';
import type { Reconfiguration } from '../model.ts';
import { hold, proceed, type Action } from './model.ts';
import { awaitDns } from './restarts.ts';
import { awaitServing, isFinal, type Server, type TakeOverState } from './state.ts';

/**
 * Leads an administrator through one rolling restart after which a source elsewhere can be reconfigured. Changing static server lists
 * instead would take a rolling restart for each server that joins or leaves, and a mistake in one could split the ensemble.
 */
export function prepareSource(state: TakeOverState): Action | undefined {
  const {
    own,
    source: { credentials },
    oldServers,
    leader,
    configuration,
  } = state;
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
  const lines = `"reconfigEnabled=true" and "${SUPER_DIGEST_KEY}=${superDigest(own.cluster, credentials)}"`;
  return isDynamic(configuration)
    ? hold(
        'CredentialsRejected',
        `${next.name} does not let the user of credentialsSecret reconfigure. Correct the Secret, or set ${lines} in its zoo.cfg and restart it`,
      )
    : hold(
        'SourceNeedsConfiguration',
        `Set ${lines} in zoo.cfg of ${next.name}, and restart only this server (${pending.length} of ${oldServers.length} left)`,
      );
}

/** Gives these own members a role in the configuration, one at a time. */
export function assignRole(state: TakeOverState, servers: readonly Server[], role: MemberRole): Action | undefined {
  const next = servers.find((server) => server.role !== role);
  if (next === undefined) return undefined;
  const message = `${next.name} becomes ${role === 'observer' ? 'an observer' : 'a voter'}`;
  // A serving voter more never costs the quorum. So once the way back is closed, a lost old server does not block the way forward.
  return (
    awaitServing(state, isFinal(state.record) ? servers : state.listed) ??
    reconfigure(state, { joining: joiningLine(next, role) }, message)
  );
}

/** Removes servers from the configuration, one at a time: absent ones first, the leader last. A vote goes only while all of `staying` serve. */
export function removeServers(
  state: TakeOverState,
  leaving: readonly Server[],
  staying: readonly Server[],
): Action | undefined {
  if (state.leader === undefined) return awaitServing(state, staying);
  const listed = leaving.filter(({ role }) => role !== undefined);
  const followers = listed.filter((server) => server !== state.leader);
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
  const { leader, configuration, record, source, own } = state;
  if (leader?.address === undefined || configuration === undefined) return proceed('Waiting for a leader');
  // The password of the cluster's super user is never sent to a server that the operator has not started.
  const user = leader.isOwn || record.statefulSet !== undefined ? own.superUser : source.credentials;
  if (user === undefined) return missingCredentials(state);
  const through = { podName: leader.name, address: leader.address };
  const announce = {
    type: 'Normal',
    reason: change.joining === undefined ? 'MemberLeaving' : 'MemberJoining',
    message,
  } as const;
  return proceed(message, [{ do: 'reconfigure', through, user, ...change, version: configuration.version, announce }]);
}

function missingCredentials({ own }: TakeOverState): Action {
  return hold(
    'ConsentMissing',
    `The Secret of takeOver.credentialsSecret must exist, and have the keys username and password and the annotation ${CONSENT_ANNOTATION}=${own.cluster.metadata.name}`,
  );
}
