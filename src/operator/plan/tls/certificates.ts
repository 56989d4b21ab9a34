import type { ClusterTlsStatus } from '../../../api/tls.ts';
import { tlsModeOf } from '../../resources/tls/mode.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { deleteCertificates, fromCertManager } from './cert-manager.ts';
import { fromOperatorCa } from './operator-ca.ts';
import { publish, publishedKeyPairs, type Publication } from './publication.ts';
import type { CertificateSource } from './source.ts';
import { formatTime, renewalDeadlineMs } from './validity.ts';

/** Where the certificates of a cluster stand, and what is to be done next. */
export interface CertificatePlan {
  readonly source: CertificateSource;
  /** Undefined while the source has no credentials. */
  readonly publication?: Publication | undefined;
}

/** Several duties and the status need the same result. */
const plans = new WeakMap<ClusterState, CertificatePlan>();

/** See {@link CertificatePlan}. */
export function certificatePlan(state: ClusterState): CertificatePlan {
  const known = plans.get(state);
  if (known !== undefined) return known;
  const source = sourceOf(state);
  const plan = { source, publication: source.credentials && publish(state, source.credentials) };
  plans.set(state, plan);
  return plan;
}

function sourceOf(state: ClusterState): CertificateSource {
  const { issuerRef } = state.cluster.spec.tls;
  if (state.needsCertificates && issuerRef !== undefined) return fromCertManager(state, issuerRef);
  const source = state.needsCertificates ? fromOperatorCa(state) : { steps: [] };
  return { ...source, steps: [...deleteCertificates(state), ...source.steps] };
}

/** `status.tls`. */
export function tlsStatusOf(state: ClusterState): ClusterTlsStatus {
  const { cluster, observed, needsCertificates } = state;
  // From the Certificates while they exist: this field makes the operator read them until it has deleted them.
  const [certificate] = Object.values(observed.tls.issued).flatMap((issued) => issued.certificate ?? []);
  const issuerRef = cluster.spec.tls.issuerRef ?? certificate?.spec.issuerRef;
  const status = {
    // Not the planned mode, which a paused or blocked operator does not carry out.
    mode: observed.statefulSet === undefined ? state.tlsMode : tlsModeOf(observed.statefulSet.spec.template),
    ...(issuerRef && { issuer: `${issuerRef.kind}/${issuerRef.name}` }),
  };
  const keyPairs = [...publishedKeyPairs(observed.tls).values()];
  if (!needsCertificates || keyPairs.length === 0) return status;
  const activationMs = certificatePlan(state).publication?.caActivationMs;
  return {
    ...status,
    expiresAt: formatTime(Math.min(...keyPairs.map(({ notAfterMs }) => notAfterMs))),
    renewalDeadline: formatTime(renewalDeadlineMs(keyPairs)),
    ...(activationMs === undefined ? {} : { caActivationAt: formatTime(activationMs) }),
    authorities: (observed.tls.members?.trusted ?? []).map(({ fingerprint, notAfterMs }) => ({
      fingerprint,
      expiresAt: formatTime(notAfterMs),
    })),
  };
}
