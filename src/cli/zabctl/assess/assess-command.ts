import type { Command } from 'commander';
import { parseConnectString } from '../../../client/connect-string.ts';
import { probeServer, sendFourLetterWord } from '../../../client/probe.ts';
import { CodedError } from '../../../common/errors.ts';
import {
  findSourceProblems,
  listObstacles,
  representative,
  resolveWildcards,
} from '../../../client/take-over/source-ensemble.ts';
import { explainUnsupportedSettings } from '../../../client/take-over/source-settings.ts';
import { openClient, saslLogin } from '../../command-line/open-client.ts';
import { parseIdentity } from '../../command-line/arguments.ts';
import { readGlobalOptions, type GlobalOptions } from '../../command-line/global-options.ts';
import { examples } from '../../command-line/help.ts';
import { asLines, print } from '../../command-line/output.ts';
import { explainUnsupportedAcls, sampleAcls, type AclSample } from './acl-sample.ts';
import { describeEnsemble, describeManifest, describeServers, describeTakeOver } from './report.ts';

/** Adds the dry run of a take-over. */
export function addAssessCommand(program: Command): void {
  program
    .command('assess')
    .summary('check whether an ensemble can be taken over')
    .description(
      'Examine a running ensemble of Apache ZooKeeper without changing it: versions, leader, size, clients, obstacles, and the steps of a take-over. The result is more complete if the servers allow the four-letter words conf, cons and mntr. For a secured ensemble, give the options for TLS and --auth.',
    )
    .argument('<servers>', 'all servers of the ensemble, as host:port,host:port')
    .addHelpText('after', examples('zabctl assess zk1:2181,zk2:2181,zk3:2181'))
    .action((servers: string) => assess(servers, readGlobalOptions(program)));
}

async function assess(connectString: string, options: GlobalOptions): Promise<void> {
  const { timeoutMs, tls, auth } = options;
  const sasl = auth === undefined ? undefined : saslLogin(parseIdentity(auth));
  const addresses = parseConnectString(connectString).servers.map(({ host, port }) =>
    host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`,
  );
  const answers = await Promise.all(
    addresses.map((address) => probeServer(address, { timeoutMs, tls, sasl, withDetails: true })),
  );
  const probes = new Map(addresses.map((address, index) => [address, answers[index]]));
  await print(asLines(describeServers(probes)));

  const leader = representative(answers);
  const problems = findSourceProblems(resolveWildcards(probes)).map(({ message }) => message);
  const obstacles = [...problems, explainUnsupportedSettings(leader.settings ?? {})];
  const serving = addresses.filter((address) => probes.get(address)?.configuration !== undefined);
  if (serving.length === 0) throw blocked(obstacles);

  const clients = await Promise.all(serving.map((address) => sendFourLetterWord(address, 'cons', timeoutMs, tls)));
  const ensemble = {
    leader,
    usesTls: tls !== undefined,
    connections: clients.join(''),
    acls: await readAcls({ ...options, server: serving.join(',') }),
  };
  obstacles.push(explainUnsupportedAcls(ensemble.acls));
  const isBlocked = obstacles.some((obstacle) => obstacle !== undefined);
  const steps = isBlocked ? [] : describeTakeOver(leader, findSourceProblems(probes));
  await print(asLines([...describeEnsemble(ensemble), ...steps, ...describeManifest(ensemble)]));
  if (isBlocked) throw blocked(obstacles);
}

async function readAcls(options: GlobalOptions): Promise<AclSample> {
  const { zk } = openClient(options);
  try {
    return await sampleAcls(zk);
  } finally {
    await zk.close();
  }
}

function blocked(obstacles: readonly (string | undefined)[]): CodedError {
  return new CodedError('ZK_TAKE_OVER_BLOCKED', listObstacles(obstacles.filter((obstacle) => obstacle !== undefined)));
}
