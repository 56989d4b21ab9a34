import assert from 'node:assert/strict';
import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { waitFor } from '../../../support/wait-for.ts';
import { runKindScript } from '../kind.ts';
import { get, kubectl, type KubernetesObject } from '../kubectl.ts';

/** The annotation from which external-dns creates a record. */
export const HOSTNAME_ANNOTATION = 'external-dns.alpha.kubernetes.io/hostname';

const ZONE = 'example.com';
const DNS_PORT = 5300;

interface Service extends KubernetesObject {
  readonly metadata: KubernetesObject['metadata'] & { readonly annotations?: Readonly<Record<string, string>> };
  readonly status: { readonly loadBalancer: { readonly ingress?: readonly { readonly ip: string }[] } };
}

/** What surrounds a Kubernetes cluster in production: load balancers, a gateway, and the DNS zone example.com. */
export class OutsideNetwork {
  readonly #directory = mkdtempSync(join(tmpdir(), 'outside-network-'));
  readonly #records = new Map<string, string>();
  readonly #nodes = nodeNetwork();
  #dnsServer: ChildProcess | undefined;
  /** The zone for programs outside the cluster, in the format of /etc/hosts. */
  readonly hostsFile = join(this.#directory, 'hosts');
  /** The networks of the pods, and of the nodes and the machines beside them. */
  readonly ranges = ['10.244.0.0/16', this.#nodes.Subnet] as const;

  async start(): Promise<void> {
    await writeFile(this.hostsFile, '');
    await runKindScript('load-balancers.sh', 'on');
    const { Gateway: address } = this.#nodes;
    const listening = [
      '--no-daemon',
      '--conf-file',
      '--bind-interfaces',
      '--except-interface=lo',
      `--listen-address=${address}`,
      `--port=${DNS_PORT}`,
    ];
    const zone = ['--no-resolv', '--no-hosts', `--local=/${ZONE}/`, `--addn-hosts=${this.hostsFile}`];
    this.#dnsServer = spawn('/usr/sbin/dnsmasq', [...listening, ...zone], { stdio: 'ignore' });
    this.#dnsServer.unref();
    process.once('exit', () => this.#dnsServer?.kill());
    await configureDns(`${ZONE} {\nforward . ${address}:${DNS_PORT}\n}\n`);
  }

  async stop(): Promise<void> {
    await configureDns('');
    await runKindScript('load-balancers.sh', 'off');
    await rm(this.#directory, { recursive: true });
  }

  /** Adds IP addresses by host name to the zone. */
  async publish(records: Iterable<readonly [string, string]>): Promise<void> {
    for (const [host, address] of records) this.#records.set(host, address);
    const hosts = [...this.#records].map(([host, address]) => `${address} ${host}\n`).join('');
    await writeFile(this.hostsFile, `127.0.0.1 localhost\n${hosts}`);
    assert.ok(this.#dnsServer?.kill('SIGHUP'), 'dnsmasq does not run');
  }

  /** Waits for the load balancers of these Services, and publishes them as external-dns does. */
  async publishServices(namespace: string, ...names: string[]): Promise<void> {
    const read = async (name: string): Promise<readonly [string, string] | undefined> => {
      const service = await get<Service>(namespace, 'service', name);
      const [ingress] = service?.status.loadBalancer.ingress ?? [];
      return ingress && [service?.metadata.annotations?.[HOSTNAME_ANNOTATION] ?? '', ingress.ip];
    };
    const options = { timeoutMs: 180_000, intervalMs: 500 };
    await this.publish(
      await Promise.all(names.map((name) => waitFor(`${name} has an address`, () => read(name), options))),
    );
  }
}

/** The IPv4 network of the nodes. Its gateway is this machine. */
function nodeNetwork(): { Subnet: string; Gateway: string } {
  const json = execFileSync('docker', ['network', 'inspect', 'kind', '-f', '{{json .IPAM.Config}}'], {
    encoding: 'utf8',
  });
  const network = (JSON.parse(json) as ReturnType<typeof nodeNetwork>[]).find(({ Subnet }) => !Subnet.includes(':'));
  assert.ok(network, 'the Docker network kind has no IPv4 subnet');
  return network;
}

/** A restart is faster than the minutes until CoreDNS reloads its ConfigMap. */
async function configureDns(serverBlock: string): Promise<void> {
  const run = (...args: string[]): Promise<string> => kubectl(['-n', 'kube-system', ...args], { timeoutMs: 180_000 });
  const [original = ''] = (await run('get', 'configmap/coredns', '-o', 'jsonpath={.data.Corefile}')).split(ZONE);
  await run('patch', 'configmap/coredns', '-p', JSON.stringify({ data: { Corefile: original + serverBlock } }));
  await run('rollout', 'restart', 'deployment/coredns');
  await run('rollout', 'status', 'deployment/coredns');
}
