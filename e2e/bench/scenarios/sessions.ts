import { setTimeout as delay } from 'node:timers/promises';
import { createZnodes } from '../../interop/support/create-znodes.ts';
import { IdleSessions, PING_INTERVAL_MS } from '../idle-sessions.ts';
import { runLoad } from '../load.ts';
import { JAVA_COMPILER_THREAD, residentMib, startCpuClock } from '../process-usage.ts';
import type { Scenario } from '../scenario.ts';
import { startEnsemble, targetOf } from '../servers.ts';
import { ONE_CLIENT, WRITES } from '../workloads.ts';

const OPEN = 'open 10,000 sessions';
const MEMORY = '10,000 idle sessions: memory of a member';
const PROCESSOR = '10,000 idle sessions: CPU time of three members';
const SETS = '10,000 idle sessions: set, 100 B, one other client';
const WATCHES = '10,000 sessions watch one znode: from its change to the last event';

const SESSIONS = 10_000;
const PATH = '/watched';
const CHANGES = 5;

/** The cost of idle sessions, and of a watch event for all of them. */
export const sessions: Scenario = {
  name: 'sessions',
  rows: [OPEN, MEMORY, PROCESSOR, SETS, WATCHES],
  roundsMax: 1,
  measure: async (run) => {
    const target = await targetOf(await startEnsemble(run));
    const { ports, pids } = target;
    await createZnodes(ports[0] ?? 0, 1, () => PATH);
    const idleSessions = new IdleSessions({ ports, sessions: SESSIONS, path: PATH });
    run.cleanUp.defer(() => idleSessions.stop());
    run.record(OPEN, (await idleSessions.run('open')) / 1000, 's');
    // The first cycle of pings has the collections that follow the opening.
    await delay(PING_INTERVAL_MS);
    const [startMs, cpuMs] = [performance.now(), startCpuClock(pids)];
    await delay(PING_INTERVAL_MS);
    run.record(
      PROCESSOR,
      (100 * (cpuMs() - cpuMs(JAVA_COMPILER_THREAD))) / (performance.now() - startMs),
      '% of a core',
    );
    run.record(MEMORY, residentMib(pids), 'MiB');
    run.recordRate(SETS, await runLoad(target, { workload: WRITES, payloadBytes: 100, ...ONE_CLIENT }, run.options));
    // The first event is a warm-up.
    await idleSessions.run('changeWatched');
    for (let change = 0; change < CHANGES; change++) run.record(WATCHES, await idleSessions.run('changeWatched'), 'ms');
  },
};
