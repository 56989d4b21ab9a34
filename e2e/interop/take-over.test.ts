import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { probeServer } from '../../src/client/probe.ts';
import { OPEN_ACL, ZooKeeper } from '../../src/client/zookeeper.ts';
import { Ensemble } from '../support/ensemble.ts';
import { Member } from '../support/member.ts';
import { zabctl } from '../support/zabctl.ts';
import { reconfigSettings } from './support/reconfiguration.ts';

describe('before the take-over of an ensemble of Apache ZooKeeper', { timeout: 240_000 }, () => {
  let ensemble: Ensemble;
  let client: ZooKeeper;
  const address = (id: number): string => `127.0.0.1:${ensemble.member(id).clientPort}`;
  const assess = (...ids: number[]) => zabctl('assess', ids.map(address).join());

  before(async () => {
    const settings = { ...reconfigSettings, reconfigEnabled: false };
    ensemble = await Ensemble.start({
      kind: ['apache', 'apache', 'apache', 'zabkeeper'],
      size: 4,
      observers: 1,
      spares: 1,
      settings,
    });
    client = new ZooKeeper(address(1));
    await client.create('/app');
  });
  after(async () => {
    await client.close();
    await ensemble.stop();
  });

  it('zabctl assess describes the ensemble, the steps and the manifest', async (t) => {
    const { exitCode, output } = await assess(1, 2, 3);
    t.diagnostic(output);
    assert.equal(exitCode, 0, output);
    const leader = address((await ensemble.leader()).spec.id);
    const expected = [
      `${leader}  leader, ZooKeeper 3.`,
      'Znodes: 6',
      'Clients: 127.0.0.1 (',
      'Reconfiguration: disabled',
      'serverIdOffset: 10',
      'maxClientCnxns: "0"',
      '4lw.commands.whitelist: "ruok, srvr, mntr, conf, cons"',
      '"publishNotReadyAddresses":true',
    ];
    for (const text of expected) assert.ok(output.includes(text), text);
  });

  it('zabctl assess names obstacles and ACL schemes', async () => {
    assert.match((await assess(1, 2)).output, /ZK_TAKE_OVER_BLOCKED.*has 3 servers/);
    assert.match((await assess(1, 2, 4)).output, /does not answer/);
    await client.create('/app/secured', null, { acl: [...OPEN_ACL, { perms: 1, scheme: 'ip', id: '10.0.0.1' }] });
    assert.match((await assess(1, 2, 3)).output, /ACL schemes: world, ip/);
  });

  it('zabctl assess names all obstacles at once, beside what the manifest needs', async () => {
    const { exitCode, output } = await assess(1, 4);
    assert.notEqual(exitCode, 0);
    assert.match(output, /2 obstacles\. \(1\) .* does not answer.* \(2\) .*has 3 servers/);
    assert.match(output, /serverIdOffset: 10/);
    assert.doesNotMatch(output, /No obstacle/);
  });

  it('a probe finds the directories, and tells right credentials from wrong ones', async () => {
    const probe = (credentials: string) =>
      probeServer(address(1), { timeoutMs: 10_000, withDetails: true, credentials });
    const { acceptsCredentials, settings } = (await probe('super:secret')) ?? {};
    assert.equal(acceptsCredentials, true);
    assert.equal(settings?.['dataDir'], `${ensemble.member(1).dataDir}/version-2`);
    assert.equal((await probe('super:wrong'))?.acceptsCredentials, false);
  });

  it('the leader replicates to an observer that it does not list', async () => {
    await ensemble.member(4).start();
    assert.equal(await ensemble.member(4).untilServing(), 'observer');
    await client.create('/app/later');
    assert.match((await zabctl('--server', address(4), 'ls', '/app')).output, /later/);
  });
});

it('a leader without reconfigEnabled accepts followers whose initial configuration has a version', async (t) => {
  const ensemble = await Ensemble.start({ kind: 'zabkeeper', settings: reconfigSettings });
  // The last member that a take-over restarts: it has no saved configuration, and wins the election by its id.
  const last = new Member({ ...ensemble.member(3).spec, settings: {} });
  t.after(async () => {
    await last.kill();
    await ensemble.stop();
  });
  await ensemble.member(3).kill();
  await last.wipe();
  await last.start();
  await last.untilServing();
  await Promise.all([1, 2].map((id) => ensemble.member(id).kill()));
  await ensemble.member(1).start();
  assert.equal(await ensemble.member(1).untilServing(), 'follower');
});
