import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Perm } from '../../../protocol/opcodes.ts';
import type { Acl, Identity } from '../../../protocol/records.ts';
import { checkAcl, resolveAcl } from './acl.ts';
import { isInIpRange, parseClientAddress, parseIpAddress, parseIpRange } from '../../../common/ip-address.ts';

const acl = (...entries: [scheme: string, id: string, perms?: number][]): Acl[] =>
  entries.map(([scheme, id, perms = Perm.all]) => ({ perms, scheme, id }));
const identities = (...entries: [scheme: string, id: string][]): Identity[] =>
  entries.map(([scheme, id]) => ({ scheme, id }));

const checks: [client: string, acl: Acl[], perm: number, identities: Identity[], isAllowed: boolean][] = [
  ['any client, by an empty ACL', [], Perm.write, [], true],
  ['any client, by world:anyone', acl(['world', 'anyone']), Perm.write, [], true],
  ['any client, by world:anyone without that permission', acl(['world', 'anyone', Perm.read]), Perm.write, [], false],
  ['any client, by another id of world', acl(['world', 'someone']), Perm.read, identities(['world', 'someone']), false],
  ['super', acl(['digest', 'u:x', 0]), Perm.admin, identities(['super', '']), true],
  ['the user of the digest', acl(['digest', 'u:x']), Perm.read, identities(['digest', 'u:x']), true],
  ['a user with another digest', acl(['digest', 'u:x']), Perm.read, identities(['digest', 'u:y']), false],
  [
    'an identity of another scheme with the same id',
    acl(['digest', 'u:x']),
    Perm.read,
    identities(['ip', 'u:x']),
    false,
  ],
  [
    'a client with two identities, by the second one',
    acl(['digest', 'u:x']),
    Perm.read,
    identities(['ip', '::1'], ['digest', 'u:x']),
    true,
  ],
  ['an address in the range', acl(['ip', '10.1.0.0/16']), Perm.read, identities(['ip', '10.1.2.3']), true],
  ['an address outside of the range', acl(['ip', '10.1.0.0/16']), Perm.read, identities(['ip', '10.2.2.3']), false],
  ['an identity of an unknown scheme', acl(['mad', 'x']), Perm.read, identities(['mad', 'x']), false],
];

for (const [client, list, perm, ids, isAllowed] of checks) {
  test(`access is ${isAllowed ? 'allowed' : 'denied'} for ${client}`, () => {
    assert.equal(checkAcl(list, perm, ids), isAllowed);
  });
}

test('duplicate entries are removed; entries with different permissions are not duplicates', () => {
  const list = acl(['world', 'anyone'], ['world', 'anyone', 1], ['world', 'anyone']);
  assert.deepEqual(resolveAcl(list, []), acl(['world', 'anyone'], ['world', 'anyone', 1]));
});

test('resolving an ACL reads each entry a few times only, and fails if the result has more than 1000 entries', () => {
  let reads = 0;
  const entry = (perms: number): Acl => ({
    scheme: 'world',
    id: 'anyone',
    get perms() {
      reads++;
      return perms;
    },
  });
  const list = Array.from({ length: 1000 }, (_, i) => entry(i));
  assert.equal(resolveAcl(list, [])?.length, 1000);
  assert.ok(reads < 10 * list.length, `${reads} reads of ${list.length} entries`);
  assert.equal(resolveAcl([...list, entry(1000)], []), undefined);
  // The limit applies after `auth` is replaced by the client's identities.
  const ids = identities(...Array.from({ length: 100 }, (_, i): [string, string] => ['digest', `u${i}:x`]));
  const auth = (perms: number): Acl => ({ scheme: 'auth', id: '', perms });
  const auths = Array.from({ length: 11 }, (_, i) => auth(i));
  assert.equal(resolveAcl(auths, ids), undefined);
  assert.equal(resolveAcl(auths.slice(1), ids)?.length, 1000);
});

test('repeated checks of an ACL do not read its entries again', () => {
  let reads = 0;
  const entry = (scheme: string, id: string): Acl => ({
    scheme,
    get id() {
      reads++;
      return id;
    },
    perms: Perm.read,
  });
  const list = Array.from({ length: 500 }, (_, i) => [
    entry('ip', `10.${i}.0.0/16`),
    entry('digest', `u${i}:x`),
  ]).flat();
  const client = identities(['ip', '10.3.0.1']);
  const others = Array.from({ length: 100 }, (_, i) => identities(['ip', '11.0.0.1'], ['digest', `v${i}:x`]));
  for (let i = 0; i < 100; i++) {
    assert.ok(checkAcl(list, Perm.read, client));
    assert.ok(!checkAcl(list, Perm.write, client));
    assert.ok(!checkAcl(list, Perm.read, others[i] ?? []));
  }
  assert.ok(reads < 10 * list.length, `${reads} reads of ${list.length} entries`);
});

test('auth is replaced by the authenticated identities of the client', () => {
  const ids = identities(['ip', '10.0.0.1'], ['digest', 'u:x'], ['digest', 'v:y']);
  assert.deepEqual(resolveAcl(acl(['auth', '', 3]), ids), acl(['digest', 'u:x', 3], ['digest', 'v:y', 3]));
});

const invalid: [description: string, acl: Acl[]][] = [
  ['without entries', []],
  ['with auth, from a client that is not authenticated,', acl(['auth', ''])],
  ['with another id of world', acl(['world', 'someone'])],
  ['with a digest without a colon', acl(['digest', 'user'])],
  ['with a digest with two colons', acl(['digest', 'a:b:c'])],
  ['with a digest with nothing after the colon', acl(['digest', 'user:'])],
  ['with a host name instead of an address', acl(['ip', 'localhost'])],
  ['with a prefix longer than the address', acl(['ip', '10.0.0.0/33'])],
  ['with an unknown scheme', acl(['mad', 'x'])],
  ['with scheme super', acl(['super', ''])],
  ['with one invalid entry', acl(['world', 'anyone'], ['ip', ''])],
];
for (const [description, list] of invalid) {
  test(`an ACL ${description} is invalid`, () =>
    assert.equal(resolveAcl(list, identities(['ip', '10.0.0.1'])), undefined));
}

const addresses: [text: string, bytes: readonly number[] | undefined][] = [
  ['1.2.3.255', [1, 2, 3, 255]],
  ['1.2.3.256', undefined],
  ['1.2.3', undefined],
  ['1.2.3.', undefined],
  ['', undefined],
  ['::', Array<number>(16).fill(0)],
  ['::1', [...Array<number>(15).fill(0), 1]],
  ['1::', [0, 1, ...Array<number>(14).fill(0)]],
  ['1:2:3:4:5:6:7:8', [0, 1, 0, 2, 0, 3, 0, 4, 0, 5, 0, 6, 0, 7, 0, 8]],
  ['fd00::a:ffff', [0xfd, 0, ...Array<number>(11).fill(0), 10, 255, 255]],
  ['1:2:3:4:5:6:7', undefined],
  ['1:2:3:4::5:6:7:8', undefined],
  ['1::2::3', undefined],
  ['12345::', undefined],
  ['1:::2', undefined],
  ['g::', undefined],
  ['::ffff:1.2.3.4', undefined],
];
for (const [text, bytes] of addresses) {
  test(`the address "${text}" is ${bytes === undefined ? 'invalid' : 'parsed'}`, () => {
    const parsed = parseIpAddress(text);
    assert.deepEqual(parsed === undefined ? undefined : [...parsed], bytes);
  });
}

const ranges: [address: string, range: string, isInside: boolean][] = [
  ['10.1.2.3', '0.0.0.0/0', true],
  ['10.1.2.3', '10.1.2.3', true],
  ['10.1.2.4', '10.1.2.3', false],
  ['10.1.2.3', '10.1.2.2/31', true],
  ['10.1.2.4', '10.1.2.2/31', false],
  ['10.127.0.0', '10.64.0.0/10', true],
  ['10.128.0.0', '10.64.0.0/10', false],
  ['fd01::5', 'fd00::/8', true],
  ['fe01::5', 'fd00::/8', false],
  ['10.0.0.1', '::/0', false],
  ['::ffff:10.0.0.1', '10.0.0.0/8', true],
];
for (const [address, range, isInside] of ranges) {
  test(`${address} is ${isInside ? '' : 'not '}in ${range}`, () => {
    const parsed = parseIpRange(range);
    assert.ok(parsed);
    const client = parseClientAddress(address);
    assert.ok(client);
    assert.equal(isInIpRange(client, parsed), isInside);
  });
}
