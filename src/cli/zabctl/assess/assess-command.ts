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
import { asLines, outputOption, print, type OutputArguments } from '../../command-line/output.ts';
import { jsonLine } from '../../command-line/znode-format.ts';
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
    .addOption(outputOption())
    .addHelpText('after', examples('zabctl assess zk1:2181,zk2:2181,zk3:2181'))
    .action(async (servers: string, { output }: OutputArguments) => {
      const report: string[] = [];
      const show = async (lines: readonly string[]): Promise<void> => {
        if (output === 'json') report.push(...lines);
        else await print(asLines(lines));
      };
      const { facts, obstacles } = await assess(servers, readGlobalOptions(program), show);
      if (output === 'json') await print(jsonLine({ ...facts, obstacles, report }));
      if (obstacles.length > 0) throw new CodedError('ZK_TAKE_OVER_BLOCKED', listObstacles(obstacles));
    });
}

/** Programs read the facts: never rename or remove a field. @param show Gets the report for a person, in parts. */
async function assess(
  connectString: string,
  options: GlobalOptions,
  show: (lines: readonly string[]) => Promise<void>,
): Promise<{ facts: object; obstacles: string[] }> {
  const { timeoutMs, tls, auth } = options;
  const sasl = auth === undefined ? undefined : saslLogin(parseIdentity(auth));
  const addresses = parseConnectString(connectString).servers.map(({ host, port }) =>
    host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`,
  );
  const answers = await Promise.all(
    addresses.map((address) => probeServer(address, { timeoutMs, tls, sasl, withDetails: true })),
  );
  const probes = new Map(addresses.map((address, index) => [address, answers[index]]));
  await show(describeServers(probes));

  const leader = representative(answers);
  const problems = findSourceProblems(resolveWildcards(probes)).map(({ message }) => message);
  const obstacles = [...problems, explainUnsupportedSettings(leader.settings ?? {})].filter(
    (each) => each !== undefined,
  );
  const servers = Array.from(probes, ([address, probe]) => ({
    address,
    answers: probe !== undefined,
    mode: probe?.mode,
    version: probe?.version,
    connections: probe?.connections,
  }));
  const facts = { servers, znodes: leader.znodes, dataBytes: leader.dataBytes };
  const serving = addresses.filter((address) => probes.get(address)?.configuration !== undefined);
  if (serving.length === 0) return { facts, obstacles };

  const clients = await Promise.all(serving.map((address) => sendFourLetterWord(address, 'cons', timeoutMs, tls)));
  const ensemble = {
    leader,
    usesTls: tls !== undefined,
    connections: clients.join(''),
    acls: await readAcls({ ...options, server: serving.join(',') }),
  };
  const unsupportedAcls = explainUnsupportedAcls(ensemble.acls);
  if (unsupportedAcls !== undefined) obstacles.push(unsupportedAcls);
  const steps = obstacles.length > 0 ? [] : describeTakeOver(leader, findSourceProblems(probes));
  await show([...describeEnsemble(ensemble), ...steps, ...describeManifest(ensemble)]);
  return { facts, obstacles };
}

async function readAcls(options: GlobalOptions): Promise<AclSample> {
  const { zk } = openClient(options);
  try {
    return await sampleAcls(zk);
  } finally {
    await zk.close();
  }
}
