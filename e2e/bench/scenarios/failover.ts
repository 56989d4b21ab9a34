import { RawConnection } from '../../interop/raw/connection.ts';
import { worldAll } from '../../interop/raw/records.ts';
import type { Ensemble } from '../../support/ensemble.ts';
import type { Member } from '../../support/member.ts';
import { waitFor } from '../../support/wait-for.ts';
import type { Scenario } from '../scenario.ts';
import { startEnsemble } from '../servers.ts';

export const FAILOVER_PAUSE = 'leader killed: time to the next acknowledged write';
const KILLS = 5;
const PATH = '/failover';

/** Retries a write through this member until it is acknowledged or `isOver`. */
async function write({ clientPort }: Member, isOver: () => boolean): Promise<void> {
  await waitFor(
    'a write is acknowledged',
    async () => {
      if (isOver()) return true;
      const connection = await RawConnection.open({ port: clientPort });
      if (connection.session.timeoutMs === 0) return false;
      await connection.do({ op: 'setData', path: PATH, data: Buffer.alloc(100), version: -1 });
      await connection.close();
      return true;
    },
    { intervalMs: 5 },
  );
}

async function killAndMeasure(ensemble: Ensemble): Promise<number> {
  const leader = await ensemble.leader();
  const survivors = ensemble.members.filter((member) => member !== leader);
  const killedMs = performance.now();
  await leader.kill();
  let isOver = false;
  const writers = survivors.map((member) => write(member, () => isOver));
  await Promise.any(writers);
  const outageMs = performance.now() - killedMs;
  isOver = true;
  await Promise.all(writers);
  await leader.start();
  await ensemble.untilServing();
  return outageMs;
}

/** The time without acknowledged writes after the leader was killed with SIGKILL. */
export const failover: Scenario = {
  name: 'failover',
  rows: [FAILOVER_PAUSE],
  roundsMax: 1,
  measure: async (run) => {
    const ensemble = await startEnsemble(run);
    const client = await RawConnection.open({ port: ensemble.member(1).clientPort });
    await client.do({ op: 'create', path: PATH, data: null, acl: worldAll, flags: 0 });
    await client.close();
    for (let kill = 0; kill < KILLS; kill++) run.record(FAILOVER_PAUSE, await killAndMeasure(ensemble), 'ms');
  },
};
