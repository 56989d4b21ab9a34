import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { freePorts } from '../../src/common/testing/free-ports.ts';
import { killOnExit } from '../support/kill-on-exit.ts';
import { benchPrograms } from '../support/server-programs.ts';
import { waitFor } from '../support/wait-for.ts';
import type { LoadTarget } from './load.ts';
import type { ScenarioRun } from './scenario.ts';

const MEMBERS = 3;
/** The guide on maintenance advises a periodic compaction. With the default quota of 2 GiB, a long run would end in an alarm. */
const FLAGS = ['--log-level=error', '--auto-compaction-retention=1h', `--quota-backend-bytes=${8 * 1024 ** 3}`];

/** Starts three members of etcd that last as long as the run. The leader's port is the last. */
export async function startEtcd(
  { options, cleanUp }: ScenarioRun,
  peerTlsFlags: readonly string[] = [],
): Promise<LoadTarget> {
  const [clientPorts, peerPorts] = [await freePorts(MEMBERS), await freePorts(MEMBERS)];
  const peerUrls = peerPorts.map((port) => `${peerTlsFlags.length > 0 ? 'https' : 'http'}://127.0.0.1:${port}`);
  let output = '';
  const pids = peerUrls.map((peerUrl, index) => {
    const clientUrl = `http://127.0.0.1:${clientPorts[index]}`;
    const args = [
      `--name=member-${index}`,
      `--data-dir=${join(options.directory, `member-${index}`)}`,
      `--listen-client-urls=${clientUrl}`,
      `--advertise-client-urls=${clientUrl}`,
      `--listen-peer-urls=${peerUrl}`,
      `--initial-advertise-peer-urls=${peerUrl}`,
      `--initial-cluster=${peerUrls.map((url, other) => `member-${other}=${url}`).join(',')}`,
    ];
    const child = spawn(join(benchPrograms, 'etcd'), [...args, ...FLAGS, ...peerTlsFlags], {
      stdio: ['ignore', 'ignore', 'pipe'],
    });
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
    async () => clientPorts[(await Promise.all(clientPorts.map(isLeader))).indexOf(true)],
    { explain: () => output },
  );
  return { client: 'etcd', pids, ports: [...clientPorts.filter((port) => port !== leaderPort), leaderPort] };
}

async function isLeader(port: number): Promise<boolean> {
  const request = { method: 'POST', body: '{}', signal: AbortSignal.timeout(2000) };
  const response = await fetch(`http://127.0.0.1:${port}/v3/maintenance/status`, request);
  const { header, leader } = (await response.json()) as { header: { member_id: string }; leader?: string };
  return header.member_id === leader;
}
