import type { Command } from 'commander';
import { parseConnectString, type ServerAddress } from '../../../client/connect-string.ts';
import { formatZxid } from '../../../common/zxid.ts';
import type { Installation } from '../../console/api.ts';
import { Refreshed } from '../../console/cache.ts';
import type { Deployment, MemberEndpoints } from '../../console/deployment.ts';
import { serveConsole, type ServeOptions } from '../../console/serve.ts';
import { formatTime } from '../../../history/timeline/target.ts';
import { invalidArgument, parsePort } from '../../command-line/arguments.ts';
import { formatError } from '../../command-line/format-error.ts';
import { readGlobalOptions, type GlobalOptions } from '../../command-line/global-options.ts';
import { LOCAL_SERVER } from '../../command-line/open-client.ts';
import { FROM_VARIABLE, Past, type SourceArguments } from './past.ts';

export interface ConsoleArguments extends SourceArguments, ServeOptions {
  readonly admin?: string;
}

type PastOverview = Pick<Installation, 'ranges' | 'sources' | 'notes'>;

const NO_HISTORY: PastOverview = { ranges: [], sources: [], notes: [] };
const SOURCE_OPTIONS = ['timeline', 'dataLogDir', 's3Endpoint', 's3Region', 's3PathStyle'];
const TLS_OPTIONS = ['tls', 'tlsCa', 'tlsCert', 'tlsKey', 'tlsServerName'];

/** `zabctl console`: the members are those of `--server`. */
export async function runConsole(program: Command, options: ConsoleArguments): Promise<void> {
  const global = readGlobalOptions(program);
  const { servers, chroot } = parseConnectString(global.server ?? LOCAL_SERVER);
  const admins = options.admin === undefined ? [] : parseAdminAddresses(options.admin, servers);
  const members = servers.map((server, index): MemberEndpoints => {
    const endpoint = (address: string) => async () => ({ address, tls: global.tls });
    const [name, admin] = [formatAddress(server), admins[index]];
    return { name, client: endpoint(name), admin: admin === undefined ? undefined : endpoint(admin) };
  });
  // Without the chroot: members report watches and ephemeral znodes with their whole paths.
  const name = members.map((member) => member.name).join(',');
  const from = options.from ?? process.env[FROM_VARIABLE] ?? '';
  const past = await watchPast(from, options, global);
  const passed = [
    `--server=${name}`,
    `--from=${from}`,
    ...asFlags(program.opts(), TLS_OPTIONS),
    ...asFlags(options, SOURCE_OPTIONS),
  ];
  const deployment: Deployment = {
    auth: global.auth,
    describe: async () => ({ name, home: chroot || '/', members, ...past() }),
    pods: async () => new Map(),
    lookBack: async ({ command, options: more, path }) => ({
      argv: [...ownCommand(), command, ...passed, ...more, '--', path],
      env: global.auth === undefined ? {} : { ZABCTL_AUTH: global.auth },
    }),
    undoCommand: () => ['zabctl', 'undo', ...passed],
  };
  await serveConsole(deployment, options);
}

/** A source that cannot be opened is an error at the start, and later a note. No view waits for the store. */
async function watchPast(from: string, options: SourceArguments, global: GlobalOptions): Promise<() => PastOverview> {
  if (from === '') return () => NO_HISTORY;
  const read = async (): Promise<PastOverview> => {
    const { source } = await Past.open(options, global);
    const timeOf = (timeMs: number | undefined) => (timeMs === undefined ? undefined : formatTime(timeMs));
    const ranges = (await source.ranges()).map(({ from, to }) => ({
      fromZxid: formatZxid(from.zxid),
      toZxid: formatZxid(to.zxid),
      fromTime: timeOf(from.timeMs),
      toTime: timeOf(to.timeMs),
    }));
    const sources = [{ id: source.kind, label: source.location, hasTransactions: source.kind !== 'backup' }];
    return { ranges, sources, notes: [] };
  };
  const overview = new Refreshed(await read(), 10_000, read);
  return () => ({ ...overview.get(), notes: overview.error === undefined ? [] : [formatError(overview.error)] });
}

/** The admin address of each server, from `--admin`. @throws CodedError ZK_CLI_ARGUMENTS */
export function parseAdminAddresses(text: string, servers: readonly ServerAddress[]): string[] {
  const items = text.split(',').map((item) => item.trim());
  const isOnePort = /^\d+$/.test(text);
  if (!isOnePort && items.length !== servers.length) {
    throw invalidArgument(
      `--admin has ${items.length} addresses, and --server ${servers.length}; write one port for all, or an address for each in the same order`,
    );
  }
  const addresses = servers.map(({ host }, index) => {
    const item = isOnePort ? text : (items[index] ?? '');
    const hasHost = /:\d+$/.test(item);
    return formatAddress(hasHost ? parseConnectString(item).servers[0] : { host, port: parsePort('--admin', item) });
  });
  const repeated = addresses
    .map((address) => address.toLowerCase())
    .find((address, index, all) => all.indexOf(address) < index);
  if (repeated === undefined) return addresses;
  throw invalidArgument(
    `--admin gives ${repeated} to several members; write one port for each of --server in the same order, for example --admin 8080,8081,8082`,
  );
}

function formatAddress({ host, port }: ServerAddress): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

function asFlags(values: object, names: readonly string[]): string[] {
  return Object.entries(values as Record<string, string | true>)
    .filter(([name]) => names.includes(name))
    .map(([name, value]) => `--${name.replaceAll(/[A-Z]/g, '-$&').toLowerCase()}${value === true ? '' : `=${value}`}`);
}

/** Starts this `zabctl` again. */
function ownCommand(): string[] {
  return process.getBuiltinModule('node:sea').isSea() ? [process.execPath] : process.argv.slice(0, 2);
}
