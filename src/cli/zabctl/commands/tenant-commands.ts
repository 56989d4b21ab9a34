import { Option, type Command } from 'commander';
import * as tenants from '../../../client/tenants.ts';
import type { ZooKeeper } from '../../../client/zookeeper.ts';
import { CodedError } from '../../../common/errors.ts';
import { canBeTenantRoot, defaultTenantRoot, hasLogin, PASSWORDS_MAX, TENANT_LIMITS } from '../../../common/tenants.ts';
import type { TenantLimit, TenantLimits } from '../../../common/tenants.ts';
import { invalidArgument, parseAmount, parsePath } from '../../command-line/arguments.ts';
import { examples } from '../../command-line/help.ts';
import { asLines, outputOption, printWarning, type OutputArguments } from '../../command-line/output.ts';
import { jsonLine } from '../../command-line/znode-format.ts';
import type { CommandContext } from './command-context.ts';
import { findTenant, parseTenantName, requireSuperUser } from './tenant-lookup.ts';

const LIMIT_OPTIONS: Readonly<Record<TenantLimit, readonly [flag: string, help: string]>> = {
  znodes: ['--znodes', 'the most znodes, with the root'],
  bytes: ['--bytes', 'the most bytes of paths, data and ACLs'],
  connections: ['--connections', 'the most connections to each member'],
  watches: ['--watches', 'the most watched paths on each member'],
  requestsPerSecond: ['--requests-per-second', 'further requests to a member wait'],
};

const NO_LIMIT = 'none';

type LimitArguments = Readonly<Partial<Record<TenantLimit, number | typeof NO_LIMIT>>>;
type CreateArguments = LimitArguments & OutputArguments & { readonly root?: string; readonly adopt?: true };

interface DeleteArguments extends OutputArguments {
  readonly deleteData?: true;
  readonly release?: true;
}

/** Adds `tenant` and its subcommands. */
export function addTenantCommands(program: Command, context: CommandContext): void {
  const group = program
    .command('tenant')
    .summary('give an application its own root, login and limits')
    .description(
      'Give an application its own root, login and limits. These commands need the login of the super user.',
    );
  const add = (usage: string, summary: string, description: string, ...lines: string[]): Command =>
    group
      .command(usage)
      .summary(summary)
      .description(description)
      .addHelpText('after', examples(...lines));
  const change =
    <Options extends DeleteArguments>(
      run: (zk: ZooKeeper, tenant: tenants.StoredTenant, options: Options) => Promise<string>,
    ) =>
    (name: string, options: Options): Promise<void> =>
      context.run(async (zk) => {
        const tenant = await findTenant(zk, name);
        if (tenant.owner !== undefined && hasLogin(tenant)) printWarning(managedWarning(name, options));
        return await run(zk, tenant, options);
      });

  withLimits(
    add(
      'create <name>',
      'create a tenant, and print its password',
      'Create a tenant and its root, and print its password. The password is shown only once. The user of the login is the name.',
      'zabctl tenant create shop --znodes 100000 --bytes 50Mi',
      'zabctl tenant create kafka --root /kafka --adopt',
    ),
  )
    .option('--root <path>', 'the root of its znodes (default: /tenants/NAME)')
    .option('--adopt', 'accept a root that exists; other clients lose their access to it at once')
    .addOption(outputOption())
    .action((name: string, options: CreateArguments) => context.run((zk) => create(zk, name, options)));

  add(
    'list [name]',
    'print tenants with their usage and limits',
    'Print the root, the number of valid passwords, the usage and the limits of each tenant. Connections and watches are those of the member that answers.',
    'zabctl tenant list',
  )
    .addOption(outputOption())
    .action((name: string | undefined, options: OutputArguments) => context.run((zk) => list(zk, name, options)));

  withLimits(
    add(
      'set-limits <name>',
      'change the limits of a tenant',
      'Change the limits that the options name. A tenant that is above a new limit keeps its znodes, and its writes that add data fail.',
      'zabctl tenant set-limits shop --connections 50 --bytes none',
    ),
  )
    .addOption(outputOption())
    .action(change(setLimits));

  add(
    'rotate <name>',
    'add a new password, and print it',
    'Add a new password, and print it. The previous one stays valid until tenant revoke. This also gives a login to a deleted tenant whose znodes were kept.',
    'zabctl tenant rotate shop',
  )
    .addOption(outputOption())
    .action(change(rotate));

  add(
    'revoke <name>',
    'end the previous password',
    'End the previous password after a rotation, and the sessions that still use it. Their ephemeral znodes are deleted.',
    'zabctl tenant revoke shop',
  )
    .option('--newest', 'end the new password instead, for example because it was lost')
    .addOption(outputOption())
    .action(change(revoke));

  add(
    'delete <name>',
    'end the login of a tenant',
    'End the login of a tenant, and close its connections. By default its znodes are kept, and only the super user can reach them.',
    'zabctl tenant delete shop',
    'zabctl tenant delete shop --delete-data',
  )
    .addOption(new Option('--delete-data', 'also delete its root with all znodes').conflicts('release'))
    .option('--release', 'keep its znodes as ordinary ones, which only their ACLs protect')
    .addOption(outputOption())
    .action(change(remove));
}

function managedWarning(name: string, { deleteData, release }: DeleteArguments): string {
  const effect =
    (deleteData ?? release) ? 'cannot revert this change' : 'reverts this change while its CoordinationTenant exists';
  return `the operator manages tenant ${name}, and ${effect}`;
}

function withLimits(command: Command): Command {
  for (const [flag, help] of Object.values(LIMIT_OPTIONS)) {
    command.option(`${flag} <number|none>`, help, (text) =>
      text === NO_LIMIT ? text : parseAmount(flag, text, 1, `, or ${NO_LIMIT}`),
    );
  }
  return command;
}

function changedLimits(limits: TenantLimits, given: LimitArguments): TenantLimits {
  const changed = TENANT_LIMITS.map((name) => [name, given[name] ?? limits[name] ?? NO_LIMIT] as const);
  return Object.fromEntries(changed.filter(([, limit]) => limit !== NO_LIMIT));
}

async function create(zk: ZooKeeper, name: string, options: CreateArguments): Promise<string> {
  const root = parsePath(options.root ?? defaultTenantRoot(parseTenantName(name)));
  if (!canBeTenantRoot(root)) {
    throw invalidArgument('--root is /, is in /zookeeper or /keeper, or has over 512 characters; choose another path');
  }
  await requireSuperUser(zk);
  const password = tenants.newTenantPassword();
  const passwordHashes = [tenants.tenantPasswordHash(parseTenantName(name), password)];
  const record = { root, passwordHashes, limits: changedLimits({}, options) };
  await tenants.createTenant(zk, name, record, options.adopt === true);
  return loginText(name, root, password, options);
}

function loginText(user: string, root: string, password: string, { output }: OutputArguments): string {
  if (output === 'json') return jsonLine({ root, user, password });
  return asLines([`root: ${root}`, `user: ${user}`, `password: ${password}`]);
}

async function list(zk: ZooKeeper, only: string | undefined, { output }: OutputArguments): Promise<string> {
  await requireSuperUser(zk);
  const found = only === undefined ? await tenants.readTenants(zk) : [await findTenant(zk, only)];
  const lines = found.map(async ({ name, root, passwordHashes, limits }) => {
    const usage = await tenants.readTenantUsage(zk, name);
    const passwords = passwordHashes.length;
    if (output === 'json') return jsonLine({ name, root, passwords, usage, limits });
    const fields = (values: object = {}): string =>
      Object.entries(values)
        .map(([key, value]) => `${key}=${String(value)}`)
        .join(' ');
    return `${name}  root: ${root}  passwords: ${passwords}  usage: ${fields(usage)}  limits: ${fields(limits) || NO_LIMIT}\n`;
  });
  return (await Promise.all(lines)).join('');
}

/** A change prints nothing as text, and as JSON the line of `tenant list`. */
async function result(zk: ZooKeeper, { name }: tenants.StoredTenant, options: OutputArguments): Promise<string> {
  return options.output === 'json' ? await list(zk, name, options) : '';
}

async function setLimits(
  zk: ZooKeeper,
  tenant: tenants.StoredTenant,
  given: LimitArguments & OutputArguments,
): Promise<string> {
  if (TENANT_LIMITS.every((name) => given[name] === undefined)) {
    throw invalidArgument('name a limit, for example --znodes 100000');
  }
  await tenants.updateTenant(zk, tenant, { limits: changedLimits(tenant.limits, given) });
  return await result(zk, tenant, given);
}

async function rotate(zk: ZooKeeper, tenant: tenants.StoredTenant, options: OutputArguments): Promise<string> {
  const { name, root, passwordHashes } = tenant;
  if (passwordHashes.length >= PASSWORDS_MAX) {
    const message = `tenant ${name} has two valid passwords; end one with zabctl tenant revoke ${name} first`;
    throw new CodedError('ZK_TENANT_CONFLICT', message);
  }
  const password = tenants.newTenantPassword();
  const hash = tenants.tenantPasswordHash(name, password);
  // The operator ends every login whose owner is gone.
  const isOrphan = tenant.owner !== undefined && !hasLogin(tenant);
  const release = isOrphan && { owner: undefined, grant: undefined };
  await tenants.updateTenant(zk, tenant, { passwordHashes: [hash, ...passwordHashes], ...release });
  if (isOrphan)
    printWarning(`the operator no longer manages tenant ${name}; a CoordinationTenant would have to adopt it`);
  return loginText(name, root, password, options);
}

async function revoke(
  zk: ZooKeeper,
  tenant: tenants.StoredTenant,
  options: OutputArguments & { newest?: true },
): Promise<string> {
  const { name, passwordHashes } = tenant;
  if (passwordHashes.length < PASSWORDS_MAX) {
    const message = `tenant ${name} has no previous password; to end its login, use zabctl tenant delete`;
    throw new CodedError('ZK_TENANT_CONFLICT', message);
  }
  await tenants.updateTenant(zk, tenant, {
    passwordHashes: passwordHashes.toSpliced(options.newest === true ? 0 : 1, 1),
  });
  return await result(zk, tenant, options);
}

async function remove(zk: ZooKeeper, tenant: tenants.StoredTenant, options: DeleteArguments): Promise<string> {
  const { name, root } = tenant;
  const znodes = options.deleteData === true ? 'deleted' : options.release === true ? 'released' : 'kept';
  if (znodes === 'deleted') await tenants.deleteTenantWithData(zk, tenant);
  else if (znodes === 'released') await tenants.releaseTenant(zk, tenant);
  else await tenants.updateTenant(zk, tenant, { passwordHashes: [], grant: undefined });
  if (options.output === 'json') return jsonLine({ name, root, znodes });
  return znodes === 'kept'
    ? `The login has ended. ${root} is kept for the super user; --delete-data deletes it.\n`
    : '';
}
