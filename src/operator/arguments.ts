import { hostname } from 'node:os';
import { Command, InvalidArgumentError, Option } from 'commander';
import { z } from 'zod';
import { restrictions, type Restrictions } from '../api/restrictions.ts';
import { VERSION } from '../common/version.ts';

/** The command line options of the operator. */
export interface OperatorArguments {
  readonly namespace: string;
  readonly watchNamespace?: readonly string[];
  readonly ignoreNamespaces?: readonly string[];
  readonly identity: string;
  readonly serverImage: string;
  readonly restrictions?: Restrictions;
  readonly concurrentUpdates: number;
  readonly httpPort: number;
  readonly logLevel: string;
  readonly context?: string;
}

/**
 * Parses the command line. Options that are missing are read from environment variables. Exits after `--help` and after
 * an invalid option.
 */
export function parseArguments(argv: readonly string[]): OperatorArguments {
  return createProgram().parse(argv, { from: 'user' }).opts<OperatorArguments>();
}

/** The options of the operator, from which the reference documentation is generated too. */
export function createProgram(): Command {
  return new Command('zabkeeper operator')
    .description('Manages ensembles that are declared as CoordinationCluster resources.')
    .version(VERSION, '--version', 'print the version and exit')
    .addOption(
      new Option('--namespace <name>', "the operator's own namespace, which has the Lease of the leader election")
        .env('POD_NAMESPACE')
        .default('zabkeeper-system'),
    )
    .addOption(
      new Option('--watch-namespace <names>', 'the only namespaces to watch, separated by commas; all if not set')
        .env('WATCH_NAMESPACE')
        .argParser(parseList),
    )
    .addOption(
      new Option('--ignore-namespaces <names>', 'namespaces to ignore, separated by commas')
        .env('IGNORE_NAMESPACES')
        .argParser(parseList),
    )
    .addOption(
      new Option('--identity <name>', 'the unique name of this replica in the Lease')
        .env('POD_NAME')
        .default(`${hostname()}-${process.pid}`, 'host name and process id'),
    )
    .addOption(
      new Option('--server-image <image>', 'image of the members if spec.image is not set')
        .env('SERVER_IMAGE')
        .default('zabkeeper:dev'),
    )
    .addOption(
      new Option(
        '--restrictions <json>',
        'the images, Secrets and endpoints that manifests may name, in the form of the Helm value restrictions',
      )
        .env('RESTRICTIONS')
        .argParser(parseRestrictions),
    )
    .addOption(
      new Option(
        '--concurrent-updates <count>',
        'how many ensembles the operator updates at a time after its own upgrade',
      )
        .env('CONCURRENT_UPDATES')
        .argParser(parseCount)
        .default(5),
    )
    .addOption(
      new Option('--http-port <port>', 'port of /livez, /readyz and /metrics; 0 chooses a free port')
        .argParser(parsePort)
        .default(8080),
    )
    .addOption(
      new Option('--log-level <level>', 'lowest level to log')
        .choices(['debug', 'info', 'warn', 'error'])
        .default('info'),
    )
    .addOption(new Option('--context <name>', 'context of the kubeconfig, if the operator runs outside a cluster'));
}

function parseList(text: string): string[] {
  return [...new Set(text.split(/[\s,]+/).filter((item) => item !== ''))];
}

function parseRestrictions(text: string): Restrictions {
  try {
    return restrictions.parse(JSON.parse(text));
  } catch (error) {
    const why = error instanceof z.ZodError ? z.prettifyError(error) : String(error);
    throw new InvalidArgumentError(`Write lists of patterns, such as {"images": ["registry.example/*"]}. ${why}`);
  }
}

function parseCount(text: string): number {
  if (/^[1-9]\d*$/.test(text)) return Number(text);
  throw new InvalidArgumentError('a count is an integer from 1 on.');
}

function parsePort(text: string): number {
  const port = Number(text);
  if (Number.isInteger(port) && port >= 0 && port <= 65535) return port;
  throw new InvalidArgumentError('a port is an integer from 0 to 65535.');
}
