import { SESSIONS, SUBTREE, type CommandResponse, type DumpResponse } from '../../../common/admin-api.ts';
import { RECORDER } from '../../../common/recorder.ts';
import { FULL_VERSION } from '../../version.ts';
import { dataSizes, newestSnapshot } from '../monitoring/data-files.ts';
import { monitorValues } from '../monitoring/monitor-values.ts';
import { serverMetrics } from '../monitoring/server-metrics.ts';
import type { Summary } from '../../../common/summary.ts';
import { answersCommand, serverState } from '../server-view.ts';
import type { ServerView, StatsKind } from '../server-view.ts';
import { jsonInteger, NOT_SERVING } from './admin-response.ts';
import { sessionsFields, subtreeFields } from './browse-commands.ts';
import { connectionFields } from './connection-report.ts';
import { leader, observers, votingView, zabState } from './ensemble-report.ts';
import { formerDumpFields } from './former-names.ts';
import { LazyObject } from './lazy-json.ts';
import { recorderFields } from './recorder-command.ts';
import { configuration, DIGESTS_DISABLED, environment } from './server-info.ts';
import { ephemeralsBySession, groupByExpiry, watchesBySession } from './session-report.ts';
import { setTraceMaskFromQuery } from './trace-mask.ts';

/** The version of the digest algorithm (ZooKeeper's DigestCalculator.DIGEST_VERSION). */
const DIGEST_VERSION = 2;

type Fields = Record<string, unknown> & { readonly error?: string };

interface AdminCommand {
  /** The name that `/commands` lists, then its aliases. */
  readonly names: readonly [string, ...string[]];
  /** False for commands that a server also answers without a quorum. */
  readonly needsServing: boolean;
  run(view: ServerView, query: URLSearchParams): Fields | Promise<Fields>;
}

const COMMANDS: readonly AdminCommand[] = [
  { names: ['configuration', 'conf', 'config'], needsServing: true, run: configurationFields },
  { names: ['connection_stat_reset', 'crst'], needsServing: true, run: (view) => resetStats(view, 'clients') },
  { names: ['connections', 'cons'], needsServing: true, run: (view) => connectionFields(view, false) },
  {
    names: ['dirs'],
    needsServing: true,
    run: async ({ config }) => {
      const { dataDirBytes, dataLogDirBytes } = await dataSizes(config);
      return { datadir_size: dataDirBytes, logdir_size: dataLogDirBytes };
    },
  },
  { names: ['dump'], needsServing: true, run: dump },
  { names: ['environment', 'env', 'envi'], needsServing: false, run: environment },
  {
    names: ['get_trace_mask', 'gtmk'],
    needsServing: false,
    run: (view) => ({ tracemask: jsonInteger(view.traceMask) }),
  },
  { names: ['hash'], needsServing: true, run: digests },
  { names: ['initial_configuration', 'icfg'], needsServing: true, run: initialConfiguration },
  { names: ['is_read_only', 'isro'], needsServing: true, run: (view) => ({ read_only: view.status().isReadOnly }) },
  { names: ['last_snapshot', 'lsnp'], needsServing: true, run: lastSnapshot },
  { names: ['leader', 'lead'], needsServing: true, run: leader },
  {
    names: ['monitor', 'mntr'],
    needsServing: false,
    run: (view) => Object.fromEntries(monitorValues(serverMetrics(view)).map(({ name, value }) => [name, value])),
  },
  {
    names: ['observer_connection_stat_reset', 'orst'],
    needsServing: true,
    run: (view) => resetStats(view, 'learners'),
  },
  { names: ['observers', 'obsr'], needsServing: true, run: observers },
  { names: [RECORDER], needsServing: false, run: recorderFields },
  { names: ['ruok'], needsServing: true, run: () => ({}) },
  { names: ['server_stats', 'srvr'], needsServing: true, run: serverStats },
  { names: [SESSIONS], needsServing: true, run: sessionsFields },
  { names: ['set_trace_mask', 'stmk'], needsServing: false, run: setTraceMaskFromQuery },
  { names: ['stat_reset', 'srst'], needsServing: true, run: (view) => resetStats(view, 'server') },
  { names: ['stats', 'stat'], needsServing: true, run: statsWithConnections },
  { names: [SUBTREE], needsServing: true, run: subtreeFields },
  { names: ['system_properties', 'sysp'], needsServing: false, run: systemProperties },
  { names: ['voting_view'], needsServing: true, run: votingView },
  {
    names: ['watches', 'wchc'],
    needsServing: true,
    run: (view) => ({ session_id_to_watched_paths: new LazyObject(watchesBySession(view)) }),
  },
  {
    names: ['watches_by_path', 'wchp'],
    needsServing: true,
    run: (view) => ({ path_to_session_ids: new LazyObject(view.inspect().watchesByPath().map(withLazyItems)) }),
  },
  {
    names: ['watch_summary', 'wchs'],
    needsServing: true,
    run: watchSummary,
  },
  { names: ['zabstate'], needsServing: false, run: zabState },
];

const BY_NAME = new Map(COMMANDS.flatMap((command) => command.names.map((name) => [name, command] as const)));

/**
 * The commands for monitoring, which need no administrator. All others change something, or reveal clients, sessions, paths
 * or all of zoo.cfg.
 */
const OPEN_COMMANDS: ReadonlySet<string | undefined> = new Set([
  'configuration',
  'dirs',
  'environment',
  'get_trace_mask',
  'hash',
  'is_read_only',
  'last_snapshot',
  'leader',
  'monitor',
  'observers',
  'ruok',
  'server_stats',
  'voting_view',
  'watch_summary',
  'zabstate',
]);

/** Whether a command exists and is only for administrators. */
export function needsAdministrator(name: string): boolean {
  const command = BY_NAME.get(name);
  return command !== undefined && !OPEN_COMMANDS.has(command.names[0]);
}

/** The names that `/commands` lists. */
export const ADMIN_COMMANDS: readonly string[] = COMMANDS.map(({ names: [name] }) => name);

/** The JSON of `/commands/<name>` in the format of ZooKeeper's AdminServer; undefined for an unknown command. */
export async function runAdminCommand(
  name: string,
  query: URLSearchParams,
  view: ServerView,
): Promise<(Record<string, unknown> & CommandResponse) | undefined> {
  const command = BY_NAME.get(name);
  if (command === undefined) return undefined;
  if (command.needsServing && !command.names.every((each) => answersCommand(each, view))) {
    return { command: command.names[0], error: NOT_SERVING };
  }
  const fields = await command.run(view, query);
  return { ...fields, command: command.names[0], error: fields.error ?? null };
}

/** The configuration in snake_case, as ZooKeeper has it in its JSON. */
function configurationFields(view: ServerView): Fields {
  const renamed: Readonly<Record<string, string>> = {
    clientPort: 'client_port',
    dataDir: 'data_dir',
    dataLogDir: 'data_log_dir',
    tickTime: 'tick_time',
    maxClientCnxns: 'max_client_cnxns',
    minSessionTimeout: 'min_session_timeout',
    maxSessionTimeout: 'max_session_timeout',
    serverId: 'server_id',
    clientPortListenBacklog: 'client_port_listen_backlog',
  };
  const values = configuration(view);
  return Object.fromEntries(Object.entries(renamed).map(([key, name]) => [name, values[key]]));
}

function digests(view: ServerView): Fields {
  const recent = view.digests();
  if (recent === undefined) return { error: DIGESTS_DISABLED };
  return {
    digests: recent.map(({ zxid, digest }) => ({ zxid, digest: jsonInteger(digest), digest_version: DIGEST_VERSION })),
  };
}

/** The content of zoo.cfg without its comments. Reconfigurations do not change it. */
function initialConfiguration({ config }: ServerView): Fields {
  return { initial_configuration: config.redactedProperties.map(([key, value]) => `${key}=${value}\n`).join('') };
}

/** The zxid in hexadecimal and the time in seconds, both -1 if there is no snapshot. */
async function lastSnapshot({ config }: ServerView): Promise<Fields> {
  const last = await newestSnapshot(config.dataDir);
  return { zxid: last === undefined ? '-1' : last.zxid.toString(16), timestamp: last?.savedAtSeconds ?? -1 };
}

/** Instead of Java's system properties: the environment, the versions of Node and its libraries, and the keys of zoo.cfg. */
function systemProperties({ config }: ServerView): Fields {
  const settings = config.redactedProperties.map(
    ([key, value]) => [`zookeeper.${key.replace(/^zookeeper\./, '')}`, value] as const,
  );
  const versions = Object.entries(process.versions).map(([name, version]) => [`${name}.version`, version] as const);
  return Object.fromEntries(
    [...versions, ...Object.entries(environment()), ...settings].toSorted(([a], [b]) => (a < b ? -1 : 1)),
  );
}

function resetStats(view: ServerView, of: StatsKind): Fields {
  view.resetStats(of);
  return {};
}

function withLazyItems<Key>([key, items]: readonly [Key, readonly unknown[]]): readonly [Key, Iterator<unknown>] {
  return [key, items.values()];
}

function dump(view: ServerView): Fields & Record<Exclude<keyof DumpResponse, 'command' | 'error'>, LazyObject> {
  const expiries = view.inspect().sessionExpiries() ?? [];
  return {
    expiry_time_to_session_ids: new LazyObject(groupByExpiry(expiries).map(withLazyItems)),
    session_id_to_ephemeral_paths: new LazyObject(ephemeralsBySession(view)),
    ...formerDumpFields(view),
  };
}

async function serverStats(view: ServerView): Promise<Fields> {
  const { dataDirBytes, dataLogDirBytes } = await dataSizes(view.config);
  // Health checks use this command, and the server may have lost its quorum meanwhile.
  if (!answersCommand('srvr', view)) return { error: NOT_SERVING };
  const status = view.status();
  const { count } = view.connections;
  const { all: latency } = view.connections.latencies;
  const responseSizes = sizesOf(view.stateMeter.replyBytes);
  return {
    version: FULL_VERSION,
    read_only: status.isReadOnly,
    server_stats: {
      packets_sent: status.packetsSent,
      packets_received: status.packetsReceived,
      server_state: serverState(view),
      outstanding_requests: status.outstandingRequests,
      min_latency: Math.round(latency.min),
      avg_latency: latency.average,
      max_latency: Math.round(latency.max),
      num_alive_client_connections: count,
      last_processed_zxid: status.lastZxid,
      fsync_threshold_exceed_count: view.storage().slowSyncs,
      data_dir_size: dataDirBytes,
      log_dir_size: dataLogDirBytes,
      provider_null: false,
      uptime: Date.now() - view.startedAtMs,
      auth_failed_count: status.counts.authFailures,
      client_response_stats: responseSizes,
    },
    client_response: responseSizes,
    ...(serverState(view) === 'leader' ? { proposal_stats: sizesOf(view.meter.proposalBytes) } : {}),
    node_count: status.znodes,
  };
}

async function statsWithConnections(view: ServerView): Promise<Fields> {
  return { ...(await serverStats(view)), ...connectionFields(view, true) };
}

function sizesOf({ last, min, max }: Summary): Fields {
  return { last_buffer_size: last, min_buffer_size: min, max_buffer_size: max };
}

function watchSummary(view: ServerView): Fields {
  const { watchedPathCount, watcherCount } = view.inspect();
  return { num_connections: watcherCount, num_paths: watchedPathCount, num_total_watches: view.status().watches };
}
