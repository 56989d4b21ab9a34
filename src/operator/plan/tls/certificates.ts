import { deleteCertificates, fromCertManager } from './cert-manager.ts';
import { fromOperatorCa } from './operator-ca.ts';
import { membersBehind, publish, type Publication } from './publication.ts';
import type { CertificateContext, CertificateHolder, CertificateSource } from './source.ts';

/** Where the certificates of a cluster stand, and what is to be done next. */
export interface CertificatePlan {
  readonly source: CertificateSource;
  /** Undefined while the source has no credentials. */
  readonly publication?: Publication | undefined;
  /** The members that may use other certificates than the published ones. */
  readonly behind: readonly CertificateHolder[];
}

/** @param areNeeded A present or future member uses certificates. */
export function planCertificates(context: CertificateContext, areNeeded: boolean): CertificatePlan {
  const source = sourceOf(context, areNeeded);
  const behind = membersBehind(context);
  const publication = source.credentials && publish(context, source.credentials, behind.length === 0);
  return { source, behind, publication };
}

function sourceOf(context: CertificateContext, areNeeded: boolean): CertificateSource {
  const { issuerRef } = context.cluster.spec.tls;
  if (areNeeded && issuerRef !== undefined) return fromCertManager(context, issuerRef);
  const source = areNeeded ? fromOperatorCa(context) : { steps: [] };
  return { ...source, steps: [...deleteCertificates(context), ...source.steps] };
}
