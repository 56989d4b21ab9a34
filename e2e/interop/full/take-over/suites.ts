import { globSync } from 'node:fs';
import { join } from 'node:path';
import { interopPaths } from '../../../support/server-programs.ts';
import { buildIfChanged, runInstaller } from '../install.ts';
import { runSteps, type Steps } from '../steps.ts';
import type { Suite } from '../suite.ts';
import { MixedEnsemble } from './mixed-ensemble.ts';
import { rejectionSteps, takeOverSteps } from './scenario.ts';
import { Workload } from './workload.ts';

const POM = join(import.meta.dirname, 'pom.xml');

/** 3.4 does not start without log4j. */
async function installVersion(version: string, folder: string): Promise<void> {
  const properties = [
    `-Dzookeeper.version=${version}`,
    '-DincludeGroupIds=org.apache.zookeeper,log4j',
    `-DoutputDirectory=${folder}`,
  ];
  const args = ['-q', '-B', '-ntp', '-f', POM, 'dependency:copy-dependencies', ...properties];
  await buildIfChanged(folder, [POM], () => runInstaller({ program: 'mvn', args }));
}

/** All versions use the third-party libraries of 3.9, so that one logging configuration applies. */
function classPath(folder: string): string {
  return [join(folder, '*'), ...globSync(join(interopPaths.javaLibraries, '!(zookeeper-*)'))].join(':');
}

function versionSuite(
  version: string,
  steps: (version: string, servers: MixedEnsemble, workload: Workload) => Steps,
  description: string,
): Suite {
  const series = version.slice(0, version.lastIndexOf('.'));
  return {
    name: `take-over-${series}`,
    title: `Take-over of ${series}`,
    version,
    description,
    knownFailures: [],
    exclusions: [],
    install: ({ cache }) => installVersion(version, join(cache, version)),
    async run({ cache, scratch }) {
      const servers = await MixedEnsemble.prepare(classPath(join(cache, version)), scratch);
      const workload = new Workload(servers.ensemble);
      try {
        return await runSteps(steps(version, servers, workload));
      } finally {
        await workload.abort();
        await servers.kill();
      }
    },
  };
}

/** One suite for each release series except 3.9, which `make test` covers. */
export const takeOverSuites: readonly Suite[] = [
  versionSuite('3.4.14', rejectionSteps, '`zabctl assess` rejects this version and names the supported ones.'),
  versionSuite(
    '3.5.10',
    takeOverSteps,
    'The steps of a take-over with local processes, without the operator: `zabctl assess`, an attached observer, the replacement of three servers on their directories, the way back, and the move by reconfiguration. A writing client keeps its session and all acknowledged writes.',
  ),
  ...['3.6.4', '3.7.2', '3.8.8'].map((version) => versionSuite(version, takeOverSteps, 'The same steps as for 3.5.')),
  versionSuite(
    '3.10.0',
    takeOverSteps,
    'The same steps as for 3.5. In addition, `zabctl assess` rejects secure client addresses in `server.N` lines, and the members follow a leader that commits such a line.',
  ),
];
