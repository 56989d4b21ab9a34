import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Ensemble, type EnsembleOptions } from '../ensemble.ts';
import { fourLetterWord } from '../four-letter.ts';
import { waitFor } from '../wait-for.ts';
import { LoopDisk } from './loop-disk.ts';
import { Network, type Host } from './network.ts';

/** The images are sparse. A greedy client writes some gigabytes. */
const DISK_BYTES = 12 * 1024 ** 3;

/** Where one member runs. */
export interface Machine {
  readonly host: Host;
  readonly disk: LoopDisk;
}

export interface Lab {
  readonly network: Network;
  readonly machines: readonly Machine[];
}

/** A lab that lasts until `cleanUp` is disposed. */
export async function buildLab(size: number, cleanUp: AsyncDisposableStack): Promise<Lab> {
  const directory = await mkdtemp(join(tmpdir(), 'zabkeeper-lab-'));
  cleanUp.defer(() => rm(directory, { recursive: true, force: true }));
  const network = cleanUp.use(new Network(size, directory));
  const machines = [];
  for (const host of network.hosts) {
    machines.push({ host, disk: cleanUp.adopt(await LoopDisk.create(DISK_BYTES), (disk) => disk.remove()) });
  }
  return { network, machines };
}

/** Starts one member on each machine. Their ports for clients are also those of 127.0.0.1. */
export async function startInLab(
  { machines }: Lab,
  options: Omit<EnsembleOptions, 'size' | 'hasSeparateHosts'>,
  cleanUp: AsyncDisposableStack,
): Promise<Ensemble> {
  const ensemble = await Ensemble.prepare({ ...options, size: machines.length });
  cleanUp.defer(() => ensemble.stop());
  for (const [index, { host, disk }] of machines.entries()) {
    const { id, serverLines, settings, ports } = ensemble.member(index + 1).spec;
    const member = ensemble.redefine(id, {
      launcher: host.launcher,
      serverLines: serverLines.map((line, other) => line.replace('127.0.0.1', machines[other]?.host.address ?? '')),
      settings: { ...settings, clientPortAddress: host.address },
    });
    await disk.hold(member);
    for (const port of [ports.client, ports.admin, ports.metrics]) host.publish(port);
  }
  // One after the other, because members on real machines do not take each other's CPU when they start.
  for (const member of ensemble.members.toReversed()) {
    await member.start();
    const explain = (): Promise<string> => member.logTail();
    await waitFor(`member ${member.spec.id} listens`, () => fourLetterWord(member.clientPort, 'srvr'), { explain });
  }
  await ensemble.untilServing();
  return ensemble;
}
