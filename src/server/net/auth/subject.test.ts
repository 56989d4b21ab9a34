import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { test } from 'node:test';
import {
  BmpString,
  type Constructed,
  fromBER,
  IA5String,
  ObjectIdentifier,
  Sequence,
  Set,
  TeletexString,
  Utf8String,
  type BaseBlock,
} from 'asn1js';
import { testCa } from '../../../security/testing/certificates.ts';
import { subjectOf } from './subject.ts';

const { raw } = new X509Certificate((await testCa()).certificate);
const CN = '2.5.4.3';

/** A certificate with one attribute in each part of its subject. Its signature is wrong, which `subjectOf` does not check. */
function withSubject(attributes: readonly (readonly [oid: string, value: BaseBlock])[]): X509Certificate {
  const { result } = fromBER(raw, { parseEmbedded: false });
  const [signed] = (result as Constructed).valueBlock.value as [Constructed];
  const parts = attributes.map(
    ([oid, value]) => new Set({ value: [new Sequence({ value: [new ObjectIdentifier({ value: oid }), value] })] }),
  );
  signed.valueBlock.value[5] = new Sequence({ value: parts });
  return new X509Certificate(Buffer.from(result.toBER()));
}

const utf8 = (value: string): BaseBlock => new Utf8String({ value });

// The identities are those that X500Principal.getName of OpenJDK returns. e2e/interop/secure-clients.test.ts asks Java about usual subjects.
const SUBJECTS: readonly (readonly [identity: string, ...attributes: (readonly [string, BaseBlock])[]])[] = [
  ['CN=app,O=München', ['2.5.4.10', utf8('München')], [CN, utf8('app')]],
  [String.raw`CN=\ a\,O\=b\00\ `, [CN, utf8(' a,O=b\0 ')]],
  [`CN=${'x'.repeat(300)}`, [CN, utf8('x'.repeat(300))]],
  ['CN=', [CN, utf8('')]],
  ['CN=app', [CN, new TeletexString({ value: 'app' })]],
  ['1.2.840.113549.1.9.1=#1603614062', ['1.2.840.113549.1.9.1', new IA5String({ value: 'a@b' })]],
  ['2.25.329800735698586629295641978511506172918=#0c0161', ['2.25.329800735698586629295641978511506172918', utf8('a')]],
  ['2.999.1=#0c0161', ['2.999.1', utf8('a')]],
];

test('the identity of a certificate is its subject as Java writes it', () => {
  for (const [identity, ...attributes] of SUBJECTS) assert.equal(subjectOf(withSubject(attributes)), identity);
});

test('an empty subject is an empty identity', () => assert.equal(subjectOf(withSubject([])), ''));

// OpenJDK 17 reads these bytes as UTF-8, and so gives subjects that differ in such a character the same identity.
test('no character of a legacy string type is lost', () => {
  assert.equal(subjectOf(withSubject([[CN, new TeletexString({ value: 'é' })]])), 'CN=é');
  assert.equal(subjectOf(withSubject([[CN, new BmpString({ value: 'é' })]])), 'CN=#1e0200e9');
});

test('a certificate that cannot be read to its end has no identity', () => {
  for (const length of [0, 1, raw.length - 1]) assert.equal(subjectOf({ raw: raw.subarray(0, length) }), undefined);
});
