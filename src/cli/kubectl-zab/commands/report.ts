import { writeFile } from 'node:fs/promises';
import { buffer } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { pack } from 'tar-stream';
import { clusterOfTenant, COORDINATION_TENANT, type CoordinationTenant } from '../../../api/coordination-tenant.ts';
import { invalidArgument } from '../../command-line/arguments.ts';
import { formatError } from '../../command-line/format-error.ts';
import { asLines } from '../../command-line/output.ts';
import { VERSION } from '../../../common/version.ts';
import type { Pod } from '../../../operator/resources/kubernetes.ts';
import { RESTORE_CONTAINER } from '../../../operator/resources/backup/restore.ts';
import { namespaceOf, selectorString, SERVER_CONTAINER } from '../../../operator/resources/names.ts';
import { listPods, nameOf, resourceName, type Target } from '../clusters.ts';
import { listEvents } from '../events.ts';
import type { Result } from '../format.ts';
import type { Kubectl } from '../kubectl.ts';
import { askMember, readLiveStatus, readSuperUser } from '../member-admin.ts';
import { redactedYaml, redactText } from '../redact.ts';
import { listBackups, listSchedules } from './backup.ts';

/** Secrets are never included. */
const KINDS = ['statefulsets', 'services', 'configmaps', 'persistentvolumeclaims', 'poddisruptionbudgets'];
const OPERATOR_SELECTOR = 'app.kubernetes.io/name=zabkeeper,app.kubernetes.io/component=operator';
/** The logs of other containers, such as injected sidecars, could contain anything. */
const CONTAINERS = new Set([SERVER_CONTAINER, RESTORE_CONTAINER, 'operator']);
const LOG_LINES_MAX = 10_000;

/** A file of the archive, and how to read its text or its objects. */
type Source = readonly [path: string, read: () => Promise<string | object> | object];

/** `kubectl zab report`. What cannot be read is listed in `errors.txt`, and does not prevent the rest. */
export async function report(target: Target, options: { readonly file?: string }): Promise<Result> {
  const folder = `${nameOf(target.cluster)}-report-${new Date().toISOString().replaceAll(/[-:]|\.\d+/g, '')}`;
  const { file = `${folder}.tar.gz` } = options;
  const archive = pack();
  const add = (path: string, text: string): void => void archive.entry({ name: `${folder}/${path}` }, redactText(text));
  const errors: string[] = [];
  const noteError = (what: string, error: unknown): undefined => void errors.push(`${what}: ${formatError(error)}`);
  const [members = [], operators = []] = await Promise.all([
    listPods(target).catch((error: unknown) => noteError('members', error)),
    target.kubectl
      .list<Pod>('pods', '--all-namespaces', `--selector=${OPERATOR_SELECTOR}`)
      .catch((error: unknown) => noteError('operator', error)),
  ]);
  for (const [path, read] of sources(target, members, operators)) {
    try {
      const content = await read();
      add(path, typeof content === 'string' ? content : redactedYaml(content));
    } catch (error) {
      noteError(path, error);
    }
  }
  if (errors.length > 0) add('errors.txt', asLines(errors));
  archive.finalize();
  await writeFile(file, gzipSync(await buffer(archive)), { flag: 'wx', mode: 0o600 }).catch((error: unknown) => {
    throw invalidArgument(`cannot create ${file} (${String(error)}); choose another one with --file`);
  });
  const missing = errors.length === 0 ? '' : '. Its errors.txt lists what could not be read';
  return { text: `Wrote ${file}${missing}`, data: { file, errors } };
}

function* sources(target: Target, members: readonly Pod[], operators: readonly Pod[]): Generator<Source> {
  const { kubectl, cluster } = target;
  yield ['versions.txt', async () => `Plugin Version: ${VERSION}\n${await kubectl.run(['version'])}`];
  yield ['cluster.yaml', () => cluster];
  yield ['events.yaml', () => listEvents(target)];
  yield ['backups.yaml', () => listBackups(target)];
  yield ['schedules.yaml', () => listSchedules(target)];
  yield ['tenants.yaml', () => listTenants(target)];
  for (const kind of KINDS) yield [`${kind}.yaml`, () => kubectl.list(kind, `--selector=${selectorString(cluster)}`)];
  for (const pod of members) {
    yield [`members/${nameOf(pod)}/status.yaml`, () => readLiveStatus(target, nameOf(pod))];
    yield [`members/${nameOf(pod)}/recorder.json`, () => readRecord(target, nameOf(pod))];
    yield* podSources(kubectl, `members/${nameOf(pod)}`, pod);
  }
  for (const pod of operators) yield* podSources(kubectl, `operator/${nameOf(pod)}`, pod);
}

/** It has the addresses and user names of clients and the paths of their ephemeral znodes, as the logs may, but no data and no secret. */
async function readRecord(target: Target, podName: string): Promise<string> {
  const record = await askMember(target, podName, (member) => member.recorder(), await readSuperUser(target));
  return `${JSON.stringify(record, undefined, 1)}\n`;
}

/** Of all namespaces that may have some. */
async function listTenants({ kubectl, cluster }: Target): Promise<CoordinationTenant[]> {
  const listed = (cluster.spec.tenants?.namespaces ?? []).map(({ name }) => name);
  const tenants: CoordinationTenant[] = [];
  for (const namespace of new Set([namespaceOf(cluster), ...listed])) {
    tenants.push(
      ...(await kubectl.list<CoordinationTenant>(resourceName(COORDINATION_TENANT), `--namespace=${namespace}`)),
    );
  }
  return tenants.filter((tenant) => {
    const { namespace, name } = clusterOfTenant(tenant);
    return namespace === namespaceOf(cluster) && name === nameOf(cluster);
  });
}

function* podSources(kubectl: Kubectl, folder: string, pod: Pod): Generator<Source> {
  yield [`${folder}/pod.yaml`, () => pod];
  const { initContainerStatuses = [], containerStatuses = [] } = pod.status ?? {};
  const logs = [
    'logs',
    nameOf(pod),
    `--namespace=${namespaceOf(pod)}`,
    `--tail=${LOG_LINES_MAX}`,
    '--request-timeout=30s',
  ];
  for (const { name, lastState } of [...initContainerStatuses, ...containerStatuses]) {
    if (!CONTAINERS.has(name)) continue;
    yield [`${folder}/${name}.log`, () => kubectl.run([...logs, `--container=${name}`])];
    if (lastState?.terminated === undefined) continue;
    yield [`${folder}/${name}.previous.log`, () => kubectl.run([...logs, `--container=${name}`, '--previous'])];
  }
}
