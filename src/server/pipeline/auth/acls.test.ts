import assert from 'node:assert/strict';
import { test } from 'node:test';
import { digestIdentity, HASHES } from '../../../common/digest-hashes.ts';
import { readMultiResponse } from '../../../protocol/client/multi.ts';
import { readGetAclResponse } from '../../../protocol/client/responses.ts';
import { OpCode, Perm, ReplyCode } from '../../../protocol/opcodes.ts';
import { readAcl } from '../../../protocol/record-codecs.ts';
import { OPEN_ACL, send, statOf } from '../testing/requests.ts';
import { errorOf, replyTo, startSingleMember } from '../testing/single-member.ts';
import { createAccess } from './access.ts';

test('ACLs restrict access, expand `auth`, and hide password hashes from clients without admin permission', () => {
  const { ensemble, client } = startSingleMember();
  const other = ensemble.connectClient(1);
  send.auth(client, 'digest', 'ann:secret');
  send.create(client, '/own', { acl: [{ perms: Perm.all, scheme: 'auth', id: '' }] });
  send.create(client, '/open', {
    acl: [
      { perms: Perm.read, scheme: 'world', id: 'anyone' },
      { perms: Perm.all, scheme: 'auth', id: '' },
    ],
  });
  ensemble.run();
  assert.equal(errorOf(ensemble, other, send.getData(other, '/own')), ReplyCode.noAuth);
  assert.equal(errorOf(ensemble, other, send.setData(other, '/own', 'x')), ReplyCode.noAuth);
  assert.equal(errorOf(ensemble, other, send.create(other, '/own/x')), ReplyCode.noAuth);
  assert.equal(errorOf(ensemble, other, send.path(other, OpCode.getACL, '/own')), ReplyCode.noAuth);
  const mine = readGetAclResponse(replyTo(ensemble, client, send.path(client, OpCode.getACL, '/own')).body);
  assert.equal(mine.acl.length, 1);
  assert.match(mine.acl[0]?.id ?? '', /^ann:.{28}$/);
  const theirs = readAcl(replyTo(ensemble, other, send.path(other, OpCode.getACL, '/open')).body);
  assert.ok(theirs.some(({ id }) => id === 'ann:x'));
  const set = send.setAcl(client, '/own', OPEN_ACL, 0);
  assert.equal(statOf(replyTo(ensemble, client, set)).aversion, 1);
  assert.equal(errorOf(ensemble, other, send.getData(other, '/own')), ReplyCode.ok);
  assert.equal(errorOf(ensemble, client, send.setAcl(client, '/own', OPEN_ACL, 0)), ReplyCode.badVersion);
});

test('with letAnySaslUserDoX, one name in an ACL stands for all SASL users, and for no other client', () => {
  const acl = [{ perms: Perm.read, scheme: 'sasl', id: 'anyone' }];
  const allows = (anySaslUser: string | undefined, perm: number, scheme: string) =>
    createAccess({ skipAcl: false, digestAuth: undefined, logins: { anySaslUser } }).allows(acl, perm, [
      { scheme, id: 'ann' },
    ]);
  assert.ok(allows('anyone', Perm.read, 'sasl'));
  assert.ok(!allows('anyone', Perm.write, 'sasl'));
  assert.ok(!allows('anyone', Perm.read, 'digest'));
  assert.ok(!allows('all', Perm.read, 'sasl'));
  assert.ok(!allows(undefined, Perm.read, 'sasl'));
});

test('the super user and skipACL bypass all ACLs', () => {
  const digest = 'super:D/InIHSb7yEEbrWz8b9l71RjZJU=';
  const { ensemble, client } = startSingleMember({ digestAuth: { hash: HASHES['SHA-1'], superDigest: digest } });
  send.create(client, '/none', { acl: [{ perms: Perm.admin, scheme: 'ip', id: '10.1.1.1' }] });
  assert.equal(errorOf(ensemble, client, send.getData(client, '/none')), ReplyCode.noAuth);
  send.auth(client, 'digest', 'super:test');
  assert.equal(errorOf(ensemble, client, send.getData(client, '/none')), ReplyCode.ok);

  const lax = startSingleMember({ skipAcl: true });
  send.create(lax.client, '/none', { acl: [{ perms: 0, scheme: 'ip', id: '10.1.1.1' }] });
  assert.equal(errorOf(lax.ensemble, lax.client, send.getData(lax.client, '/none')), ReplyCode.ok);
});

test('the digest scheme can use other hash functions, or be disabled', () => {
  const superDigest = digestIdentity('super:test', 'SHA-512');
  const strong = startSingleMember({ digestAuth: { hash: HASHES['SHA-512'], superDigest } });
  send.auth(strong.client, 'digest', 'ann:secret');
  send.create(strong.client, '/own', { acl: [{ perms: Perm.all, scheme: 'auth', id: '' }] });
  const other = strong.ensemble.connectClient(1);
  send.auth(other, 'digest', 'super:test');
  const { acl } = readGetAclResponse(replyTo(strong.ensemble, other, send.path(other, OpCode.getACL, '/own')).body);
  assert.deepEqual(acl, [{ perms: Perm.all, scheme: 'digest', id: digestIdentity('ann:secret', 'SHA-512') }]);

  const { ensemble, client } = startSingleMember({ digestAuth: undefined });
  const digest = [{ perms: Perm.all, scheme: 'digest', id: 'ann:x' }];
  assert.equal(errorOf(ensemble, client, send.create(client, '/a', { acl: digest })), ReplyCode.invalidAcl);
  send.auth(client, 'digest', 'ann:secret');
  ensemble.run();
  assert.equal(client.replies.at(-1)?.error, ReplyCode.authFailed);
});

test('an auth packet with an unknown scheme gets AuthFailed and closes the connection', () => {
  const { ensemble, client } = startSingleMember();
  send.auth(client, 'nonsense', 'x');
  ensemble.run();
  assert.equal(client.replies.at(-1)?.error, ReplyCode.authFailed);
  assert.match(client.closeReason ?? '', /authentication/);
});

test('a client that expects another ensemble is disconnected without a reply', () => {
  const cases = [
    { ensembleNames: ['a', 'b'], name: 'b', replies: [ReplyCode.ok], isClosed: false },
    { ensembleNames: ['a', 'b'], name: '', replies: [ReplyCode.ok], isClosed: false },
    { ensembleNames: ['a', 'b'], name: 'c', replies: [], isClosed: true },
    { ensembleNames: [], name: 'c', replies: [ReplyCode.ok], isClosed: false },
    { ensembleNames: undefined, name: 'c', replies: [ReplyCode.authFailed], isClosed: true },
  ];
  for (const { ensembleNames, name, ...expected } of cases) {
    const { ensemble, client } = startSingleMember({ ensembleNames });
    send.auth(client, 'ensemble', name);
    ensemble.run();
    const replies = client.replies.map(({ error }) => error);
    assert.deepEqual({ replies, isClosed: client.closeReason !== undefined }, expected);
  }
});

test('the identities of a client have a size limit, because every write carries them', () => {
  const { ensemble, client } = startSingleMember();
  for (let i = 0; i < 50; i++) send.auth(client, 'digest', `user${i}:password`);
  ensemble.run();
  assert.equal(client.closeReason, undefined);
  send.auth(client, 'digest', `${'x'.repeat(600_000)}:password`);
  ensemble.run();
  assert.equal(client.replies.at(-1)?.error, ReplyCode.authFailed);
  assert.match(client.closeReason ?? '', /identities/);
});

test('the ACLs of a multi have a size limit after `auth` is expanded', () => {
  const { ensemble, client } = startSingleMember();
  for (let i = 0; i < 10; i++) send.auth(client, 'digest', `${i}${'x'.repeat(450)}:password`);
  const creates = (count: number): number =>
    send.multi(
      client,
      Array.from({ length: count }, (_, i) => ({
        type: OpCode.create,
        path: `/${count}-${i}`,
        data: null,
        acl: [{ perms: Perm.all, scheme: 'auth', id: '' }],
        flags: 0,
      })),
    );
  const allowed = readMultiResponse(replyTo(ensemble, client, creates(500)).body);
  assert.ok(allowed.every(({ type }) => type === OpCode.create));
  const refused = readMultiResponse(replyTo(ensemble, client, creates(1500)).body);
  assert.ok(refused.some((result) => result.type === OpCode.error && result.error === ReplyCode.marshallingError));
  assert.equal(errorOf(ensemble, client, send.exists(client, '/1500-0')), ReplyCode.noNode);
});
