import { Ensemble, type EnsembleOptions } from '../support/ensemble.ts';
import { serverMode } from '../support/four-letter.ts';
import type { Member } from '../support/member.ts';
import { waitFor } from '../support/wait-for.ts';
import type { LoadTarget } from './load.ts';
import type { ScenarioRun } from './scenario.ts';
import { spreadOverZones } from './zones/delays.ts';

/** The heap of `zkServer.sh`. At the level INFO, Apache ZooKeeper would spend time on its log. */
export const JVM_FLAGS = ['-Xmx1g', '-DLOG_LEVEL=ERROR'];
export const serverSettings = { tickTime: 2000, snapCount: 100_000 };

type Shape = Pick<EnsembleOptions, 'size' | 'settings' | 'jvm'> & { readonly hasZones?: boolean };

/** An ensemble that lasts as long as the run. Its members are not started yet. */
export async function prepareEnsemble({ options, cleanUp }: ScenarioRun, shape: Shape): Promise<Ensemble> {
  const { kind, directory } = options;
  if (kind === 'etcd') throw new Error("this scenario needs ZooKeeper's protocol");
  const settings = { ...serverSettings, ...shape.settings };
  const ensemble = await Ensemble.prepare({ jvm: JVM_FLAGS, ...shape, kind, directory, settings });
  cleanUp.defer(() => ensemble.stop());
  if (shape.hasZones === true) await spreadOverZones(ensemble, cleanUp);
  return ensemble;
}

export async function startEnsemble(run: ScenarioRun, shape: Shape = {}): Promise<Ensemble> {
  const ensemble = await prepareEnsemble(run, shape);
  await ensemble.startAll();
  return ensemble;
}

/** Starts a standalone server. Returns the milliseconds until it serves. */
export async function timeStart(member: Member): Promise<number> {
  const startedMs = performance.now();
  await member.start();
  const mode = await waitFor('the server serves', () => (member.isRunning ? serverMode(member.clientPort) : 'exited'), {
    intervalMs: 5,
    timeoutMs: 180_000,
  });
  if (mode === 'exited') throw new Error(`the server exited before it served clients:\n${await member.logTail()}`);
  return performance.now() - startedMs;
}

export function pidsOf({ members }: Ensemble): number[] {
  return members.map(({ pid }) => pid);
}

/** The members as the target of a load. The leader is last, so that a single client always uses a follower, as most clients do. */
export async function targetOf(ensemble: Ensemble): Promise<LoadTarget> {
  const members = [...(await ensemble.followers()), await ensemble.leader()];
  return { ports: members.map(({ clientPort }) => clientPort), pids: pidsOf(ensemble) };
}
