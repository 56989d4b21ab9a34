import { setTimeout as delay } from 'node:timers/promises';
import { RawConnection } from '../../interop/raw/connection.ts';
import { worldAll } from '../../interop/raw/records.ts';
import { Ensemble } from '../../support/ensemble.ts';
import { IdleSessions } from '../idle-sessions.ts';
import { runLoad } from '../load.ts';
import {
  jvmFlags,
  cpuTimeMs,
  residentMib,
  serverSettings,
  targetOf,
  type Measurement,
  type Scenario,
} from '../scenario.ts';

const OPEN = 'open 10,000 sessions';
const MEMORY = '10,000 idle sessions: resident memory of three members';
const PROCESSOR = '10,000 idle sessions: CPU time of three members';
const WRITES = '10,000 idle sessions: set, 100 B, one other client';
const WATCHES = '10,000 sessions watch one znode: from its change to the last event';

const SESSIONS = 10_000;
const PATH = '/watched';
const CHANGES = 5;

/** The cost of idle sessions, and of a watch event for all of them. */
export const sessions: Scenario = {
  name: 'sessions',
  rows: [OPEN, MEMORY, PROCESSOR, WRITES, WATCHES],
  roundsMax: 2,
  measure: async ({ kind, directory, warmUpMs, measureMs }) => {
    const ensemble = await Ensemble.start({ kind, settings: serverSettings, jvm: jvmFlags, directory });
    const { members } = ensemble;
    const ports = members.map((member) => member.clientPort);
    const idleSessions = new IdleSessions({ ports, sessions: SESSIONS, path: PATH });
    try {
      const client = await RawConnection.open({ port: ports[0] ?? 0 });
      await client.do({ op: 'create', path: PATH, data: null, acl: worldAll, flags: 0 });
      await client.close();
      const openMs = await idleSessions.run('open');
      await delay(warmUpMs);
      const [startMs, startCpuMs] = [performance.now(), await cpuTimeMs(members)];
      await delay(measureMs);
      const cpuShare = ((await cpuTimeMs(members)) - startCpuMs) / (performance.now() - startMs);
      const memoryMib = await residentMib(members);
      const write = await runLoad(
        await targetOf(ensemble),
        {
          workload: { kind: 'mixed', readShare: 0 },
          payloadBytes: 100,
          sessions: 1,
          outstanding: 1,
        },
        { warmUpMs, measureMs },
      );
      const measurements: Measurement[] = [
        { row: OPEN, value: openMs / 1000, unit: 's' },
        { row: MEMORY, value: memoryMib, unit: 'MiB' },
        { row: PROCESSOR, value: cpuShare * 100, unit: '% of a core' },
        { row: WRITES, value: write.operationsPerSecond, unit: 'ops/s', p99Ms: write.p99Ms },
      ];
      // The first event is a warm-up.
      await idleSessions.run('changeWatched');
      for (let change = 0; change < CHANGES; change++) {
        measurements.push({ row: WATCHES, value: await idleSessions.run('changeWatched'), unit: 'ms' });
      }
      return measurements;
    } finally {
      idleSessions.stop();
      await ensemble.stop();
    }
  },
};
