import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';
import { parseCoordinationBackupSchedule } from '../../src/api/coordination-backup-schedule.ts';
import type { KubeObject } from '../../src/api/objects.ts';
import type { TakeOver } from '../../src/api/take-over.ts';
import { planSchedule } from '../../src/operator/plan/backup/plan-schedule.ts';
import { FakeBackupCluster, type AttemptOutcome } from '../../src/operator/plan/testing/fake-backup-cluster.ts';
import { FakeCluster, readyCluster } from '../../src/operator/plan/testing/fake-cluster.ts';
import { FakeTakeOver } from '../../src/operator/plan/testing/fake-take-over.ts';
import { FakeTenant } from '../../src/operator/plan/testing/fake-tenants.ts';
import { minutes } from '../../src/operator/plan/testing/scheduled-backups.ts';
import { runProgram } from '../support/run-program.ts';
import { interopPaths } from '../support/server-programs.ts';

// Runs the health checks of config/gitops with the interpreters of Flux and Argo CD, on statuses that the operator's plan has written.

/** The expressions of Flux, in the order in which it evaluates them. */
const FLUX_ORDER = ['inProgress', 'failed', 'current'] as const;

type FluxResult = (typeof FLUX_ORDER)[number];
type FluxCheck = { readonly kind: string } & Partial<Record<FluxResult, string>>;

const read = (name: string): unknown =>
  parse(readFileSync(new URL(`../../config/gitops/${name}.yaml`, import.meta.url), 'utf8'));
const flux = (read('flux-kustomization') as { spec: { healthCheckExprs: FluxCheck[] } }).spec.healthCheckExprs;
const argo = (read('argocd-cm') as { data: Record<string, string> }).data;

async function healthOf(object: KubeObject): Promise<[flux: FluxResult, argo: string]> {
  const check = flux.find(({ kind }) => kind === object.kind);
  const cel = FLUX_ORDER.map((name) => check?.[name] ?? 'false');
  const lua = argo[`resource.customizations.health.zabkeeper.dev_${object.kind}`];
  const input = JSON.stringify({ cel, lua, object });
  const { exitCode, output } = await runProgram({ program: join(interopPaths.goPrograms, 'health'), args: [], input });
  assert.equal(exitCode, 0, output);
  const result = JSON.parse(output) as { cel: (boolean | string)[]; lua: string };
  const decisive = result.cel.findIndex((value) => value !== false);
  // Flux keeps waiting after an error. Only a missing status may cause one.
  if (typeof result.cel[decisive] !== 'string') return [FLUX_ORDER[decisive] ?? 'inProgress', result.lua];
  assert.ok(!('status' in object), output);
  return ['inProgress', result.lua];
}

function cluster(change: (cluster: FakeCluster) => void, seconds = 10): KubeObject {
  const fake = readyCluster();
  change(fake);
  fake.run(seconds);
  return fake.resource;
}

function takeOver(goal: TakeOver['goal'], rounds = 60): KubeObject {
  const world = new FakeTakeOver('servers', goal);
  world.run(rounds);
  return world.cluster.resource;
}

function backup(seconds: number, outcome: AttemptOutcome = 'succeeds'): KubeObject {
  const fake = new FakeBackupCluster();
  fake.run(seconds, outcome);
  return fake.resource;
}

/** @param target Its cluster, if that exists. */
function schedule(suspend: boolean, target: KubeObject | undefined): KubeObject {
  const backupTemplate = { clusterRef: { name: 'test' }, destination: { s3: { bucket: 'backups' } } };
  const resource = parseCoordinationBackupSchedule({
    apiVersion: 'zabkeeper.dev/v1alpha1',
    kind: 'CoordinationBackupSchedule',
    metadata: { name: 'hourly', namespace: 'default', uid: 'uid', creationTimestamp: minutes(1), generation: 1 },
    spec: { schedule: '@hourly', suspend, backupTemplate },
  } as KubeObject);
  const times = { due: minutes(0), next: minutes(60) };
  const observed = {
    now: minutes(2),
    times,
    cluster: target,
    backups: [],
    unsupportedBackups: [],
    restoringClusters: [],
  };
  const { status } = planSchedule(resource, observed, { defaultImage: 'zabkeeper', operatorNamespace: 'system' });
  return Object.assign(resource, { status });
}

const NEW = new FakeCluster().resource;
const WAITING = ['inProgress', 'Progressing'] as const;
const HEALTHY = ['current', 'Healthy'] as const;
const SUSPENDED = ['current', 'Suspended'] as const;
const FAILED = ['failed', 'Degraded'] as const;
/** It may recover by itself. */
const DEGRADED = ['inProgress', 'Degraded'] as const;

const CASES: Readonly<Record<string, readonly [KubeObject, readonly [FluxResult, string]]>> = {
  'a cluster without a status': [NEW, WAITING],
  'a ready cluster': [readyCluster().resource, HEALTHY],
  'an edit that the operator has not seen': [cluster((one) => one.edit({ replicas: 5 }), 0), WAITING],
  'an update': [cluster((one) => one.edit({ image: 'good:2' }), 3), WAITING],
  'a paused cluster': [cluster((one) => one.edit({ paused: true })), SUSPENDED],
  'a hibernated cluster': [cluster((one) => one.edit({ hibernated: true })), SUSPENDED],
  'an absent member': [cluster((one) => one.stopNode(1)), DEGRADED],
  'a manifest that is not allowed': [
    cluster((one) => Object.assign(one, { restrictions: { images: [] } }).edit({ image: 'other' })),
    FAILED,
  ],
  'a take-over that has begun': [takeOver('Trial', 3), WAITING],
  'a take-over on trial': [takeOver('Trial'), SUSPENDED],
  'a take-over that is reverted': [takeOver('Revert'), SUSPENDED],
  'an attached observer': [takeOver('Attach'), HEALTHY],
  'a backup without a status': [backup(0), WAITING],
  'a running backup': [backup(1), WAITING],
  'a complete backup': [backup(10), HEALTHY],
  'a failed backup': [backup(30, 'fails'), FAILED],
  'an active schedule': [schedule(false, NEW), HEALTHY],
  'a suspended schedule': [schedule(true, NEW), SUSPENDED],
  'a schedule without its cluster': [schedule(false, undefined), DEGRADED],
};

for (const [what, [object, expected]] of Object.entries(CASES)) {
  test(`${what}: ${expected.join(' for Flux, ')} for Argo CD`, async () => {
    assert.deepEqual(await healthOf(object), expected);
  });
}

test('a tenant is healthy once it is ready, and degraded in a namespace that is not allowed', async () => {
  const tenants = [new FakeTenant(), new FakeTenant().settle(), new FakeTenant({}, { tenants: {} }).settle()];
  assert.deepEqual(await Promise.all(tenants.map(({ resource }) => healthOf(resource))), [
    ['inProgress', 'Progressing'],
    ['current', 'Healthy'],
    ['inProgress', 'Degraded'],
  ]);
});
