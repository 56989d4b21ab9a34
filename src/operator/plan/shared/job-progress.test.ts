import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Job, Pod } from '../../resources/kubernetes.ts';
import { jobProgress } from './job-progress.ts';

test('a Job is complete once zabctl has succeeded, even if its kubelet never ends the pod', () => {
  const job = { metadata: { name: 'backup' }, status: { active: 1 } } as Job;
  const pod = (exitCode: number): Pod => ({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'backup-1', labels: { 'batch.kubernetes.io/job-name': 'backup' } },
    status: { phase: 'Running', containerStatuses: [{ name: 'zabctl', state: { terminated: { exitCode, message: '{}' } } }] },
  });
  assert.deepEqual([jobProgress(job, [pod(0)]), jobProgress(job, [pod(1)])], ['complete', 'running']);
});
