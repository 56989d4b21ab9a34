import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bootstrapLatch } from './cluster-status.ts';
import { COORDINATION_CLUSTER, coordinationClusterSpec, parseCoordinationCluster } from './coordination-cluster.ts';
import { customResourceDefinition, structuralSchema } from './custom-resource-definition.ts';
import { RESOURCE_DEFINITIONS } from './definitions.ts';

type Schema = Record<string, unknown>;

/** Every schema inside of a schema. */
function* schemasIn(value: unknown): Generator<Schema> {
  if (Array.isArray(value)) for (const item of value) yield* schemasIn(item);
  else if (value !== null && typeof value === 'object') {
    yield value as Schema;
    for (const member of Object.values(value)) yield* schemasIn(member);
  }
}

test('each CRD takes at most 85 % of the annotation in which kubectl apply keeps a copy of it', () => {
  // The API server limits the annotations of an object to 256 KiB. Other tools add some of their own.
  const bytesMax = 0.85 * 256 * 1024;
  for (const definition of RESOURCE_DEFINITIONS) {
    // Go writes each of these characters as an escape sequence of six.
    const json = JSON.stringify(customResourceDefinition(definition)).replaceAll(/[<>&]/g, '\\u0000');
    const bytes = Buffer.byteLength(json);
    assert.ok(bytes <= bytesMax, `${definition.type.kind} has ${bytes} bytes: shorten its descriptions`);
  }
});

test('schemas are structural, as Kubernetes requires', () => {
  for (const definition of RESOURCE_DEFINITIONS) {
    for (const schema of schemasIn(customResourceDefinition(definition))) {
      for (const key of ['$schema', '$ref', 'propertyNames', 'anyOf', 'oneOf', 'allOf', 'const']) {
        assert.ok(!(key in schema), `${definition.type.kind}: ${key}`);
      }
      assert.notEqual(schema['additionalProperties'], false);
    }
  }
});

/** The paths of all properties in a schema that lack a description. */
function* undescribed(schema: Schema, path: string): Generator<string> {
  const properties = (schema['properties'] ?? {}) as Record<string, Schema>;
  for (const [name, property] of Object.entries(properties)) {
    if (typeof property['description'] !== 'string') yield `${path}.${name}`;
    yield* undescribed(property, `${path}.${name}`);
  }
  const { items, additionalProperties } = schema;
  for (const inner of [items, additionalProperties]) {
    if (inner !== null && typeof inner === 'object') yield* undescribed(inner as Schema, `${path}[]`);
  }
}

test('kubectl explain describes every field', () => {
  for (const { type, spec, status } of RESOURCE_DEFINITIONS) {
    const paths = [
      ...undescribed(structuralSchema(spec), `${type.kind}.spec`),
      ...undescribed(structuralSchema(status), `${type.kind}.status`),
    ];
    assert.deepEqual(paths, []);
  }
});

test('every validation rule has a message', () => {
  for (const definition of RESOURCE_DEFINITIONS) {
    for (const schema of schemasIn(customResourceDefinition(definition))) {
      const rules = (schema['x-kubernetes-validations'] ?? []) as { rule: string; message?: string }[];
      for (const { rule, message } of rules) assert.ok((message ?? '').length > 15, rule);
    }
  }
});

test('the bootstrap latch is atomic: no field of another manager stays in it', () => {
  const { properties, ...schema } = structuralSchema(bootstrapLatch);
  assert.ok(properties);
  assert.equal(schema['x-kubernetes-map-type'], 'atomic');
});

test('the operator fills in the same defaults as the API server', () => {
  const parsed = parseCoordinationCluster({ apiVersion: '', kind: COORDINATION_CLUSTER.kind, metadata: { name: 'a' } });
  const properties = structuralSchema(coordinationClusterSpec)['properties'] as Record<string, Schema>;
  for (const [name, { default: value }] of Object.entries(properties)) {
    assert.deepEqual(parsed.spec[name as keyof typeof parsed.spec], value, name);
  }
});

test('parsing drops unknown fields and adds defaults', () => {
  const object = {
    apiVersion: 'zabkeeper.dev/v1alpha1',
    kind: 'CoordinationCluster',
    metadata: { name: 'a' },
    spec: { replicas: 5, storage: { size: '2Gi' }, fieldOfNewerVersion: true },
  };
  const { spec } = parseCoordinationCluster(object);
  assert.equal(spec.replicas, 5);
  assert.deepEqual(spec.storage, { size: '2Gi', whenDeleted: 'Retain', whenScaled: 'Retain' });
  assert.ok(!('fieldOfNewerVersion' in spec));
});
