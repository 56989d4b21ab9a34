import { ZooKeeperError } from '../../../client/errors.ts';
import type { SaslLogin } from '../../../client/sasl.ts';
import { reduceForClient } from '../../../security/kerberos/client-conf.ts';
import { KeytabClient } from '../../../security/kerberos/keytab-client.ts';
import { keytabPrincipals } from '../../../security/kerberos/keytab.ts';

/** A KDC that does not answer delays a reconcile by this much. */
const KDC_TIMEOUT_MS = 5_000;

/** A KDC chooses a part of the text, which ends up in the status. */
const REASON_LENGTH_MAX = 400;

/** `spec.clientAuthentication.kerberos`, with the contents of its Secret. */
export interface KerberosSecret {
  readonly name: string;
  readonly service: string;
  readonly keytab: Buffer;
  readonly krb5Conf: string;
}

/** Where the operator connects during a take-over. */
export interface ProbeTargets {
  /** The names of the old and new pods, by IP address. */
  readonly podNames: ReadonlyMap<string, string>;
  /** Why the restrictions forbid connections to these KDCs; undefined if they do not. */
  kdcViolation(addresses: readonly string[]): string | undefined;
}

/** Logins with the keytab of one cluster. */
export interface KerberosAccess {
  readonly sasl: SaslLogin;
  /** Ends the process that the logins so far have started. */
  readonly release: () => void;
}

/** Logs in to the KDC as the first principal of the keytab, so that a problem is reported once, and not as one of each server. */
export async function openKerberos(
  { name, service, keytab, krb5Conf }: KerberosSecret,
  targets: ProbeTargets,
  timeoutMs = KDC_TIMEOUT_MS,
): Promise<KerberosAccess | { readonly problem: string }> {
  const failed = (why: string) => ({ problem: `The operator cannot log in with Kerberos and Secret ${name}: ${why}` });
  const principals = keytabPrincipals(keytab);
  const [user = ''] = principals;
  const realm = user.slice(user.indexOf('@') + 1);
  const servers = principals.filter((one) => one.startsWith(`${service}/`) && one.endsWith(`@${realm}`));
  if (servers.length === 0) {
    return failed(`its keytab has no key for ${service}/HOST in the realm of its first principal. Add one with ktadd`);
  }
  const { text, kdcs } = reduceForClient(krb5Conf, realm);
  if (kdcs.length === 0) {
    return failed(`its krb5.conf names no KDC for ${realm}. Add the line kdc = HOST to that realm in [realms]`);
  }
  const violation = targets.kdcViolation(kdcs);
  if (violation !== undefined) return { problem: violation };

  const client = new KeytabClient({ keytab, krb5Conf: text }, timeoutMs);
  const { first } = await client.begin(servers);
  if (first.state === 'failed') {
    client.stop();
    return failed(
      `${first.reason.slice(0, REASON_LENGTH_MAX)}. The operator must reach ${kdcs[0]}, and the keytab needs the current key of ${user}`,
    );
  }
  const sasl: SaslLogin = async ({ host }) => {
    const exchange = await client.begin(serverPrincipals(servers, host, targets.podNames.get(host)));
    if (exchange.first.state === 'failed') throw new ZooKeeperError('authFailed', '', exchange.first.reason);
    return { firstToken: exchange.first.token ?? new Uint8Array(0), step: (token) => exchange.step(token) };
  };
  return { sasl, release: () => client.stop() };
}

/**
 * The principals that a server may have, the most likely first. One of Apache ZooKeeper accepts only that of its JAAS file, which is its
 * own or shared by all. A member accepts all of the keytab.
 *
 * @param inKeytab Those of the service, in one realm.
 * @param pod Undefined for a server elsewhere.
 */
export function serverPrincipals(inKeytab: readonly string[], host: string, pod: string | undefined): string[] {
  const own =
    pod === undefined
      ? inKeytab.slice(0, 1).map((one) => one.replace(/\/.*@/, () => `/${host.toLowerCase()}@`))
      : inKeytab.filter((one) => one.includes(`/${pod}.`) || one.includes(`/${pod}@`));
  return [...new Set([...own, ...inKeytab])];
}
