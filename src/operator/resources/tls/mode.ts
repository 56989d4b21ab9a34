import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import type { ObjectMeta } from '../../../api/objects.ts';
import { TLS_MODES, type TlsMode } from '../../../api/tls.ts';
import { sourceCredentials } from '../take-over/source-files.ts';

/** Annotation of a member's pod with the mode in its zoo.cfg. */
export const TLS_MODE_ANNOTATION = 'zabkeeper.dev/tls';

/** The mode of a pod or a pod template. */
export function tlsModeOf({ metadata }: { readonly metadata: Pick<ObjectMeta, 'annotations'> }): TlsMode {
  return TLS_MODES.find((mode) => mode === metadata.annotations?.[TLS_MODE_ANNOTATION]) ?? 'Off';
}

/** Whether programs that know only the status use TLS for admin ports. The answer also suits members in adjacent modes. */
export function usesAdminTls({ status }: CoordinationCluster): boolean {
  return status?.tls?.mode === 'Preferred' || status?.tls?.mode === 'Required';
}

/** Whether clients connect with TLS, and so depend on the CA. */
export function hasTlsListener({ spec }: CoordinationCluster): boolean {
  return spec.listeners.some(({ tls }) => tls !== 'Disabled');
}

/** Whether members in this mode cannot start without certificates. */
export function mountsCertificates(cluster: CoordinationCluster, mode: TlsMode): boolean {
  return mode !== 'Off' || hasTlsListener(cluster) || sourceCredentials(cluster).quorumTls !== undefined;
}
