import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ApplyResult } from '../../../state/database/types.ts';
import { keeper } from '../../pipeline/testing/keeper-requests.ts';
import type { ClientWrite } from '../../pipeline/member-observer.ts';
import { writeSetAclRequest } from '../../../protocol/client/requests.ts';
import { JuteWriter } from '../../../protocol/jute-writer.ts';
import { OpCode, Perm, ReplyCode } from '../../../protocol/opcodes.ts';
import { auditedOperations } from './audited-operations.ts';

// Which entries each operation has is tested with Apache ZooKeeper as the reference, in e2e/interop/audit.test.ts.

function writeOf(type: number, frame: Uint8Array): ClientWrite {
  return { client: { address: '10.0.0.1' }, sessionId: 1n, type, frame, offset: 0, identities: [] };
}

test('an audited ACL contains no password hash', () => {
  const writer = new JuteWriter();
  const acl = [
    { scheme: 'digest', id: 'bob:secret-hash', perms: Perm.read | Perm.write },
    { scheme: 'ip', id: '10.0.0.0/8', perms: Perm.all },
  ];
  writeSetAclRequest(writer, { path: '/a', acl, version: -1 });
  assert.deepEqual(auditedOperations(writeOf(OpCode.setACL, writer.copy()), ReplyCode.noAuth, undefined), [
    { operation: 'setAcl', znode: '/a', acl: 'digest:bob:x:rw,ip:10.0.0.0/8:cdrwa', result: 'failure' },
  ]);
});

test('a malformed request is audited without its content, and a request that changes no znode is not audited', () => {
  const malformed = new Uint8Array([0, 0, 1]);
  for (const [type, operation] of [
    [OpCode.create, 'create'],
    [OpCode.delete, 'delete'],
    [OpCode.setData, 'setData'],
    [OpCode.setACL, 'setAcl'],
    [OpCode.multi, 'multiOperation'],
    [OpCode.removeRecursive, 'multiOperation'],
  ] as const) {
    const operations = auditedOperations(writeOf(type, malformed), ReplyCode.marshallingError, undefined);
    assert.deepEqual(operations, [{ operation, result: 'failure' }]);
  }
  assert.deepEqual(auditedOperations(writeOf(OpCode.closeSession, malformed), ReplyCode.ok, undefined), []);
});

function applied(type: number, path?: string, parts?: readonly ApplyResult[]): ApplyResult {
  return { type, error: ReplyCode.ok, path, stat: undefined, parts };
}

test('the writes of ClickHouse Keeper are audited with each znode that they have changed', () => {
  const writer = new JuteWriter();
  const [, write] = keeper.multi([
    keeper.createIfNotExists('/a'),
    keeper.removeRecursive('/a'),
    keeper.createIfNotExists('/b'),
  ]);
  write(writer);
  const result = applied(OpCode.multi, undefined, [
    applied(OpCode.check, '/a'),
    applied(OpCode.delete, '/a/x'),
    applied(OpCode.delete, '/a'),
    applied(OpCode.create, '/b'),
  ]);
  assert.deepEqual(auditedOperations(writeOf(OpCode.keeperMulti, writer.copy()), ReplyCode.ok, result), [
    { operation: 'delete', znode: '/a/x', result: 'success' },
    { operation: 'delete', znode: '/a', result: 'success' },
    { operation: 'create', znode: '/b', znode_type: 'persistent', result: 'success' },
  ]);
});
