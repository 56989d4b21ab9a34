import { replace } from './mutant.ts';
import type { Mutant } from './mutant.ts';

/** Defects of followers that replicate to observers. */
export const OBSERVER_MASTER_MUTANTS: readonly Mutant[] = [
  {
    name: 'an observer master answers the syncs of its observers itself',
    killedBy: 'observer masters',
    replacements: [
      replace(
        'server/pipeline/services/learner-service.ts',
        'this.#syncs.push(observer);',
        'return this.#sendToObserver(observer, { ...packet, type: PacketType.sync });',
      ),
    ],
  },
  {
    name: 'an observer master does not pass on the heartbeats of its observers',
    killedBy: {
      file: 'server/pipeline/connections/session-leases.test.ts',
      name: 'without leases, the replies to PING keep sessions alive, also through an observer master',
    },
    replacements: [
      replace('server/pipeline/services/learner-service.ts', ', ...this.#touchedOnObservers.values()', ''),
    ],
  },
  {
    name: 'an observer master does not tell the leader from which observer a request comes',
    killedBy: {
      file: 'server/pipeline/observer-masters.test.ts',
      name: 'a late write is rejected after its session has moved from an observer to its master',
    },
    replacements: [replace('server/pipeline/services/learner-service.ts', '{ ...packet, zxid: observer }', 'packet')],
  },
  {
    name: 'an observer master that lags behind truncates the log of an observer',
    killedBy: {
      file: 'server/zab/learner/learner.test.ts',
      name: 'an observer that is ahead of its master waits for it, and keeps its entries',
    },
    replacements: [replace('server/zab/learner/observer-master.ts', 'lastZxid > history.lastDeliveredZxid', 'false')],
  },
];
