import { isPodReady } from '../../../resources/kubernetes.ts';
import { revisionOf } from '../../../resources/take-over/interim-sets.ts';
import { deleteIfUnchanged, isTerminating } from '../../shared/objects.ts';
import { dnsDelay, type Server } from '../../state/take-over.ts';
import { nextToRestart } from '../restart-order.ts';
import { awaitServing, proceed, type Action, type TakeOverState } from './action.ts';

/**
 * Deletes the next of these pods of the source, in the order of a rollout, so that its StatefulSet creates it from the current template.
 * A pod that runs zabkeeper and does not serve goes first, regardless of the others.
 */
export function restartNext(state: TakeOverState, outdated: readonly Server[], purpose: string): Action | undefined {
  const { leader, listed, oldServers } = state.takeOver;
  const next = nextToRestart(outdated, leader);
  if (next === undefined) return undefined;
  const restart = ({ name, pod }: Server): Action => {
    const message = `Restarting ${name} ${purpose}`;
    return proceed(message, deleteIfUnchanged('Pod', pod, { type: 'Normal', reason: 'TakingOver', message }));
  };
  const broken = outdated.find((server) => runsZabkeeper(server) && isDown(server, state));
  if (broken !== undefined) return restart(broken);
  const required = leader === undefined ? oldServers : [...new Set([...listed, ...outdated])];
  // A server that runs and opens no sessions must not block its own replacement.
  const faulty = outdated.find((one) => runsZabkeeper(one) && !one.isServing && one.pod && !isTerminating(one.pod));
  if (faulty !== undefined && required.every((server) => server === faulty || server.isServing)) return restart(faulty);
  return awaitServing(state, required) ?? awaitDns(state, next) ?? restart(next);
}

/** Whether the pod of an old server was created by the take-over. */
export function runsZabkeeper({ pod }: Server): boolean {
  return revisionOf(pod) !== undefined;
}

/** During an election no pod is ready, although nothing is wrong with it. */
function isDown({ pod, probe, diagnosis }: Server, { takeOver: { leader } }: TakeOverState): boolean {
  if (pod === undefined || isTerminating(pod) || isPodReady(pod) || probe?.mode !== undefined) return false;
  return leader !== undefined || (probe === undefined && diagnosis !== undefined);
}

/** Delays the end of a leader, see {@link dnsDelay}. */
export function awaitDns({ takeOver, now }: TakeOverState, { name }: Server): Action | undefined {
  const delay = dnsDelay(takeOver, name, now);
  return delay === undefined ? undefined : proceed(delay);
}
