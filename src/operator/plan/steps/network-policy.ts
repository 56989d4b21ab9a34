import { canonicalJson } from '../../resources/fingerprint.ts';
import type { ConfigMap, NetworkPolicy, Pod } from '../../resources/kubernetes.ts';
import { listenerSettings } from '../../resources/listeners/member-ports.ts';
import { networkPolicyName } from '../../resources/names.ts';
import { networkPolicy } from '../../resources/network-policy.ts';
import type { Step } from '../model/result.ts';
import { apply, deleteIfUnchanged, findObject } from '../shared/objects.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { mounts } from '../state/observed-member.ts';
import { outdatedSpecs } from './outdated-specs.ts';

type Rules = NetworkPolicy['spec']['ingress'];

/** As someone may have edited it. */
interface PresentPolicy {
  readonly spec: { readonly ingress?: readonly Partial<Rules[number]>[] };
}

/** What applies without a policy. */
const ALL_PEERS: Rules = [{ ports: [] }];

/**
 * Applies the NetworkPolicy, or deletes it if the manifest has turned it off. A port that gets TLS or a login together with new peers keeps
 * its rules until every member has restarted: the policy may be all that protects it so far.
 */
export function networkPolicySteps(state: ClusterState): readonly Step[] {
  const { cluster, observed, settings } = state;
  const { enabled } = cluster.spec.networkPolicy;
  const present = findObject(observed.existing, 'NetworkPolicy', networkPolicyName(cluster));
  const build = (kept?: ReadonlyMap<number, Rules>): NetworkPolicy =>
    networkPolicy(cluster, settings.operatorNamespace, observed.pods, kept);
  const kept = new Map(
    [...new Set(outdatedSpecs(state).flatMap((spec) => unprotectedPorts(spec, state)))].flatMap(
      (port): [number, Rules][] => {
        if (present === undefined) return [];
        const rules = rulesFor(present as NetworkPolicy, port);
        return admitsMore(enabled ? rulesFor(build(), port) : ALL_PEERS, rules) ? [[port, rules]] : [];
      },
    ),
  );
  if (enabled) return [apply(build(kept))];
  // Not applied meanwhile: this manifest may no longer name the voters in other clusters.
  return kept.size > 0 ? [] : deleteIfUnchanged('NetworkPolicy', present);
}

/** The client ports of a pod that the manifest closes, or whose settings for TLS and logins the pod lacks. */
function unprotectedPorts(spec: Pod['spec'], { cluster, observed }: ClusterState): number[] {
  const lines = new Set(
    observed.existing
      .filter(({ kind, metadata }) => kind === 'ConfigMap' && mounts(spec, metadata.name))
      .flatMap((config) => (config as Partial<ConfigMap>).data?.['zoo.cfg']?.split('\n') ?? []),
  );
  const listening = [...lines].flatMap(
    (line) => /^listener\.(?!local\.|operator\.).+\.port=(\d+)$/.exec(line)?.[1] ?? [],
  );
  // A cache may not show the ConfigMap yet.
  const ports = lines.size === 0 ? cluster.spec.listeners.map(({ port }) => port) : listening.map(Number);
  return ports.filter((port) => {
    const listener = cluster.spec.listeners.find((one) => one.port === port);
    if (listener === undefined) return true;
    if (listener.tls === 'Disabled' && listener.authentication.length === 0) return false;
    return Object.entries(listenerSettings(cluster, listener)).some(([key, value]) => !lines.has(`${key}=${value}`));
  });
}

function rulesFor({ spec }: PresentPolicy, port: number): Rules {
  return (spec.ingress ?? []).filter(
    (rule): rule is Rules[number] => rule.ports?.some((one) => one.port === port) === true,
  );
}

/** A rule without `from` admits all peers. */
function admitsMore(rules: Rules, before: Rules): boolean {
  if (before.some(({ from }) => from === undefined)) return false;
  const admitted = new Set(before.flatMap(({ from = [] }) => from.map((peer) => canonicalJson(peer))));
  return rules.some(({ from }) => from?.every((peer) => admitted.has(canonicalJson(peer))) !== true);
}
