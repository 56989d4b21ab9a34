import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeUtf8, encodeUtf8 } from '../../common/utf8.ts';
import { SASL_CRYPTO } from '../sasl-crypto.ts';
import { DigestMd5Client, DigestMd5Server } from './digest-md5.ts';
import type { SaslStep } from './mechanism.ts';

const TARGET = { service: 'imap', host: 'elwood.innosoft.com' };
const USERS = new Map([
  ['chris', 'secret'],
  ['"ä,\\', '密码'],
]);

function tokenOf(step: SaslStep): Uint8Array {
  assert.ok(step.state !== 'failed' && step.token !== null);
  return step.token;
}

/** An exchange up to the client's response. */
function begin(login = {}, serverCrypto = SASL_CRYPTO, clientCrypto = SASL_CRYPTO) {
  const server = new DigestMd5Server({ ...TARGET, passwordOf: (user) => USERS.get(user) }, serverCrypto);
  const client = new DigestMd5Client({ ...TARGET, user: 'chris', password: 'secret', ...login }, clientCrypto);
  return { server, client, response: tokenOf(client.step(tokenOf(server.step(new Uint8Array(0))))) };
}

test('the example of RFC 2831', () => {
  const { server, client, response } = begin(
    {},
    { ...SASL_CRYPTO, nonce: () => 'OA6MG9tEQGm2hh' },
    { ...SASL_CRYPTO, nonce: () => 'OA6MHXh6VqTrRk' },
  );
  assert.match(decodeUtf8(response), /response=d388dad90d4bbd760a152321f2143af7/);
  const proof = tokenOf(server.step(response));
  assert.equal(decodeUtf8(proof), 'rspauth=ea40f60335c427b5527b84dbabcdfffd');
  assert.equal(client.step(proof).state, 'done');
});

test('names and passwords may contain any character', () => {
  const { server, response } = begin({ user: '"ä,\\', password: '密码' });
  assert.partialDeepStrictEqual(server.step(response), { state: 'done', user: '"ä,\\' });
});

test('a wrong password, an unknown user and a login for another service fail', () => {
  for (const login of [{ password: 'guess' }, { user: 'unknown', password: '' }, { service: 'smtp' }]) {
    const { server, response } = begin(login);
    assert.equal(server.step(response).state, 'failed');
  }
});

test('a recorded response is of no use, and an exchange allows one attempt', () => {
  const { server, response } = begin();
  assert.equal(server.step(begin().response).state, 'failed');
  assert.equal(server.step(response).state, 'failed');
});

test('malformed responses fail', () => {
  for (const suffix of [',username="other"', ',"', `,padding=${'x'.repeat(5000)}`]) {
    const { server, response } = begin();
    assert.equal(server.step(encodeUtf8(decodeUtf8(response) + suffix)).state, 'failed');
  }
});

test('the client rejects a server that does not have the password', () => {
  assert.equal(begin().client.step(encodeUtf8(`rspauth=${'0'.repeat(32)}`)).state, 'failed');
});
