import { HttpMethod } from '@kubernetes/client-node';
import { isFailure, ZooKeeperError, type ZooKeeperFailure } from '../../../client/errors.ts';
import type { SaslLogin } from '../../../client/sasl.ts';
import type { ClientTls } from '../../../client/tls.ts';
import { ZooKeeper } from '../../../client/zookeeper.ts';
import type { WriteHooks } from '../../kube/client/kube-client.ts';
import type { Reconfiguration } from '../../plan/model/step.ts';
import type { SuperUser } from '../../resources/operator-secret.ts';

/** The outcome of a reconfiguration. */
export type ReconfigureOutcome =
  | { readonly result: 'done' }
  /** It may have been done or not: the next plan sees it by the version of the configuration. */
  | { readonly result: 'unknown'; readonly why: string }
  /** The same reconfiguration has had an unknown outcome several times. */
  | { readonly result: 'timedOut'; readonly why: string }
  /** The leader would reject it again until something changes. */
  | { readonly result: 'rejected'; readonly why: string };

/** Asks the leader of an ensemble to change its configuration. Never rejects. */
export type Reconfigure = (
  change: Reconfiguration,
  superUser: SuperUser,
  tls?: ClientTls,
  sasl?: SaslLogin,
) => Promise<ReconfigureOutcome>;

/** Reconfigures with the hooks of other writes: only the operator that holds the lease may do so. */
export function reconfigureWithHooks({ beforeWrite, afterWrite }: WriteHooks): Reconfigure {
  return async (change, superUser, tls, sasl) => {
    beforeWrite();
    const outcome = await reconfigure(change, superUser, tls, sasl);
    const request = { method: HttpMethod.POST, path: `/reconfig/${change.through.podName}`, body: change };
    afterWrite({ request, response: { metadata: { resourceVersion: change.version } } });
    return outcome;
  };
}

/** How long the leader may take to answer, in milliseconds. As short as for other writes, so that none outlives the lease. */
const ANSWER_TIMEOUT_MS = 4_000;

/** How long closing the session may take, in milliseconds; otherwise it expires by itself. */
const CLOSE_TIMEOUT_MS = 1_000;

/** Enough for any configuration. The leader may run an image that the manifest has chosen. */
const REPLY_BYTES_MAX = 512 * 1024;

/** Failures that another attempt would have too. */
const PERMANENT: readonly ZooKeeperFailure[] = [
  'noAuth',
  'authFailed',
  'badArguments',
  'reconfigDisabled',
  'unimplemented',
];

/** Uses a session of its own, as the super user. */
const reconfigure: Reconfigure = async (change, superUser, tls, sasl) => {
  const done = new AbortController();
  const client = new ZooKeeper(change.through.address, {
    requestTimeoutMs: ANSWER_TIMEOUT_MS,
    replyBytesMax: REPLY_BYTES_MAX,
    signal: done.signal,
    tls,
    sasl,
  });
  try {
    client.addAuth('digest', `${superUser.username}:${superUser.password}`);
    const request = client.reconfig({
      ...(change.joining === undefined ? {} : { joining: [change.joining] }),
      ...(change.leaving === undefined ? {} : { leaving: [change.leaving] }),
      version: change.version,
    });
    await within(request, ANSWER_TIMEOUT_MS);
    return { result: 'done' };
  } catch (error) {
    const why = String(error);
    return { result: PERMANENT.some((failure) => isFailure(error, failure)) ? 'rejected' : 'unknown', why };
  } finally {
    await within(client.close(), CLOSE_TIMEOUT_MS).catch(() => undefined);
    done.abort();
  }
};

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
