import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { parseCoordinationBackup } from '../../../api/coordination-backup.ts';
import { parseCoordinationCluster } from '../../../api/coordination-cluster.ts';
import type { KubeObject } from '../../../api/objects.ts';
import { ApiError } from '../../kube/client/errors.ts';
import { SILENT } from '../../../common/testing/silent-logger.ts';
import type { PlannedEvent, Step } from '../../plan/model/result.ts';
import { AppliedObjects } from './applied-objects.ts';
import { executeSteps, OutdatedPlanError, type ExecutionFailure, type StepWriters } from './execute-steps.ts';
import type { ReconfigureOutcome } from '../cluster/reconfigure.ts';

const cluster = parseCoordinationCluster({
  apiVersion: 'zabkeeper.dev/v1alpha1',
  kind: 'CoordinationCluster',
  metadata: { name: 'test', namespace: 'default', uid: 'uid-1' },
});

function service(name: string, more: object = {}): KubeObject {
  return { apiVersion: 'v1', kind: 'Service', metadata: { name, namespace: 'default', uid: `uid-${name}`, ...more } };
}

const applyAandB: Step[] = ['a', 'b'].map((name) => ({ do: 'apply', kind: 'Service', object: service(name) }));
const label: Step = { do: 'patchMetadata', kind: 'Pod', name: 'test-0', uid: '1', labels: { a: 'b' } };
const expand: Step = { do: 'expandClaim', name: 'data-test-0', uid: '1', size: '2Gi' };
const retain: Step = { do: 'addOwners', kind: 'Secret', name: 'test-ca', owners: [] };

/** Executes steps and notes the writes, such as `apply a`. */
class StepExecutor {
  readonly writes: string[] = [];
  readonly #applied = new AppliedObjects();
  readonly #rejections: Readonly<Record<string, number | ApiError>>;
  readonly #reconfigured: ReconfigureOutcome;

  /** @param rejections The errors or HTTP statuses with which the API server rejects writes. */
  constructor(
    rejections: Readonly<Record<string, number | ApiError>> = {},
    reconfigured: ReconfigureOutcome = { result: 'done' },
  ) {
    this.#rejections = rejections;
    this.#reconfigured = reconfigured;
  }

  async execute(steps: readonly Step[], ...existing: readonly KubeObject[]): Promise<ExecutionFailure[]> {
    const client = {
      apply: async (_: unknown, object: KubeObject) => {
        await this.#write(`apply ${object.metadata.name}`);
        return { ...object, metadata: { ...object.metadata, resourceVersion: '2' } };
      },
      create: async (_: unknown, object: KubeObject) => await this.#write(`create ${object.metadata.name}`),
      delete: async (_: unknown, __: string, name: string) => await this.#write(`delete ${name}`),
      evict: async (_: unknown, __: string, name: string) => await this.#write(`evict ${name}`),
      addOwners: async (_: unknown, __: string, name: string) => await this.#write(`patch ${name}`),
      mergePatch: async (_: unknown, __: string, name: string) => await this.#write(`patch ${name}`),
    } as unknown as StepWriters['client'];
    return await executeSteps(
      cluster,
      steps,
      { existing },
      {
        client,
        applied: this.#applied,
        setFinalizers: async () => await this.#write('finalizers'),
        confirm: async () => await this.#write('confirm'),
        announce: async ({ reason }) => await this.#write(`announce ${reason}`),
        reconfigure: async () => this.#reconfigured,
        askMember: async () => 'it does not answer',
        issue: async () => ({}),
        logger: SILENT,
        clock: performance,
      },
    );
  }

  async #write(what: string): Promise<void> {
    const status = this.#rejections[what];
    if (status instanceof ApiError) throw status;
    if (status !== undefined) throw new ApiError(what, status, { message: `${what} is not allowed` });
    this.writes.push(what);
  }
}

test('steps are executed in order', async () => {
  const executor = new StepExecutor();
  assert.deepEqual(await executor.execute([{ do: 'setFinalizers', finalizers: [] }, ...applyAandB, expand]), []);
  assert.deepEqual(executor.writes, ['finalizers', 'apply a', 'apply b', 'patch data-test-0']);
});

test('a webhook that is down stops the plan even at an optional step', async () => {
  const error = new ApiError('patch', 500, { message: 'Internal error occurred: failed calling webhook "policy"' });
  const executor = new StepExecutor({ 'patch test-0': error, 'patch data-test-0': error, 'patch test-ca': error });
  for (const step of [label, expand, retain]) {
    const [failure] = await executor.execute([step, { do: 'setFinalizers', finalizers: [] }]);
    assert.deepEqual([failure?.reason, executor.writes], ['StepRejected', []]);
  }
});

test('a policy against further owners does not keep a deleted cluster', async () => {
  const executor = new StepExecutor({ 'patch test-ca': 403 });
  const [failure] = await executor.execute([retain, { do: 'setFinalizers', finalizers: [] }]);
  assert.deepEqual([failure?.reason, executor.writes], ['StepRejected', ['finalizers']]);
});

describe('an eviction', () => {
  const eviction: Step = { do: 'delete', kind: 'Pod', name: 'test-0', uid: '1', isEviction: true };

  test('takes the place of the deletion', async () => {
    const executor = new StepExecutor();
    assert.deepEqual(await executor.execute([eviction]), []);
    assert.deepEqual(executor.writes, ['confirm', 'evict test-0']);
  });

  test('that the budget does not allow is planned again, and the pod stays', async () => {
    const spent = new ApiError('evict', 429, { details: { causes: [{ reason: 'DisruptionBudget' }] } });
    const executor = new StepExecutor({ 'evict test-0': spent });
    await assert.rejects(executor.execute([eviction]), OutdatedPlanError);
    assert.deepEqual(executor.writes, ['confirm']);
  });

  test('that an overloaded API server rejects does not become a deletion', async () => {
    for (const status of [409, 429, 500, 503, 504]) {
      const executor = new StepExecutor({ 'evict test-0': status });
      await assert.rejects(executor.execute([eviction]), { status });
      assert.deepEqual(executor.writes, ['confirm']);
    }
  });

  test('whose webhook is down is reported, and the pod stays', async () => {
    const error = new ApiError('evict', 500, { message: 'Internal error occurred: failed calling webhook "a"' });
    const executor = new StepExecutor({ 'evict test-0': error });
    const [failure] = await executor.execute([eviction]);
    assert.deepEqual([failure?.reason, executor.writes], ['StepRejected', ['confirm']]);
  });

  test('that a role, a webhook or a second budget prevents does not stop the update', async () => {
    const denied = new ApiError('evict', 429, { message: 'admission webhook "a.example" denied the request: no' });
    const ambiguous = new ApiError('evict', 500, { message: 'This pod has more than one PodDisruptionBudget' });
    for (const error of [403, denied, ambiguous]) {
      const executor = new StepExecutor({ 'evict test-0': error });
      assert.deepEqual(await executor.execute([eviction]), []);
      assert.deepEqual(executor.writes, ['confirm', 'delete test-0']);
    }
  });
});

describe('a step that is rejected for good', () => {
  test('stops the plan, and the failure has the answer of the API server', async () => {
    const executor = new StepExecutor({ 'apply a': 422 });
    const [failure, ...others] = await executor.execute(applyAandB);
    assert.deepEqual([failure?.reason, failure?.stopsPlan, others], ['StepRejected', true, []]);
    assert.equal(failure?.message, 'The API server rejected applying Service a: apply a is not allowed');
    assert.deepEqual(executor.writes, []);
  });

  test('does not stop the plan where it expands a volume', async () => {
    const executor = new StepExecutor({ 'patch data-test-0': 403 });
    const [failure] = await executor.execute([expand, ...applyAandB]);
    assert.deepEqual([failure?.reason, failure?.stopsPlan], ['VolumeExpansionRejected', false]);
    assert.deepEqual(executor.writes, ['apply a', 'apply b']);
  });

  test('does not stop the plan where it changes labels: an operator without the permission does everything else', async () => {
    const executor = new StepExecutor({ 'patch test-0': 403 });
    const [failure] = await executor.execute([label, ...applyAandB]);
    assert.equal(
      failure?.message,
      'The API server rejected the change of labels or annotations of Pod test-0: patch test-0 is not allowed',
    );
    assert.deepEqual(executor.writes, ['apply a', 'apply b']);
  });

  test('does not stop the plan where it creates a scheduled backup: deleting expired ones may make room in a quota', async () => {
    const executor = new StepExecutor({ 'create nightly-2': 403 });
    const object = parseCoordinationBackup({
      apiVersion: 'zabkeeper.dev/v1alpha1',
      kind: 'CoordinationBackup',
      metadata: { name: 'nightly-2', namespace: 'default' },
      spec: { clusterRef: { name: 'test' }, destination: { s3: { bucket: 'backups' } } },
    } as KubeObject);
    const [failure] = await executor.execute([
      { do: 'create', kind: 'CoordinationBackup', object },
      { do: 'delete', kind: 'CoordinationBackup', name: 'nightly-0', uid: '0' },
    ]);
    assert.match(failure?.message ?? '', /rejected creating CoordinationBackup nightly-2/);
    assert.deepEqual(executor.writes, ['confirm', 'delete nightly-0']);
  });
});

test('metadata of an object that is gone need no change', async () => {
  assert.deepEqual(await new StepExecutor({ 'patch test-0': 404 }).execute([label]), []);
});

for (const status of [409, 429, 500]) {
  test(`an answer with HTTP status ${status} is thrown, so that the next reconcile tries again`, async () => {
    await assert.rejects(new StepExecutor({ 'apply a': status }).execute(applyAandB), ApiError);
  });
}

describe('a destructive step', () => {
  const announce: PlannedEvent = { type: 'Normal', reason: 'MemberRestarting', message: 'Restarting a' };
  const deletions: Step[] = [
    { do: 'delete', kind: 'Pod', name: 'a', uid: '1', resourceVersion: '5', announce },
    { do: 'delete', kind: 'PersistentVolumeClaim', name: 'b', uid: '2' },
  ];

  test('is executed after its Event, if the CoordinationCluster is unchanged', async () => {
    const executor = new StepExecutor();
    await executor.execute(deletions);
    assert.deepEqual(executor.writes, ['confirm', 'announce MemberRestarting', 'delete a', 'delete b']);
    const outdated = new StepExecutor({ confirm: 409 });
    await assert.rejects(outdated.execute(deletions), { status: 409 });
    assert.deepEqual(outdated.writes, []);
  });

  test('is not put off by a slow step that every plan would repeat, nor by an earlier deletion', async (context) => {
    let nowMs = 0;
    context.mock.method(performance, 'now', () => (nowMs += 10_000));
    await assert.rejects(new StepExecutor().execute([label, ...deletions]), OutdatedPlanError);
    const executor = new StepExecutor({ 'patch test-0': 403 });
    await executor.execute([label, { do: 'askMember', podName: 'a' } as Step, ...deletions]);
    assert.deepEqual(executor.writes.slice(-2), ['delete a', 'delete b']);
  });

  test('is also the apply of a StatefulSet with fewer replicas, which ends pods', async () => {
    const set = (replicas: number): KubeObject =>
      Object.assign(service('test'), { kind: 'StatefulSet', spec: { replicas, template: { metadata: {} } } });
    const resize = (replicas: number): Step => ({ do: 'apply', kind: 'StatefulSet', object: set(replicas) });
    for (const [replicas, expected] of [
      [2, ['confirm', 'apply test']],
      [0, ['confirm', 'apply test']],
      [5, ['apply test']],
      [3, ['apply test']],
    ] as const) {
      const executor = new StepExecutor();
      await executor.execute([resize(replicas)], set(3));
      assert.deepEqual(executor.writes, expected, `from 3 to ${replicas}`);
    }
    const outdated = new StepExecutor({ confirm: 409 });
    await assert.rejects(outdated.execute([resize(0)], set(3)), { status: 409 });
    assert.deepEqual(outdated.writes, []);
  });
});

test('an Event about the removal of a finalizer is recorded before it, as the resource may be gone afterwards', async () => {
  const executor = new StepExecutor();
  const announce: PlannedEvent = { type: 'Normal', reason: 'SnapshotRetained', message: 'Retained it' };
  await executor.execute([{ do: 'setFinalizers', finalizers: [], announce }]);
  assert.deepEqual(executor.writes, ['announce SnapshotRetained', 'finalizers']);
});

describe('a reconfiguration', () => {
  const through = { podName: 'test-0', address: '10.0.0.1' };
  const announce = { type: 'Normal', reason: 'MemberLeaving', message: 'Removing test-2' } as const;
  const change: Step = { do: 'reconfigure', through, leaving: 3, version: '100000001', announce };

  for (const outcome of [{ result: 'done' }, { result: 'unknown', why: 'connectionLoss' }] as const) {
    test(`with the outcome ${outcome.result} is no failure: the next reconcile reads the configuration`, async () => {
      const executor = new StepExecutor({}, outcome);
      assert.deepEqual(await executor.execute([change]), []);
      assert.deepEqual(executor.writes, ['confirm', 'announce MemberLeaving']);
    });
  }

  test('that the leader rejects stops the plan', async () => {
    const executor = new StepExecutor({}, { result: 'rejected', why: 'noAuth: /zookeeper/config' });
    assert.deepEqual(await executor.execute([change, ...applyAandB]), [
      {
        reason: 'ReconfigRejected',
        message: 'The leader rejected the reconfiguration (server 3 leaves): noAuth: /zookeeper/config',
        stopsPlan: true,
      },
    ]);
    assert.deepEqual(executor.writes, ['confirm', 'announce MemberLeaving']);
  });

  test('is not requested if the CoordinationCluster has changed', async () => {
    const executor = new StepExecutor({ confirm: 409 });
    await assert.rejects(executor.execute([change]), { status: 409 });
    assert.deepEqual(executor.writes, []);
  });
});

describe('an object that was applied before', () => {
  const applyA = applyAandB.slice(0, 1);

  test('is applied again only if something else has changed or replaced it', async () => {
    const executor = new StepExecutor();
    await executor.execute(applyA);
    await executor.execute(applyA, service('a', { resourceVersion: '2' }));
    assert.equal(executor.writes.length, 1, 'it is as it was applied');
    await executor.execute(applyA, service('a', { resourceVersion: '3' }));
    assert.equal(executor.writes.length, 2, 'its version has changed');
    await executor.execute(applyA, service('a', { resourceVersion: '3' }));
    assert.equal(executor.writes.length, 2, 'a stale cache still shows the version before the apply');
    await executor.execute(applyA, service('a', { resourceVersion: '2', uid: 'other' }));
    assert.equal(executor.writes.length, 3, 'it is another object of the same name');
  });

  test('is applied again if its labels, annotations or owners are missing, which does not change the generation', async () => {
    const metadata = {
      generation: 1,
      labels: { a: 'b' },
      annotations: { size: '3' },
      ownerReferences: [{ apiVersion: 'v1', kind: 'Owner', name: 'o', uid: 'owner' }],
    };
    const steps: Step[] = [{ do: 'apply', kind: 'Service', object: service('a', metadata) }];
    for (const change of [{ labels: {} }, { annotations: { size: '9' } }, { ownerReferences: [] }]) {
      const executor = new StepExecutor();
      await executor.execute(steps);
      await executor.execute(steps, service('a', metadata));
      assert.equal(executor.writes.length, 1);
      await executor.execute(steps, service('a', { ...metadata, ...change }));
      assert.equal(executor.writes.length, 2, JSON.stringify(change));
    }
  });
});

for (const [status, cause] of [
  [404, /cert-manager is not installed/],
  [500, /is not allowed/],
] as const) {
  test(`a Certificate that fails with ${status} is reported, and does not stop the plan`, async () => {
    const executor = new StepExecutor({ 'apply c': status });
    const [failure] = await executor.execute([
      { do: 'apply', kind: 'Certificate', object: service('c'), branch: 'certManager' },
      { do: 'apply', kind: 'Certificate', object: service('d'), branch: 'certManager' },
      ...applyAandB,
    ]);
    assert.equal(failure?.reason, 'CertManagerUnavailable');
    assert.match(failure.message, cause);
    assert.deepEqual(executor.writes, ['apply a', 'apply b']);
  });
}

for (const [kind, resource, used, limited, isDeleted] of [
  ['StatefulSet', 'count/statefulsets.apps', 2, 2, true],
  ['StatefulSet', 'count/statefulsets.apps', 2, 1, false],
  ['Pod', 'requests.cpu', 2, 2, false],
] as const) {
  test(`a ${kind} is ${isDeleted ? 'deleted' : 'kept'} if a quota with ${used} of ${limited} rejects its successor`, async () => {
    const message = `"a" is forbidden: exceeded quota: team, requested: ${resource}=1, used: ${resource}=${used}, limited: ${resource}=${limited}`;
    const executor = new StepExecutor({ 'create a': new ApiError('create', 403, { message }) });
    const failures = await executor.execute([{ do: 'delete', kind, name: 'a', uid: '1', successors: [service('a')] }]);
    assert.deepEqual([executor.writes.includes('delete a'), failures.length], [isDeleted, isDeleted ? 0 : 1]);
  });
}

test('only a taken name shows that the successor would be admitted, and no other conflict does', async () => {
  const deletion = { do: 'delete', kind: 'StatefulSet', name: 'a', uid: '1', successors: [service('a')] } as const;
  const taken = new StepExecutor({ 'create a': new ApiError('create', 409, { reason: 'AlreadyExists' }) });
  const other = new StepExecutor({ 'create a': new ApiError('create', 409, { reason: 'Conflict' }) });
  await taken.execute([deletion]);
  await assert.rejects(other.execute([deletion]), { status: 409 });
  assert.deepEqual([taken.writes.includes('delete a'), other.writes.includes('delete a')], [true, false]);
});
