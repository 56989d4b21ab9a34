import type { Reconfiguration } from '../../plan/model/result.ts';
import { HttpMethod } from '@kubernetes/client-node';
import { isFailure, type ZooKeeperFailure } from '../../../client/errors.ts';
import type { SaslLogin } from '../../../client/sasl.ts';
import type { ClientTls } from '../../../client/tls.ts';
import type { WriteHooks } from '../../kube/client/kube-client.ts';
import type { SuperUser } from '../../resources/operator-secret.ts';
import { withSuperUser } from './super-user-session.ts';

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

/** Failures that another attempt would have too. */
const PERMANENT: readonly ZooKeeperFailure[] = [
  'noAuth',
  'authFailed',
  'badArguments',
  'reconfigDisabled',
  'unimplemented',
];

const reconfigure: Reconfigure = async (change, superUser, tls, sasl) => {
  const request = {
    ...(change.joining === undefined ? {} : { joining: [change.joining] }),
    ...(change.leaving === undefined ? {} : { leaving: [change.leaving] }),
    version: change.version,
  };
  try {
    await withSuperUser(change.through.address, superUser, { tls, sasl }, async (zk) => await zk.reconfig(request));
    return { result: 'done' };
  } catch (error) {
    const why = String(error);
    return { result: PERMANENT.some((failure) => isFailure(error, failure)) ? 'rejected' : 'unknown', why };
  }
};
