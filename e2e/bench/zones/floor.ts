import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { freePorts } from '../../../src/common/testing/free-ports.ts';
import { benchPrograms } from '../../support/server-programs.ts';
import type { LoadShape } from '../load.ts';
import type { ScenarioOptions } from '../scenario.ts';
import { slowHopTo, slowSyncs } from './delays.ts';

/** The argument of `go/floor`. */
interface FloorSpec {
  readonly port: number;
  readonly relayPort: number;
  readonly directory: string;
  readonly payloadBytes: number;
  readonly outstanding: readonly number[];
  readonly windows: number;
  readonly windowMs: number;
}

const MEMBERS = [0, 1, 2];

/** The name of the measurement with the floor of a row. */
export const floorRow = (row: string): string => `floor of ${row}`;

/** The writes of a second that the delays alone allow, for each window. Each hand-over of a lock needs one write. */
export async function measureFloor(
  { workload, sessions, outstanding, payloadBytes }: LoadShape,
  { directory, measureMs }: ScenarioOptions,
  windows: number,
): Promise<number[]> {
  const cleanUp = new AsyncDisposableStack();
  const [port = 0] = await freePorts(1);
  const writers = workload.kind === 'locks' ? 1 : sessions;
  const spec: FloorSpec = {
    port,
    relayPort: await slowHopTo(port, cleanUp),
    directory,
    payloadBytes: Math.max(1, payloadBytes),
    outstanding: MEMBERS.map((member) => outstanding * Math.ceil((writers - member) / MEMBERS.length)),
    windows,
    windowMs: measureMs,
  };
  const [program, ...args] = [...slowSyncs('floor'), join(benchPrograms, 'floor'), JSON.stringify(spec)];
  try {
    const { stdout } = await promisify(execFile)(program, args);
    return stdout.trim().split('\n').map(Number);
  } finally {
    await cleanUp.disposeAsync();
  }
}
