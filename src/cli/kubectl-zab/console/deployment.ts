import { COORDINATION_BACKUP, type CoordinationBackup } from '../../../api/coordination-backup.ts';
import { isFormerCondition } from '../../../api/former-names.ts';
import { LOCAL_CLIENT_PORT } from '../../../api/ports.ts';
import { formatError } from '../../command-line/format-error.ts';
import type { Installation, Pod } from '../../console/api.ts';
import { Cached, Refreshed } from '../../console/cache.ts';
import type { Deployment, LookBack, MemberEndpoints } from '../../console/deployment.ts';
import { serveConsole, type ServeOptions } from '../../console/serve.ts';
import { namespaceOf, operatorSecretName, PORTS } from '../../../operator/resources/names.ts';
import { usesAdminTls } from '../../../operator/resources/tls/mode.ts';
import { adminSecretName } from '../../../operator/resources/tls/secrets.ts';
import { findCluster, membersOf, nameOf, resourceName, type Target } from '../clusters.ts';
import { serverOption } from '../commands/look-back.ts';
import { readAdminTls, readSuperUser } from '../member-admin.ts';
import { inArchiver, inTemporaryPod, isArchiverStopped, type ZabctlPlace } from '../zabctl-pods.ts';
import { requirePermissions, type Permission } from './permissions.ts';
import { Tunnels } from './tunnels.ts';

const ARCHIVE = 'archive';
const BACKUP_PREFIX = 'backup/';
const BACKUPS_MAX = 20;
const POD_LINES =
  'jsonpath={range .items[*]}{.metadata.namespace} {.metadata.name} {.spec.hostNetwork} {.status.podIPs[*].ip}{"\\n"}{end}';

/** `kubectl zab console`. */
export async function runConsole(target: Target, options: ServeOptions): Promise<void> {
  const { cluster } = target;
  const secrets = [operatorSecretName(cluster), ...(usesAdminTls(cluster) ? [adminSecretName(cluster)] : [])];
  await requirePermissions(target, 'the console', [
    // A WebSocket begins with GET, and newer API servers also ask for the verb of kubectl port-forward.
    ['get', 'pods/portforward'],
    ['create', 'pods/portforward'],
    ...secrets.map((name): Permission => ['get', 'secrets', name]),
  ]);
  await serveConsole(new KubernetesDeployment(target, `digest:${await readSuperUser(target)}`), options);
}

/** No view waits for the API server: what it has said last is shown, with a note if it fails. */
class KubernetesDeployment implements Deployment {
  readonly auth: string;
  readonly #target: Refreshed<Target>;
  readonly #backups: Refreshed<readonly CoordinationBackup[]>;
  readonly #pods: Refreshed<{ readonly byAddress: ReadonlyMap<string, Pod>; readonly note?: string }>;
  /** A target remembers the Secret that was read for it, and certificates are renewed. */
  readonly #tlsTarget = new Cached({ keepMs: 30_000 }, async () => ({ ...this.#target.get() }));
  readonly #places = new Map<string, ZabctlPlace>();
  readonly #tunnels: Tunnels;

  constructor(target: Target, auth: string) {
    const { kubectl, cluster } = target;
    this.auth = auth;
    this.#tunnels = new Tunnels(kubectl, namespaceOf(cluster));
    this.#target = new Refreshed(target, 3000, () => findCluster(kubectl, nameOf(cluster)));
    this.#backups = new Refreshed([], 10_000, () => listBackups(target));
    this.#pods = new Refreshed({ byAddress: new Map() }, 15_000, () => listPodAddresses(target));
  }

  async describe(): Promise<Installation & { members: MemberEndpoints[] }> {
    const { cluster } = this.#target.get();
    const { conditions = [], archive } = cluster.status ?? {};
    const backups = this.#backups.get();
    const complete = backups.filter(({ status }) => status?.phase === 'Complete').map(nameOf);
    const problems = {
      'The status of the cluster': this.#target,
      'The list of backups': this.#backups,
      'The list of pods': this.#pods,
    };
    const notes = Object.entries(problems).flatMap(([what, { error }]) =>
      error === undefined ? [] : `${what} is missing or out of date. ${formatError(error)}`,
    );
    return {
      name: `${namespaceOf(cluster)}/${nameOf(cluster)}`,
      home: '/',
      members: membersOf(cluster).map(({ name }) => this.#endpointsOf(name)),
      conditions: conditions.filter((each) => !isFormerCondition(each)),
      backups: backups.map(({ metadata: { name }, status: { phase, completedAt, sizeBytes } = {} }) => ({
        name,
        phase,
        completedAt,
        sizeBytes,
      })),
      ranges: archive?.ranges ?? [],
      sources: [
        ...(cluster.spec.archive === undefined ? [] : [{ id: ARCHIVE, label: 'Archive', hasTransactions: true }]),
        ...complete.map((name) => ({ id: BACKUP_PREFIX + name, label: `Backup ${name}`, hasTransactions: false })),
      ],
      notes: notes.concat(this.#pods.last.note ?? []),
    };
  }

  async pods(): Promise<ReadonlyMap<string, Pod>> {
    return this.#pods.get().byAddress;
  }

  async lookBack({ source, command, options, path, isLive }: LookBack): Promise<{ argv: string[] }> {
    const target = this.#target.get();
    const { container, location, options: access } = await this.#placeOf(target, source);
    const live = isLive ? [serverOption(target, PORTS.operator)] : [];
    const zabctl = ['zabctl', command, ...options, `--from=${location}`, ...access, ...live, '--', path];
    return { argv: target.kubectl.argv(['exec', ...container, '--', ...zabctl]) };
  }

  undoCommand(source: string): string[] {
    const { kubectl, cluster } = this.#target.get();
    const flags = new Set(kubectl.argv([`--namespace=${namespaceOf(cluster)}`]).slice(1));
    const backup = source === ARCHIVE ? [] : [`--backup=${source.slice(BACKUP_PREFIX.length)}`];
    return ['kubectl', 'zab', 'undo', ...flags, `--cluster=${nameOf(cluster)}`, ...backup];
  }

  /** A temporary pod serves many commands, but it can be evicted or reach the end of its lifetime. */
  async #placeOf(target: Target, source: string): Promise<ZabctlPlace> {
    const known = this.#places.get(source);
    if (known !== undefined && source === ARCHIVE && !isArchiverStopped(target)) return await inArchiver(target);
    const phase =
      known?.container[0]?.startsWith('pod/') === true &&
      (await target.kubectl.run([
        'get',
        known.container[0],
        '--ignore-not-found',
        '--output=jsonpath={.status.phase}',
      ]));
    const place = known !== undefined && phase === 'Running' ? known : await placeOf(target, source);
    this.#places.set(source, place);
    return place;
  }

  #endpointsOf(name: string): MemberEndpoints {
    const endpoint = async (port: number) => ({
      address: `${name}:${port}`,
      socketPath: await this.#tunnels.socketTo(name, port),
    });
    return {
      name,
      client: () => endpoint(LOCAL_CLIENT_PORT),
      admin: async () => ({
        ...(await endpoint(PORTS.admin)),
        tls: await readAdminTls(await this.#tlsTarget.get(), name),
      }),
      problem: () => this.#tunnels.problemOf(name),
    };
  }
}

async function placeOf(target: Target, source: string): Promise<ZabctlPlace> {
  if (source === ARCHIVE && !isArchiverStopped(target)) {
    await requirePermissions(target, 'reading the archive', [
      ['create', 'pods/exec'],
      ['list', 'pods'],
    ]);
    return await inArchiver(target);
  }
  await requirePermissions(target, `reading ${source === ARCHIVE ? 'the archive of a stopped cluster' : 'a backup'}`, [
    ['create', 'pods/exec'],
    ['create', 'pods'],
    ['delete', 'pods'],
  ]);
  return await (source === ARCHIVE ? inArchiver(target) : inTemporaryPod(target, source.slice(BACKUP_PREFIX.length)));
}

/** The newest first. */
async function listBackups({ kubectl, cluster }: Target): Promise<CoordinationBackup[]> {
  const all = await kubectl.list<CoordinationBackup>(
    resourceName(COORDINATION_BACKUP),
    '--sort-by=.metadata.creationTimestamp',
  );
  return all
    .filter(({ spec }) => spec.clusterRef.name === nameOf(cluster))
    .reverse()
    .slice(0, BACKUPS_MAX);
}

/** Clients can be in any namespace. The address of a pod in the host's network is that of its node, and names no pod. */
async function listPodAddresses({ kubectl }: Target): Promise<{ byAddress: Map<string, Pod>; note?: string }> {
  const list = async (...scope: string[]): Promise<Map<string, Pod>> => {
    const lines = await kubectl.run([
      'get',
      'pods',
      ...scope,
      '--field-selector=status.phase=Running',
      `--output=${POD_LINES}`,
    ]);
    const entries = lines.split('\n').flatMap((line) => {
      const [namespace = '', name = '', hostNetwork, ...addresses] = line.split(' ');
      return hostNetwork === 'true' ? [] : addresses.map((address) => [address, { namespace, name }] as const);
    });
    return new Map(entries);
  };
  try {
    return { byAddress: await list('--all-namespaces') };
  } catch {
    const note =
      "Only pods of this namespace are named. Others need the Kubernetes permission 'list pods' in all namespaces.";
    return { byAddress: await list(), note };
  }
}
