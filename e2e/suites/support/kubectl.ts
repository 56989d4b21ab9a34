import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { runProgram } from '../../support/run-program.ts';

/** The kubectl context of the cluster under test. */
const context = (): string => process.env['CONTEXT'] ?? 'kind-zabkeeper';

export interface KubectlOptions {
  /** Text for the standard input. */
  readonly input?: string;
  readonly timeoutMs?: number;
}

/** kubectl exited with an error, for example because the API server rejected a manifest. */
export class KubectlError extends Error {
  /** Standard output and standard error. */
  readonly output: string;

  constructor(args: readonly string[], output: string) {
    super(`kubectl ${args.join(' ')}: ${output}`);
    this.output = output;
  }
}

/** Runs kubectl and returns its output. @throws KubectlError */
export async function kubectl(args: readonly string[], options: KubectlOptions = {}): Promise<string> {
  const { exitCode, output } = await runProgram({ ...kubectlCommand(args), ...options });
  if (exitCode !== 0) throw new KubectlError(args, output);
  return output;
}

/** The command line of kubectl, for processes that keep running. */
export function kubectlCommand(args: readonly string[]): { program: string; args: string[] } {
  return { program: 'kubectl', args: ['--context', context(), ...args] };
}

/** Applies a manifest. @throws KubectlError with the answer of the API server if it rejects the manifest */
export async function apply(manifest: object): Promise<string> {
  return kubectl(['apply', '-f', '-'], { input: JSON.stringify(manifest) });
}

/** The metadata that tests read of any object. */
export interface KubernetesObject {
  readonly metadata: {
    readonly name: string;
    readonly uid: string;
    readonly generation?: number;
    readonly creationTimestamp: string;
    readonly deletionTimestamp?: string;
  };
}

// While a suite waits, it reads several times a second. It reads over HTTP through `kubectl proxy`, because a kubectl process for each
// read would keep a CPU busy.

interface Resource {
  /** Such as `/apis/apps/v1`. */
  readonly root: string;
  readonly plural: string;
  readonly kind: string;
}

/** Reads one object; undefined if it does not exist. @param kind A name that kubectl accepts. @param namespace Empty for cluster-wide kinds. */
export async function get<T extends KubernetesObject>(
  namespace: string,
  kind: string,
  name: string,
): Promise<T | undefined> {
  return read<T>(`${pathOf(await resourceOf(kind), namespace)}/${name}`);
}

/** Lists the objects of some kinds, which are separated by commas. @param selector A label selector. */
export async function list<T extends KubernetesObject>(namespace: string, kinds: string, selector = ''): Promise<T[]> {
  const lists = kinds.split(',').map(async (name) => {
    const resource = await resourceOf(name);
    const query = new URLSearchParams({ labelSelector: selector });
    const found = await read<{ items: T[] }>(`${pathOf(resource, namespace)}?${query.toString()}`);
    return (found?.items ?? []).map((item) => Object.assign(item, { kind: resource.kind }));
  });
  return (await Promise.all(lists)).flat();
}

function pathOf({ root, plural }: Resource, namespace: string): string {
  return namespace === '' ? `${root}/${plural}` : `${root}/namespaces/${namespace}/${plural}`;
}

async function read<T>(path: string): Promise<T | undefined> {
  const proxy = proxies.get(context()) ?? startProxy();
  proxies.set(context(), proxy);
  const response = await fetch(`${await proxy}${path}`, { signal: AbortSignal.timeout(60_000) });
  if (response.ok) return (await response.json()) as T;
  const body = await response.text();
  if (response.status === 404) return undefined;
  throw new Error(`GET ${path}: ${body}`);
}

/** By context, because a suite may use several clusters. */
const proxies = new Map<string, Promise<string>>();

/** Starts `kubectl proxy`, which runs until this process exits. Resolves with its URL. */
async function startProxy(): Promise<string> {
  const { program, args } = kubectlCommand(['proxy', '--port=0']);
  const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  process.once('exit', () => child.kill());
  const [line] = (await once(createInterface({ input: child.stdout }), 'line')) as [string];
  child.unref();
  // It prints nothing else, and an open pipe would keep this process running.
  child.stdout.destroy();
  return `http://${line.split(' ').at(-1) ?? ''}`;
}

let resources: Promise<Map<string, Resource>> | undefined;

/** Finds a resource by its plural, singular or short name. */
async function resourceOf(name: string): Promise<Resource> {
  resources ??= discover();
  const resource = (await resources).get(name);
  if (resource !== undefined) return resource;
  // Its CRD may be installed before the next call.
  resources = undefined;
  throw new Error(`the API server has no resource ${name}`);
}

async function discover(): Promise<Map<string, Resource>> {
  const names = new Map<string, Resource>();
  for (const line of (await kubectl(['api-resources', '--no-headers'])).trim().split('\n')) {
    const columns = line.split(/ +/);
    const [kind = '', , version = ''] = columns.toReversed();
    const [plural = '', shortNames = ''] = columns;
    const root = version.includes('/') ? `/apis/${version}` : `/api/${version}`;
    const all = [plural, kind.toLowerCase(), ...(columns.length === 5 ? shortNames.split(',') : [])];
    for (const name of all) if (!names.has(name)) names.set(name, { root, plural, kind });
  }
  return names;
}
