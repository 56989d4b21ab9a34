import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { freePorts } from '../../src/common/testing/free-ports.ts';
import { killOnExit } from '../support/kill-on-exit.ts';
import type { Machine } from '../support/lab/lab.ts';
import { benchPrograms } from '../support/server-programs.ts';
import { waitFor } from '../support/wait-for.ts';
import type { LoadTarget } from './load.ts';
import type { ScenarioRun } from './scenario.ts';
import { slowHopTo, slowSyncs } from './zones/delays.ts';

const MEMBERS = 3;
/** The guide on maintenance advises a periodic compaction. With the default quota of 2 GiB, a long run would end in an alarm. */
const FLAGS = ['--log-level=error', '--auto-compaction-retention=1h', `--quota-backend-bytes=${8 * 1024 ** 3}`];

export interface RunningMembers {
  readonly pids: readonly number[];
  readonly ports: readonly number[];
  /** An index into both. */
  readonly leader: number;
}

/** Starts three members of etcd that last as long as the run. The leader's port is the last. */
export async function startEtcd(
  run: ScenarioRun,
  peerTlsFlags?: readonly string[],
  hasZones = false,
): Promise<LoadTarget> {
  const { pids, ports, leader } = await startEtcdMembers(run, peerTlsFlags, { hasZones });
  return { client: 'etcd', pids, ports: [...ports.toSpliced(leader, 1), ...ports.slice(leader, leader + 1)] };
}

/** Starts one member on each machine of a lab, or three on the loopback interface. */
export async function startEtcdMembers(
  { options, cleanUp }: ScenarioRun,
  peerTlsFlags: readonly string[] = [],
  { machines, hasZones = false }: { readonly machines?: readonly Machine[]; readonly hasZones?: boolean } = {},
): Promise<RunningMembers> {
  const size = machines?.length ?? MEMBERS;
  const [ports, peerPorts] = [await freePorts(size), await freePorts(size)];
  const addressOf = (index: number): string => machines?.[index]?.host.address ?? '127.0.0.1';
  const scheme = peerTlsFlags.length > 0 ? 'https' : 'http';
  const urlsOf = (all: readonly number[]): string[] =>
    all.map((port, index) => `${scheme}://${addressOf(index)}:${port}`);
  const peerUrls = urlsOf(hasZones ? await Promise.all(peerPorts.map((port) => slowHopTo(port, cleanUp))) : peerPorts);
  let output = '';
  const pids = ports.map((port, index) => {
    const machine = machines?.[index];
    machine?.host.publish(port);
    const clientUrl = `http://${addressOf(index)}:${port}`;
    const [program, ...args] = [
      ...(machine?.host.launcher ?? []),
      ...(hasZones ? slowSyncs('etcd') : []),
      join(benchPrograms, 'etcd'),
      `--name=member-${index}`,
      `--data-dir=${join(machine?.disk.mountPoint ?? options.directory, `member-${index}`)}`,
      `--listen-client-urls=${clientUrl}`,
      `--advertise-client-urls=${clientUrl}`,
      `--listen-peer-urls=${urlsOf(peerPorts)[index]}`,
      `--initial-advertise-peer-urls=${peerUrls[index]}`,
      `--initial-cluster=${peerUrls.map((url, other) => `member-${other}=${url}`).join(',')}`,
    ];
    const child = spawn(program, [...args, ...FLAGS, ...peerTlsFlags], { stdio: ['ignore', 'ignore', 'pipe'] });
    killOnExit(child);
    child.on('error', (error) => (output += `${error.message}; run e2e/bench/install.sh\n`));
    child.stderr.on('data', (chunk: Buffer) => (output = (output + chunk.toString()).slice(-4000)));
    const closed = new Promise((resolve) => child.once('close', resolve));
    cleanUp.defer(async () => {
      child.kill('SIGKILL');
      await closed;
    });
    return child.pid ?? 0;
  });
  const leaderPort = await waitFor(
    'all members of etcd serve, and one leads',
    async () => ports[(await Promise.all(ports.map(isLeader))).indexOf(true)],
    { explain: () => output },
  );
  return { pids, ports, leader: ports.indexOf(leaderPort) };
}

async function isLeader(port: number): Promise<boolean> {
  const request = { method: 'POST', body: '{}', signal: AbortSignal.timeout(2000) };
  const response = await fetch(`http://127.0.0.1:${port}/v3/maintenance/status`, request);
  const { header, leader } = (await response.json()) as { header: { member_id: string }; leader?: string };
  return header.member_id === leader;
}
