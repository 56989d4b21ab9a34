import assert from 'node:assert/strict';
import { rm } from 'node:fs/promises';
import { probeServer } from '../../../../src/client/probe.ts';
import { isFailure } from '../../../../src/client/errors.ts';
import { ZooKeeper } from '../../../../src/client/zookeeper.ts';
import { freePorts } from '../../../../src/common/testing/free-ports.ts';
import { fourLetterWord } from '../../../support/four-letter.ts';
import type { Member } from '../../../support/member.ts';
import { waitFor } from '../../../support/wait-for.ts';
import { zabctl } from '../../../support/zabctl.ts';
import { storedFiles } from '../../support/apache-tools.ts';
import { reconfigSettings } from '../../support/reconfiguration.ts';
import { SyncModeDetector, type SyncMode } from '../../support/sync-mode.ts';
import type { Steps } from '../steps.ts';
import { ATTACHED_ID, JOINING_IDS, SOURCE_IDS, type MixedEnsemble } from './mixed-ensemble.ts';
import { assertHasTree, type Tree, type Workload } from './workload.ts';

const CREDENTIALS = 'super:secret';

/** For a version that cannot be taken over. */
export function rejectionSteps(version: string, servers: MixedEnsemble): Steps {
  return {
    async 'zabctl assess rejects the version'() {
      await startSource(servers);
      const { exitCode, output } = await assess(servers);
      assert.notEqual(exitCode, 0, output);
      assert.ok(
        output.includes(`runs ZooKeeper ${version}. Change the server to a version from 3.5 to 3.10 first`),
        output,
      );
    },
  };
}

/** Takes one ensemble over in place, goes back, and takes it over again by reconfiguration. */
export function takeOverSteps(version: string, servers: MixedEnsemble, workload: Workload): Steps {
  const knowsSecureAddresses = version.startsWith('3.10.');
  return {
    // First, so that the later steps run on directories of an ensemble that once had such lines.
    ...(knowsSecureAddresses && {
      'zabctl assess rejects secure client addresses': () => assertSecureAddressesRejected(servers),
    }),
    async 'zabctl assess accepts the ensemble, and a probe finds its directories'() {
      await (knowsSecureAddresses ? removeSecureAddresses(servers) : startSource(servers));
      const { exitCode, output } = await assess(servers);
      assert.equal(exitCode, 0, output);
      for (const text of [`leader, ZooKeeper ${version}`, 'Reconfiguration: disabled', 'maxSessionTimeout: "60000"']) {
        assert.ok(output.includes(text), output);
      }
      const { dataDir, dataLogDir } = servers.ensemble.member(1);
      const { settings = {} } = await probe(servers, 1);
      assert.deepEqual(
        [settings['dataDir'], settings['dataLogDir']],
        [`${dataDir}/version-2`, `${dataLogDir}/version-2`],
      );
    },
    async 'an unlisted observer attaches'() {
      await workload.start(servers.ensemble.member(1));
      await workload.assertConsistent(servers.ensemble.member(1));
      const observer = servers.observer(ATTACHED_ID);
      await observer.start();
      assert.equal(await observer.untilServing(), 'observer');
      await workload.assertConsistent(observer);
      await observer.stop();
    },
    ...inPlaceSteps(servers, workload),
    ...joiningSteps(servers, workload),
    ...(knowsSecureAddresses && {
      'the members follow a leader that commits a secure client address': () => commitSecureAddress(servers, workload),
    }),
    'the old servers leave': () => removeSource(servers, workload),
  };
}

function inPlaceSteps(servers: MixedEnsemble, workload: Workload): Steps {
  const { ensemble } = servers;
  let followerId: number;

  async function startLearner(member: Member): Promise<SyncMode | undefined> {
    await workload.untilWriting();
    const detector = await SyncModeDetector.create(ensemble.members, member);
    await member.start();
    await workload.assertConsistent(member);
    return detector.detect();
  }

  return {
    async 'zabkeeper replaces each server on its directories'() {
      for (const id of await servers.leaderLast()) {
        await ensemble.member(id).stop();
        await startLearner(servers.interim(id));
      }
    },
    async 'Apache ZooKeeper reads the snapshots and logs of zabkeeper'() {
      const [follower] = await ensemble.followers();
      assert.ok(follower !== undefined);
      followerId = follower.spec.id;
      const snapshots = ({ dataDir }: Member) => storedFiles(dataDir, 'snapshot');
      const { length: earlier } = await snapshots(follower);
      await workload.assertConsistent(follower);
      await waitFor('zabkeeper writes a snapshot', async () => (await snapshots(follower)).length > earlier);
      const tree = await workload.stopAndReadTree(follower);
      // Without a leader or a second snapshot, nothing can make up for a file that is not readable.
      for (const [name, kept] of Object.entries({ 'from-snapshot': earlier, 'from-log': earlier - 1 })) {
        const copy = await servers.standaloneCopy(follower, name);
        for (const { path } of (await snapshots(copy)).toSpliced(kept, 1)) await rm(path);
        await assertRecovers(copy, tree);
      }
    },
    async 'Apache ZooKeeper synchronizes with a leader of zabkeeper by DIFF'() {
      assert.equal(await startLearner(servers.source(followerId)), 'DIFF');
    },
    async 'Apache ZooKeeper synchronizes with a leader of zabkeeper by SNAP'() {
      const follower = ensemble.member(followerId);
      await follower.stop();
      await follower.wipe();
      assert.equal(await startLearner(follower), 'SNAP');
    },
    async 'the other servers return to Apache ZooKeeper'() {
      for (const id of (await servers.leaderLast()).filter((each) => each !== followerId)) {
        await ensemble.member(id).stop();
        await startLearner(servers.source(id));
      }
    },
  };
}

function joiningSteps(servers: MixedEnsemble, workload: Workload): Steps {
  const { ensemble } = servers;
  return {
    async 'a rolling restart enables reconfiguration, and a probe detects it'() {
      for (const id of await servers.leaderLast()) {
        assert.equal((await probe(servers, id)).acceptsCredentials, false);
        await ensemble.member(id).stop();
        await servers.source(id, reconfigSettings).start();
        await workload.assertSessionsKept(ensemble.member(id));
        assert.equal((await probe(servers, id)).acceptsCredentials, true);
      }
      const { configuration } = await probe(servers, (await ensemble.leader()).spec.id);
      assert.notEqual(configuration?.version ?? '0', '0');
    },
    async 'new members join as observers and get votes'() {
      await Promise.all(JOINING_IDS.map((id) => servers.observer(id).start()));
      await ensemble.untilServing();
      for (const [role, mode] of [
        ['observer', 'observer'],
        ['participant', 'follower'],
      ] as const) {
        for (const id of JOINING_IDS) {
          await reconfigure(servers, { joining: [servers.serverLine(id, role)] });
          await waitFor(
            `member ${id} has the mode ${mode}`,
            async () => (await ensemble.member(id).untilServing()) === mode,
          );
          await workload.assertSessionsKept(ensemble.member(id));
        }
      }
      await workload.assertConsistent(ensemble.member(JOINING_IDS[0]));
    },
  };
}

async function removeSource(servers: MixedEnsemble, workload: Workload): Promise<void> {
  const { ensemble } = servers;
  const [first] = JOINING_IDS;
  for (const id of await servers.leaderLast()) {
    await reconfigure(servers, { leaving: [id] });
    await workload.assertSessionsKept(ensemble.member(first));
  }
  await Promise.all(SOURCE_IDS.map((id) => ensemble.member(id).stop()));
  await workload.assertConsistent(ensemble.member(first));
  const { configuration } = await probe(servers, first);
  assert.deepEqual(
    configuration?.servers.map(({ id }) => id),
    JOINING_IDS,
  );
}

async function assertSecureAddressesRejected(servers: MixedEnsemble): Promise<void> {
  const serverLines = await Promise.all(SOURCE_IDS.map((id) => lineWithSecureAddress(servers, id)));
  await startSource(servers, serverLines);
  const { exitCode, output } = await assess(servers);
  assert.notEqual(exitCode, 0, output);
  assert.match(output, /ZK_TAKE_OVER_BLOCKED.*has secure client addresses/);
}

/** One at a time, because a server that starts as the leader shows the lines of its last snapshot in `/zookeeper/config`. */
async function removeSecureAddresses(servers: MixedEnsemble): Promise<void> {
  for (const id of await servers.leaderLast()) {
    await servers.ensemble.member(id).stop();
    const [secureClientPort = 0] = await freePorts(1);
    await servers.source(id, { secureClientPort, secureClientPortAddress: '127.0.0.1' }).start();
    await servers.ensemble.untilServing();
  }
}

/** A member that could not read the line would keep the former configuration, and miss all later changes of the voters. */
async function commitSecureAddress(servers: MixedEnsemble, workload: Workload): Promise<void> {
  const [changed = SOURCE_IDS[0]] = await servers.leaderLast();
  const line = await lineWithSecureAddress(servers, changed);
  await reconfigure(servers, { joining: [line] });
  for (const id of JOINING_IDS) {
    const member = servers.ensemble.member(id);
    // Unlike /zookeeper/config, conf shows the configuration that is in force.
    await waitFor(`member ${id} uses ${line}`, async () =>
      (await fourLetterWord(member.clientPort, 'conf')).includes(line),
    );
    await workload.assertSessionsKept(member);
  }
}

async function lineWithSecureAddress(servers: MixedEnsemble, id: number): Promise<string> {
  const [port] = await freePorts(1);
  return `${servers.serverLine(id)};${servers.address(id)};127.0.0.1:${port}`;
}

async function assess(servers: MixedEnsemble): ReturnType<typeof zabctl> {
  await servers.ensemble.untilServing();
  return zabctl('assess', SOURCE_IDS.map((id) => servers.address(id)).join());
}

async function startSource(servers: MixedEnsemble, serverLines?: string[]): Promise<void> {
  await Promise.all(SOURCE_IDS.map((id) => servers.source(id, {}, serverLines).start()));
}

async function probe(servers: MixedEnsemble, id: number) {
  return (
    (await probeServer(servers.address(id), { timeoutMs: 10_000, withDetails: true, credentials: CREDENTIALS })) ?? {}
  );
}

async function assertRecovers(standalone: Member, tree: Tree): Promise<void> {
  try {
    await standalone.start();
    await standalone.untilServing();
    await assertHasTree(standalone, tree);
  } finally {
    await standalone.kill();
  }
}

async function reconfigure(servers: MixedEnsemble, change: Parameters<ZooKeeper['reconfig']>[0]): Promise<void> {
  const client = new ZooKeeper(servers.address((await servers.ensemble.leader()).spec.id));
  client.addAuth('digest', CREDENTIALS);
  try {
    await client.reconfig(change);
  } catch (error) {
    // A leader that removes itself may close the connection before it replies. The steps check the outcome.
    if (!isFailure(error, 'connectionLoss')) throw error;
  } finally {
    await client.close();
  }
}
