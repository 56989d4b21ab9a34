import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import type { ClientTls } from '../../../client/tls.ts';
import type { KubeClient } from '../../kube/client/kube-client.ts';
import type { Pki } from '../../pki/pki.ts';
import type { ObservedTls, StoredCredentials } from '../../plan/model/observed.ts';
import { KINDS, type Pod, type Secret } from '../../resources/kubernetes.ts';
import { memberAddress, namespaceOf } from '../../resources/names.ts';
import { certificateName, type Certificate } from '../../resources/tls/cert-manager.ts';
import { DEFAULT_FILE, PURPOSES, type Purpose } from '../../resources/tls/identities.ts';
import { tlsModeOf } from '../../resources/tls/mode.ts';
import { adminSecretName, caBundle, caSecretName, memberSecretName } from '../../resources/tls/secrets.ts';

/** Reads the certificates of a cluster from the API server, by name. */
export async function observeCertificates(
  cluster: CoordinationCluster,
  { client, pki }: { readonly client: Pick<KubeClient, 'get'>; readonly pki: Pki },
): Promise<Omit<ObservedTls, 'handshakeErrors'>> {
  const namespace = namespaceOf(cluster);
  const read = async (name: string): Promise<StoredCredentials | undefined> => {
    const secret = await client.get<Secret>(KINDS.Secret, namespace, name);
    if (secret === undefined) return undefined;
    // Without the encoded files, because a settled cluster keeps its last observation.
    const { apiVersion, kind, metadata } = secret;
    return { apiVersion, kind, metadata, ...pki.read(secret) };
  };
  const readIssued = async (purpose: Purpose) => {
    const name = certificateName(cluster, purpose);
    // In this order, the Secret is at least as new as the condition Ready of its Certificate.
    const certificate = await client.get<Certificate>(KINDS.Certificate, namespace, name);
    return [purpose, { certificate, secret: certificate && (await read(name)) }] as const;
  };
  const { issuerRef } = cluster.spec.tls;
  const hasIssuer = issuerRef !== undefined || cluster.status?.tls?.issuer !== undefined;
  const [ca, members, admin, issued] = await Promise.all([
    // With cert-manager, a Secret of this name may well be that of the user's issuer.
    issuerRef === undefined ? read(caSecretName(cluster)) : undefined,
    read(memberSecretName(cluster)),
    read(adminSecretName(cluster)),
    Promise.all(hasIssuer ? PURPOSES.map(readIssued) : []),
  ]);
  return { ca, members, admin, issued: Object.fromEntries(issued) };
}

/** How the operator connects to a member; undefined for plaintext. It never falls back to plaintext, which an attacker could force. */
export function adminTls(
  cluster: CoordinationCluster,
  { admin }: Pick<ObservedTls, 'admin'>,
  pod: Pod,
): ClientTls | undefined {
  if (tlsModeOf(pod) === 'Off') return undefined;
  const { pem: cert, key } = admin?.keyPairs.get(DEFAULT_FILE) ?? {};
  return { ca: caBundle(admin?.trusted ?? []), cert, key, servername: memberAddress(cluster, pod.metadata.name) };
}
