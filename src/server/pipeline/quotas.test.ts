import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeUtf8, encodeUtf8 } from '../../common/utf8.ts';
import { readMultiResponse } from '../../protocol/client/multi.ts';
import { readGetDataResponse } from '../../protocol/client/responses.ts';
import { CreateMode, OpCode, ReplyCode } from '../../protocol/opcodes.ts';
import { Ensemble } from './testing/ensemble.ts';
import { OPEN_ACL, send } from './testing/requests.ts';
import { errorOf, replyTo, startSingleMember, type SingleMember } from './testing/single-member.ts';
import type { TestClient } from './testing/test-client.ts';

/** Sets a quota on a znode like the command `setquota`, and returns when it is in effect. */
function setQuota(ensemble: Ensemble, client: TestClient, path: string, limits: string): void {
  send.create(client, `/zookeeper/quota${path}`);
  send.create(client, `/zookeeper/quota${path}/zookeeper_limits`, { data: encodeUtf8(limits) });
  const last = send.create(client, `/zookeeper/quota${path}/zookeeper_stats`, { data: encodeUtf8('count=0,bytes=0') });
  assert.equal(errorOf(ensemble, client, last), ReplyCode.ok);
}

/** `/app` has 2 znodes and 4 bytes of data, and a quota. */
function memberWithQuota(limits: string, enforceQuota = true): SingleMember {
  const { ensemble, client } = startSingleMember({ enforceQuota, extendedTypesEnabled: true });
  send.create(client, '/app', { data: encodeUtf8('1234') });
  send.create(client, '/app/x');
  setQuota(ensemble, client, '/app', limits);
  return { ensemble, client };
}

const COUNT_3 = 'count=-1,bytes=-1=;byteHardLimit=-1;countHardLimit=3';
const BYTES_6 = 'count=-1,bytes=-1=;byteHardLimit=6;countHardLimit=-1';

test('every way to create a znode fails above the hard limit of znodes, and works again after a delete', () => {
  const { ensemble, client } = memberWithQuota(COUNT_3);
  assert.equal(errorOf(ensemble, client, send.create(client, '/app/x/y')), ReplyCode.ok);
  for (const type of [OpCode.create, OpCode.create2, OpCode.createContainer]) {
    for (const flags of type === OpCode.createContainer ? [CreateMode.container] : [0, 1, 2, 3]) {
      const xid = send.create(client, '/app/z', { type, flags });
      assert.equal(errorOf(ensemble, client, xid), ReplyCode.quotaExceeded, `type ${type}, flags ${flags}`);
    }
  }
  assert.equal(errorOf(ensemble, client, send.create(client, '/other')), ReplyCode.ok);
  assert.equal(errorOf(ensemble, client, send.setData(client, '/app/x', 'any length')), ReplyCode.ok);
  send.delete(client, '/app/x/y');
  assert.equal(errorOf(ensemble, client, send.create(client, '/app/z')), ReplyCode.ok);
});

test('create and setData fail above the hard limit of bytes; the version is checked after the quota, as in ZooKeeper', () => {
  const { ensemble, client } = memberWithQuota(BYTES_6);
  assert.equal(errorOf(ensemble, client, send.setData(client, '/app/x', 'abc', 99)), ReplyCode.quotaExceeded);
  assert.equal(errorOf(ensemble, client, send.setData(client, '/app/x', 'ab', 99)), ReplyCode.badVersion);
  assert.equal(errorOf(ensemble, client, send.setData(client, '/app', '123456')), ReplyCode.ok);
  const create = send.create(client, '/app/y', { data: encodeUtf8('1') });
  assert.equal(errorOf(ensemble, client, create), ReplyCode.quotaExceeded);
  assert.equal(errorOf(ensemble, client, send.create(client, '/app/y')), ReplyCode.ok);
});

test('requests that do not wait for replies cannot exceed a hard limit together', () => {
  const { ensemble, client } = memberWithQuota(COUNT_3);
  const xids = ['/app/1', '/app/2', '/app/3'].map((path) => send.create(client, path));
  const remove = send.delete(client, '/app/1');
  const last = send.create(client, '/app/4');
  ensemble.run();
  const { ok, quotaExceeded } = ReplyCode;
  assert.deepEqual(
    [...xids, remove, last].map((xid) => client.reply(xid)?.error),
    [ok, quotaExceeded, quotaExceeded, ok, ok],
  );
});

test('a multi fails if its operations exceed a hard limit together, and then changes nothing', () => {
  const { ensemble, client } = memberWithQuota(COUNT_3);
  const create = (path: string) =>
    ({ type: OpCode.create, path, data: null, acl: OPEN_ACL, flags: CreateMode.persistent }) as const;
  const remove = { type: OpCode.delete, path: '/app/1', version: -1 } as const;
  const errorsOf = (xid: number): (number | undefined)[] =>
    readMultiResponse(replyTo(ensemble, client, xid).body).map((part) => ('error' in part ? part.error : undefined));
  const failed = send.multi(client, [create('/app/1'), create('/app/2')]);
  const replaced = send.multi(client, [create('/app/1'), remove, create('/app/2')]);
  assert.deepEqual(errorsOf(failed), [ReplyCode.ok, ReplyCode.quotaExceeded]);
  assert.deepEqual(errorsOf(replaced), [undefined, undefined, undefined]);
});

test('the leader enforces quotas for the clients of all members', () => {
  const ensemble = Ensemble.startServing(3, { enforceQuota: true });
  const client = ensemble.connectClient(ensemble.leader);
  send.create(client, '/app');
  setQuota(ensemble, client, '/app', 'count=-1,bytes=-1=;byteHardLimit=-1;countHardLimit=1');
  for (const id of ensemble.running) {
    const client = ensemble.connectClient(id);
    assert.equal(errorOf(ensemble, client, send.create(client, '/app/x')), ReplyCode.quotaExceeded);
  }
});

test('exceeded limits are logged at intervals, and rejections are counted by the first name of the path', () => {
  const { ensemble, client } = memberWithQuota('count=2,bytes=-1=;byteHardLimit=-1;countHardLimit=3');
  const warnings = (): string[] =>
    ensemble.logs.flatMap(({ message, fields }) =>
      fields['code'] === 'ZK_QUOTA_EXCEEDED' ? [message.split('.')[0] ?? ''] : [],
    );
  send.create(client, '/app/1');
  send.create(client, '/app/2');
  ensemble.run();
  assert.deepEqual(warnings(), ['a write exceeds the soft limit of a quota']);
  ensemble.advance(10_000);
  send.create(client, '/app/2');
  send.create(client, '/app/2');
  ensemble.run();
  assert.deepEqual(warnings().slice(1), ['rejected a write that exceeds the hard limit of a quota']);
  assert.deepEqual([...ensemble.member(1).status().counts.quotaRejections], [['app', 3]]);
});

test('without enforceQuota, a hard limit only causes a warning', () => {
  const { ensemble, client } = memberWithQuota(COUNT_3, false);
  for (const path of ['/app/1', '/app/2', '/app/3']) {
    assert.equal(errorOf(ensemble, client, send.create(client, path)), ReplyCode.ok);
  }
  const stats = send.getData(client, '/zookeeper/quota/app/zookeeper_stats');
  const { data } = readGetDataResponse(replyTo(ensemble, client, stats).body);
  assert.equal(decodeUtf8(data ?? new Uint8Array(0)), 'count=5,bytes=4');
  assert.match(JSON.stringify(ensemble.logs), /enforceQuota=true/);
  assert.equal(ensemble.member(1).status().counts.quotaRejections.size, 0);
});
