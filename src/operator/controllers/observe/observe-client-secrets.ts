import { X509Certificate } from 'node:crypto';
import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import { describeLongLine } from '../../../security/kerberos/client-conf.ts';
import { lacksService } from '../../../security/kerberos/keytab.ts';
import { parseSessionSecrets } from '../../../common/session-secrets.ts';
import type { KubeClient } from '../../kube/client/kube-client.ts';
import type { Observed } from '../../plan/model/observed.ts';
import { KINDS, type Secret } from '../../resources/kubernetes.ts';
import { CLIENT_CA_KEY } from '../../resources/listeners/member-ports.ts';
import { namespaceOf } from '../../resources/names.ts';

/** Checks the Secrets of `spec.clientAuthentication` and `spec.multiCluster`. Their contents do not leave this function. */
export async function observeClientSecrets(
  cluster: CoordinationCluster,
  client: Pick<KubeClient, 'get'>,
): Promise<Observed['clientSecrets']> {
  const { usersSecret, caSecret, kerberos } = cluster.spec.clientAuthentication;
  const { sessionSecret } = cluster.spec.multiCluster ?? {};
  const [users, ca, keys, sessions] = await Promise.all(
    [usersSecret, caSecret, kerberos?.secret, sessionSecret].map(
      async (secret) => secret && (await client.get<Secret>(KINDS.Secret, namespaceOf(cluster), secret.name)),
    ),
  );
  const longKrb5Line = describeLongLine(Buffer.from(keys?.data?.['krb5.conf'] ?? '', 'base64').toString());
  const keytab = Buffer.from(keys?.data?.['keytab'] ?? '', 'base64');
  const sessionSecrets = parseSessionSecrets(Buffer.from(sessions?.data?.['sessionSecret'] ?? '', 'base64').toString());
  return {
    hasUsers: Object.keys(users?.data ?? {}).length > 0,
    hasCa: ca !== undefined && isCertificate(Buffer.from(ca.data?.[CLIENT_CA_KEY] ?? '', 'base64').toString()),
    ...(keys && { hasKeytab: keys.data?.['krb5.conf'] !== undefined && isKeytab(keytab) }),
    ...(kerberos && lacksService(keytab, kerberos.service) && { lacksServiceKey: true }),
    ...(sessionSecret && sessionSecrets === undefined && { lacksSessionSecret: true }),
    ...(longKrb5Line !== undefined && { longKrb5Line }),
  };
}

/** A keytab begins with the byte 5 and its version. */
function isKeytab(keytab: Buffer): boolean {
  return /^050[12]../.test(keytab.toString('hex', 0, 3));
}

function isCertificate(pem: string): boolean {
  try {
    return new X509Certificate(pem).raw.length > 0;
  } catch {
    return false;
  }
}
