import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import { clusterDomainOf } from '../../resources/names.ts';
import { isBootstrapped } from '../shared/bootstrap-latch.ts';
import { startedTakeOver } from './stage.ts';

/** The same resource gets the same result, so that what is built from it is built once. */
const results = new WeakMap<CoordinationCluster, CoordinationCluster>();

/**
 * The cluster with the DNS domain that its members use in `spec.clusterDomain`. The manifest decides if it has one. Otherwise the domain
 * is the detected one until the members' addresses are part of a configuration, and the recorded one from then on.
 *
 * @param detected The domain of the operator's pod.
 */
export function withClusterDomain(cluster: CoordinationCluster, detected: string | undefined): CoordinationCluster {
  const { spec } = cluster;
  const isFixed = isBootstrapped(cluster) || startedTakeOver(cluster) !== undefined;
  const clusterDomain = spec.clusterDomain ?? (isFixed ? undefined : detected) ?? clusterDomainOf(cluster);
  const last = results.get(cluster);
  const result = last?.spec.clusterDomain === clusterDomain ? last : { ...cluster, spec: { ...spec, clusterDomain } };
  results.set(cluster, result);
  return result;
}
