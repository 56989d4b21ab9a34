import type { PlannedEvent } from '../model/result.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { FORMED_STAGES, isOneOf } from '../state/stage.ts';

/** Warnings about a valid manifest that is probably not what its author wants. Events expire, so the condition Accepted has them too. */
export function manifestWarnings(state: ClusterState): readonly PlannedEvent[] {
  const warnings: PlannedEvent[] = [];
  if (state.cluster.spec.resources.limits?.['memory'] === undefined) {
    const message =
      'spec.resources replaces all defaults, and has no limits.memory. Unless a LimitRange adds a limit, the members derive their limits for data and ' +
      'watches from the memory of the node. Set spec.resources.limits.memory';
    warnings.push({ type: 'Warning', reason: 'NoMemoryLimit', message });
  }
  const { kerberos } = state.cluster.spec.clientAuthentication;
  const longLine = state.observed.clientSecrets?.longKrb5Line;
  if (kerberos !== undefined && longLine !== undefined) {
    const message = `In krb5.conf of Secret ${kerberos.secret.name}, ${longLine}. Shorten the line`;
    warnings.push({ type: 'Warning', reason: 'Krb5ConfLineTooLong', message });
  }
  const message = explainClusterDomain(state);
  return message === undefined ? warnings : [...warnings, { type: 'Warning', reason: 'ClusterDomainDiffers', message }];
}

/** Why the members may not find each other. Once they have, the domain works, and cannot be changed. */
export function explainClusterDomain({ cluster: { spec }, stage, settings }: ClusterState): string | undefined {
  const operatorDomain = settings.clusterDomain;
  if (isOneOf(FORMED_STAGES, stage) || operatorDomain === undefined || operatorDomain === spec.clusterDomain)
    return undefined;
  return `The members use the DNS domain ${spec.clusterDomain}, but the operator's pod has the domain ${operatorDomain}. If the members do not find each other, set spec.clusterDomain to ${operatorDomain}`;
}
