import type { BootstrapLatch } from '../../../api/cluster-status.ts';
import { VOTERS_MAX, type CoordinationCluster } from '../../../api/coordination-cluster.ts';
import type { RestoreSource } from '../../../api/restore.ts';
import { mayBootstrap } from '../../resources/backup/restore.ts';
import { canonicalJson } from '../../resources/fingerprint.ts';
import {
  allMemberSlots,
  bootstrappedConfigMapName,
  isMemberClaim,
  ordinalOfClaim,
  selectorString,
} from '../../resources/names.ts';
import type { PersistentVolumeClaim } from '../../resources/kubernetes.ts';
import type { Observed } from '../model/observed.ts';
import type { Report } from '../model/result.ts';
import { findObject, isTerminating, listNames } from '../shared/objects.ts';
import { isOwnedBy } from '../shared/ownership.ts';
import type { RestoreSourceState } from './restore-source.ts';
import { joinedServers } from './foreign-servers.ts';

/** How a new ensemble is bootstrapped, or why it cannot be. Without `restoreFrom`: the snapshot is verified first. */
export type BootstrapDecision = { readonly latch: BootstrapLatch } | { readonly problem: Report };

/**
 * Decides by the existing volumes how a cluster without a latch is bootstrapped. Members may begin with an empty disk only if there is
 * no volume at all. If there are volumes, members with data vote and the others synchronize from them. That takes a majority with data:
 * every acknowledged write is on a majority of the former voters, so it is on some voter of every quorum of them.
 */
export function decideBootstrap(cluster: CoordinationCluster, observed: Observed): BootstrapDecision {
  const { replicas, serverIdOffset } = cluster.spec;
  const foreign = [...(observed.foreignClaims ?? [])];
  if (foreign.length > 0)
    return unusable(
      `The volumes ${foreign.join(', ')} have the names of this cluster's volumes, but not their labels`,
      `To continue with the data on these volumes, run: kubectl label pvc ${foreign.join(' ')} ${selectorString(cluster).replaceAll(',', ' ')}`,
    );
  const claims = observed.claims.flatMap((claim) => {
    const ordinal = ordinalOfClaim(cluster, claim.metadata.name);
    return ordinal === undefined ? [] : [{ claim, index: ordinal - serverIdOffset }];
  });
  const terminating = claims.map(({ claim }) => claim).filter(isTerminating);
  // Members that keep running, as after a lost status, would hold such a volume for ever.
  const { statefulSet: set } = observed;
  const isRunning =
    set !== undefined && !isTerminating(set) && isOwnedBy(cluster, set) && !mayBootstrap(set.spec.template);
  if (terminating.length > 0 && !isRunning) {
    const message =
      `Waiting for the volumes of an earlier cluster of this name to be deleted: ${listNames(terminating)}. If that takes long, run kubectl ` +
      'describe pvc to see which pod still uses a volume';
    return { problem: { reason: 'WaitingForVolumeDeletion', message } };
  }
  const bootstrap = { id: cluster.metadata.uid ?? '', replicas, startedAt: observed.now };
  if (joinedServers(cluster).length > 0) {
    // The ensemble exists, so no member may ever vote with an empty disk. One member starts, and scaling adds the others.
    const first = Math.min(VOTERS_MAX, Math.max(1, ...claims.map(({ index }) => index + 1)));
    return {
      latch: { phase: 'Completed', origin: 'Joined', completedAt: observed.now, ...bootstrap, replicas: first },
    };
  }
  if (claims.length === 0) {
    const others = observed.claims.filter(({ metadata: { name } }) => isMemberClaim(cluster, name));
    return others.length === 0
      ? { latch: { phase: 'Started', origin: 'Fresh', ...bootstrap } }
      : unusable(
          `An earlier cluster of this name has left volumes of observers or logs, but no data volume of a voter (${listNames(others)})`,
          'Otherwise restore the volumes of the voters',
        );
  }

  const names = listNames(claims.map(({ claim }) => claim));
  // The manifest may be ahead of the ensemble. If volumes are missing instead, the stored configuration denies the quorum.
  const isGrowing = claims.length < replicas / 2 && hasLostStatus(cluster, observed);
  // Every former voter starts; scaling removes the surplus ones afterwards.
  const members = Math.max(isGrowing ? 1 : replicas, ...claims.map(({ index }) => index + 1));
  if (members > VOTERS_MAX || claims.some(({ index }) => index < 0)) {
    return unusable(
      `The volumes ${names} belong to an earlier cluster of this name with another serverIdOffset`,
      'Otherwise delete this cluster (the volumes stay) and create it with the former serverIdOffset',
    );
  }
  // With an even number, the last one may have been a stand-in. Beyond the manifest, it may be left from a scale-down. If neither is
  // the case, the stored configuration denies the quorum.
  if (claims.length < members / 2 && claims.filter(({ index }) => index < replicas).length < replicas / 2) {
    const most = 2 * claims.length - 1;
    const fits = claims.every(({ index }) => index < most);
    return unusable(
      `The volumes ${names} of an earlier cluster of this name are fewer than a majority of ${members} voters`,
      `Otherwise restore the missing volumes${fits ? `, or set spec.replicas to ${most} if the earlier cluster had fewer voters, and scale afterwards` : ''}`,
    );
  }
  const completed = { phase: 'Completed', origin: 'ExistingVolumes', completedAt: observed.now } as const;
  return { latch: { ...completed, ...bootstrap, replicas: members } };
}

/** This very resource has completed a bootstrap. So its volumes are not those that a backup tool is still restoring. */
function hasLostStatus(cluster: CoordinationCluster, { existing }: Observed): boolean {
  const mark = findObject(existing, 'ConfigMap', bootstrappedConfigMapName(cluster));
  return mark !== undefined && isOwnedBy(cluster, mark);
}

const KEEP_VOLUMES =
  'These volumes may have the only copy of their data. If you want an empty ensemble, give this cluster another name';

function unusable(problem: string, remedy: string): BootstrapDecision {
  return { problem: { reason: 'ExistingVolumesUnusable', message: `${problem}. ${KEEP_VOLUMES}. ${remedy}` } };
}

/** How many members form a new ensemble. A volume may attach to only one node, so one member restores from it, and scaling adds the others. */
export function formingReplicas({ spec }: CoordinationCluster, restoreFrom: RestoreSource | undefined): number {
  return restoreFrom?.volume === undefined ? spec.replicas : 1;
}

/** What the manifest asks for that differs from the bootstrap under way; undefined if nothing does. */
export function bootstrapChange(
  cluster: CoordinationCluster,
  latch: BootstrapLatch,
  restore: RestoreSourceState | undefined,
): string | undefined {
  const { replicas } = cluster.spec;
  // Version 0.3 formed an ensemble of the full size also from a volume.
  if (![replicas, formingReplicas(cluster, latch.restoreFrom)].includes(latch.replicas))
    return `spec.replicas changed from ${latch.replicas} to ${replicas}`;
  // A source that has become unavailable since the decision does not count as a change of the manifest.
  if (restore !== undefined && 'problem' in restore) return undefined;
  const { restoreFrom } = latch;
  // The archive was empty.
  if (restoreFrom === undefined && restore?.source.archive?.allowEmpty === true) return undefined;
  const { sha256, checked } = restoreFrom ?? {};
  const { minEpoch = 0 } = cluster.spec.bootstrap?.restore ?? {};
  if (minEpoch > (checked?.epoch ?? 0)) return 'spec.bootstrap.restore.minEpoch changed';
  const wanted = restore && { ...restore.source, sha256: restore.source.sha256 ?? sha256, checked };
  return canonicalJson(wanted) === canonicalJson(restoreFrom) ? undefined : 'spec.bootstrap.restore changed';
}

/** The claims with names of the voters, also foreign ones. An ensemble that is being bootstrapped has no others. */
export function voterClaims(cluster: CoordinationCluster, { claims }: Observed): PersistentVolumeClaim[] {
  const names = new Set(allMemberSlots(cluster).map(({ claimName }) => claimName));
  return claims.filter(({ metadata }) => names.has(metadata.name));
}
