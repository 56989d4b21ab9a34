import { DNS_CACHE_MS } from '../../../common/source-ensemble.ts';
import { isPodReady } from '../../resources/kubernetes.ts';
import { deleteIfUnchanged } from '../shared/deletions.ts';
import { isTerminating } from '../shared/objects.ts';
import { elapsedMs } from '../shared/pod-diagnosis.ts';
import { proceed, type Action } from './model.ts';
import { awaitServing, type Server, type TakeOverState } from './state.ts';

/**
 * Deletes the next of these pods, so that its StatefulSet creates it from the current template: one at a time, the leader last.
 *
 * @param mayRepair Whether a pod that does not serve may go first, regardless of the others.
 */
export function restartNext(
  state: TakeOverState,
  outdated: readonly Server[],
  purpose: string,
  mayRepair: (server: Server) => boolean,
): Action | undefined {
  const { leader, listed, oldServers } = state;
  const next = outdated.findLast((server) => server !== leader) ?? outdated[0];
  if (next === undefined) return undefined;
  const restart = ({ name, pod }: Server): Action => {
    const message = `Restarting ${name} ${purpose}`;
    return proceed(message, deleteIfUnchanged('Pod', pod, { type: 'Normal', reason: 'TakingOver', message }));
  };
  const broken = outdated.find((server) => mayRepair(server) && isDown(server, state));
  if (broken !== undefined) return restart(broken);
  const required = leader === undefined ? oldServers : [...new Set([...listed, ...outdated])];
  // A server that runs and opens no sessions must not block its own replacement.
  const faulty = outdated.find((server) => mayRepair(server) && !server.isServing);
  if (faulty !== undefined && required.every((server) => server === faulty || server.isServing)) return restart(faulty);
  return awaitServing(state, required) ?? awaitDns(state, next) ?? restart(next);
}

/** During an election no pod is ready, although nothing is wrong with it. */
function isDown({ pod, probe, diagnosis }: Server, { leader }: TakeOverState): boolean {
  if (pod === undefined || isTerminating(pod) || isPodReady(pod) || probe?.mode !== undefined) return false;
  return leader !== undefined || (probe === undefined && diagnosis !== undefined);
}

/** Delays the end of a leader while a follower could still resolve its successor to the address of a deleted pod. */
export function awaitDns({ leader, listed, own }: TakeOverState, leaving: Server): Action | undefined {
  const isNew = ({ pod }: Server): boolean => {
    const startedAt = pod?.status?.containerStatuses?.[0]?.state?.running?.startedAt;
    return startedAt !== undefined && elapsedMs(startedAt, own.now) < DNS_CACHE_MS;
  };
  if (leaving !== leader || !listed.some((server) => server !== leader && isNew(server))) return undefined;
  return proceed(`The leader ${leaving.name} is next, once DNS caches have the addresses of the new pods`);
}
