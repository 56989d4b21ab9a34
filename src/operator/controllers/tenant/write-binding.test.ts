import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { CoordinationTenant } from '../../../api/coordination-tenant.ts';
import { ApiError } from '../../kube/client/errors.ts';
import type { Secret } from '../../resources/kubernetes.ts';
import { writeBinding } from './write-binding.ts';

function writeWithError(message: string) {
  const fail = () => Promise.reject(new ApiError('write', 500, { message }));
  return writeBinding({ create: fail, replace: fail }, {} as CoordinationTenant, {} as Secret);
}

test('a webhook that is down is reported, and another internal error is left to the retry', async () => {
  const detail = 'Internal error occurred: failed calling webhook "policy"';
  assert.deepEqual(await writeWithError(detail), { cause: 'rejected', detail });
  await assert.rejects(writeWithError('etcdserver: leader changed'), /leader changed/);
});
