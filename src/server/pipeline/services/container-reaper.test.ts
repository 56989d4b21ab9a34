import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createDatabase } from '../../../state/database/database.ts';
import type { Database, Znode } from '../../../state/database/types.ts';
import { OpCode } from '../../../protocol/opcodes.ts';
import type { Txn } from '../../../protocol/transactions.ts';
import {
  ContainerReaper,
  DEFAULT_CONTAINER_SETTINGS,
  PATHS_LENGTH_PER_STEP_MAX,
  ZNODES_PER_STEP_MAX,
} from './container-reaper.ts';

const ACL = [{ perms: 31, scheme: 'world', id: 'anyone' }];
const CREATED_MS = 1_000_000;
const TTL_MS = 500;

/** Creates containers, one of which becomes empty, and TTL znodes, one of which is changed later. */
function transactions(): Txn[] {
  const created = { data: null, acl: ACL, parentCVersion: -1 };
  return [
    { type: OpCode.createContainer, path: '/new', ...created },
    { type: OpCode.createContainer, path: '/full', ...created },
    { type: OpCode.create, path: '/full/child', ephemeral: false, ...created },
    { type: OpCode.createContainer, path: '/empty', ...created },
    { type: OpCode.create, path: '/empty/child', ephemeral: false, ...created },
    { type: OpCode.delete, path: '/empty/child' },
    { type: OpCode.createTTL, path: '/old', ttlMs: TTL_MS, ...created },
    { type: OpCode.createTTL, path: '/changed', ttlMs: TTL_MS, ...created },
    { type: OpCode.setData, path: '/changed', data: null, version: 1 },
  ];
}

function databaseWithContainers(): Database {
  const database = createDatabase({ watchSink: () => undefined });
  for (const [i, txn] of transactions().entries()) {
    const timeMs = txn.type === OpCode.setData ? CREATED_MS + TTL_MS : CREATED_MS;
    database.apply({ sessionId: 1n, cxid: 1, zxid: i + 1, timeMs, type: txn.type }, txn);
  }
  return database;
}

test('paths are only built for znodes to delete: with a million containers, building all of them would block the leader for seconds', () => {
  const database = databaseWithContainers();
  const pathsBuilt: string[] = [];
  const watched = (znodes: Iterable<Znode>): Znode[] =>
    [...znodes].map((znode) => ({
      children: znode.children,
      storedCversion: znode.storedCversion,
      mtimeMs: znode.mtimeMs,
      storedEphemeralOwner: znode.storedEphemeralOwner,
      get path() {
        pathsBuilt.push(znode.path);
        return znode.path;
      },
    })) as Znode[];
  const view: Partial<Database> = {
    containers: () => watched(database.containers()),
    ttlZnodes: () => watched(database.ttlZnodes()),
  };
  const reaper = new ContainerReaper(view as Database, true, DEFAULT_CONTAINER_SETTINGS, 0);
  const candidates = reaper.candidates(0, CREATED_MS + TTL_MS + 1);
  assert.deepEqual(candidates, ['/empty', '/old']);
  assert.deepEqual(pathsBuilt, candidates);
});

test('znodes above the limit per minute are deleted in the next minute, whatever the interval is', () => {
  const settings = { checkIntervalMs: 3_600_000, deletionsPerMinuteMax: 1, neverUsedTimeoutMs: 0 };
  const reaper = new ContainerReaper(databaseWithContainers(), true, settings, 0);
  assert.equal(reaper.nextCheckMs, 3_600_000);
  const wallMs = CREATED_MS + TTL_MS + 1;
  assert.deepEqual(reaper.candidates(3_600_000, wallMs), ['/empty']);
  assert.equal(reaper.nextCheckMs, 3_660_000);
});

test('a container that never had a child is deleted after the configured time', () => {
  const settings = { ...DEFAULT_CONTAINER_SETTINGS, neverUsedTimeoutMs: 10_000 };
  const reaper = new ContainerReaper(databaseWithContainers(), false, settings, 0);
  assert.deepEqual(reaper.candidates(60_000, CREATED_MS + 10_000), ['/empty']);
  assert.deepEqual(reaper.candidates(120_000, CREATED_MS + 10_001), ['/new', '/empty']);
});

test('a check of many znodes takes several steps, between which the tree may change', () => {
  const database = createDatabase({ watchSink: () => undefined });
  const apply = (txn: Txn): unknown =>
    database.apply({ sessionId: 1n, cxid: 1, zxid: database.lastZxid + 1, timeMs: CREATED_MS, type: txn.type }, txn);
  const created = { data: null, acl: ACL, parentCVersion: -1 };
  const paths = Array.from({ length: ZNODES_PER_STEP_MAX + 3 }, (_, i) => `/${i}`);
  for (const path of paths) apply({ type: OpCode.createContainer, path, ...created });
  apply({ type: OpCode.createTTL, path: '/ttl', ttlMs: TTL_MS, ...created });
  const reaper = new ContainerReaper(database, true, { ...DEFAULT_CONTAINER_SETTINGS, neverUsedTimeoutMs: 1 }, 0);
  const wallMs = CREATED_MS + TTL_MS + 1;

  assert.deepEqual(reaper.candidates(60_000, wallMs), paths.slice(0, ZNODES_PER_STEP_MAX));
  assert.equal(reaper.nextCheckMs, 60_000);
  const [replaced = '', filled = '', unchanged] = paths.slice(ZNODES_PER_STEP_MAX);
  apply({ type: OpCode.delete, path: replaced });
  apply({ type: OpCode.create, path: replaced, ephemeral: false, ...created });
  apply({ type: OpCode.create, path: `${filled}/child`, ephemeral: false, ...created });
  assert.deepEqual(reaper.candidates(60_001, wallMs), [unchanged, '/ttl']);
  assert.equal(reaper.nextCheckMs, 120_001);
});

test('long paths are deleted a few at a time, each group after the commit of the one before', () => {
  const database = createDatabase({ watchSink: () => undefined });
  const apply = (txn: Txn): unknown =>
    database.apply({ sessionId: 1n, cxid: 1, zxid: database.lastZxid + 1, timeMs: CREATED_MS, type: txn.type }, txn);
  const paths = ['a', 'b', 'c'].map((name) => `/${name.repeat(PATHS_LENGTH_PER_STEP_MAX / 2)}`);
  for (const path of paths)
    apply({ type: OpCode.createTTL, path, ttlMs: TTL_MS, data: null, acl: ACL, parentCVersion: -1 });
  const reaper = new ContainerReaper(database, true, DEFAULT_CONTAINER_SETTINGS, 0);
  const wallMs = CREATED_MS + TTL_MS + 1;

  const first = reaper.candidates(60_000, wallMs);
  assert.equal(first.length, 2);
  reaper.noteProposed(database.lastZxid + first.length);
  for (const path of first) {
    assert.equal(reaper.nextCheckMs, Infinity);
    apply({ type: OpCode.deleteContainer, path });
  }
  assert.equal(reaper.nextCheckMs, 60_000);
  assert.deepEqual(reaper.candidates(60_001, wallMs), paths.slice(2));
});
