import assert from 'node:assert/strict';
import { test } from 'node:test';
import { render } from './backup-report.ts';

test('an unknown value is left out, such as the version of a member that is Apache ZooKeeper', () => {
  const fields = { member: 'zoo1:8080', version: undefined };
  assert.equal(render(fields, 'text'), 'member = zoo1:8080\n');
  assert.equal(render(fields, 'json'), '{"member":"zoo1:8080"}\n');
});
