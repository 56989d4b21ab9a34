import { peerLine } from '../../../../client/take-over/source-ensemble.ts';
import { isFinal } from '../../state/take-over.ts';
import { hold } from '../duty.ts';
import type { Action, TakeOverState } from './action.ts';

/** Whether there is a leader, and it is not behind the start of the take-over, as that of a reinstalled ensemble would be. */
export function hasOriginalData({ takeOver: { leader, record } }: TakeOverState): boolean {
  return (leader?.probe?.zxid ?? -1) >= Number(record.zxid);
}

/** Holds if the ensemble is no longer the one that was examined. */
export function checkIdentity(state: TakeOverState): Action | undefined {
  const { record, leader, configuration, listed, oldServers } = state.takeOver;
  if (configuration === undefined) return undefined;
  const remedy = isFinal(record)
    ? 'Undo that change'
    : 'Undo that change, or set takeOver.goal to Revert and start again';
  if (!hasOriginalData(state)) {
    return hold(
      'SourceInconsistent',
      `${leader?.name} has an earlier zxid than at the start of the take-over (${record.zxid}), so its data was replaced. ${remedy}`,
    );
  }
  const stranger = configuration.servers.find(({ id }) => !listed.some((server) => server.id === id));
  if (stranger !== undefined) {
    return hold('SourceClaimed', `Another take-over or an administrator has added ${peerLine(stranger)}. ${remedy}`);
  }
  const removed = isFinal(record) ? undefined : oldServers.find(({ role }) => role === undefined);
  return removed && hold('SourceInconsistent', `${removed.name} was removed from the ensemble. ${remedy}`);
}
