import assert from 'node:assert/strict';
import { resolve } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { apply, kubectl } from './support/kubectl.ts';
import { recreateNamespace } from './support/namespaces.ts';
import { isAuthorized } from './support/rights.ts';

const NAMESPACE = 'e2e-installation';
const CRDS = resolve(import.meta.dirname, '../../crds');

before(() => recreateNamespace(NAMESPACE));
after(() => kubectl(['delete', 'namespace', NAMESPACE, '--wait=false']));

test('kubectl apply -f crds installs the CRDs and ends without an error', async () => {
  const output = await kubectl(['apply', '--dry-run=server', '-f', CRDS]);
  const names = [...output.matchAll(/^customresourcedefinition\.apiextensions\.k8s\.io\/(\w+)\.zabkeeper\.dev /gm)];
  assert.deepEqual(
    names.map(([, name]) => name),
    ['coordinationbackups', 'coordinationbackupschedules', 'coordinationclusters', 'coordinationtenants'],
  );
});

/** What users with a role of Kubernetes in a namespace may do there. */
const PERMISSIONS: Readonly<
  Record<string, { readonly allowed: readonly string[]; readonly denied: readonly string[] }>
> = {
  view: {
    allowed: [
      'get coordinationclusters',
      'watch coordinationbackups',
      'list coordinationbackupschedules',
      'get coordinationtenants',
    ],
    denied: [
      'create coordinationclusters',
      'delete coordinationbackups',
      'create coordinationtenants',
      'patch coordinationclusters --subresource=scale',
    ],
  },
  edit: {
    allowed: [
      'get coordinationclusters',
      'create coordinationbackups',
      'create coordinationtenants',
      'patch coordinationclusters --subresource=scale',
    ],
    denied: ['update coordinationclusters --subresource=status', 'update coordinationtenants --subresource=status'],
  },
  admin: {
    allowed: ['get coordinationclusters', 'delete coordinationclusters', 'update coordinationbackupschedules'],
    denied: ['update coordinationclusters --subresource=status'],
  },
};

/** Whether a member of a group may do something in the namespace. */
async function isAllowed(group: string, action: string): Promise<boolean> {
  return isAuthorized('e2e-user', NAMESPACE, `${action} --as-group=${group}`);
}

describe('a user with a role of Kubernetes has permissions for the custom resources', () => {
  for (const [role, { allowed, denied }] of Object.entries(PERMISSIONS)) {
    test(role, async () => {
      const group = `e2e-${role}`;
      const apiGroup = 'rbac.authorization.k8s.io';
      await apply({
        apiVersion: `${apiGroup}/v1`,
        kind: 'RoleBinding',
        metadata: { name: role, namespace: NAMESPACE },
        roleRef: { apiGroup, kind: 'ClusterRole', name: role },
        subjects: [{ apiGroup, kind: 'Group', name: group }],
      });
      for (const action of allowed) assert.ok(await isAllowed(group, action), `${role} can ${action}`);
      for (const action of denied) assert.ok(!(await isAllowed(group, action)), `${role} cannot ${action}`);
    });
  }
});
