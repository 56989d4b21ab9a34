import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AdminClient } from '../../client/admin-client.ts';
import { parseAdminAddresses, rankSnapshotSources } from './snapshot-sources.ts';

test('a sick member is asked after the leader, but before a member that does not serve', async (t) => {
  const statuses = [
    { state: 'looking', serving: false },
    { state: 'follower', serving: true, sickness: { cause: 'slowReplies' } },
    { state: 'leader', serving: true },
    { state: 'follower', serving: true },
  ];
  t.mock.method(AdminClient.prototype, 'status', () => Promise.resolve(statuses.shift()));
  const sources = await rankSnapshotSources(['looking:1', 'sick:1', 'leader:1', 'follower:1'], undefined);
  assert.deepEqual(
    sources.map(({ address }) => address),
    ['follower:1', 'leader:1', 'sick:1', 'looking:1'],
  );
});

test('an admin address consists of a host and a port', () => {
  assert.deepEqual(parseAdminAddresses('zoo1:8080, 10.0.0.1:8080,[::1]:8080'), [
    'zoo1:8080',
    '10.0.0.1:8080',
    '[::1]:8080',
  ]);
  for (const invalid of [
    'zoo1',
    'zoo1:8080/chroot',
    'user:password@zoo1:8080',
    'zoo1:8080,',
    '',
    'zoo1:99999',
    '::1:8080',
  ]) {
    assert.throws(() => parseAdminAddresses(invalid), {
      code: 'ZK_CLI_ARGUMENTS',
      message: /is not the address of an admin server; write --server/,
    });
  }
});
