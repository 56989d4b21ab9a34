import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { freePorts } from '../../../src/common/testing/free-ports.ts';
import type { Ensemble } from '../../support/ensemble.ts';
import { killOnExit } from '../../support/kill-on-exit.ts';
import { benchPrograms } from '../../support/server-programs.ts';

/** As with network disks, and members in three zones of one region. */
export const SYNC_DELAY_US = 1000;
export const HOP_DELAY_US = 500;

/** The start of a command line whose program gets slow syncs. The program keeps the process id. */
export function slowSyncs(program: string, delayUs = SYNC_DELAY_US): string[] {
  // Only zabkeeper also syncs with O_DSYNC.
  return [join(benchPrograms, 'slow-syncs'), String(delayUs), program === 'zabkeeper' ? 'writes' : 'syncs'];
}

/** Returns a port that leads to this one, with the delay of a hop in each direction. */
export async function slowHopTo(port: number, cleanUp: AsyncDisposableStack): Promise<number> {
  const [relayPort = 0] = await freePorts(1);
  const args = [HOP_DELAY_US, relayPort, port].map(String);
  const relay = spawn(join(benchPrograms, 'slow-hop'), args, { stdio: ['ignore', 'pipe', 'inherit'] });
  killOnExit(relay);
  cleanUp.defer(() => void relay.kill('SIGKILL'));
  await once(relay.stdout, 'data', { signal: AbortSignal.timeout(10_000) });
  return relayPort;
}

/** Gives the members both delays. Call this before they start. */
export async function spreadOverZones(ensemble: Ensemble, cleanUp: AsyncDisposableStack): Promise<void> {
  const specs = ensemble.members.map(({ spec }) => spec);
  const relayPorts = await Promise.all(specs.map(({ ports }) => slowHopTo(ports.quorum, cleanUp)));
  for (const own of specs) {
    const serverLines = specs.map(
      ({ id, ports }, at) =>
        `server.${id}=127.0.0.1:${id === own.id ? ports.quorum : relayPorts[at]}:${ports.election}`,
    );
    // With reconfiguration, all members would adopt the addresses that one of them has.
    const settings = { ...own.settings, reconfigEnabled: false };
    ensemble.redefine(own.id, { launcher: slowSyncs(own.kind), serverLines, settings });
  }
}
