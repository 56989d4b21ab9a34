import { existsSync, readFileSync } from 'node:fs';
import { isClusterDomain } from '../api/cluster-domain.ts';

/**
 * The DNS domain of Kubernetes; undefined outside a pod. The kubelet begins the search list of each pod with `NAMESPACE.svc.DOMAIN` and
 * `svc.DOMAIN`. The entries of the node follow, and may begin with `svc.` too.
 */
export function detectClusterDomain(file = '/etc/resolv.conf'): string | undefined {
  const text = existsSync(file) ? readFileSync(file, 'utf8') : '';
  const domain = /^search\s(?:.*?\s)??[^.\s]+\.svc\.(\S+?)\.?\s+svc\.\1\.?(?:\s|$)/m.exec(text.toLowerCase())?.[1];
  return domain !== undefined && isClusterDomain(domain) ? domain : undefined;
}
