import type { BackupDestination } from '../../../api/backup-destination.ts';
import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import type { KubeObject } from '../../../api/objects.ts';
import { namespaceOf } from '../../resources/names.ts';
import type { PlanSettings } from '../model/observed.ts';
import { allows, matches } from './patterns.ts';
import { certifiedHosts, clusterReferences, kdcReferences, storeReferences, type Reference } from './references.ts';

// The operator creates pods for users who may have no right to create pods or to read Secrets. These checks keep them from borrowing its
// rights. They run in every reconcile, so they also cover resources that are older than a restriction.

/** Variables with which Node, the C library, OpenSSL or Kerberos load further code or files. */
const LOADER_VARIABLE = /^(NODE_|LD_|OPENSSL_|SSL_|GLIBC_|GCONV_|KRB5|GSS_|PATH$|HOME$)/;

/** A mount elsewhere could replace a program or a library. */
const DATA_MOUNTS = '/mnt/';

/** Why a cluster is not allowed, with the remedy; undefined if it is. @param restores The snapshots that its pods may still read. */
export function clusterViolation(
  cluster: CoordinationCluster,
  restores: readonly BackupDestination[],
  settings: PlanSettings,
): string | undefined {
  const field = cluster.status?.bootstrap?.phase === 'Completed' ? 'spec.restore' : 'spec.bootstrap.restore';
  const references = [...clusterReferences(cluster), ...restores.flatMap((source) => storeReferences(field, source))];
  // Its credentials are in a pod of their own, which runs a trusted image.
  const archive = storeReferences('spec.archive.destination', cluster.spec.archive?.destination ?? {});
  return (
    firstNotAllowed(cluster, [...references, ...archive], settings) ??
    exposedCredential(cluster, references, settings) ??
    borrowedName(cluster)
  );
}

/** Why a backup or schedule may not use its destination, with the remedy; undefined if it may. */
export function destinationViolation(
  owner: KubeObject,
  destination: BackupDestination,
  settings: PlanSettings,
): string | undefined {
  return firstNotAllowed(owner, storeReferences('The destination', destination), settings);
}

/** Why the operator may not log in at these KDCs (`host:port`) during a take-over, with the remedy; undefined if it may. */
export function kdcViolation(
  cluster: CoordinationCluster,
  kdcs: readonly string[],
  settings: PlanSettings,
): string | undefined {
  return firstNotAllowed(cluster, kdcReferences(kdcs), settings);
}

/** The image for pods with credentials: the cluster's if the installer trusts it, otherwise the operator's. */
export function trustedImage(
  cluster: CoordinationCluster | undefined,
  { defaultImage, restrictions }: PlanSettings,
): string {
  const image = cluster?.spec.image;
  if (cluster === undefined || image === undefined) return defaultImage;
  const isListed = (patterns: readonly string[]): boolean =>
    patterns.some((pattern) => matches(pattern, image, namespaceOf(cluster)));
  return isListed(restrictions?.trustedImages ?? []) && isListed(restrictions?.images ?? ['*']) ? image : defaultImage;
}

/** With a shared issuer, a certificate for a name of another namespace would be that of a member of its ensembles. */
function borrowedName(cluster: CoordinationCluster): string | undefined {
  const borrowed = certifiedHosts(cluster).find(({ name }) => {
    const labels = name.split('.');
    return labels.some((label, index) => label === 'svc' && labels[index - 1] !== namespaceOf(cluster));
  });
  return (
    borrowed &&
    `${borrowed.field} asks for a certificate for ${borrowed.name}, which belongs to another namespace. Use a domain of your own`
  );
}

function firstNotAllowed(
  owner: KubeObject,
  references: readonly Reference[],
  { defaultImage, restrictions }: PlanSettings,
): string | undefined {
  for (const reference of references) {
    const { kind, field, name } = reference;
    const patterns = restrictions?.[kind];
    if (patterns === undefined || (field === 'spec.image' && name === defaultImage)) continue;
    if (patterns.some((pattern) => allows(pattern, reference, namespaceOf(owner)))) continue;
    return (
      `${field} names ${name}, but the operator's restrictions.${kind} allow ${patterns.length === 0 ? 'none' : `only ${patterns.join(', ')}`}. ` +
      'Use what is allowed, or ask the administrator of the operator'
    );
  }
  return undefined;
}

/** Applies to the whole pod: its containers share the ServiceAccount, the network and the member's volume. */
function exposedCredential(
  cluster: CoordinationCluster,
  references: readonly Reference[],
  settings: PlanSettings,
): string | undefined {
  const namespace = namespaceOf(cluster);
  if (settings.restrictions?.trustedNamespaces?.some((pattern) => matches(pattern, namespace, namespace)) === true)
    return undefined;
  const credential = references.find(({ isCredential }) => isCredential);
  const code = ownCode(cluster, settings);
  if (credential === undefined || code === undefined) return undefined;
  return (
    `${code} could run code that the manifest chooses, with access to the credential ${credential.name} of ${credential.field}. Remove the code or the credential, or ask ` +
    'the administrator of the operator for an entry in restrictions.trustedImages (spec.image only) or restrictions.trustedNamespaces'
  );
}

/** The first part of the manifest that decides which code runs in the pods. */
function ownCode(cluster: CoordinationCluster, settings: PlanSettings): string | undefined {
  const { image, sidecars = [], initContainers = [], env = [], volumeMounts = [] } = cluster.spec;
  if (image !== undefined && image !== trustedImage(cluster, settings)) return `Image ${image}`;
  return [
    // Even with a trusted image, because the manifest chooses the command.
    ...[...sidecars, ...initContainers].map(({ name }) => `Container ${name}`),
    ...env.filter(({ name }) => LOADER_VARIABLE.test(name)).map(({ name }) => `Variable ${name}`),
    ...volumeMounts
      .filter(({ mountPath }) => !mountPath.startsWith(DATA_MOUNTS))
      .map(({ mountPath }) => `The mount at ${mountPath}, outside ${DATA_MOUNTS},`),
  ][0];
}
