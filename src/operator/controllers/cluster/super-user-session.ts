import { ZooKeeperError } from '../../../client/errors.ts';
import type { SaslLogin } from '../../../client/sasl.ts';
import type { ClientTls } from '../../../client/tls.ts';
import { ZooKeeper } from '../../../client/zookeeper.ts';
import type { SuperUser } from '../../resources/operator-secret.ts';

/** How long the member may take to answer, in milliseconds. As short as for other writes, so that none outlives the lease. */
const ANSWER_TIMEOUT_MS = 4_000;

/** How long closing the session may take, in milliseconds; otherwise it expires by itself. */
const CLOSE_TIMEOUT_MS = 1_000;

/** Enough for any configuration. The member may run an image that the manifest has chosen. */
const REPLY_BYTES_MAX = 512 * 1024;

interface SessionOptions {
  readonly tls?: ClientTls | undefined;
  readonly sasl?: SaslLogin | undefined;
  readonly replyBytesMax?: number | undefined;
}

/**
 * Runs `work` in a session of its own, as the super user.
 *
 * @throws ZooKeeperError operationTimeout if the work takes too long. A write may have happened nevertheless.
 */
export async function withSuperUser<T>(
  address: string,
  { username, password }: SuperUser,
  { replyBytesMax = REPLY_BYTES_MAX, ...security }: SessionOptions,
  work: (zk: ZooKeeper) => Promise<T>,
): Promise<T> {
  const done = new AbortController();
  const client = new ZooKeeper(address, {
    requestTimeoutMs: ANSWER_TIMEOUT_MS,
    replyBytesMax,
    signal: done.signal,
    ...security,
  });
  try {
    client.addAuth('digest', `${username}:${password}`);
    return await within(work(client), ANSWER_TIMEOUT_MS);
  } finally {
    await within(client.close(), CLOSE_TIMEOUT_MS).catch(() => undefined);
    done.abort();
  }
}

/** @throws ZooKeeperError operationTimeout */
async function within<T>(promise: Promise<T>, timeoutMs: number): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<never>((_, reject) => {
    const timeUp = (): void => reject(new ZooKeeperError('operationTimeout', '', `no answer within ${timeoutMs} ms`));
    timer = setTimeout(timeUp, timeoutMs);
  });
  try {
    return await Promise.race([promise, timeout]);
  } finally {
    clearTimeout(timer);
  }
}
