import type { Socket } from 'node:net';
import { addAbortSignal } from 'node:stream';
import { parseSettings, parseSourceConfiguration, type ServerProbe } from './take-over/source-ensemble.ts';
import { parseConnectString } from './connect-string.ts';
import { isFailure } from './errors.ts';
import { describeSocketError, openSocket, type ClientTls } from './tls.ts';
import { CONFIG_PATH, ZooKeeper, type ZooKeeperOptions } from './zookeeper.ts';

/** What a client port demands of a connection. */
export type PortAccess = Pick<ZooKeeperOptions, 'tls' | 'sasl'>;

/** What {@link probeServer} asks for. */
export interface ProbeOptions extends PortAccess {
  /** For each of its requests. */
  readonly timeoutMs: number;
  /** Also send `conf` and `mntr`, and test whether TLS, the certificate and the login are needed. */
  readonly withDetails?: boolean;
  /** `user:password`: test whether this user may reconfigure. */
  readonly credentials?: string | undefined;
}

const ANSWER_LENGTH_MAX = 16 * 2 ** 20;
/** A manifest can make the operator probe dozens of hostile servers at once. */
const PROBE_BYTES_MAX = 512 * 1024;
/** `mntr` has ten lines for each namespace, so its answer can be longer than a probe may keep. */
const UNUSED_METRICS = /^(?!zk_approximate_data_size\s).*\n/gm;
/** The handshake, sync, getConfig, the test of the credentials, and closeSession. */
const REQUESTS_PER_SESSION = 5;
const MODES = ['leader', 'follower', 'observer', 'standalone'] as const;

/** No znode has this version, so a write with it is checked against the ACL and then fails. */
const IMPOSSIBLE_VERSION = 2 ** 31 - 1;

/** Sends a four-letter word to `host:port`. Undefined if there is no complete answer in time. */
export async function sendFourLetterWord(
  address: string,
  word: string,
  timeoutMs: number,
  tls?: ClientTls,
): Promise<string | undefined> {
  return (await exchange(address, word, { timeoutMs, tls }, { lengthMax: ANSWER_LENGTH_MAX })).answer;
}

/** Why a server has rejected a four-letter word, if the whitelist is not the reason. Only zabkeeper has such reasons. */
export function restrictionIn(answer: string): string | undefined {
  return /^\w{4} is not executed because (the ensemble has tenants|this port requires a login)/.exec(answer)?.[1];
}

/** What matches `dropped` is left out of the answer, and does not count towards `lengthMax`. */
async function exchange(
  address: string,
  word: string,
  { timeoutMs, tls }: ProbeOptions,
  { lengthMax = PROBE_BYTES_MAX, dropped }: { lengthMax?: number; dropped?: RegExp } = {},
): Promise<{ answer?: string; tlsError?: string }> {
  let socket: Socket | undefined;
  try {
    const [server] = parseConnectString(address).servers;
    if (server === undefined) return {};
    socket = addAbortSignal(AbortSignal.timeout(timeoutMs), openSocket(server, tls)).setEncoding('utf8');
    socket.write(word);
    let answer = '';
    for await (const chunk of socket) {
      answer += String(chunk);
      if (dropped !== undefined) answer = answer.replaceAll(dropped, '');
      if (answer.length > lengthMax || socket.bytesRead > ANSWER_LENGTH_MAX) return {};
    }
    // In TLS 1.3, a server checks the certificate of a client after the client has completed its handshake.
    return tls !== undefined && answer === '' ? { tlsError: 'it closed the connection' } : { answer };
  } catch (error) {
    const isUntrusted = typeof Reflect.get(socket ?? {}, 'authorizationError') === 'string';
    const isTls = error instanceof Error && (isUntrusted || 'library' in error);
    return isTls ? { tlsError: describeSocketError(error) } : {};
  }
}

/** Examines a server of Apache ZooKeeper or zabkeeper through its client port, and changes no znode. Undefined if it does not answer. */
export async function probeServer(address: string, options: ProbeOptions): Promise<ServerProbe | undefined> {
  // The only command that every server allows.
  const { answer: summary, tlsError } = await exchange(address, 'srvr', options);
  if (summary === undefined) return tlsError === undefined ? undefined : { tlsError };
  const mode = MODES.find((each) => summary.includes(`\nMode: ${each}\n`));
  if (mode === undefined) return {};
  const [conf, mntr] =
    options.withDetails === true
      ? await Promise.all([
          exchange(address, 'conf', options),
          exchange(address, 'mntr', options, { dropped: UNUSED_METRICS }),
        ])
      : [];
  return {
    version: /^Zookeeper version: (\d+\.\d+\.\d+)/.exec(summary)?.[1] ?? 'unknown',
    isZabkeeper: summary.includes('-zabkeeper-'),
    mode,
    zxid: numberAfter('Zxid:', summary),
    znodes: numberAfter('Node count:', summary),
    connections: numberAfter('Connections:', summary),
    dataBytes: numberAfter('zk_approximate_data_size', mntr?.answer ?? ''),
    settings: parseSettings(conf?.answer ?? ''),
    ...(options.withDetails === true && (await probeDemands(address, options))),
    ...(await probeInSession(address, options)),
  };
}

async function probeDemands(address: string, options: ProbeOptions): Promise<ServerProbe> {
  const { timeoutMs, tls, sasl } = options;
  // A port with TLS waits for the five bytes of a record header before it rejects plaintext.
  const plaintext = tls && (await exchange(address, 'srvr\n', { timeoutMs }));
  const hasUnifiedPort = plaintext?.answer?.includes('\nMode: ') === true;
  const anonymous = sasl && (await probeInSession(address, { timeoutMs, tls }));
  return {
    hasUnifiedPort,
    // With ssl.clientAuth=need, a unified port still admits everyone in plaintext.
    requiresCertificate: !hasUnifiedPort && (await requiresCertificate(address, options)),
    requiresLogin: anonymous !== undefined && anonymous.configuration === undefined,
  };
}

async function requiresCertificate(address: string, { timeoutMs, tls }: ProbeOptions): Promise<boolean> {
  if (tls?.cert === undefined) return false;
  const anonymous = { ...tls, cert: undefined, key: undefined, currentStores: undefined };
  return (await exchange(address, 'srvr', { timeoutMs, tls: anonymous })).answer === undefined;
}

/** With the Prometheus provider, ZooKeeper prints doubles such as `1.2E7`. */
function numberAfter(label: string, text: string): number | undefined {
  const value = new RegExp(`^${label}\\s+([\\w.]+)$`, 'm').exec(text)?.[1];
  return value === undefined ? undefined : Number(value);
}

async function probeInSession(address: string, options: ProbeOptions): Promise<ServerProbe> {
  const { timeoutMs, credentials, tls, sasl } = options;
  const client = new ZooKeeper(address, {
    tls,
    sasl,
    requestTimeoutMs: timeoutMs,
    sessionTimeoutMs: timeoutMs,
    replyBytesMax: PROBE_BYTES_MAX,
    signal: AbortSignal.timeout(REQUESTS_PER_SESSION * timeoutMs),
  });
  try {
    await client.sync();
    const configuration = parseSourceConfiguration(await client.getConfig());
    const serverId = Number(BigInt.asUintN(8, client.sessionId >> 56n));
    if (credentials === undefined) return { configuration, serverId };
    return { configuration, serverId, acceptsCredentials: await mayReconfigure(client, credentials) };
  } catch (error) {
    return sasl !== undefined && isFailure(error, 'authFailed') ? { isLoginRejected: true } : {};
  } finally {
    await client.close();
  }
}

async function mayReconfigure(client: ZooKeeper, credentials: string): Promise<boolean> {
  client.addAuth('digest', credentials);
  try {
    await client.set(CONFIG_PATH, null, IMPOSSIBLE_VERSION);
  } catch (error) {
    if (isFailure(error, 'noAuth') || isFailure(error, 'authFailed')) return false;
    if (!isFailure(error, 'badVersion')) throw error;
  }
  return true;
}
