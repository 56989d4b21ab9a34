import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseAllDocuments } from 'yaml';
import { restrictions } from '../api/restrictions.ts';
import { listFolder, readProjectFile } from './generated-files.ts';

interface Rule {
  readonly apiGroups: readonly string[];
  readonly resources: readonly string[];
  readonly verbs: readonly string[];
}

interface Manifest {
  readonly rules?: readonly Rule[];
  readonly spec?: { readonly matchConstraints: { readonly resourceRules: readonly Rule[] } };
}

const read = (file: string): Manifest[] =>
  parseAllDocuments(readProjectFile(file)).map((document) => document.toJS() as Manifest);
const namesOf = ({ apiGroups, resources }: Rule): string[] =>
  apiGroups.flatMap((group) => resources.map((resource) => `${group}:${resource}`));

test('the admission policy sees every kind that RBAC lets the operator write', () => {
  const seen = new Set(
    read('config/admission/operator-writes.yaml')[0]?.spec?.matchConstraints.resourceRules.flatMap(namesOf),
  );
  const unseen = listFolder('config/rbac')
    .flatMap((file) => read(`config/rbac/${file}`))
    .flatMap(({ rules = [] }) => rules)
    .filter(({ verbs }) => verbs.some((verb) => !['get', 'list', 'watch', 'bind'].includes(verb)))
    .flatMap(namesOf)
    .filter((name) => !seen.has(name) && !/:(events|leases)$|^zabkeeper\.dev:\w+\/(status|finalizers)$/.test(name));
  assert.deepEqual(unseen, []);
});

test('the role that is bound in all namespaces has no Secrets', () => {
  assert.equal(read('config/rbac/cluster-role.yaml')[0]?.rules?.flatMap(namesOf).includes(':secrets'), false);
});

test('the chart accepts the same restrictions as the operator', () => {
  const { properties } = JSON.parse(readProjectFile('config/helm/zabkeeper-operator/values.schema.json')) as {
    properties: { restrictions: { propertyNames: { enum: string[] } } };
  };
  assert.deepEqual(properties.restrictions.propertyNames.enum, Object.keys(restrictions.shape));
});
