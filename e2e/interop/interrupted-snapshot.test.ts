import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { it } from 'node:test';
import { AdminClient } from '../../src/client/admin-client.ts';
import { ZooKeeper } from '../../src/client/zookeeper.ts';
import { fourLetterWord } from '../support/four-letter.ts';
import { RelayedEnsemble } from '../support/relayed-ensemble.ts';
import { waitFor } from '../support/wait-for.ts';
import { RawConnection } from './raw/connection.ts';
import { worldAll } from './raw/records.ts';

/** The first znode that the follower misses. It is near the start of the snapshot. */
const MISSED = '/missed-by-the-follower';
/** More than the leader keeps for a DIFF. */
const [WRITES, VALUE_BYTES] = [1000, 50_000];

it('a follower whose leader fails during a snapshot has its old data again, and later gets the new data', async (t) => {
  const relayed = await RelayedEnsemble.prepare({
    'readonlymode.enabled': true,
    'admin.enableServer': true,
    'admin.trustRootAcl': true,
  });
  t.after(() => relayed.stop());
  const { ensemble } = relayed;
  await ensemble.startAll();
  const leader = await ensemble.leader();
  const [follower, other] = await ensemble.followers();
  assert.ok(follower && other);
  const stateOfFollower = async () => {
    const { lastZxid, znodes } = await new AdminClient(`127.0.0.1:${follower.spec.ports.admin}`).status();
    return { lastZxid, znodes };
  };
  const first = await RawConnection.open({ port: follower.clientPort });
  await first.do({ op: 'create', path: '/old', data: Buffer.from('old'), acl: worldAll, flags: 0 });
  const administrator = { perms: 31, scheme: 'digest', id: `admin:${hash('sha1', 'admin:secret', 'base64')}` };
  await first.do({ op: 'setACL', path: '/', acl: [...worldAll, administrator], version: -1 });
  await first.close();
  const before = await stateOfFollower();
  await follower.stop();

  const writer = await RawConnection.open({ port: leader.clientPort });
  const data = Buffer.alloc(VALUE_BYTES);
  await writer.do({ op: 'create', path: MISSED, data: null, acl: worldAll, flags: 0 });
  for (let at = 0; at < 100; at++)
    await writer.do({ op: 'create', path: `${MISSED}/${at}`, data, acl: worldAll, flags: 0 });
  for (let at = 0; at < WRITES; at++) await writer.do({ op: 'setData', path: `${MISSED}/0`, data, version: -1 });
  await writer.close();

  relayed.holdAfter(MISSED);
  await follower.start();
  await waitFor('the follower receives a snapshot', async () => /receiving a snapshot/.test(await follower.logTail()));
  assert.deepEqual(await stateOfFollower(), before);

  const recorder = await fetch(`http://127.0.0.1:${follower.spec.ports.admin}/commands/recorder`, {
    headers: { authorization: 'digest admin:secret' },
  });
  assert.equal(recorder.status, 200, await recorder.text());

  // The relay still holds the rest of the snapshot, so the follower leaves after its initLimit.
  await Promise.all([leader.kill(), other.kill()]);
  await waitFor('the follower is read-only', async () => (await fourLetterWord(follower.clientPort, 'isro')) === 'ro', {
    timeoutMs: 60_000,
  });
  assert.deepEqual(await stateOfFollower(), before);
  const reader = new ZooKeeper(`127.0.0.1:${follower.clientPort}`, { acceptsReadOnly: true });
  t.after(() => reader.close());
  assert.equal(Buffer.from((await reader.get('/old')).data ?? []).toString(), 'old');
  await reader.close();

  relayed.release();
  await other.start();
  await waitFor('the follower has a leader', async () => (await fourLetterWord(follower.clientPort, 'isro')) === 'rw');
  const zk = new ZooKeeper(`127.0.0.1:${follower.clientPort}`);
  t.after(() => zk.close());
  assert.equal((await zk.get(`${MISSED}/0`)).stat.version, WRITES);
});
