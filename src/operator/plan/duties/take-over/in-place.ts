import type { SourceLayout } from '../../../../api/take-over.ts';
import { interimConfigMap, interimSet, revisionOf, zabkeeperSet } from '../../../resources/take-over/interim-sets.ts';
import { findManifest, takeOverPrefix } from '../../../resources/take-over/saved-manifest.ts';
import type { SourceSet } from '../../../resources/take-over/source-objects.ts';
import type { Step } from '../../model/result.ts';
import { apply, deleteIfUnchanged, isTerminating } from '../../shared/objects.ts';
import { explain } from '../../shared/pod-explanation.ts';
import { isObservedByKubernetes } from '../../state/stateful-sets.ts';
import { isFinal, type Server } from '../../state/take-over.ts';
import { hold, type DutyResult } from '../duty.ts';
import {
  awaitServing,
  mustRemoveLostServer,
  onTrial,
  proceed,
  resultOf,
  type Action,
  type TakeOverState,
} from './action.ts';
import { checkIds } from './manifest-check.ts';
import { checkIdentity } from './identity.ts';
import { removeMembers } from './own-members.ts';
import { restartNext, runsZabkeeper } from './source-restarts.ts';

/** Replaces the servers of a StatefulSet by zabkeeper, on their own volumes. */
export function replaceInPlace(state: TakeOverState): DutyResult {
  return resultOf(state, checkIdentity(state) ?? replaceServers(state), 'Replacing');
}

/** Keeps the cluster without members until the goal is Complete, and the manifest has ids for them. */
export function holdTrialInPlace(state: TakeOverState): DutyResult {
  const action =
    state.source.request.goal === 'Complete'
      ? checkIds(state.cluster, state.takeOver.record.servers)
      : (removeMembers(state) ?? onTrial('All pods of the source run zabkeeper'));
  return resultOf(state, action, 'Trial');
}

/** Makes every pod of the source run zabkeeper. */
export function replaceServers(state: TakeOverState): Action | undefined {
  return withManifest(state, (manifest, layout) => {
    const { source, ensemble } = state;
    const { record, oldServers } = state.takeOver;
    const config = interimConfigMap(ensemble, record, layout, record.reconfigEnabled || isFinal(record));
    const wanted = zabkeeperSet(ensemble, manifest, layout, config);
    if (!source.configMaps.some(({ metadata }) => metadata.name === config.metadata.name)) {
      return proceed('Writing zoo.cfg', [apply(config)]);
    }
    const outdated = oldServers.filter(
      ({ pod }) => pod !== undefined && revisionOf(pod) !== revisionOf(wanted.spec.template),
    );
    return (
      (source.set?.metadata.uid === layout.uid ? awaitServing(state, oldServers) : undefined) ??
      exchangeSet(state, layout, wanted, isFinal(record) ? [] : [manifest]) ??
      (isFinal(record)
        ? enableReconfiguration(state, outdated)
        : (restartNext(state, outdated, 'with zabkeeper') ?? awaitServing(state, oldServers)))
    );
  });
}

/** The way back is closed, so a lost old server must not block the way forward. It is removed once the new members vote. */
function enableReconfiguration(state: TakeOverState, outdated: readonly Server[]): Action | undefined {
  const { oldServers, listed, leader } = state.takeOver;
  const working = oldServers.filter(({ diagnosis }) => diagnosis === undefined);
  const action = restartNext(state, outdated, 'with reconfigEnabled=true');
  if (action === undefined) {
    if (listed.some(({ isOwn }) => isOwn)) return undefined;
    return awaitServing(state, leader === undefined ? oldServers : working);
  }
  if (action.report.reason !== 'TakeOverStalled') return action;
  if (mustRemoveLostServer(state)) return undefined;
  const pods = outdated.map(({ name }) => name).join(' ');
  return hold(
    'TakeOverStalled',
    `${action.report.message}. If the node or the volume of that server is lost for good, and only then, accept a short outage and run: kubectl delete pod ${pods}`,
  );
}

/** Makes every pod run the original server again, and then restores the original StatefulSet. */
export function restoreServers(state: TakeOverState): Action | undefined {
  const { oldServers } = state.takeOver;
  const { set } = state.source;
  const outdated = oldServers.filter(runsZabkeeper);
  const isOriginal =
    set !== undefined && !isTerminating(set) && (revisionOf(set) ?? revisionOf(set.spec.template)) === undefined;
  if (isOriginal && outdated.length === 0) return undefined;
  return withManifest(state, (manifest, layout) => {
    const waiting = awaitServing(state, oldServers);
    if (outdated.length === 0 && waiting === undefined) return exchangeSet(state, layout, manifest);
    return (
      exchangeSet(state, layout, interimSet(manifest)) ??
      restartNext(state, outdated, 'with its original server') ??
      waiting
    );
  });
}

/**
 * Stops the pods of the source. Its StatefulSet stays without replicas: a tool that creates a missing one would start a second
 * ensemble with outdated data.
 */
export function stopServers(state: TakeOverState): Action | undefined {
  const { record, oldServers } = state.takeOver;
  const { set, pods } = state.source;
  const stuck = oldServers.find(({ diagnosis }) => diagnosis?.problem === 'PodStuckTerminating');
  if (set?.spec.replicas === 0 && stuck?.diagnosis !== undefined)
    return hold(
      'TakeOverStalled',
      `The old pod ${stuck.name} is still there: ${explain(stuck.diagnosis, `pod/${stuck.name}`)}`,
    );
  if (set?.spec.replicas === 0) return pods.length === 0 ? undefined : proceed('Waiting for the old pods to terminate');
  if (set === undefined && pods.length === 0) return undefined;
  return withManifest(state, (manifest, layout) => {
    const { ensemble } = state;
    const running = zabkeeperSet(ensemble, manifest, layout, interimConfigMap(ensemble, record, layout, true));
    return exchangeSet(state, layout, interimSet(running, { replicas: 0 }));
  });
}

/** There is nothing to do for a source that is no StatefulSet. */
function withManifest(
  { takeOver: { record }, source, cluster }: TakeOverState,
  act: (manifest: SourceSet, layout: SourceLayout) => Action | undefined,
): Action | undefined {
  const { statefulSet: layout } = record;
  if (layout === undefined) return undefined;
  const manifest = findManifest(source.configMaps, layout.manifestSha256);
  if (manifest !== undefined) return act(manifest, layout);
  const wayBack =
    '. If you cannot, delete the StatefulSet with --cascade=orphan, install the original StatefulSet again, and set takeOver.goal to Revert';
  return hold(
    'TakeOverStalled',
    `ConfigMap ${takeOverPrefix(cluster)}source-* with the original manifest is missing or was changed. Restore the ConfigMap${isFinal(record) ? '' : wayBack}`,
  );
}

/**
 * Replaces the StatefulSet and keeps its pods. It is never patched: a merge could leave fields of both servers, and a generation above
 * the first proves that something else has written to it.
 *
 * @param fallbacks Must be admitted too, so that a take-over without a way back does not start.
 */
function exchangeSet(
  { source: { set }, takeOver: { record } }: TakeOverState,
  layout: SourceLayout,
  wanted: SourceSet,
  fallbacks: readonly SourceSet[] = [],
): Action | undefined {
  const { name } = wanted.metadata;
  const effect = wanted.spec.replicas === 0 ? ' to stop its pods' : '; its pods keep running';
  const exchanging = (steps: readonly Step[]): Action => proceed(`Replacing StatefulSet ${name}${effect}`, steps);
  if (set === undefined) return exchanging([{ do: 'create', kind: 'StatefulSet', object: wanted }]);
  if (isTerminating(set)) return exchanging([]);
  const { uid, generation } = set.metadata;
  const isKnown =
    uid === layout.uid ? generation === layout.generation : revisionOf(set) !== undefined && generation === 1;
  if (!isKnown) {
    const danger = isFinal(record) ? ' Act at once: its servers would form a second ensemble with outdated data.' : '';
    return hold(
      'SourceRecreated',
      `Something else has changed or created StatefulSet ${name}.${danger} Suspend the operator or GitOps tool that manages the StatefulSet, then run: kubectl delete statefulset ${name} --cascade=orphan`,
    );
  }
  if (revisionOf(set) === revisionOf(wanted)) return isObservedByKubernetes(set) ? undefined : exchanging([]);
  const [deletion] = deleteIfUnchanged('StatefulSet', set);
  // A policy that rejects the successor, or a quota that is over its limit, must not leave the pods without a StatefulSet.
  return exchanging(
    deletion === undefined ? [] : [{ ...deletion, keepsDependents: true, successors: [wanted, ...fallbacks] }],
  );
}
