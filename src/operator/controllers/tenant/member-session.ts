import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import type { ZooKeeper } from '../../../client/zookeeper.ts';
import type { ObservedTls } from '../../plan/model/observed.ts';
import type { Pod } from '../../resources/kubernetes.ts';
import { PORTS } from '../../resources/names.ts';
import type { SuperUser } from '../../resources/operator-secret.ts';
import { withSuperUser } from '../cluster/super-user-session.ts';
import { hostOf } from '../observe/member-reader.ts';
import { adminTls } from '../observe/observe-tls.ts';

/** What the operator needs to log in at the members of an ensemble. */
export interface EnsembleLogin {
  readonly cluster: CoordinationCluster;
  readonly superUser: SuperUser;
  readonly tls: Pick<ObservedTls, 'admin'>;
  /** In place of the small default. */
  readonly replyBytesMax?: number;
}

/** Runs `work` in a session of the super user at one member. It ends within seconds, so that no write outlives the lease. */
export type InSession = <T>(login: EnsembleLogin, pod: Pod, work: (zk: ZooKeeper) => Promise<T>) => Promise<T>;

export const inSession: InSession = async ({ cluster, superUser, tls, replyBytesMax }, pod, work) =>
  await withSuperUser(
    `${hostOf(pod)}:${PORTS.operator}`,
    superUser,
    { tls: adminTls(cluster, tls, pod), replyBytesMax },
    work,
  );
