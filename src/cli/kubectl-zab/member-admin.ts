import { AdminClient, AdminRejection } from '../../client/admin-client.ts';
import { describeSocketError, type ClientTls } from '../../client/tls.ts';
import type { AdminStatus } from '../../common/admin-api.ts';
import type { Secret } from '../../operator/resources/kubernetes.ts';
import { memberAddress, operatorSecretName, PORTS } from '../../operator/resources/names.ts';
import { usesAdminTls } from '../../operator/resources/tls/mode.ts';
import { adminSecretName } from '../../operator/resources/tls/secrets.ts';
import { rejected, type Target } from './clusters.ts';

const ANSWER_TIMEOUT_MS = 10_000;

/** Asks a member for its state. The status of the cluster can be a minute old. */
export function readLiveStatus(target: Target, podName: string): Promise<AdminStatus> {
  return askMember(target, podName, (member) => member.status());
}

/**
 * Sends a request to the admin port of a member, through a port-forward.
 * @param credentials For a command that needs an administrator; see {@link readSuperUser}.
 */
export async function askMember<T>(
  target: Target,
  podName: string,
  request: (member: AdminClient) => Promise<T>,
  credentials?: string,
): Promise<T> {
  const tls = await readAdminTls(target, podName);
  const forward = await target.kubectl.forward(podName, PORTS.admin);
  const auth = credentials === undefined ? undefined : `digest:${credentials}`;
  try {
    return await request(
      new AdminClient(forward.address, { tls, auth, signal: AbortSignal.timeout(ANSWER_TIMEOUT_MS) }),
    );
  } catch (error) {
    if (error instanceof AdminRejection) throw rejected(`${podName} rejected ${error.path}: ${error.reason}`);
    const cause = error instanceof Error ? describeSocketError(error) : String(error);
    throw rejected(
      `${podName} does not answer at its admin port (${cause}); read its log with kubectl logs ${podName}`,
    );
  } finally {
    forward.close();
  }
}

/** `user:password` of the ensemble's super user. */
export async function readSuperUser({ kubectl, cluster }: Target): Promise<string> {
  const { data = {} } = await kubectl.get<Secret>('secret', operatorSecretName(cluster));
  return ['username', 'password'].map((key) => Buffer.from(data[key] ?? '', 'base64').toString()).join(':');
}

/** Each run of a command reads the Secret once. */
const adminSecrets = new WeakMap<Target, Promise<Secret>>();

export async function readAdminTls(target: Target, podName: string): Promise<ClientTls | undefined> {
  const { kubectl, cluster } = target;
  if (!usesAdminTls(cluster)) return undefined;
  const { data = {} } = await adminSecrets.getOrInsertComputed(target, () =>
    kubectl.get<Secret>('secret', adminSecretName(cluster)),
  );
  const [ca, cert, key] = ['ca.crt', 'tls.crt', 'tls.key'].map((file) => atob(data[file] ?? ''));
  return { ca, cert, key, servername: memberAddress(cluster, podName) };
}
