import { docker } from '../faults.ts';
import { runKindScript } from '../kind.ts';
import { APACHE_IMAGE } from './apache-ensemble.ts';

// Containers beside the nodes stand for VMs: they have no route to pods or Services, and do not use the DNS of the cluster.

/** The host names of the servers, as in the guide. */
export const MACHINES = ['zk1.example.com', 'zk2.example.com', 'zk3.example.com'];

/** As in ZooKeeper's "Getting Started": without reconfiguration, and without client ports in the server lines. */
const ZOO_CFG = [
  'tickTime=2000',
  'initLimit=10',
  'syncLimit=5',
  'dataDir=/tmp',
  'clientPort=2181',
  'admin.enableServer=false',
  ...MACHINES.map((host, index) => `server.${index + 1}=${host}:2888:3888`),
].join('\n');

const SUPERVISOR = `cd /tmp; echo "$ID" >myid; echo "$ZOO_CFG" >zoo.cfg
until grep -q "$(cat /etc/hostname)" /etc/hosts; do sleep 1; done
while true; do
  java -Dlogback.configurationFile=/opt/zookeeper/logback.xml -cp '/opt/zookeeper/lib/*' \\
    org.apache.zookeeper.server.quorum.QuorumPeerMain /tmp/zoo.cfg &
  echo $! >pid; wait
done`;

/** Starts an ensemble of Apache ZooKeeper, and returns the IP addresses by host name. The servers wait for them in `hostsFile`. */
export async function startMachines(hostsFile: string): Promise<ReadonlyMap<string, string>> {
  await runKindScript('build-apache-image.sh');
  await stopMachines();
  const addresses = new Map<string, string>();
  for (const [index, host] of MACHINES.entries()) {
    const machine = [`--name=${host}`, `--hostname=${host}`, '--network=kind', `--volume=${hostsFile}:/etc/hosts:ro`];
    const variables = [`--env=ID=${index + 1}`, `--env=ZOO_CFG=${ZOO_CFG}`];
    await docker(
      'run',
      '--detach',
      '--rm',
      ...machine,
      ...variables,
      '--entrypoint=timeout',
      APACHE_IMAGE,
      '2h',
      'bash',
      '-c',
      SUPERVISOR,
    );
    addresses.set(host, await docker('inspect', '-f', '{{.NetworkSettings.Networks.kind.IPAddress}}', host));
  }
  return addresses;
}

/** Appends lines to the zoo.cfg of one server, and restarts it. */
export async function configureMachine(host: string, lines: string): Promise<void> {
  await docker(
    'exec',
    `--env=ADDED=${lines}`,
    host,
    'bash',
    '-c',
    'cd /tmp; echo "$ADDED" >>zoo.cfg; kill "$(cat pid)"',
  );
}

/** Removes the machines, if they exist. */
export async function stopMachines(): Promise<void> {
  await docker('rm', '--force', ...MACHINES);
}
