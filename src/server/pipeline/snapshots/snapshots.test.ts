import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeUtf8 } from '../../../common/utf8.ts';
import { readGetDataResponse } from '../../../protocol/client/responses.ts';
import { Ensemble } from '../testing/ensemble.ts';
import { send } from '../testing/requests.ts';
import { replyTo, startSingleMember } from '../testing/single-member.ts';

test('a snapshot contains the state at one moment, and only a serving member provides one', () => {
  const { ensemble, client } = startSingleMember();
  const { zxid } = replyTo(ensemble, client, send.create(client, '/a'));
  const snapshot = ensemble.member(1).snapshot();
  assert.equal(snapshot?.zxid, zxid);
  replyTo(ensemble, client, send.create(client, '/b'));
  let body = '';
  for (let piece = snapshot?.next(100); piece !== undefined; piece = snapshot?.next(100)) {
    body += Buffer.from(piece).toString('latin1');
  }
  assert.deepEqual([body.includes('/a'), body.includes('/b')], [true, false]);
  const looking = new Ensemble(1);
  looking.startAll();
  assert.equal(looking.member(1).snapshot(), undefined);
});

test('a member saves snapshots by number of transactions, and recovers from the latest one and the log', () => {
  const { ensemble, client } = startSingleMember({ snapshotEveryTransactions: 10 });
  for (let i = 0; i < 25; i++) send.create(client, `/n${i}`, { data: encodeUtf8(`data ${i}`) });
  ensemble.run();
  for (let i = 25; i < 50; i++) {
    send.create(client, `/n${i}`);
    ensemble.run();
  }
  assert.ok((ensemble.savedSnapshots(1).at(-1) ?? 0) > 0);
  const before = ensemble.member(1).status();
  ensemble.crash(1);
  ensemble.start(1);
  ensemble.untilServing();
  const after = ensemble.member(1).status();
  assert.deepEqual([after.znodes, after.sessions, after.dataBytes], [before.znodes, before.sessions, before.dataBytes]);
  const again = ensemble.connectClient(1);
  const data = readGetDataResponse(replyTo(ensemble, again, send.getData(again, '/n7')).body).data;
  assert.deepEqual(data, encodeUtf8('data 7'));
});

test('a member saves snapshots by log size too, so that a few large transactions do not fill the volume', () => {
  const { ensemble, client } = startSingleMember({ snapshotEveryBytes: 10_000 });
  send.create(client, '/small');
  ensemble.run();
  assert.deepEqual(ensemble.savedSnapshots(1), []);
  for (let i = 0; i < 20; i++) {
    send.create(client, `/large${i}`, { data: new Uint8Array(3_000) });
    ensemble.run();
  }
  const zxids = new Set(ensemble.savedSnapshots(1));
  assert.ok(zxids.size > 5, `${zxids.size} snapshots of 60 kB`);
});
