import { createSecureContext } from 'node:tls';
import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import { DEFAULT_CLIENT_PORT } from '../../../api/ports.ts';
import type { SourceStores } from '../../../api/take-over.ts';
import type { PortAccess } from '../../../client/probe.ts';
import { digestMd5Login } from '../../../client/sasl.ts';
import type { ClientTls } from '../../../client/tls.ts';
import { keytabPrincipals } from '../../../security/kerberos/keytab.ts';
import type { KubeClient } from '../../kube/client/kube-client.ts';
import type { Observed } from '../../plan/model/observed.ts';
import { KINDS, type Secret } from '../../resources/kubernetes.ts';
import { KERBEROS_KEYS } from '../../resources/listeners/member-ports.ts';
import { namespaceOf } from '../../resources/names.ts';
import { allFiles, locate, sourceCredentials } from '../../resources/take-over/source-files.ts';
import { openKerberos, type KerberosAccess, type ProbeTargets } from './source-kerberos.ts';
import { storeAsPem } from './source-stores.ts';

type Client = Pick<KubeClient, 'get'>;

/** The entries of Secrets, by `SECRET/KEY`. */
type Files = ReadonlyMap<string, Buffer>;

interface Problem {
  readonly problem: string;
}

/** How the operator connects to the client ports during a take-over. */
export interface SourceAccess {
  /** For the members, and for the pods of a StatefulSet. */
  readonly pods: PortAccess;
  /** For the addresses of `takeOver.servers`. */
  readonly servers: PortAccess;
  /** Call it after each use: logins with Kerberos start a process. */
  readonly release?: (() => void) | undefined;
}

/** Checks the Secrets with the credentials of a source. Their contents do not leave this function. */
export async function observeSourceSecrets(
  cluster: CoordinationCluster,
  client: Client,
): Promise<Observed['sourceSecrets']> {
  const credentials = sourceCredentials(cluster);
  const secrets = allFiles(credentials).map((file) => locate(file).secret);
  const files = await readSecrets(cluster, secrets, client);
  const jaas = String(files.get(credentials.quorumJaas ?? '') ?? '');
  const keytab = files.get(credentials.quorumKerberos?.keytab ?? '');
  return {
    files: new Set(files.keys()),
    hasClientLogins: /^\s*Server\s*\{/m.test(jaas),
    hasKerberosPeers: /^\s*Quorum(Server|Learner)\s*\{\s*[\w.]*Krb5LoginModule/m.test(jaas),
    principals: keytab === undefined ? [] : keytabPrincipals(keytab),
  };
}

/**
 * The operator is a client like those that the listener on port 2181 admits. Without usable stores it does not connect at all, since it
 * would send passwords in plaintext.
 *
 * @param pod Replaces `{pod}`.
 */
export async function readSourceAccess(
  cluster: CoordinationCluster,
  pod: string,
  client: Client,
  targets: ProbeTargets,
): Promise<SourceAccess | Problem> {
  const stores = await readStores(cluster, pod, client);
  if ('problem' in stores) return stores;
  const { tls: mode, authentication = [] } = cluster.spec.listeners.find(isProbed) ?? {};
  const needsLogin = authentication.includes('sasl') && !authentication.includes('x509');
  const login = needsLogin ? await readLogin(cluster, client, targets) : {};
  if ('problem' in login) return login;
  const [{ tls }, { sasl, release }] = [stores, login];
  return { pods: { sasl, tls: mode === 'Disabled' ? undefined : tls }, servers: { sasl, tls }, release };
}

async function readStores(
  cluster: CoordinationCluster,
  pod: string,
  client: Client,
): Promise<Pick<PortAccess, 'tls'> | Problem> {
  const { clientTls } = sourceCredentials(cluster);
  if (clientTls === undefined) return {};
  const secrets = allFiles({ clientTls }).map((file) => locate(file).secret);
  const files = await readSecrets(cluster, secrets, client);
  try {
    return { tls: await tlsOf(clientTls, pod, files) };
  } catch (error) {
    const cause = error instanceof Error ? error.message : String(error);
    return {
      problem: `The stores of takeOver.clientTls cannot be used (${cause}). Check the passwords of the stores, and that their format is JKS, PKCS12 or PEM`,
    };
  }
}

function isProbed({ port }: { readonly port: number }): boolean {
  return port === DEFAULT_CLIENT_PORT;
}

/** Any user will do: a probe reads only `/zookeeper/config`. */
async function readLogin(
  cluster: CoordinationCluster,
  client: Client,
  targets: ProbeTargets,
): Promise<Partial<KerberosAccess> | Problem> {
  const { usersSecret, kerberos } = cluster.spec.clientAuthentication;
  if (usersSecret === undefined && kerberos !== undefined) {
    const {
      secret: { name },
      service,
    } = kerberos;
    const files = await readSecrets(cluster, [name], client);
    const [keytab = Buffer.alloc(0), krb5Conf = ''] = KERBEROS_KEYS.map((key) => files.get(`${name}/${key}`));
    return await openKerberos({ name, service, keytab, krb5Conf: String(krb5Conf) }, targets);
  }
  const [first] = await readSecrets(cluster, usersSecret === undefined ? [] : [usersSecret.name], client);
  return first === undefined ? {} : { sasl: digestMd5Login(locate(first[0]).key, passwordIn(first[1])) };
}

async function tlsOf(stores: SourceStores, pod: string, files: Files): Promise<ClientTls> {
  const read = (file: string): Buffer => {
    const { secret, key } = locate(file, pod);
    const bytes = files.get(`${secret}/${key}`);
    if (bytes === undefined) throw new Error('it does not exist');
    return bytes;
  };
  const asPem = async (file: string, use: 'keyStore' | 'trustStore'): Promise<string> => {
    const passwordFile = stores[`${use}Password`];
    try {
      return await storeAsPem(read(file), passwordFile === undefined ? '' : passwordIn(read(passwordFile)), use);
    } catch (cause) {
      throw new Error(`${file}: ${cause instanceof Error ? cause.message : String(cause)}`, { cause });
    }
  };
  const cert = await asPem(stores.keyStore, 'keyStore');
  const key = stores.privateKey === undefined ? cert : await asPem(stores.privateKey, 'keyStore');
  const ca = await asPem(stores.trustStore, 'trustStore');
  if (!ca.includes('CERTIFICATE-----')) throw new Error(`${stores.trustStore}: it contains no certificate`);
  // Throws if the key does not belong to the certificate.
  createSecureContext({ ca, cert, key });
  // The certificates name a Service or old pods, and the operator connects to the address of each pod.
  return { ca, cert, key, acceptsAnyName: true };
}

/** As the server reads a file with a password. */
function passwordIn(bytes: Buffer): string {
  return String(bytes).replace(/\r?\n$/, '');
}

async function readSecrets(cluster: CoordinationCluster, names: readonly string[], client: Client): Promise<Files> {
  const secrets = await Promise.all(
    [...new Set(names)].map(async (name) => {
      const secret = await client.get<Secret>(KINDS.Secret, namespaceOf(cluster), name);
      return Object.entries(secret?.data ?? {}).map(
        ([key, base64]) => [`${name}/${key}`, Buffer.from(base64, 'base64')] as const,
      );
    }),
  );
  return new Map(secrets.flat());
}
