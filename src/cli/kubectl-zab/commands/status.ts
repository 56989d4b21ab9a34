import { styleText } from 'node:util';
import { COORDINATION_CLUSTER } from '../../../api/coordination-cluster.ts';
import { isFormerCondition } from '../../../api/former-names.ts';
import { formatError } from '../../command-line/format-error.ts';
import type { AdminStatus } from '../../../common/admin-api.ts';
import { describeGreed } from '../../../common/greed.ts';
import { explainSickness } from '../../../common/sickness.ts';
import { formatRoughDuration } from '../../../common/text.ts';
import { clientServiceName, isFenced, namespaceOf } from '../../../operator/resources/names.ts';
import { listPods, membersOf, nameOf, type Target } from '../clusters.ts';
import { listEvents } from '../events.ts';
import { formatBytes, table } from '../../command-line/table.ts';
import { formatAge, withPrintableTexts, type Result } from '../format.ts';
import { readLiveStatus } from '../member-admin.ts';

/** With this many, the status of three members fits on one screen. */
const EVENTS_MAX = 5;

/** For each member. */
const GREEDY_CLIENTS_MAX = 3;

/** Six bytes are enough to tell two CAs apart. */
const FINGERPRINT_LENGTH = 17;

/** From this part of its limit on, memory or data is highlighted. */
const NEARLY_FULL = 0.9;

type Overview = Awaited<ReturnType<typeof readOverview>>;

/** `kubectl zab status`. It is needed most when something is broken, so what cannot be read becomes a warning. */
export async function status(target: Target): Promise<Result> {
  const overview = await readOverview(target);
  return { data: overview, text: target.kubectl.withOptions(formatOverview(overview, Date.now())), isStyled: true };
}

async function readOverview(target: Target) {
  const { cluster } = target;
  const warnings: string[] = [];
  const warn = (error: unknown): undefined => void warnings.push(formatError(error));
  const members = membersOf(cluster);
  const running = cluster.status?.phase === 'Hibernated' ? [] : members;
  const [pods = [], events = [], answers] = await Promise.all([
    listPods(target).catch(warn),
    listEvents(target).catch(warn),
    Promise.all(running.map(({ name }) => readLiveStatus(target, name).catch(warn))),
  ]);
  // A deposed leader may still report that it leads.
  const [leader] = answers
    .flatMap((live) => (live?.state === 'leader' ? live : []))
    .toSorted((a, b) => b.epoch - a.epoch);
  return {
    name: nameOf(cluster),
    namespace: namespaceOf(cluster),
    phase: cluster.status?.phase,
    message:
      cluster.status === undefined ? 'The cluster has no status yet. Is the operator running?' : cluster.status.message,
    address: cluster.spec.listeners
      .map(({ port }) => `${clientServiceName(cluster)}.${namespaceOf(cluster)}:${port}`)
      .join(' '),
    tls: cluster.status?.tls,
    archive: cluster.status?.archive,
    members: members.map(({ name, id, role, ready, zxid, lag, version, volumeNearlyFull = false }, index) => {
      const live = answers[index];
      const liveLag = live === leader ? 0 : leader?.learners?.find((learner) => learner.id === id)?.lag;
      return {
        name,
        id,
        answers: live !== undefined,
        role: live?.state ?? role,
        ready: live === undefined ? ready : live.serving && live.sickness === undefined,
        sickness: live?.sickness,
        greedyClients: live?.greedyClients,
        fenced: isFenced(cluster, name),
        zxid: live?.lastZxid ?? zxid,
        lag: leader === undefined ? lag : liveLag,
        clients: live?.clients,
        memory: live?.memory,
        dataSize: live?.dataSize,
        volume: live?.volume,
        volumeNearlyFull,
        certificate: live?.tls?.stores.quorum?.certificate,
        version,
        node: pods.find((pod) => nameOf(pod) === name)?.spec?.nodeName,
      };
    }),
    conditions: cluster.status?.conditions ?? [],
    events: events
      .filter(({ kind, type }) => kind === COORDINATION_CLUSTER.kind || type === 'Warning')
      .slice(-EVENTS_MAX),
    warnings: [...new Set(warnings)],
  };
}

/** The text of `kubectl zab status`. */
export function formatOverview(overview: Overview, nowMs: number): string {
  const {
    name,
    namespace,
    phase = 'Unknown',
    message,
    address,
    members,
    conditions,
    events,
    warnings,
    tls,
    archive,
  } = withPrintableTexts(overview);
  return [
    [
      `Cluster:  ${namespace}/${name}`,
      `Phase:    ${health(phase, phase === 'Ready')}${message === undefined ? '' : `: ${message}`}`,
      `Address:  ${address}`,
      ...formatTls(tls),
      ...formatArchive(archive),
    ].join('\n'),
    table(
      ['MEMBER', 'ROLE', 'STATE', 'ZXID', 'LAG', 'CLIENTS', 'MEMORY', 'DATA', 'DISK', 'VERSION', 'NODE'],
      members.map(memberRow),
    ),
    members
      .flatMap(memberNotes)
      .map((note) => styleText('yellow', note))
      .join('\n'),
    table(
      ['CONDITION', 'STATUS', 'AGE', 'REASON'],
      conditions
        .filter((one) => !isFormerCondition(one))
        .map((one) => [
          one.type,
          health(one.status, one.status === 'True'),
          formatAge(one.lastTransitionTime, nowMs),
          one.status === 'True' || one.message === message ? one.reason : `${one.reason}: ${one.message}`,
        ]),
    ),
    table(
      ['EVENT', 'AGE', 'OBJECT', 'MESSAGE'],
      events.map((one) => [
        health(one.reason, one.type === 'Normal'),
        formatAge(one.time, nowMs),
        one.name,
        one.message,
      ]),
    ),
    warnings.map((warning) => styleText('yellow', warning)).join('\n'),
  ]
    .filter((section) => section !== '')
    .join('\n\n');
}

function formatTls(tls: Overview['tls']): string[] {
  const { mode = 'Off', issuer = 'the operator', expiresAt, authorities = [], caActivationAt } = tls ?? {};
  return [
    `TLS:      ${mode}${expiresAt === undefined ? '' : `, certificates of ${issuer} valid until ${expiresAt}`}`,
    ...authorities.map((ca) => `CA:       ${ca.fingerprint.slice(0, FINGERPRINT_LENGTH)}, valid until ${ca.expiresAt}`),
    ...(caActivationAt === undefined ? [] : [`          Clients must trust the new CA by ${caActivationAt}`]),
  ];
}

/** The lines about what the archive can restore; none without an archive. */
export function formatArchive(archive: Overview['archive']): string[] {
  if (archive === undefined) return [];
  const ranges = archive.ranges.map(
    (one) => `${one.fromTime} to ${one.toTime}, ${one.fromZxid} to ${one.toZxid}, timeline ${one.timeline}`,
  );
  const { verifiedAt, outageToleranceSeconds: seconds } = archive;
  const notes = [
    ...(verifiedAt === undefined ? [] : [`last proved to restore at ${verifiedAt}`]),
    ...(seconds === undefined
      ? []
      : [`the archiver may be away for about ${formatRoughDuration(seconds * 1000)} without a gap`]),
  ];
  return [
    `Archive:  ${archive.location}, lag ${archive.lagSeconds} s`,
    ...[...(ranges.length === 0 ? ['nothing can be restored yet'] : ranges), ...notes].map(
      (line) => `          ${line}`,
    ),
  ];
}

function memberRow(member: Overview['members'][number]): string[] {
  const { name, role, ready, fenced, answers, zxid, lag, clients, volume, volumeNearlyFull, version, node } = member;
  const state = `${ready ? 'ready' : 'not ready'}${member.sickness === undefined ? '' : ', sick'}${fenced ? ', fenced' : ''}${answers ? '' : ', no answer'}`;
  const [memory, data] = [member.memory, member.dataSize].map(
    (usage) => usage && health(formatUsage(usage), usage.bytes < NEARLY_FULL * (usage.bytesMax ?? Infinity)),
  );
  const disk =
    volume &&
    health(formatUsage({ bytes: volume.bytes - volume.freeBytes, bytesMax: volume.bytes }), !volumeNearlyFull);
  const cells = [
    name,
    role,
    health(state, ready && answers && !fenced),
    zxid,
    lag,
    clients,
    memory,
    data,
    disk,
    version,
    node,
  ];
  return cells.map((cell) => String(cell ?? '-'));
}

function memberNotes({ name, sickness, greedyClients = [] }: Overview['members'][number]): string[] {
  const slowed = greedyClients.map((one) => `${name} slows the greedy client ${one.address}: ${describeGreed(one)}`);
  const omitted = slowed.splice(GREEDY_CLIENTS_MAX).length;
  if (omitted > 0) slowed.push(`${name} slows ${omitted} more; -o json lists all`);
  if (sickness === undefined) return slowed;
  const { reaction, remedy } = explainSickness(sickness.cause);
  return [`${name} is sick: ${sickness.evidence}. ${reaction}. ${remedy}`, ...slowed];
}

function formatUsage({ bytes, bytesMax }: AdminStatus['dataSize']): string {
  return bytesMax === undefined
    ? formatBytes(bytes)
    : `${Math.round((100 * bytes) / bytesMax)}% of ${formatBytes(bytesMax)}`;
}

function health(text: string, isWell: boolean): string {
  return styleText(isWell ? 'green' : 'yellow', text);
}
