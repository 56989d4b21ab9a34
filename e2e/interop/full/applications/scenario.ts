import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { Ensemble } from '../../../support/ensemble.ts';
import { serverUnderTest } from '../../../support/server-programs.ts';
import { waitFor } from '../../../support/wait-for.ts';
import { installJava } from '../install.ts';
import { runSteps, type Steps } from '../steps.ts';
import type { Suite } from '../suite.ts';
import type { Application } from './application.ts';
import { Deployment } from './deployment.ts';
import { areConnected, readOwners, type Owners } from './sessions.ts';

const BATCH = 1000;
const WAIT = { timeoutMs: 300_000, intervalMs: 1000 };

function failoverSteps(application: Application, deployment: Deployment, ensemble: Ensemble): Steps {
  const { nodeCount } = application;
  const untilOwners = (description: string, condition: (owners: Owners) => boolean): Promise<Owners> =>
    waitFor(description, () => readOwners(ensemble, application).then((owners) => condition(owners) && owners), WAIT);
  let firstNode: Owners;
  let allNodes: Owners;

  return {
    async 'the nodes start and elect a coordinator'() {
      await deployment.startNode(1);
      firstNode = await untilOwners('node 1 is the coordinator', ({ liveNodes }) => liveNodes.size === 1);
      for (let id = 2; id <= nodeCount; id++) await deployment.startNode(id);
      allNodes = await untilOwners('all nodes are live', ({ liveNodes }) => liveNodes.size === nodeCount);
    },
    async 'a table is created and written'() {
      await deployment.runClient('create', 'first');
      await deployment.runClient('write', 'first', 0, BATCH);
    },
    async 'sessions and writes continue after the leader of the ensemble is killed'() {
      const leader = await ensemble.leader();
      await leader.kill();
      await ensemble.leader();
      await waitFor('all sessions have reconnected', () => areConnected(ensemble, allNodes), WAIT);
      await deployment.runClient('write', 'first', BATCH, 2 * BATCH);
      await leader.start();
      await leader.untilServing();
      assert.deepEqual(await readOwners(ensemble, application), allNodes);
    },
    // The watches that trigger this failover were set before the election, so the clients must have restored them.
    async 'another node takes over after the coordinator is killed'() {
      await deployment.killNode(1);
      const remaining = await untilOwners(
        'the sessions of node 1 have expired, and there is a new coordinator',
        ({ coordinator, liveNodes }) => coordinator !== firstNode.coordinator && liveNodes.size < nodeCount,
      );
      assert.deepEqual(remaining.liveNodes, allNodes.liveNodes.difference(firstNode.liveNodes));
      await deployment.runClient('write', 'first', 2 * BATCH, 3 * BATCH);
    },
    async 'the new coordinator creates a table'() {
      await deployment.runClient('create', 'second');
      await deployment.runClient('write', 'second', 0, BATCH);
    },
    async 'every record is read back exactly once'() {
      await deployment.runClient('verify', 'first', 0, 3 * BATCH);
      await deployment.runClient('verify', 'second', 0, BATCH);
    },
  };
}

/** The part of a suite that runs an application on three members, through a failover of the ensemble and one of its own. */
export function failoverScenario(
  application: Application,
): Pick<Suite, 'knownFailures' | 'exclusions' | 'install' | 'run'> {
  return {
    knownFailures: [],
    exclusions: [],
    install: ({ cache }) =>
      installJava(cache, join(application.folder, 'pom.xml'), [
        join(import.meta.dirname, 'ApplicationClient.java'),
        ...globSync(join(application.folder, '*.java')),
      ]),
    async run(folders) {
      const ensemble = await Ensemble.start({ kind: serverUnderTest(), directory: folders.scratch });
      // The manual advises to repeat the address, so each application must accept that.
      const connectString = Array.from({ length: 3 }, () => ensemble.connectString).join();
      const deployment = new Deployment(application, folders, connectString);
      try {
        return await runSteps(failoverSteps(application, deployment, ensemble));
      } finally {
        await deployment.stop();
        // `ensemble.stop()` would remove the logs, which are needed after a failure.
        await Promise.all(ensemble.members.map((member) => member.kill()));
      }
    },
  };
}
