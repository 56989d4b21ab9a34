import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import { HASHES } from '../../../common/digest-hashes.ts';
import { encodeUtf8 } from '../../../common/utf8.ts';
import { canonicalJson, fingerprint } from '../fingerprint.ts';
import type { ConfigMap } from '../kubernetes.ts';
import { namespaceOf, objectLabels } from '../names.ts';
import type { SourceSet } from './source-objects.ts';

const MANIFEST_KEY = 'statefulset.json';

/** The names of all ConfigMaps of a take-over begin with it. */
export function takeOverPrefix(cluster: CoordinationCluster): string {
  return `${cluster.metadata.name}-take-over-`;
}

/** A ConfigMap without an owner: the source needs it even if the CoordinationCluster is deleted by force. */
export function takeOverConfigMap(cluster: CoordinationCluster, purpose: string, data: ConfigMap['data']): ConfigMap {
  const name = `${takeOverPrefix(cluster)}${purpose}-${fingerprint(data)}`;
  const metadata = { name, namespace: namespaceOf(cluster), labels: objectLabels(cluster) };
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata, data, immutable: true };
}

/** Keeps the source for the way back. Its owners are left out: if they are gone by then, Kubernetes would delete the restored servers. */
export function saveManifest(cluster: CoordinationCluster, set: SourceSet): { configMap: ConfigMap; sha256: string } {
  const { name, namespace, labels, annotations } = set.metadata;
  const metadata = { name, namespace, labels, annotations };
  const text = canonicalJson({ apiVersion: 'apps/v1', kind: 'StatefulSet', metadata, spec: set.spec });
  return { configMap: takeOverConfigMap(cluster, 'source', { [MANIFEST_KEY]: text }), sha256: checksum(text) };
}

/** The manifest with this checksum. Without the check, the right to write ConfigMaps would be the right to run any pod. */
export function findManifest(configMaps: readonly Partial<ConfigMap>[], sha256: string): SourceSet | undefined {
  const text = configMaps.map(({ data }) => data?.[MANIFEST_KEY] ?? '').find((each) => checksum(each) === sha256);
  return text === undefined ? undefined : (JSON.parse(text) as SourceSet);
}

function checksum(text: string): string {
  return Array.from(HASHES['SHA-256'](encodeUtf8(text)), (byte) => byte.toString(16).padStart(2, '0')).join('');
}
