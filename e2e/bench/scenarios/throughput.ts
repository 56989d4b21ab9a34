import { Ensemble } from '../../support/ensemble.ts';
import { runLoad, type Workload } from '../load.ts';
import {
  jvmFlags,
  serverSettings,
  targetOf,
  type Measurement,
  type Scenario,
  type ScenarioOptions,
} from '../scenario.ts';
import { prepareTls, type TlsSetup } from '../tls-setup.ts';

interface Load {
  readonly row: string;
  readonly workload: Workload;
  readonly payloadBytes: number;
  readonly sessions: number;
  readonly outstanding: number;
}

const many = { sessions: 30, outstanding: 10 };
const one = { sessions: 1, outstanding: 1 };
const writes: Workload = { kind: 'mixed', readShare: 0 };
const reads: Workload = { kind: 'mixed', readShare: 1 };
const mostlyReads: Workload = { kind: 'mixed', readShare: 0.9 };

const loads: readonly Load[] = [
  { row: 'writes only, 1 KiB, 30 sessions x 10', workload: writes, payloadBytes: 1024, ...many },
  { row: '90 % reads, 1 KiB, 30 sessions x 10', workload: mostlyReads, payloadBytes: 1024, ...many },
  { row: 'reads only, 1 KiB, 30 sessions x 10', workload: reads, payloadBytes: 1024, ...many },
  { row: 'create, 100 B, one client, one request at a time', workload: { kind: 'create' }, payloadBytes: 100, ...one },
  { row: 'set, 100 B, one client, one request at a time', workload: writes, payloadBytes: 100, ...one },
  { row: 'get, 100 B, one client, one request at a time', workload: reads, payloadBytes: 100, ...one },
  { row: 'create, 100 B, 30 sessions x 10', workload: { kind: 'create' }, payloadBytes: 100, ...many },
  {
    row: 'create and delete ephemerals, 100 B, 30 sessions x 10',
    workload: { kind: 'ephemeral' },
    payloadBytes: 100,
    ...many,
  },
  {
    row: 'multi of 5 sets, 100 B, 30 sessions x 10',
    workload: { kind: 'multi', parts: 5 },
    payloadBytes: 100,
    ...many,
  },
];

const tlsLoads: readonly Load[] = [
  { row: 'TLS: writes only, 1 KiB, 30 sessions x 10', workload: writes, payloadBytes: 1024, ...many },
  { row: 'TLS: reads only, 1 KiB, 30 sessions x 10', workload: reads, payloadBytes: 1024, ...many },
  { row: 'TLS: set, 100 B, one client, one request at a time', workload: writes, payloadBytes: 100, ...one },
];

/** Runs one workload after another on an ensemble of three. */
export const throughput: Scenario = {
  name: 'throughput',
  rows: loads.map(({ row }) => row),
  roundsMax: Infinity,
  measure: (options) => measureLoads(loads, options),
};

/** The same with mutual TLS, for clients and between the members. */
export const tlsThroughput: Scenario = {
  name: 'tls',
  rows: tlsLoads.map(({ row }) => row),
  roundsMax: Infinity,
  measure: (options) => measureLoads(tlsLoads, options, prepareTls(options.directory)),
};

async function measureLoads(
  selected: readonly Load[],
  { kind, directory, warmUpMs, measureMs, isWanted }: ScenarioOptions,
  tls?: TlsSetup,
): Promise<Measurement[]> {
  const ensemble = await Ensemble.start({
    kind,
    settings: { ...serverSettings, ...tls?.settings },
    jvm: jvmFlags,
    directory,
  });
  try {
    const target = { ...(await targetOf(ensemble)), tls: tls?.client };
    // Warm-up, in which both runtimes compile their hot code.
    const warmUp: Workload = { kind: 'mixed', readShare: 0.5 };
    await runLoad(target, { workload: warmUp, payloadBytes: 1024, ...many }, { warmUpMs, measureMs });
    const measurements: Measurement[] = [];
    for (const { row, ...load } of selected) {
      if (!isWanted(row)) continue;
      const result = await runLoad(target, load, { warmUpMs, measureMs });
      measurements.push({ row, value: result.operationsPerSecond, unit: 'ops/s', p99Ms: result.p99Ms });
    }
    return measurements;
  } finally {
    await ensemble.stop();
  }
}
