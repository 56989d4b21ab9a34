import { SERVER_ID_MAX, VOTERS_MAX, type CoordinationCluster } from '../../../../api/coordination-cluster.ts';
import { DEFAULT_CLIENT_PORT } from '../../../../api/ports.ts';
import {
  equivalentVoters,
  freeIdOffset,
  MEMORY_PER_DATA,
  requiredMebibytes,
  requiredSchemes,
  type ServerProbe,
  type SourceServer,
} from '../../../../client/take-over/source-ensemble.ts';
import {
  limitsToRaise,
  settingsToKeep,
  usesSasl,
  withoutPeerLogins,
} from '../../../../client/take-over/source-settings.ts';
import { parseQuantity } from '../../shared/quantity.ts';
import type { StateIn } from '../../state/cluster-state.ts';
import { hold } from '../duty.ts';
import type { Action } from './action.ts';

/** Holds until the cluster's own members have higher ids than these servers. */
export function checkIds({ spec }: CoordinationCluster, servers: readonly SourceServer[]): Action | undefined {
  if (servers.every(({ id }) => id <= spec.serverIdOffset)) return undefined;
  return hold(
    'ManifestUnlikeSource',
    `The new members need server ids that are higher than those of the source, and at most ${SERVER_ID_MAX}. Set spec.serverIdOffset to ${freeIdOffset(servers)}`,
  );
}

/**
 * The manifest stays the only description of the ensemble, so settings of the source are demanded and not inherited.
 *
 * @param clientPort That of the pods, if they are replaced in place.
 */
export function checkManifest(
  { cluster, source: { request }, observed }: StateIn<'Assessing'>,
  leader: ServerProbe,
  settings: Readonly<Record<string, string>>,
  clientPort: number | undefined,
): Action | undefined {
  const { spec } = cluster;
  const attachOnly = request.goal === 'Attach';
  const fields = Object.entries(settingsToKeep(settings))
    .filter(([key]) => !(key in spec.config))
    .map(([key, value]) => `spec.config.${key} to "${value}"`);
  const { tickTime = spec.tickTimeMs } = settings;
  if (Number(tickTime) !== spec.tickTimeMs) fields.push(`spec.tickTimeMs to ${tickTime}`);
  fields.push(...limitsToRaise(settings, spec).map(([field, ticks]) => `spec.${field} to ${ticks}`));
  const voters = Math.min(equivalentVoters(leader.configuration?.servers ?? []), VOTERS_MAX);
  if (!attachOnly && spec.replicas < voters) fields.push(`spec.replicas to ${voters} or more`);
  const { usersSecret, kerberos } = spec.clientAuthentication;
  const hasPeerLogins = (request.quorumJaas ?? request.quorumKerberos) !== undefined;
  // The file of quorumJaas may be an excerpt without the section Server.
  const hasLogins =
    usesSasl(hasPeerLogins ? withoutPeerLogins(settings) : settings) ||
    observed.sourceSecrets?.hasClientLogins === true;
  if (!attachOnly && hasLogins && (usersSecret ?? kerberos) === undefined) {
    fields.push('spec.clientAuthentication.usersSecret to a Secret with its DIGEST-MD5 users');
  }
  if (!attachOnly && request.clientTls !== undefined)
    fields.push(...tlsListeners(cluster, leader, settings, clientPort));
  fields.push(...openListeners(cluster, leader));
  const memory = spec.resources.limits?.['memory'];
  const required = requiredMebibytes(leader);
  if (memory !== undefined && parseQuantity(String(memory)) < required * 2 ** 20) {
    const more =
      leader.dataBytes === undefined
        ? `plus ${MEMORY_PER_DATA}Mi for each MiB of data (the source does not report its size, but zabctl du measures it)`
        : 'or more';
    fields.push(`spec.resources.limits.memory to ${required}Mi ${more}`);
  }
  if (fields.length === 0) return undefined;
  return hold(
    'ManifestUnlikeSource',
    `The new members would not serve clients as the source does. Set ${fields.join(', ')}`,
  );
}

/** What the listeners lack to keep out the clients that the source rejects. */
function openListeners({ spec }: CoordinationCluster, leader: ServerProbe): string[] {
  const [scheme, second] = requiredSchemes(leader);
  if (scheme === undefined) return [];
  const reachable = spec.listeners.filter(({ allowFrom }) => allowFrom === undefined);
  if (second !== undefined) {
    return reachable.map(
      ({ name }) =>
        `allowFrom of the listener ${name} (a listener cannot require both a certificate and a login, as the source does)`,
    );
  }
  return reachable
    .filter(({ authentication }) => authentication.length === 0)
    .map(
      ({ name }) => `authentication of the listener ${name} to [${scheme}] (or restrict that listener with allowFrom)`,
    );
}

/** What the listeners lack for the clients that use TLS. The one on port 2181 stands for the client port of the pods. */
function tlsListeners(
  { spec: { listeners } }: CoordinationCluster,
  { hasUnifiedPort = false }: ServerProbe,
  settings: Readonly<Record<string, string>>,
  clientPort: number | undefined,
): string[] {
  const modeAt = (port: number): string => listeners.find((one) => one.port === port)?.tls ?? 'Disabled';
  if (clientPort === undefined) {
    return listeners.some(({ tls }) => tls !== 'Disabled')
      ? []
      : [`tls of a listener to ${hasUnifiedPort ? 'Optional' : 'Required'}`];
  }
  const securePort = Number(settings['secureClientPort']);
  const port = securePort === clientPort ? DEFAULT_CLIENT_PORT : securePort;
  const isUnified = hasUnifiedPort || settings['client.portUnification'] === 'true';
  const lacksUnified = isUnified && modeAt(DEFAULT_CLIENT_PORT) !== 'Optional';
  return [
    ...(port > 0 && modeAt(port) === 'Disabled' ? [`tls of a listener on port ${port} to Required`] : []),
    ...(lacksUnified ? [`tls of the listener on port ${DEFAULT_CLIENT_PORT} to Optional`] : []),
  ];
}
