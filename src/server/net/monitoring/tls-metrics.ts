import type { CertificateInfo } from '../../../common/tls-status.ts';
import type { ServerTls } from '../tls/server-tls.ts';
import type { MetricList } from './metric.ts';

/** Adds the expiry of certificates, and the failures of TLS. */
export function addTls(tls: ServerTls, list: MetricList): void {
  const stores = Object.entries(tls.status()?.stores ?? {});
  list.gauges(
    'zabkeeper_tls_certificate_expiry_timestamp_seconds',
    stores.map(([name, { certificate }]) => [name, expiry(certificate)]),
    'When the certificate of this server expires, by store',
  );
  list.gauges(
    'zabkeeper_tls_ca_expiry_timestamp_seconds',
    stores
      .filter(([, { trusted }]) => trusted.length > 0)
      .map(([name, { trusted }]) => [name, Math.min(...trusted.map(expiry))]),
    'When the first of the trusted CAs expires, by store',
  );
  list.gauges(
    'zabkeeper_tls_reload_failing',
    stores.map(([name, { reloadError }]) => [name, Number(reloadError !== undefined)]),
    '1 if changed certificate files cannot be used, else 0, by store',
  );
  list.counters('zabkeeper_tls_failures_total', tls.failures.counts, 'Connections that failed at TLS, by reason');
}

function expiry({ notAfter }: CertificateInfo): number {
  return Date.parse(notAfter) / 1000;
}
