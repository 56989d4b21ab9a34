import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { SOURCE_ADDRESSES } from '../../../testing/world/source.ts';
import { FakeTakeOver } from '../../testing/fake-take-over.ts';
import { assertHolds, assertOriginal, complete, revert, NEW_PODS } from '../../testing/take-over-checks.ts';

describe('an ensemble elsewhere', () => {
  it('without reconfiguration gets the lines for one server at a time, the leader last', () => {
    const world = new FakeTakeOver('servers', 'Complete');
    const edited = new Set<string>();
    world.isStatic = true;
    world.answers = (pod) => ({ acceptsCredentials: edited.has(pod) });
    for (const pod of ['zk-0', 'zk-2', 'zk-1']) {
      assertHolds(
        world,
        'SourceNeedsConfiguration',
        new RegExp(`"reconfigEnabled=true" and ".*superDigest=super:.*" in zoo.cfg of ${pod}`),
      );
      edited.add(pod);
    }
    world.isStatic = false;
    complete(world);
  });

  it('lists no member whose advertised address does not work', () => {
    const world = new FakeTakeOver('servers', 'Complete');
    world.unreachableHosts = ['test-11.example.com'];
    assertHolds(world, 'TakeOverStalled', /test-11.example.com/);
    assert.equal(world.configuration.servers.length, 3);
    world.unreachableHosts = [];
    complete(world);
  });

  it('is reverted although the StatefulSet of the new members was deleted', () => {
    const world = new FakeTakeOver('servers', 'Trial');
    world.runUntil(() => world.stage === 'Trial');
    world.delete('StatefulSet', 'test');
    for (const pod of NEW_PODS) world.delete('Pod', pod);
    revert(world);
  });

  it('takes back the votes of the new members as soon as a majority of the old servers runs', () => {
    const world = new FakeTakeOver('servers', 'Complete');
    world.runUntil(() => world.voters.length === 5);
    world.crashes = ({ metadata }) => ['zk-0', 'zk-2'].includes(metadata.name);
    world.tick();
    world.setGoal('Revert');
    assertHolds(world, 'SourceUnavailable');
    assert.equal(world.voters.length, 5);
    world.crashes = ({ metadata }) => metadata.name === 'zk-0';
    revert(world);
  });

  it('is not taken for stopped because the operator cannot reach it', () => {
    const world = new FakeTakeOver('servers', 'Complete');
    world.runUntil(() => world.stage === 'Retiring');
    world.silent = SOURCE_ADDRESSES;
    assertHolds(world, 'OldServersRunning', /stop zk-0.*zk-1.*zk-2/);
    world.silent = [...SOURCE_ADDRESSES, ...NEW_PODS];
    world.run(15);
    assert.equal(world.stage, 'Retiring');
    world.silent = SOURCE_ADDRESSES;
    complete(world);
  });

  it('gets no members with wrong credentials', () => {
    const world = new FakeTakeOver('servers', 'Complete');
    world.answers = () => ({ acceptsCredentials: false });
    assertHolds(world, 'CredentialsRejected');
    assertOriginal(world);
  });

  it('belongs to the take-over that adds a member first, even with the same id', () => {
    const world = new FakeTakeOver('servers', 'Complete');
    world.run(3);
    const through = { podName: 'zk-1.zk-headless:2181', address: '' };
    world.cluster.ensemble.reconfigure({
      do: 'reconfigure',
      through,
      joining: 'server.11=other:2888:3888:observer',
      version: '1',
    });
    const { servers } = world.configuration;
    assertHolds(world, 'SourceClaimed', /server.11=other/);
    world.setGoal('Revert');
    assertHolds(world, 'TakeOverReverted');
    assert.deepEqual(world.configuration.servers, servers);
  });

  it('is not reconfigured for attached members', () => {
    const world = new FakeTakeOver('servers', 'Attach');
    assertHolds(world, 'Attached');
    revert(world);
    assert.equal(world.configuration.version, '1');
  });
});
