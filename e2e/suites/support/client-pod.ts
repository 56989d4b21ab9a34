import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { createInterface } from 'node:readline';
import { waitFor } from '../../support/wait-for.ts';
import { apply, get, kubectl, kubectlCommand } from './kubectl.ts';
import type { PodObject } from './cluster.ts';

const readScript = (name: string): Promise<string> =>
  readFile(new URL(`../python/${name}.py`, import.meta.url), 'utf8');

/** A pod with Python and kazoo, in which the scripts of `python/` run as clients of an ensemble. */
export class ClientPod {
  readonly namespace: string;
  readonly name: string;

  private constructor(namespace: string, name: string) {
    this.namespace = namespace;
    this.name = name;
  }

  /** Starts the pod. @param options `notOn`: a node on which it must not run. `binding`: a Secret to mount at /binding. */
  static async start(
    namespace: string,
    options: { name?: string; notOn?: string; binding?: string } = {},
  ): Promise<ClientPod> {
    const { name = 'client', notOn, binding } = options;
    const otherNodes = { key: 'kubernetes.io/hostname', operator: 'NotIn', values: [notOn] };
    await apply({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name, namespace },
      spec: {
        terminationGracePeriodSeconds: 0,
        automountServiceAccountToken: false,
        ...(notOn === undefined
          ? {}
          : {
              affinity: {
                nodeAffinity: {
                  requiredDuringSchedulingIgnoredDuringExecution: {
                    nodeSelectorTerms: [{ matchExpressions: [otherNodes] }],
                  },
                },
              },
            }),
        containers: [
          {
            name: 'python',
            image: 'zabkeeper-e2e-client:dev',
            imagePullPolicy: 'Never',
            resources: { requests: { cpu: '50m' } },
            command: ['python3', '-c', 'import signal; signal.pause()'],
            volumeMounts: binding && [{ name: 'binding', mountPath: '/binding' }],
          },
        ],
        volumes: binding && [{ name: 'binding', secret: { secretName: binding } }],
      },
    });
    await waitFor(
      `pod ${name} is ready`,
      async () => (await get<PodObject>(namespace, 'pod', name))?.status.containerStatuses?.[0]?.ready,
      { timeoutMs: 90_000, intervalMs: 300 },
    );
    return new ClientPod(namespace, name);
  }

  /** Runs a script until it exits, and returns its output. @throws KubectlError with its output if it fails */
  async run(script: string, ...args: string[]): Promise<string> {
    // kazoo warns when it connects again, as it must while a Service gets its endpoints. That is not part of the result.
    const quiet = 'import logging; logging.disable(logging.WARNING); ';
    const python = ['python3', '-c', quiet + (await readScript(script)), ...args];
    return kubectl(['-n', this.namespace, 'exec', this.name, '--', ...python], { timeoutMs: 400_000 });
  }

  /** Starts a script that runs until its input ends. */
  async background(script: string, ...args: string[]): Promise<BackgroundScript> {
    const python = ['python3', '-u', '-c', await readScript(script), ...args];
    const command = kubectlCommand(['-n', this.namespace, 'exec', '-i', this.name, '--', ...python]);
    return new BackgroundScript(spawn(command.program, command.args, { stdio: ['pipe', 'pipe', 'pipe'] }));
  }

  /** Like {@link background}, but the script is started through the node's containerd, so it keeps running while the API server is down. */
  async backgroundOnNode(script: string, ...args: string[]): Promise<BackgroundScript> {
    const pod = await get<PodObject>(this.namespace, 'pod', this.name);
    const container = pod?.status.containerStatuses?.[0]?.containerID?.replace('containerd://', '') ?? '';
    const execute = ['ctr', '-n', 'k8s.io', 'tasks', 'exec', '--exec-id', randomUUID(), container];
    const python = ['python3', '-u', '-c', await readScript(script), ...args];
    const docker = ['exec', '-i', pod?.spec.nodeName ?? '', ...execute, ...python];
    return new BackgroundScript(spawn('docker', docker, { stdio: ['pipe', 'pipe', 'pipe'] }));
  }
}

/** A running script. */
export class BackgroundScript {
  /** The lines that it has printed so far. */
  readonly lines: string[] = [];
  private errors = '';
  private exitCode: number | undefined;
  private readonly child: ChildProcess;

  constructor(child: ChildProcess) {
    this.child = child;
    if (child.stdout !== null) createInterface({ input: child.stdout }).on('line', (line) => this.lines.push(line));
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      this.errors += text;
    });
    child.once('close', (exitCode) => {
      this.exitCode = exitCode ?? -1;
    });
  }

  /** Waits until the printed lines satisfy a condition. */
  async waitForLines(
    description: string,
    isEnough: (lines: readonly string[]) => boolean,
    timeoutMs = 60_000,
  ): Promise<void> {
    await waitFor(
      description,
      () => {
        if (isEnough(this.lines)) return true;
        if (this.exitCode !== undefined) throw new Error(`the script exited with ${this.exitCode}: ${this.errors}`);
        return false;
      },
      { timeoutMs, explain: () => `the last lines of the script: ${this.lines.slice(-5).join('\n')}\n${this.errors}` },
    );
  }

  /** Ends the input of the script, waits until it exits, and returns all lines. @throws Error if it failed */
  async finish(timeoutMs = 60_000): Promise<readonly string[]> {
    this.child.stdin?.end();
    await waitFor('the script exits', () => this.exitCode !== undefined, { timeoutMs });
    if (this.exitCode !== 0) throw new Error(`the script exited with ${this.exitCode}: ${this.errors}`);
    return this.lines;
  }
}
