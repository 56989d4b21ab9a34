import type { TakeOver, TakeOverStatus } from '../../../../api/take-over.ts';
import {
  explainNotReadyAddresses,
  findSourceProblems,
  isDynamic,
  listObstacles,
  representative,
  type SourceServer,
} from '../../../../client/take-over/source-ensemble.ts';
import {
  explainMissingCredentials,
  explainRevocation,
  explainSeparateStores,
  explainStricterPeers,
  explainUnsupportedSettings,
} from '../../../../client/take-over/source-settings.ts';
import { assert } from '../../../../common/errors.ts';
import { formatZxid } from '../../../../common/zxid.ts';
import { CLUSTER_FINALIZER, namespaceOf } from '../../../resources/names.ts';
import { revisionOf } from '../../../resources/take-over/interim-sets.ts';
import { saveManifest } from '../../../resources/take-over/saved-manifest.ts';
import {
  CONSENT_ANNOTATION,
  persistentMounts,
  subPathVariables,
  type SourceContainer,
  type SourceSet,
} from '../../../resources/take-over/source-objects.ts';
import { addFinalizer, apply, isTerminating } from '../../shared/objects.ts';
import { createSecret } from '../../shared/prerequisites.ts';
import type { ClusterState, StateIn } from '../../state/cluster-state.ts';
import { podNames } from '../../state/stateful-sets.ts';
import { hold, NOTHING_TO_DO, type DutyResult } from '../duty.ts';
import { checkKerberos } from './kerberos.ts';
import { declaredSettings, detectStorage, findServer } from './layout.ts';
import { checkIds, checkManifest } from './manifest-check.ts';
import { missingCredentials } from './membership.ts';
import { proceed, type Action } from './action.ts';

type Settings = Readonly<Record<string, string>>;

type Assessing = StateIn<'Assessing'>;

/** What is in the way, or how the take-over starts. A check that another obstacle makes impossible is left out. */
interface Assessment {
  readonly obstacles: readonly (Action | undefined)[];
  /** Counts only without obstacles. */
  readonly start?: Action & { readonly record: TakeOverStatus };
}

/** Adds the finalizer, and the Secret of the super user, whose digest the pods of the source get. */
export function prepareTakeOver({ cluster, observed }: ClusterState): DutyResult {
  const steps = isTerminating(cluster)
    ? []
    : [...addFinalizer(cluster, CLUSTER_FINALIZER), ...createSecret(cluster, observed)];
  return steps.length === 0 ? NOTHING_TO_DO : proceed('Preparing the take-over', steps);
}

/** Examines the source without changing it. Records it if the take-over can start, and otherwise reports all obstacles at once. */
export function assessSource(state: Assessing): DutyResult {
  const { statefulSet, servers = [] } = state.source.request;
  const { obstacles, start } = statefulSet === undefined ? assessServers(state, servers, {}) : assessStatefulSet(state);
  const found = [checkVolumes(state), ...obstacles].filter((obstacle) => obstacle !== undefined);
  const [first] = found;
  if (first !== undefined) {
    const messages = [...found, ...preparations(state)].map(({ report }) => report.message);
    return hold(first.report.reason, listObstacles(messages));
  }
  assert(start !== undefined, 'a take-over without obstacles starts');
  const { record, ...action } = start;
  return { ...action, records: { takeOver: record } };
}

function checkVolumes({ observed }: Assessing): Action | undefined {
  const { claims, foreignClaims = [] } = observed;
  const volumes = [...claims.map(({ metadata }) => metadata.name), ...foreignClaims];
  if (volumes.length === 0) return undefined;
  return hold(
    'ExistingVolumesUnusable',
    `The volumes ${volumes.join(', ')} exist already, and may hold the data of another ensemble. To continue with them, remove spec.bootstrap. Otherwise give this cluster another name`,
  );
}

/** What the next stage asks of a source elsewhere. It does not prevent the start, but is announced with what does. */
function preparations(state: Assessing): Action[] {
  const { request, credentials, probes } = state.source;
  if (request.servers === undefined || request.goal === 'Attach') return [];
  const { configuration } = representative(probes.values());
  const restarts =
    'The source does not allow reconfiguration. Plan one restart of each server, to add two lines to its zoo.cfg. This message shows the lines once the other obstacles are removed';
  return [
    ...(credentials === undefined ? [missingCredentials(state)] : []),
    ...(configuration === undefined || isDynamic(configuration) ? [] : [hold('SourceNeedsConfiguration', restarts)]),
  ];
}

function assessStatefulSet(state: Assessing): Assessment {
  const { request, set, pods, services } = state.source;
  const { name } = state.cluster.metadata;
  const shown = `StatefulSet ${request.statefulSet}`;
  const missing = `${shown} does not exist in this namespace. Correct takeOver.statefulSet`;
  if (set === undefined || isTerminating(set)) return { obstacles: [hold('SourceUnavailable', missing)] };
  const consent = set.metadata.annotations?.[CONSENT_ANNOTATION] ?? name;
  if (consent !== name || [set, ...pods].some((object) => revisionOf(object) !== undefined)) {
    const message = `${shown} belongs to another take-over. Complete or revert that take-over. The annotation ${CONSENT_ANNOTATION} of the StatefulSet names its cluster`;
    return { obstacles: [hold('SourceClaimed', message)] };
  }
  const { obstacles, ...rest } = assessPods(state, set);
  const peers = services.find(({ metadata }) => metadata.name === set.spec.serviceName);
  const isPublished = peers?.spec.publishNotReadyAddresses === true;
  const unpublished = isPublished
    ? undefined
    : hold('SourceUnsupported', explainNotReadyAddresses(set.spec.serviceName));
  return { obstacles: [checkConsent(state, set), unpublished, checkNetwork(set), ...obstacles], ...rest };
}

/** The admission policy denies the operator such pods, so it could neither keep the addresses nor restore the source. */
function checkNetwork({ metadata: { name }, spec }: SourceSet): Action | undefined {
  if (spec.template.spec['hostNetwork'] !== true) return undefined;
  return hold(
    'SourceUnsupported',
    `StatefulSet ${name} uses hostNetwork, but the replaced pods would not listen at the addresses of their nodes. Move its clients to a Service and remove hostNetwork, or use takeOver.servers instead`,
  );
}

function checkConsent({ cluster }: Assessing, { metadata: { name, annotations } }: SourceSet): Action | undefined {
  if (annotations?.[CONSENT_ANNOTATION] !== undefined) return undefined;
  return hold(
    'ConsentMissing',
    `StatefulSet ${name} does not allow the take-over. Run: kubectl label namespace ${namespaceOf(cluster)} zabkeeper.dev/take-over=${name}; ` +
      `kubectl annotate statefulset ${name} ${CONSENT_ANNOTATION}=${cluster.metadata.name}`,
  );
}

function assessPods(state: Assessing, set: SourceSet): Assessment {
  const { request, pods, files, probes } = state.source;
  const shown = `StatefulSet ${set.metadata.name}`;
  const unsupported = (problem: string): Action => hold('SourceUnsupported', `${shown} ${problem}`);
  const server = findServer(set.spec.template.spec);
  if (server === undefined)
    return { obstacles: [unsupported('has no container port named client. Give that name to its client port')] };
  const { container, clientPort } = server;
  const declared = declaredSettings(container, files);
  const { obstacles: ofServers, start } = assessServers(state, podNames(set), declared, clientPort);
  const obstacles = [...ofServers, checkSubPaths(set, container)];
  if (persistentMounts(set, container).length === 0) {
    const problem = 'has no persistent volumes, so a replaced pod would lose its data. Use takeOver.servers instead';
    return { obstacles: [unsupported(problem), ...obstacles] };
  }
  const pod = pods.find(({ metadata }) => probes.get(metadata.name)?.mode !== undefined);
  if (pod === undefined) return { obstacles };
  const reported = probes.get(pod.metadata.name)?.settings ?? {};
  const storage = detectStorage(set, pod, container, { declared, reported, given: request.directories });
  if ('problems' in storage) return { obstacles: [...obstacles, ...storage.problems.map(unsupported)] };
  if (start === undefined) return { obstacles };
  const { configMap, sha256: manifestSha256 } = saveManifest(state.cluster, set);
  const { uid = '', generation = 0 } = set.metadata;
  const statefulSet = { uid, generation, manifestSha256, container: container.name, clientPort, ...storage };
  const saving = proceed(`The manifest of ${shown} is kept in ConfigMap ${configMap.metadata.name}`, [
    apply(configMap),
  ]);
  return { obstacles, start: { ...saving, record: { ...start.record, stage: 'Replacing', statefulSet } } };
}

function checkSubPaths(set: SourceSet, container: SourceContainer): Action | undefined {
  const { uncertain } = subPathVariables(set, container);
  if (uncertain.length === 0) return undefined;
  return hold(
    'SourceUnsupported',
    `StatefulSet ${set.metadata.name} uses ${uncertain.join(', ')} in a subPathExpr, so a replaced pod might mount another directory. Define each variable in env of container ${container.name}, with a fixed value or from metadata.name or metadata.namespace. Otherwise use takeOver.servers`,
  );
}

/** @param clientPort That of the pods, if they are replaced in place. */
function assessServers(
  state: Assessing,
  names: readonly string[],
  declared: Settings,
  clientPort?: number,
): Assessment {
  const { cluster, now, source } = state;
  const { goal, statefulSet } = source.request;
  const probes = new Map(names.map((name) => [name, source.probes.get(name)]));
  const leader = representative(probes.values());
  const { configuration } = leader;
  const settings = { ...declared, ...leader.settings };
  const attachOnly = goal === 'Attach';
  const named = { ...source.request, kerberos: cluster.spec.clientAuthentication.kerberos };
  const unsupported = [
    attachOnly ? undefined : explainUnsupportedSettings(settings),
    explainRevocation(settings, leader.version),
    explainSeparateStores(settings, attachOnly),
    ...explainMissingCredentials(settings, named, attachOnly),
  ];
  const problems = findSourceProblems(probes);
  const { servers, unnamed } = nameServers(configuration?.servers ?? [], names, source.request);
  const isOneEnsemble = problems.every(({ reason }) => reason !== 'SourceInconsistent');
  const obstacles = [
    ...unsupported.map((message) => (message === undefined ? undefined : hold('SourceUnsupported', message))),
    ...problems.map((report) => ({ report })),
    isOneEnsemble ? checkHosts(unnamed, source.request) : undefined,
    // Pods that are replaced in place keep their ids.
    statefulSet !== undefined && goal === 'Trial' ? undefined : checkIds(cluster, servers),
    checkManifest(state, leader, settings, clientPort),
    ...explainStricterPeers(settings, named).map((message) => hold('ManifestUnlikeSource', message)),
    ...checkKerberos(state, settings, servers),
  ];
  if (configuration === undefined) return { obstacles };
  const record: TakeOverStatus = {
    id: cluster.metadata.uid ?? '',
    stage: 'Joining',
    startedAt: now,
    zxid: formatZxid(leader.zxid ?? 0),
    reconfigEnabled: isDynamic(configuration),
    attachOnly,
    replicas: cluster.spec.replicas,
    servers,
  };
  return {
    obstacles,
    start: { ...proceed(`The source has ${servers.length} servers of version ${leader.version}`), record },
  };
}

/** Gives each server of the configuration one of the names. */
function nameServers(
  listed: readonly SourceServer[],
  names: readonly string[],
  { clientTls }: TakeOver,
): { servers: TakeOverStatus['servers']; unnamed: SourceServer[] } {
  const servers: TakeOverStatus['servers'] = [];
  const unnamed: SourceServer[] = [];
  for (const server of listed) {
    // A line has only the plaintext port.
    const address = clientTls === undefined ? server : { ...server, clientPort: undefined };
    const name = names.find((each) => isNameOf(address, each) && !servers.some((known) => known.name === each));
    if (name === undefined) unnamed.push(server);
    else servers.push({ ...server, name });
  }
  return { servers, unnamed };
}

function checkHosts(unnamed: readonly SourceServer[], { servers }: TakeOver): Action | undefined {
  if (unnamed.length === 0) return undefined;
  const mismatch =
    servers === undefined
      ? 'not the name POD.SERVICE of a pod of the StatefulSet. Use takeOver.servers instead'
      : `none of ${servers.join(', ')}. List the hosts of the server.N lines in takeOver.servers`;
  const hosts = unnamed.map(({ id, host }) => `server.${id} has the host ${host}`);
  return hold('SourceInconsistent', `${hosts.join(', ')}, which is ${mismatch}`);
}

/** @param name A pod, or `host:port`. */
function isNameOf({ host, clientPort }: SourceServer, name: string): boolean {
  if (host.startsWith(`${name}.`)) return true;
  return clientPort === undefined ? name.startsWith(`${host}:`) : name === `${host}:${clientPort}`;
}
