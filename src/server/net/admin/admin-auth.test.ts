import assert from 'node:assert/strict';
import type { IncomingMessage } from 'node:http';
import { test } from 'node:test';
import { AdminAuth } from './admin-auth.ts';
import type { ServerView } from '../server-view.ts';

/** Checks requests against a server that accepts only the credentials `right`. */
function createAuth(usesForwardedAddress = false) {
  const clock = { nowMs: 0 };
  const asked: (string | undefined)[] = [];
  const addresses: string[] = [];
  const view: Partial<ServerView> = {
    config: { admin: { usesForwardedAddress } } as ServerView['config'],
    checkAdminAccess: (authorization, { address }) => {
      asked.push(authorization);
      addresses.push(address);
      if (authorization === undefined) return 'missing';
      return authorization === 'right' ? 'allowed' : 'notAuthorized';
    },
  };
  const guard = new AdminAuth(view as ServerView, () => clock.nowMs);
  const login = (authorization: string | undefined, remoteAddress = '10.0.0.1') =>
    guard.authorize({
      headers: { authorization, 'x-forwarded-for': '10.7.7.7, 10.8.8.8' },
      socket: { remoteAddress },
    } as unknown as IncomingMessage);
  return { clock, asked, addresses, login };
}

test('after ten failed logins an address is rejected for the rest of the minute', () => {
  const { clock, asked, login } = createAuth();
  for (let i = 0; i < 10; i++) assert.equal(login(`guess ${i}`)?.status, 403);
  clock.nowMs = 20_500;
  const error = login('right');
  assert.equal(error?.status, 429);
  assert.deepEqual(error.headers, { 'retry-after': '40' });
  assert.equal(asked.length, 10, 'the credentials of a rejected address are not checked');
  assert.equal(login('right', '10.0.0.2'), undefined);
  clock.nowMs = 60_000;
  assert.equal(login('right'), undefined);
});

test('the address in X-Forwarded-For counts only if zoo.cfg says so', () => {
  const [direct, forwarded] = [createAuth(false), createAuth(true)];
  direct.login('right');
  forwarded.login('right');
  assert.deepEqual([direct.addresses, forwarded.addresses], [['10.0.0.1'], ['10.7.7.7']]);
});

test('requests without credentials do not count as failed logins', () => {
  const { login } = createAuth();
  for (let i = 0; i < 50; i++) assert.equal(login(undefined)?.status, 401);
  assert.equal(login('right'), undefined);
});

test('the failures of the oldest address are forgotten when too many addresses fail', () => {
  const { login } = createAuth();
  for (let i = 0; i < 10; i++) login('wrong', 'first');
  for (let i = 0; i < 1000; i++) login('wrong', `address ${i}`);
  assert.equal(login('right', 'first'), undefined);
});
