import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inspectSnapshot } from '../../../history/streams/snapshot-file.ts';
import { sampleSnapshot } from '../../../history/testing/snapshots.ts';
import { inspectFields, render } from './backup-report.ts';

test('an unknown value is left out, such as the version of a member that is Apache ZooKeeper', () => {
  const fields = { member: 'zoo1:8080', version: undefined };
  assert.equal(render(fields, 'text'), 'member = zoo1:8080\n');
  assert.equal(render(fields, 'json'), '{"member":"zoo1:8080"}\n');
});

test('the result of inspect, as JSON and as text', async () => {
  const plain = await inspectSnapshot(ReadableStream.from([sampleSnapshot()]), 'f');
  const fields = JSON.parse(render(inspectFields('f', plain), 'json')) as Record<string, unknown>;
  assert.deepEqual(
    [fields['zxid'], fields['znodes'], fields['ephemerals'], fields['containers'], fields['sessions']],
    ['0x700000003', 7, 1, 1, 1],
  );
  assert.match(
    render(inspectFields('f', plain), 'text'),
    /^zxid = 0x700000003\n(.*\n)*largestSubtrees = \n(.*\n)* {2}\/kept {2}2 znodes, 24 bytes$/m,
  );
});
