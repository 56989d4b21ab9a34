import assert from 'node:assert/strict';
import { clientService } from '../../resources/services.ts';
import { revisionOf } from '../../resources/take-over/interim-sets.ts';
import type { SourceService } from '../../resources/take-over/source-objects.ts';
import type { FakeTakeOver } from './fake-take-over.ts';
import { SOURCE_PODS } from './sources.ts';

export const NEW_PODS = ['test-10', 'test-11', 'test-12'];

export function assertHolds(world: FakeTakeOver, reason: string, message = /./): void {
  world.run(15);
  assert.equal(world.cluster.condition('Ready').reason, reason, world.cluster.status.message ?? '');
  assert.match(world.cluster.status.message ?? '', message);
}

export function assertOriginal(world: FakeTakeOver): void {
  const { original, configuration, voters } = world;
  assert.deepEqual(world.set('zk')?.spec, original?.spec);
  assert.deepEqual(world.list('Pod').map(revisionOf), original ? [undefined, undefined, undefined] : []);
  assert.deepEqual([voters, configuration.servers.length], [SOURCE_PODS, 3]);
}

export function assertRedirected(world: FakeTakeOver): void {
  const { selector, ports } = world.list<SourceService>('Service', 'zk')[0]?.spec ?? {};
  assert.deepEqual(selector, clientService(world.cluster.resource, true).spec.selector);
  assert.deepEqual(ports, [{ port: 2181, targetPort: 2181 }]);
}

export function revert(world: FakeTakeOver): void {
  world.setGoal('Revert');
  world.run(1);
  world.runUntil(() => world.cluster.condition('Ready').reason === 'TakeOverReverted');
  assertOriginal(world);
}

/** Continues to the end, and stops the old servers when the status asks for it. */
export function complete(world: FakeTakeOver, beforeEachRound: () => unknown = () => undefined): void {
  world.runUntil(() => {
    beforeEachRound();
    if (world.cluster.status.conditions?.[0]?.reason === 'OldServersRunning')
      world.crashes = ({ metadata }) => SOURCE_PODS.includes(metadata.name);
    return world.stage === 'Securing';
  });
  assert.deepEqual(world.voters, NEW_PODS);
  assert.equal(world.cluster.status.bootstrap?.origin, 'TakenOver');
}
