import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mayJoin } from './joining-hosts.ts';

const MEMBERS = ['zk-1.peers.team1.svc.', '10.0.0.1'];

test('by default, a new host differs from a member only by its number', () => {
  for (const host of ['zk-12.peers.team1.svc', 'ZK-3.peers.team1.svc', '10.0.0.1']) {
    assert.ok(mayJoin(host, MEMBERS, undefined), host);
  }
  for (const host of [
    'zk-1.peers.team2.svc',
    'web-1.peers.team1.svc',
    'zk-1.peers.team1.svc.evil',
    'zk-1',
    '11.0.0.1',
  ]) {
    assert.ok(!mayJoin(host, MEMBERS, undefined), host);
  }
});

test('joiningHosts replaces the default, and a wildcard stands for one label', () => {
  const patterns = ['*.new.svc', '10.0.0.2'];
  for (const host of ['a.new.svc', '10.0.0.2']) assert.ok(mayJoin(host, MEMBERS, patterns), host);
  for (const host of ['a.b.new.svc', 'new.svc', 'zk-2.peers.team1.svc'])
    assert.ok(!mayJoin(host, MEMBERS, patterns), host);
});
