import { SESSION_SECRET_LENGTH_MIN } from '../../../common/session-secrets.ts';
import { externalAddress, externalEndpoints } from '../../resources/listeners/external-services.ts';
import { CLIENT_CA_KEY, KERBEROS_KEYS } from '../../resources/listeners/member-ports.ts';
import { memberSlots } from '../../resources/names.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { hold, NOTHING_TO_DO, type DutyResult } from './duty.ts';
import { reconfigure } from './reconfiguration.ts';
import { sourceSecretProblem } from './take-over/credentials.ts';

/** Reports Secrets of `spec.clientAuthentication`, of `spec.multiCluster` or of a source that members cannot use. No member is restarted meanwhile, since it could not start. */
export function checkClientSecrets(state: ClusterState): DutyResult {
  const problem = state.cluster.spec.hibernated ? undefined : clientSecretProblem(state);
  if (problem === undefined) return NOTHING_TO_DO;
  const message = `${problem}. Running members keep serving, and no member is restarted until the Secret is correct`;
  return { report: { reason: 'ClientSecretUnusable', message }, occupiesMembers: true };
}

/** Why a member could not start with the Secrets that it mounts for its clients. */
export function clientSecretProblem(state: ClusterState): string | undefined {
  return secretProblem(state) ?? sourceSecretProblem(state);
}

function secretProblem({ cluster, observed: { clientSecrets } }: ClusterState): string | undefined {
  const { usersSecret, caSecret, kerberos } = cluster.spec.clientAuthentication;
  if (usersSecret !== undefined && clientSecrets?.hasUsers !== true) {
    return `Secret ${usersSecret.name} of spec.clientAuthentication.usersSecret is missing or empty. Create the Secret with one key for each user, whose value is the password`;
  }
  if (caSecret !== undefined && clientSecrets?.hasCa !== true) {
    return `Secret ${caSecret.name} of spec.clientAuthentication.caSecret is missing or has no PEM certificate in ${CLIENT_CA_KEY}. Create it with the CA of the clients`;
  }
  if (kerberos !== undefined && clientSecrets?.hasKeytab !== true) {
    return `Secret ${kerberos.secret.name} of spec.clientAuthentication.kerberos is missing or has no keytab. Create it with the keys ${KERBEROS_KEYS.join(' and ')}`;
  }
  if (kerberos !== undefined && clientSecrets?.lacksServiceKey === true) {
    return `The keytab in Secret ${kerberos.secret.name} has no key for ${kerberos.service}/HOST, so a member could not start. Add that key, or correct spec.clientAuthentication.kerberos.service`;
  }
  const sessionSecret = cluster.spec.multiCluster?.sessionSecret;
  if (sessionSecret !== undefined && clientSecrets?.lacksSessionSecret === true) {
    return `Secret ${sessionSecret.name} of spec.multiCluster.sessionSecret is missing, has no key sessionSecret, or has a line with fewer than ${SESSION_SECRET_LENGTH_MIN} characters in it. Give that key the same random value in all clusters`;
  }
  return undefined;
}

/** Keeps the client ports in `/zookeeper/config` as the listeners require, see `MemberSlot.advertisedClientPort`. */
export function advertiseClientPorts(state: ClusterState): DutyResult {
  const { cluster, members, membership, isComplete } = state;
  if (cluster.spec.hibernated || !membership.isCurrent || !isComplete) return NOTHING_TO_DO;
  const current = members.find(({ report }) => report?.configuration.version === membership.version);
  const isUpdating = members.some(({ isOutdated }) => isOutdated);
  const lines = members.flatMap(({ slot: { serverId, advertisedClientPort: port } }) => {
    const server = current?.report?.configuration.servers.find(({ id }) => id === serverId);
    const [peerAddress, client] = server?.address.split(';') ?? [];
    if (peerAddress === undefined || client?.split(':').at(-1) === port?.toString()) return [];
    // A port is withdrawn at once, and advertised only when every member has it.
    if (port === undefined) return [`server.${serverId}=${peerAddress}`];
    return isUpdating ? [] : [`server.${serverId}=${peerAddress};${port}`];
  });
  if (lines.length === 0) return NOTHING_TO_DO;
  return {
    steps: reconfigure(state, { joining: lines.join(',') }),
    report: { reason: 'Updating', message: 'Updating the client addresses in /zookeeper/config' },
  };
}

/** Reports Services for clients outside that have no address yet. */
export function checkExternalAddresses({ cluster, observed, currentSizes }: ClusterState): DutyResult {
  const pending = externalEndpoints(cluster, memberSlots(cluster, currentSizes))
    .filter(
      (endpoint) =>
        endpoint.listener.type !== 'ClusterIP' && externalAddress(endpoint, observed.existing) === undefined,
    )
    .map(({ service }) => service?.metadata.name);
  if (pending.length === 0) return NOTHING_TO_DO;
  const message = `Waiting for an external address of Service ${pending.join(', ')}. If this lasts, run kubectl describe service. If the Kubernetes cluster has no load balancers, use the type NodePort`;
  return hold('WaitingForAddress', message);
}
