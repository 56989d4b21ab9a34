import { residentMib } from '../process-usage.ts';
import type { Scenario } from '../scenario.ts';
import { pidsOf, prepareEnsemble, timeStart } from '../servers.ts';

const TIME = 'start of one standalone server';
const MEMORY = 'memory of a standalone server after its start';

/** A standalone server with an empty disk. */
export const start: Scenario = {
  name: 'start',
  rows: [TIME, MEMORY],
  roundsMax: Infinity,
  measure: async (run) => {
    const ensemble = await prepareEnsemble(run, { size: 1 });
    run.record(TIME, await timeStart(ensemble.member(1)), 'ms');
    run.record(MEMORY, residentMib(pidsOf(ensemble)), 'MiB');
  },
};
