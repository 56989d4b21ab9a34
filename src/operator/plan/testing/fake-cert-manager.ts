import type { Secret } from '../../resources/kubernetes.ts';
import type { Certificate } from '../../resources/tls/cert-manager.ts';
import { PURPOSES, type Purpose } from '../../resources/tls/identities.ts';
import type { CertificateOrder } from '../../resources/tls/secrets.ts';
import { DAY_MS } from '../tls/validity.ts';
import type { FakeCluster } from './fake-cluster.ts';
import { issueFakes } from './fake-pki.ts';

/** How a certificate differs from what was requested. */
export interface Deviation extends Partial<CertificateOrder> {
  readonly files?: Readonly<Record<string, string>>;
}

/** For tests: cert-manager issues these Certificates of the cluster, if they exist. Each gets a new CA, which is the hardest case. */
export function runCertManager(
  { kubernetes }: FakeCluster,
  purposes: readonly Purpose[] = PURPOSES,
  deviation: Deviation = {},
): void {
  for (const purpose of purposes) {
    const name = `test-issued-${purpose}`;
    const certificate = kubernetes.objects.get(`Certificate/${name}`) as Certificate | undefined;
    if (certificate === undefined) continue;
    const files = issueFakes({
      authority: { commonName: 'issuer', lifetimeMs: 3650 * DAY_MS },
      identities: [{ purpose, file: 'tls', commonName: name, names: certificate.spec.dnsNames }],
      notBeforeMs: kubernetes.nowMs,
      lifetimeMs: 90 * DAY_MS,
      ...deviation,
    });
    const secret: Secret = {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name },
      stringData: { ...files, ...deviation.files },
    };
    const ready: Certificate = { ...certificate, status: { conditions: [{ type: 'Ready', status: 'True' }] } };
    for (const object of [secret, ready]) kubernetes.apply(object);
  }
}
