import { json } from 'node:stream/consumers';
import type { MemberStatus } from '../api/coordination-cluster.ts';
import { adminRequest, type AdminRequestOptions } from '../client/admin-request.ts';
import { describeSocketError, type ClientTls } from '../client/tls.ts';
import type { TlsStatus } from '../common/tls-status.ts';
import type { Secret } from '../operator/resources/kubernetes.ts';
import { memberAddress, operatorSecretName, PORTS } from '../operator/resources/names.ts';
import { usesAdminTls } from '../operator/resources/tls/mode.ts';
import { adminSecretName } from '../operator/resources/tls/secrets.ts';
import { rejected, type Target } from './clusters.ts';

const ANSWER_TIMEOUT_MS = 10_000;

/** What the plugin uses of a member's `GET /status`; see `src/server/net/admin/README.md`. */
export interface LiveStatus {
  readonly state: MemberStatus['role'];
  readonly serving: boolean;
  readonly epoch: number;
  readonly leaderId: number | null;
  readonly lastZxid: string;
  readonly clients: number;
  readonly tls?: TlsStatus;
  readonly volume?: { readonly bytes: number; readonly freeBytes: number };
  readonly learners?: readonly { readonly id: number; readonly lag: number }[];
}

/** Asks a member for its state. The status of the cluster can be a minute old. */
export async function readLiveStatus(target: Target, podName: string): Promise<LiveStatus> {
  return (await request(target, podName, '/status')) as LiveStatus;
}

/** Sends a command to a member. @param credentials See {@link readSuperUser}. */
export async function sendCommand(
  target: Target,
  podName: string,
  command: string,
  credentials: string,
): Promise<void> {
  await request(target, podName, `/commands/${command}`, {
    method: 'POST',
    headers: { authorization: `digest ${credentials}` },
  });
}

/** The answer of a member to a command that needs no POST. */
export async function readCommand(
  target: Target,
  podName: string,
  command: string,
  credentials: string,
): Promise<object> {
  return (await request(target, podName, `/commands/${command}`, {
    headers: { authorization: `digest ${credentials}` },
  })) as object;
}

/** `user:password` of the ensemble's super user. */
export async function readSuperUser({ kubectl, cluster }: Target): Promise<string> {
  const { data = {} } = await kubectl.get<Secret>('secret', operatorSecretName(cluster));
  return ['username', 'password'].map((key) => Buffer.from(data[key] ?? '', 'base64').toString()).join(':');
}

/** Each run of a command reads the Secret once. */
const adminSecrets = new WeakMap<Target, Promise<Secret>>();

async function readAdminTls(target: Target, podName: string): Promise<ClientTls | undefined> {
  const { kubectl, cluster } = target;
  if (!usesAdminTls(cluster)) return undefined;
  const { data = {} } = await adminSecrets.getOrInsertComputed(target, () =>
    kubectl.get<Secret>('secret', adminSecretName(cluster)),
  );
  const [ca, cert, key] = ['ca.crt', 'tls.crt', 'tls.key'].map((file) => atob(data[file] ?? ''));
  return { ca, cert, key, servername: memberAddress(cluster, podName) };
}

async function request(
  target: Target,
  podName: string,
  path: string,
  options: AdminRequestOptions = {},
): Promise<unknown> {
  const tls = await readAdminTls(target, podName);
  const forward = await target.kubectl.forward(podName, PORTS.admin);
  const noAnswer = (error: unknown): never => {
    const cause = error instanceof Error ? describeSocketError(error) : String(error);
    throw rejected(
      `${podName} does not answer at its admin port (${cause}); read its log with kubectl logs ${podName}`,
    );
  };
  const signal = AbortSignal.timeout(ANSWER_TIMEOUT_MS);
  try {
    const response = await adminRequest(forward.address, path, { ...options, tls, signal }).catch(noAnswer);
    const body = (await json(response).catch(noAnswer)) as { readonly error?: string };
    if ((response.statusCode ?? 0) >= 300)
      throw rejected(`${podName} rejected ${path}: ${body.error ?? response.statusMessage}`);
    return body;
  } finally {
    forward.close();
  }
}
