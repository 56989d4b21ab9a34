import { SERVER_ID_MAX, VOTERS_MAX, type CoordinationCluster } from '../../../../api/coordination-cluster.ts';
import {
  equivalentVoters,
  freeIdOffset,
  requiredMebibytes,
  type ServerProbe,
  type SourceServer,
} from '../../../../take-over/source-ensemble.ts';
import { limitsToRaise, settingsToKeep, usesSasl } from '../../../../take-over/source-settings.ts';
import { parseQuantity } from '../../shared/quantity.ts';
import { hold, type Action } from './action.ts';

/** Holds until the cluster's own members have higher ids than these servers. */
export function checkIds({ spec }: CoordinationCluster, servers: readonly SourceServer[]): Action | undefined {
  if (servers.every(({ id }) => id <= spec.serverIdOffset)) return undefined;
  return hold(
    'ManifestUnlikeSource',
    `The new members need ids above those of the source, and up to ${SERVER_ID_MAX}. Set spec.serverIdOffset to ${freeIdOffset(servers)}`,
  );
}

/** The manifest stays the only description of the ensemble, so settings of the source are demanded and not inherited. */
export function checkManifest(
  { spec }: CoordinationCluster,
  attachOnly: boolean,
  leader: ServerProbe,
  settings: Readonly<Record<string, string>>,
): Action | undefined {
  const fields = Object.entries(settingsToKeep(settings))
    .filter(([key]) => !(key in spec.config))
    .map(([key, value]) => `spec.config.${key} to "${value}"`);
  const { tickTime = spec.tickTimeMs } = settings;
  if (Number(tickTime) !== spec.tickTimeMs) fields.push(`spec.tickTimeMs to ${tickTime}`);
  fields.push(...limitsToRaise(settings, spec).map(([field, ticks]) => `spec.${field} to ${ticks}`));
  const voters = Math.min(equivalentVoters(leader.configuration?.servers ?? []), VOTERS_MAX);
  if (!attachOnly && spec.replicas < voters) fields.push(`spec.replicas to ${voters} or more`);
  if (!attachOnly && usesSasl(settings) && spec.clientAuthentication.usersSecret === undefined) {
    fields.push('spec.clientAuthentication.usersSecret to a Secret with its DIGEST-MD5 users');
  }
  const memory = spec.resources.limits?.['memory'];
  const required = requiredMebibytes(leader);
  if (memory !== undefined && parseQuantity(String(memory)) < required * 2 ** 20) {
    fields.push(`spec.resources.limits.memory to ${required}Mi or more`);
  }
  if (fields.length === 0) return undefined;
  return hold(
    'ManifestUnlikeSource',
    `The new members would not serve clients as the source does. Set ${fields.join(', ')}`,
  );
}
