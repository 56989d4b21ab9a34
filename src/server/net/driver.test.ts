import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CodedError } from '../../common/errors.ts';
import type { Member, MemberInput, MemberOutput } from '../pipeline/types.ts';
import type { Storage, StorageOperation } from '../../state/storage/types.ts';
import { Driver } from './driver.ts';
import { MemberMeter } from './monitoring/member-meter.ts';
import { SILENT } from '../../common/testing/silent-logger.ts';
import { until } from '../../common/testing/until.ts';

type Reaction = (inputs: readonly MemberInput[]) => readonly MemberOutput[];

/** A driver with a fake member that returns the outputs of `react`, and with fakes that record all calls in `calls`. */
function createDriver(react: Reaction) {
  const calls: string[] = [];
  const turns: string[][] = [];
  const persists: { readonly operations: readonly StorageOperation[]; readonly done: () => void }[] = [];
  let deadlineMs = Infinity;
  const note =
    (what: string) =>
    (...details: readonly unknown[]): void =>
      void calls.push([what, ...details.filter((d) => typeof d !== 'object')].join(' '));
  const recovery = {
    begin: () => undefined,
    snapshotChunk: () => undefined,
    snapshotEnd: () => undefined,
    entry: () => undefined,
  };
  const member = {
    recovery,
    step: (inputs: readonly MemberInput[]) => {
      turns.push(inputs.map(({ type }) => type));
      return react(inputs);
    },
    nextDeadlineMs: () => deadlineMs,
  };
  const storage = {
    persist: (operations: readonly StorageOperation[], finished: () => void) =>
      void persists.push({ operations, done: finished }),
    recover: () => (note('recover')(), { warnings: [] }),
    saveSnapshot: note('saveSnapshot'),
    cancelSnapshot: note('cancelSnapshot'),
  };
  let failure: unknown;
  const driver = new Driver(
    member as unknown as Member,
    storage as unknown as Storage,
    {
      clients: {
        send: note('client.send'),
        close: note('client.close'),
        setClientPaused: note('client.setClientPaused'),
        flush: note('client.flush'),
        endTurn: () => undefined,
      },
      learners: {
        send: note('learner.send'),
        sendProposals: note('learner.sendProposals'),
        sendSnapshot: note('learner.snapshot'),
        close: note('learner.close'),
        flush: note('learner.flush'),
      },
      leader: { send: note('leader.send'), disconnect: note('leader.disconnect'), flush: note('leader.flush') },
      election: { send: note('vote') },
      connectLeader: note('connectLeader'),
    },
    {
      role: note('role'),
      configuration: note('configuration'),
      nextConfiguration: note('nextConfiguration'),
      stopped: note('stopped'),
      outvoted: note('outvoted'),
      failed: (error) => (failure = error),
    },
    new MemberMeter(0),
    SILENT,
  );
  const setDeadline = (ms: number): void => void (deadlineMs = ms);
  return { driver, calls, turns, persists, setDeadline, failure: () => failure };
}

const TICK: MemberInput = { type: 'tick' };
const NO_BYTES = new Uint8Array(0);

test('all inputs of one event loop turn are one step, whose outputs are carried out in order and flushed at the end', async () => {
  const { driver, calls, turns, persists } = createDriver(() => [
    { type: 'sendToLearners', connections: [1], packet: { type: 2, zxid: 1, data: null, authinfo: null } },
    { type: 'persist', ticket: 5, operations: [{ type: 'acceptedEpoch', epoch: 1 }] },
    { type: 'toClient', client: 3, bytes: NO_BYTES },
    { type: 'closeClient', client: 3, reason: { code: 'stopping', text: 'x' } },
  ]);
  driver.push({ type: 'clientClosed', client: 1 });
  driver.push({ type: 'clientClosed', client: 2 });
  assert.equal(turns.length, 0);
  await until('the turn', () => turns.length === 1);
  assert.deepEqual(turns, [['clientClosed', 'clientClosed']]);
  assert.deepEqual(calls, [
    'learner.send',
    'client.send 3',
    'client.close 3',
    'learner.flush',
    'leader.flush',
    'client.flush',
  ]);
  assert.equal(persists.length, 1);
  persists[0]?.done();
  await until('the ticket', () => turns.length === 2);
  assert.deepEqual(turns[1], ['persisted']);
});

test('learners get the commit of a configuration before it is saved, and clients their replies after that', async () => {
  const { driver, calls, turns } = createDriver(() => [
    { type: 'sendToLearners', connections: [1], packet: { type: 9, zxid: 1, data: null, authinfo: null } },
    { type: 'toClient', client: 3, bytes: NO_BYTES },
    { type: 'configuration', text: 'servers', version: 1 },
  ]);
  driver.push(TICK);
  await until('the turn', () => turns.length === 1);
  assert.deepEqual(calls.slice(0, 4), ['learner.send', 'client.send 3', 'learner.flush', 'configuration servers 1']);
});

test('a snapshot that is being saved is cancelled when the member asks', async () => {
  const { driver, calls } = createDriver(() => [{ type: 'cancelSnapshot' }]);
  driver.push(TICK);
  await until('the turn has ended', () => calls.includes('client.flush'));
  assert.equal(calls[0], 'cancelSnapshot');
});

test('inputs are queued while the state is recovered again, and follow the reloaded input', async () => {
  const { driver, calls, turns, persists } = createDriver((inputs) =>
    inputs[0]?.type === 'tick' ? [{ type: 'truncateAndReload', zxid: 7 }] : [],
  );
  driver.push(TICK);
  await until('the request', () => persists.length === 1);
  assert.deepEqual(persists[0]?.operations, [{ type: 'truncate', zxid: 7 }]);
  driver.push({ type: 'leaderClosed', reason: 'x' });
  await new Promise((resolve) => setImmediate(resolve));
  assert.equal(turns.length, 1);
  persists[0]?.done();
  await until('the next turn', () => turns.length === 2);
  assert.ok(calls.includes('recover'));
  assert.deepEqual(turns[1], ['reloaded', 'leaderClosed']);
});

test('the member gets a tick at its deadline, and none without a deadline', async () => {
  const { driver, turns, setDeadline } = createDriver((inputs) => {
    if (inputs.some(({ type }) => type === 'tick')) setDeadline(Infinity);
    return [];
  });
  const dueMs = performance.now() + 20;
  setDeadline(dueMs);
  driver.push({ type: 'leaderConnected' });
  await until('the tick', () => turns.length === 2);
  assert.ok(performance.now() >= dueMs);
  assert.deepEqual(turns, [['leaderConnected'], ['tick']]);
});

test('a member that throws gets no further inputs, and none of its outputs are sent', async () => {
  const { driver, turns, calls, failure } = createDriver(() => {
    throw new CodedError('ZK_ASSERTION', 'broken');
  });
  driver.push(TICK);
  await until('the failure', () => failure());
  driver.push(TICK);
  await new Promise((resolve) => setImmediate(resolve));
  assert.equal(turns.length, 1);
  assert.deepEqual(calls, []);
});

test('a stopped member gets no further inputs', async () => {
  const { driver, turns, calls } = createDriver(() => [{ type: 'stopped' }]);
  driver.push({ type: 'stop' });
  await until('the stop', () => calls.includes('stopped'));
  driver.push(TICK);
  await new Promise((resolve) => setImmediate(resolve));
  assert.equal(turns.length, 1);
});

test('the events of many watchers are joined and flushed a few at a time', async () => {
  const bytes = new Uint8Array(1_000_000);
  const { driver, calls, turns } = createDriver(() =>
    [1, 2, 3].map((client) => ({ type: 'toClient', client, bytes, segments: [0, 300_000, 700_000, 1_000_000] })),
  );
  driver.push(TICK);
  await until('the turn', () => turns.length === 1);
  assert.deepEqual(
    calls.filter((call) => call.startsWith('client')),
    ['client.send 1', 'client.send 2', 'client.flush', 'client.send 3', 'client.flush'],
  );
});
