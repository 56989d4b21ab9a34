import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import type { KubeObject } from '../../../api/objects.ts';
import type { KubeClient } from '../../kube/client/kube-client.ts';
import type { ReadableCache } from '../../kube/informer/object-cache.ts';
import type { Pki } from '../../pki/pki.ts';
import type { Observed, ObservedTls } from '../../plan/model/observed.ts';
import { isBootstrapped } from '../../plan/shared/bootstrap-latch.ts';
import { isTerminating } from '../../plan/shared/objects.ts';
import { isLeftBehind, isOwnedBy } from '../../plan/shared/ownership.ts';
import { pendingRestore } from '../../plan/shared/recovery-requests.ts';
import {
  KINDS,
  type Kind,
  type PersistentVolumeClaim,
  type Pod,
  type Secret,
  type StatefulSet,
} from '../../resources/kubernetes.ts';
import { externalServices } from '../../resources/listeners/external-services.ts';
import {
  allMemberSlots,
  bootstrappedConfigMapName,
  clientServiceName,
  isMemberClaim,
  logClaimName,
  namespaceOf,
  networkPolicyName,
  operatorSecretName,
  peerServiceName,
  recoveredConfigMapName,
  selectorLabels,
  selectorString,
  sessionSecretName,
  statefulSetName,
} from '../../resources/names.ts';
import { superUser, type SuperUser } from '../../resources/operator-secret.ts';
import { ownServiceAccount } from '../../resources/service-account.ts';
import { multiClusterServices } from '../../resources/services.ts';
import { hasAssignedIds } from './assigned-ids.ts';
import type { MemberReader } from './member-reader.ts';
import { askArchiver, observeArchiver } from './observe-archiver.ts';
import { observeClientSecrets } from './observe-client-secrets.ts';
import { observeRestore } from './observe-restore.ts';
import { adminTls, observeCertificates } from './observe-tls.ts';
import type { OperatorKey } from './operator-key.ts';
import { mountErrors, podCreationErrors } from './pod-creation-errors.ts';
import { probeForeignVoters } from './probe-foreign-voters.ts';
import { withCurrentLimits } from './quota-limits.ts';
import { observeSourceSecrets } from './source-access.ts';
import { observeUnreadyNodes, observeUnusableClaims } from './volume-affinity.ts';

/** The kinds that are read from caches. */
export type CachedKind = Exclude<
  Kind,
  'StatefulSet' | 'Deployment' | 'Secret' | 'ServiceAccount' | 'Job' | 'Certificate' | 'CoordinationBackup'
>;

/** What {@link observe} reads with. */
export interface ObservationSources {
  readonly client: Pick<KubeClient, 'get' | 'list' | 'now'>;
  readonly caches: Readonly<Record<CachedKind, ReadableCache<KubeObject>>>;
  readonly readMembers: MemberReader;
  readonly key: Pick<OperatorKey, 'derive'>;
  readonly pki: Pki;
}

/** Where pods and volumes are read from: the caches, which may be stale, or the API server. */
export type ReadFrom = 'cache' | 'api';

/**
 * Reads everything around a cluster that its plan needs. The StatefulSets, and the volumes whenever a decision about data is due, come from
 * the API server itself: a stale cache must never lead to a second bootstrap or delete a volume. So does the Secret, which the operator may
 * read by name only.
 */
export async function observe(
  cluster: CoordinationCluster,
  sources: ObservationSources,
  from: ReadFrom,
): Promise<Observed> {
  const { client, caches } = sources;
  const pods = from === 'cache' ? cachedMembers<Pod>(caches.Pod, cluster) : await listPods(cluster, sources);
  const namespace = namespaceOf(cluster);
  const [statefulSet, observerSet, secret, { claims, foreignClaims }, others, members] = await Promise.all([
    client.get<StatefulSet>(KINDS.StatefulSet, namespace, statefulSetName(cluster)),
    client.get<StatefulSet>(KINDS.StatefulSet, namespace, statefulSetName(cluster, 'observer')),
    client.get<Secret>(KINDS.Secret, namespace, operatorSecretName(cluster)),
    observeClaims(cluster, sources, from),
    Promise.all(namesOfCachedKinds(cluster).map(([kind, name]) => findObject(cluster, kind, name, sources, from))),
    observeCertificates(cluster, sources).then((certificates) => askMembers(cluster, pods, certificates, sources)),
  ]);
  const hasSeparateSessionSecret = secret !== undefined && secret.data?.['sessionSecret'] === undefined;
  const sessionSecret = hasSeparateSessionSecret
    ? await client.get(KINDS.Secret, namespace, sessionSecretName(cluster))
    : undefined;
  const wantedAccount = ownServiceAccount(cluster);
  const account = wantedAccount && (await client.get(KINDS.ServiceAccount, namespace, wantedAccount.metadata.name));
  const { archiver, objects: ofArchiver } = await observeArchiver(cluster, client, caches.Pod);
  const sets = [statefulSet, observerSet].filter((set) => set !== undefined);
  const ownSets = sets.filter((set) => isOwnedBy(cluster, set));
  const isPodMissing = pods.length < ownSets.reduce((sum, { spec }) => sum + spec.replicas, 0);
  const isNamed = ({ kind, metadata }: KubeObject): boolean =>
    [...others, ...ofArchiver].some((one) => one?.kind === kind && one.metadata.name === metadata.name);
  const hasUsedEpochs = (object: KubeObject): boolean =>
    object.metadata.name === recoveredConfigMapName(cluster) && isLeftBehind(cluster, object);
  const owned = [caches.ConfigMap, caches.Service, caches.NetworkPolicy]
    .flatMap((cache) => cachedMembers(cache, cluster))
    .filter((object) => (isOwnedBy(cluster, object) || hasUsedEpochs(object)) && !isNamed(object));
  return {
    now: client.now().toISOString(),
    statefulSet,
    observerSet,
    existing: [...sets, secret, sessionSecret, account, ...others, ...ofArchiver, ...owned].filter(
      (object) => object !== undefined,
    ),
    superUser: readSuperUser(secret),
    hasSeparateSessionSecret,
    derivedSecrets: await sources.key.derive(cluster),
    hasAssignedIds: await hasAssignedIds(namespace, client),
    pods,
    podCreationErrors: isPodMissing
      ? await withCurrentLimits(await podCreationErrors(cluster, ownSets, client), namespace, client)
      : undefined,
    mountErrors: await mountErrors(pods, client),
    claims,
    foreignClaims,
    unreadyForeignVoters: await probeForeignVoters(cluster),
    clientSecrets: await observeClientSecrets(cluster, client),
    sourceSecrets: await observeSourceSecrets(cluster, client),
    ...members,
    ...(await observeUnusableClaims(claims, pods, sources)),
    ...(await observeRestore(cluster, client)),
    unreadyNodes: pendingRestore(cluster) && (await observeUnreadyNodes(pods, client)),
    archiver,
  };
}

/** An earlier observation with the present time, and with all that needs no request to the API server. */
export async function observeAgain(
  cluster: CoordinationCluster,
  last: Observed,
  sources: ObservationSources,
): Promise<Observed> {
  const { pods, tls, archiver } = last;
  return {
    ...last,
    ...(await askMembers(cluster, pods, tls, sources)),
    archiver: archiver && { ...archiver, report: await askArchiver(archiver.pods) },
    unreadyForeignVoters: await probeForeignVoters(cluster),
    now: sources.client.now().toISOString(),
  };
}

/** The super user in the Secret NAME-operator. */
export function readSuperUser(secret: Secret | undefined): SuperUser | undefined {
  const password = Buffer.from(secret?.data?.['password'] ?? '', 'base64').toString();
  return password === '' ? undefined : superUser(password);
}

/** The certificates come first, because the operator needs its own to ask the members. */
async function askMembers(
  cluster: CoordinationCluster,
  pods: readonly Pod[],
  certificates: Omit<ObservedTls, 'handshakeErrors'>,
  sources: ObservationSources,
): Promise<Pick<Observed, 'tls' | 'reports'>> {
  const handshakeErrors = new Map<string, string>();
  const reports = await sources.readMembers(pods, {
    tls: (pod) => adminTls(cluster, certificates, pod),
    onTlsError: (podName, error) => void handshakeErrors.set(podName, error),
  });
  return { reports, tls: { ...certificates, handshakeErrors } };
}

async function listPods(cluster: CoordinationCluster, { client }: ObservationSources): Promise<readonly Pod[]> {
  const scope = { namespace: namespaceOf(cluster), labelSelector: selectorString(cluster) };
  return (await client.list<Pod>(KINDS.Pod, scope)).items;
}

/** A StatefulSet uses any claim that has the right name, so where a decision about data is due, all claims of the namespace are read. */
async function observeClaims(
  cluster: CoordinationCluster,
  { client, caches }: ObservationSources,
  from: ReadFrom,
): Promise<Pick<Observed, 'claims' | 'foreignClaims'>> {
  const isDecisionDue = !isBootstrapped(cluster) || isTerminating(cluster);
  const namespace = namespaceOf(cluster);
  const items =
    !isDecisionDue && from === 'cache'
      ? cachedClaims(caches.PersistentVolumeClaim, cluster)
      : (await client.list<PersistentVolumeClaim>(KINDS.PersistentVolumeClaim, { namespace })).items;
  const claims = items.filter((claim) => hasSelectorLabels(cluster, claim));
  const foreign = items.filter((claim) => !claims.includes(claim) && hasMemberName(cluster, claim));
  return { claims, foreignClaims: new Set(foreign.map(({ metadata }) => metadata.name)) };
}

/**
 * Whether a claim without the cluster's labels has a name that one of its members needs. Cluster `zoo-observer` names its claims as `zoo`
 * names those of its observers: only names that `zoo` itself can have count then.
 */
function hasMemberName(
  cluster: CoordinationCluster,
  { metadata: { name, labels = {} } }: PersistentVolumeClaim,
): boolean {
  const { 'app.kubernetes.io/instance': own, ...commonLabels } = selectorLabels(cluster);
  const instance = labels['app.kubernetes.io/instance'] ?? own;
  const isOfOtherCluster =
    instance !== own && Object.entries(commonLabels).every(([key, value]) => labels[key] === value);
  return isOfOtherCluster
    ? allMemberSlots(cluster).some(({ claimName }) => claimName === name)
    : isMemberClaim(cluster, name);
}

/** The caches hold only objects with the operator's labels; any other object with the name is found by asking the API server. */
async function findObject(
  cluster: CoordinationCluster,
  kind: CachedKind,
  name: string,
  { client, caches }: ObservationSources,
  from: ReadFrom,
): Promise<KubeObject | undefined> {
  const namespace = namespaceOf(cluster);
  // The budget's status decides whether a voter is evicted or deleted.
  const needsCurrent = from === 'api' && kind === 'PodDisruptionBudget';
  return (
    (needsCurrent ? undefined : caches[kind].get(`${namespace}/${name}`)) ??
    (await client.get(KINDS[kind], namespace, name))
  );
}

function namesOfCachedKinds(cluster: CoordinationCluster): (readonly [CachedKind, string])[] {
  const { spec, status } = cluster;
  const wanted = { participant: spec.replicas, observer: spec.observers.replicas };
  const slots = allMemberSlots(cluster).filter(
    ({ role, index, podName }) => index < wanted[role] || status?.members?.some(({ name }) => name === podName),
  );
  return [
    ...[...externalServices(cluster, slots), ...multiClusterServices(cluster, slots)].map(
      ({ metadata }) => ['Service', metadata.name] as const,
    ),
    ...(spec.networkPolicy.enabled ? [['NetworkPolicy', networkPolicyName(cluster)] as const] : []),
    ['ConfigMap', clientServiceName(cluster)],
    ['Service', peerServiceName(cluster)],
    ['Service', clientServiceName(cluster)],
    ['PodDisruptionBudget', statefulSetName(cluster)],
    ['ConfigMap', bootstrappedConfigMapName(cluster)],
  ];
}

/** The objects of a cache that have the labels of the cluster's members. */
export function cachedMembers<T extends KubeObject>(
  cache: ReadableCache<KubeObject>,
  cluster: CoordinationCluster,
): T[] {
  const objects = cache.ofInstance(namespaceOf(cluster), cluster.metadata.name);
  return objects.filter((object) => hasSelectorLabels(cluster, object)) as T[];
}

/** The claims of the cluster, and others with a name that one of its members needs. */
function cachedClaims(cache: ReadableCache<KubeObject>, cluster: CoordinationCluster): PersistentVolumeClaim[] {
  const namespace = namespaceOf(cluster);
  const names = allMemberSlots(cluster).flatMap((slot) => [slot.claimName, logClaimName(slot)]);
  const named = names.flatMap((name) => cache.get(`${namespace}/${name}`) ?? []);
  return [...new Set([...cache.ofInstance(namespace, cluster.metadata.name), ...named])] as PersistentVolumeClaim[];
}

function hasSelectorLabels(cluster: CoordinationCluster, { metadata }: KubeObject): boolean {
  return Object.entries(selectorLabels(cluster)).every(([key, value]) => metadata.labels?.[key] === value);
}
