import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { ConfigMap } from '../../../resources/kubernetes.ts';
import { clientService } from '../../../resources/services.ts';
import { revisionOf } from '../../../resources/take-over/interim-sets.ts';
import type { SourceSet } from '../../../resources/take-over/source-objects.ts';
import { FakeTakeOver } from '../../testing/fake-take-over.ts';
import { sourceService, sourceSet } from '../../testing/sources.ts';
import { assertHolds, assertRedirected, complete, revert, NEW_PODS } from '../../testing/take-over-checks.ts';

/** The template of the pods that replace those of this source. */
function trialTemplate(source: SourceSet): SourceSet['spec']['template'] {
  const world = new FakeTakeOver('statefulSet', 'Trial', source);
  world.runUntil(() => world.stage === 'Trial');
  const set = world.set('zk');
  assert.ok(set);
  return set.spec.template;
}

describe('a StatefulSet', () => {
  it('has each pod replaced once, the leader last, with reconfiguration still disabled', () => {
    const world = new FakeTakeOver('statefulSet', 'Trial');
    world.runUntil(() => world.stage === 'Trial');
    assert.deepEqual(world.restarted, ['zk-2', 'zk-0', 'zk-1']);
    const [config] = world.list<ConfigMap>('ConfigMap', 'test-take-over-config');
    assert.match(
      config?.data['zoo.cfg'] ?? '',
      /reconfigEnabled=false\nserver.1=zk-0.zk-headless:2888:3888:participant;2181/,
    );
  });

  it('has lost its quorum only if an election lasts', () => {
    const world = new FakeTakeOver('statefulSet', 'Trial');
    world.runUntil(() => world.restarted.length === 3);
    world.answers = () => ({ mode: undefined, configuration: undefined });
    world.reconcile();
    assert.equal(world.cluster.condition('Available').reason, 'ElectingLeader');
    world.run(15);
    assert.equal(world.cluster.condition('Available').reason, 'NoQuorum');
  });

  for (const [silent, status] of [
    [['zk-0'], 'False'],
    [['zk-0', 'zk-1'], 'Unknown'],
  ] as const)
    it(`may have a quorum only if the silent servers are a majority: ${silent.join()}`, () => {
      const world = new FakeTakeOver('statefulSet', 'Trial');
      world.run(60);
      world.answers = () => ({ mode: undefined, configuration: undefined });
      world.silent = silent;
      world.run(15);
      assert.equal(world.cluster.condition('Available').status, status);
    });

  it('that another tool creates again stops the take-over until it is orphaned', () => {
    const world = new FakeTakeOver('statefulSet', 'Complete');
    world.runUntil(() => world.set('zk') === undefined);
    world.put(sourceSet());
    assertHolds(world, 'SourceRecreated', /--cascade=orphan/);
    assert.deepEqual(world.restarted, []);
    world.delete('StatefulSet', 'zk');
    complete(world);
  });

  it('gets its old server back in a pod that runs and opens no sessions', () => {
    const world = new FakeTakeOver('statefulSet', 'Trial');
    world.answers = (pod) => (revisionOf(world.pod(pod)) === undefined ? {} : { configuration: undefined });
    world.run(20);
    assert.deepEqual(world.restarted, ['zk-2']);
    revert(world);
  });

  it('is completed although an old server is lost after the first new vote', () => {
    const world = new FakeTakeOver('statefulSet', 'Complete');
    world.runUntil(() => world.voters.length === 4);
    world.crashes = ({ metadata }) => metadata.name === 'zk-0';
    world.tick();
    complete(world);
  });

  it('is completed with the remedy of the status if an old server is lost before the first new vote', () => {
    const world = new FakeTakeOver('statefulSet', 'Complete');
    world.runUntil(() => world.isFinal);
    world.crashes = ({ metadata }) => metadata.name === 'zk-0';
    world.tick();
    assertHolds(world, 'TakeOverStalled', /kubectl delete pod zk-1 zk-2$/);
    for (const pod of ['zk-1', 'zk-2']) world.delete('Pod', pod);
    complete(world);
  });

  it('keeps the way back open while a Service of another name depends on its pods', () => {
    const world = new FakeTakeOver('statefulSet', 'Complete');
    world.put(sourceService('coordination'));
    world.runUntil(() => world.stage === 'Joining');
    assertHolds(world, 'TakeOverStalled', /kubectl set selector service coordination/);
    assert.ok(!world.isFinal);
    world.delete('Service', 'coordination');
    complete(world);
  });

  it('has its Service redirected again if another tool has restored it', () => {
    const world = new FakeTakeOver('statefulSet', 'Complete');
    world.runUntil(() => world.stage === 'Retiring');
    world.put(sourceService('zk'));
    complete(world);
    assert.deepEqual(world.cluster.status.takeOver?.clientServices, ['zk']);
  });

  it('has its restored Service redirected before its pods stop, also while the StatefulSet is missing', () => {
    const world = new FakeTakeOver('statefulSet', 'Complete');
    world.runUntil(() => world.stage === 'Retiring' && world.set('zk') === undefined);
    world.put(sourceService('zk'));
    world.runUntil(() => world.set('zk') !== undefined);
    assertRedirected(world);
    complete(world);
  });

  it('has its Service redirected before its pods stop if kubectl apply has merged both selectors', () => {
    const world = new FakeTakeOver('statefulSet', 'Complete');
    world.runUntil(() => world.stage === 'Retiring');
    const old = sourceService('zk');
    const selector = { ...clientService(world.cluster.resource, true).spec.selector, ...old.spec.selector };
    world.put(old, { spec: { ...old.spec, selector } });
    world.runUntil(() => world.set('zk')?.spec.replicas === 0);
    assertRedirected(world);
    complete(world);
  });

  it('has a named target port redirected although a webhook has put a container before the server', () => {
    const world = new FakeTakeOver('statefulSet', 'Complete');
    const proxy = { name: 'proxy', ports: [{ name: 'mesh', containerPort: 15_001 }] };
    world.admitsContainers = (containers) => [proxy, ...containers];
    complete(world);
    assertRedirected(world);
  });

  it('passes on the variables of a subPathExpr, and no others', () => {
    const used = [
      { name: 'RELEASE', value: 'blue' },
      { name: 'POD_NAME', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } },
    ];
    const mount = { name: 'data', mountPath: '/bitnami/zookeeper', subPathExpr: '$(RELEASE)/$(POD_NAME)/$$(OTHER)' };
    const env = [{ name: 'RELEASE', value: 'overridden' }, { name: 'OTHER', value: 'x' }, ...used];
    const [server] = trialTemplate(sourceSet({ env, volumeMounts: [mount] })).spec.containers;
    assert.deepEqual(server?.volumeMounts?.[0], mount);
    assert.deepEqual(
      server.env?.filter(({ name }) => !name.startsWith('ZABKEEPER_')),
      used,
    );
  });

  it('passes on its sandbox and its groups, without outdating pods that an earlier operator has replaced', () => {
    const sandbox = { runtimeClassName: 'gvisor', hostUsers: false };
    const securityContext = { fsGroup: 1001, supplementalGroups: [5000] };
    const template = trialTemplate(sourceSet({}, { ...sandbox, securityContext }));
    assert.partialDeepStrictEqual(template.spec, { ...sandbox, securityContext });
    assert.equal(revisionOf(template), revisionOf(trialTemplate(sourceSet())));
  });

  it('is reported as missing if a pause falls between its deletion and its successor', () => {
    const world = new FakeTakeOver('statefulSet', 'Trial');
    world.runUntil(() => world.set('zk') === undefined);
    world.cluster.edit({ paused: true });
    assertHolds(world, 'Paused', /have no StatefulSet/);
  });

  it('keeps its successors if the manifest is deleted after the way back has closed', () => {
    const world = new FakeTakeOver('statefulSet', 'Complete');
    world.runUntil(() => world.isFinal);
    world.cluster.delete();
    world.runUntil(() => world.stage === 'Retiring');
    assertHolds(world, 'TakeOverStalled', /deleted when the take-over could no longer be reverted/);
    assert.deepEqual(world.voters, NEW_PODS);
  });

  it('is not restored from a forged manifest', () => {
    const world = new FakeTakeOver('statefulSet', 'Trial');
    world.runUntil(() => world.stage === 'Trial');
    const data = { 'statefulset.json': JSON.stringify(sourceSet({ name: 'forged' })) };
    for (const saved of world.list('ConfigMap', 'test-take-over-source')) world.put(saved, { data });
    world.setGoal('Revert');
    assertHolds(world, 'TakeOverStalled', /missing or was changed/);
  });
});
