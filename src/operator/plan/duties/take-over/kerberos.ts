import type { QuorumKerberos, TakeOverStatus } from '../../../../api/take-over.ts';
import { memberSlots } from '../../../resources/names.ts';
import { takeOverRecord } from '../../../resources/take-over/member-config.ts';
import { sourceCredentials } from '../../../resources/take-over/source-files.ts';
import { learnerPrincipalOf, servicePrincipalAt } from '../../../resources/take-over/source-principals.ts';
import type { ClusterState } from '../../state/cluster-state.ts';
import { hold } from '../duty.ts';
import type { Action } from './action.ts';

type Servers = TakeOverStatus['servers'];

const FIELD = 'takeOver.quorumKerberos';

/** What is in the way of logins with Kerberos between the servers of a source and the members. */
export function checkKerberos(
  state: ClusterState,
  settings: Readonly<Record<string, string>>,
  servers: Servers,
): Action[] {
  const { quorumKerberos: kerberos } = sourceCredentials(state.cluster);
  if (kerberos === undefined) {
    if (state.observed.sourceSecrets?.hasKerberosPeers !== true) return [];
    const message = `The JAAS file of the source uses Kerberos. Replace takeOver.quorumJaas with ${FIELD}`;
    return [hold('ManifestUnlikeSource', message)];
  }
  const obstacles: Action[] = [];
  if (settings['kerberos.canonicalizeHostNames'] === 'true') {
    const message = `The source uses kerberos.canonicalizeHostNames, but members use the hosts of the server.N lines in principals. Write the canonical names into these lines, and switch that setting off`;
    obstacles.push(hold('SourceUnsupported', message));
  }
  const expected = settings['quorum.auth.kerberos.servicePrincipal']?.replace(/@.*/, '') ?? kerberos.servicePrincipal;
  if (expected !== kerberos.servicePrincipal) {
    const message = `The servers of the source log in to another principal. Set ${FIELD}.servicePrincipal to ${expected}`;
    return [...obstacles, hold('ManifestUnlikeSource', message)];
  }
  const problem = principalProblem(state, kerberos, servers);
  return problem === undefined ? obstacles : [...obstacles, hold('ManifestUnlikeSource', problem)];
}

/** Why pods could not log in after a change of the manifest or the keytab. */
export function keytabProblem(state: ClusterState): string | undefined {
  const { cluster } = state;
  const { quorumKerberos: kerberos } = sourceCredentials(cluster);
  return kerberos && principalProblem(state, kerberos, takeOverRecord(cluster)?.servers ?? []);
}

/** A member without its key works until it is the one to which others must log in. So that is found here, and not by an outage. */
function principalProblem(state: ClusterState, kerberos: QuorumKerberos, servers: Servers): string | undefined {
  const { cluster, observed, source } = state;
  if (servers.length === 0) return undefined;
  const { bootstrap, replicas } = cluster.spec;
  const replaced = source !== undefined && bootstrap?.takeOver?.statefulSet !== undefined ? servers : [];
  const learners = [
    learnerPrincipalOf(kerberos, servers, 'member'),
    ...replaced.map(({ name }) => learnerPrincipalOf(kerberos, servers, 'replacement').replace('{hostname}', name)),
  ];
  const stranger = learners.find((learner) => !servers.some(({ host }) => learner.includes(`/${host}@`)));
  if (stranger !== undefined) {
    return `The source would reject the principal ${stranger}, because no server.N line of the source has its host. Set ${FIELD}.learnerPrincipal to the principal in the section QuorumLearner of the JAAS file of the source`;
  }
  const isTrialInPlace = replaced.length > 0 && bootstrap?.takeOver?.goal !== 'Complete';
  const participant = isTrialInPlace ? 0 : Math.max(replicas, takeOverRecord(cluster)?.replicas ?? 0);
  const hosts = [...replaced, ...memberSlots(cluster, { participant, observer: 0 })].map(({ host }) => host);
  const needed = new Set([...learners, ...hosts.map((host) => servicePrincipalAt(kerberos, host))]);
  const missing = [...needed].filter((principal) => observed.sourceSecrets?.principals?.includes(principal) !== true);
  if (missing.length === 0) return undefined;
  return `The keytab ${kerberos.keytab} has no key for ${missing.join(', ')}. Add these keys, and do not change the keys that the source uses`;
}
