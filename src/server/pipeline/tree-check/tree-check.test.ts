import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ServerId } from '../../../common/types.ts';
import { OpCode, ReplyCode } from '../../../protocol/opcodes.ts';
import { PacketType } from '../../../protocol/quorum/messages.ts';
import { encodeTreeHashes } from '../../../protocol/quorum/tree-hash-codec.ts';
import { createDatabase } from '../../../state/database/database.ts';
import { changeMembership } from '../../config/reconfiguration.ts';
import { packet } from '../../zab/packets.ts';
import type { MemberConfig } from '../member-config.ts';
import { Ensemble } from '../testing/ensemble.ts';
import type { EnsembleConfig } from '../testing/ensemble-config.ts';
import { send } from '../testing/requests.ts';
import { errorOf } from '../testing/single-member.ts';
import type { TestClient } from '../testing/test-client.ts';
import { Round } from './round.ts';
import { slicesAfter } from './tree-check.ts';

const INTERVAL_MS = 1_000;

/** One znode in each step. */
const treeCheck = { intervalMs: INTERVAL_MS, sliceBytes: 1 };

const RECONFIGURABLE: EnsembleConfig = {
  skipAcl: true,
  changeMembership: (current, request, version) =>
    changeMembership(current, request, version, { votersMin: 1, allowsMultipleAddresses: false }),
};

function remove(client: TestClient, id: ServerId): number {
  return client.request(OpCode.reconfig, (writer) => {
    for (const servers of [null, Buffer.from(String(id)), null]) writer.writeBuffer(servers);
    writer.writeLong(-1n);
  });
}

function start(size: number, config: EnsembleConfig = {}): Ensemble {
  return withZnode(Ensemble.startServing(size, { treeCheck, ...config }));
}

function withZnode(ensemble: Ensemble): Ensemble {
  const client = ensemble.connectClient(ensemble.leader);
  assert.equal(errorOf(ensemble, client, send.create(client, '/a', { data: Uint8Array.of(0) })), ReplyCode.ok);
  return ensemble;
}

function flipBit(ensemble: Ensemble, id: ServerId, bit = 0): void {
  const data = ensemble.member(id).inspect().znode('/a')?.data;
  assert.ok(data);
  data.set([(data[0] ?? 0) ^ (1 << bit)]);
}

/** Runs for three intervals. Returns the last result of each member that ran before. */
function outcomes(ensemble: Ensemble): (string | undefined)[] {
  const members = ensemble.running.map((id) => ensemble.member(id));
  ensemble.advance(3 * INTERVAL_MS);
  return members.map((member) => member.treeComparison()?.outcome);
}

test('a follower with a flipped bit stops, and knows the hashes of the others', () => {
  const ensemble = start(3);
  const odd = ensemble.member(1);
  flipBit(ensemble, 1);
  assert.deepEqual(outcomes(ensemble), ['outvoted', 'confirmed', 'confirmed']);
  assert.deepEqual(ensemble.running, [2, 3]);
  assert.equal(odd.snapshot(), undefined);
  const { 1: own, 2: second, 3: third } = odd.treeComparison()?.hashes ?? {};
  assert.equal(second, third);
  assert.notEqual(own, second);
});

test('a leader with a flipped bit stops, and its followers do not', () => {
  const ensemble = start(3);
  assert.equal(ensemble.leader, 3);
  flipBit(ensemble, 3);
  assert.deepEqual(outcomes(ensemble), ['confirmed', 'confirmed', 'outvoted']);
  assert.equal(ensemble.leader, 2);
});

test('a follower with the same wrong tree stops before its leader, and cannot succeed it', () => {
  const ensemble = start(5);
  assert.equal(ensemble.leader, 5);
  flipBit(ensemble, 4);
  flipBit(ensemble, 5);
  ensemble.advance(1.2 * INTERVAL_MS);
  assert.deepEqual(ensemble.running, [1, 2, 3]);
});

test('without a quorum for one hash, all members report the difference and keep serving', () => {
  const ensemble = start(5);
  flipBit(ensemble, 1);
  flipBit(ensemble, 2);
  flipBit(ensemble, 3, 1);
  assert.deepEqual(outcomes(ensemble), Array(5).fill('undecided'));
  assert.equal(ensemble.running.length, 5);
  assert.ok(ensemble.logs.some(({ level, fields }) => level === 'warn' && 'evidence' in fields));
});

test('a difference is decided when an absent voter returns', () => {
  const ensemble = start(3);
  ensemble.crash(2);
  flipBit(ensemble, 1);
  assert.deepEqual(outcomes(ensemble), ['undecided', 'undecided']);
  ensemble.start(2);
  assert.deepEqual(outcomes(ensemble), ['outvoted', 'confirmed', 'confirmed']);
});

test('the leader reports a difference without a quorum once all have answered, and only while rounds show it', () => {
  const ensemble = start(2, { observers: 1 });
  flipBit(ensemble, 2);
  ensemble.advance(1.1 * INTERVAL_MS);
  for (let round = 0; round < 5; round++) {
    assert.equal(ensemble.member(1).treeComparison()?.outcome, 'undecided');
    ensemble.advance(INTERVAL_MS);
  }
  ensemble.crash(2);
  ensemble.advance(INTERVAL_MS);
  assert.deepEqual(outcomes(ensemble), [undefined]);
});

test('a voter that has left since it sent its hash outvotes no member', () => {
  const ensemble = start(3);
  flipBit(ensemble, 3);
  ensemble.pause(1);
  ensemble.advance(1.5 * INTERVAL_MS);
  ensemble.crash(2);
  ensemble.resume(1);
  assert.deepEqual(outcomes(ensemble), ['undecided', 'undecided']);
});

test('a single voter does not outvote its observer', () => {
  const ensemble = start(2, { observers: 1 });
  flipBit(ensemble, 1);
  assert.deepEqual(outcomes(ensemble), ['undecided', 'undecided']);
});

test('a voter that hashes slowly is not outvoted by one that has left meanwhile', () => {
  const ensemble = start(3);
  const odd = ensemble.member(1);
  flipBit(ensemble, 1);
  ensemble.pause(1);
  ensemble.advance(1.2 * INTERVAL_MS);
  ensemble.resume(1);
  ensemble.run();
  ensemble.crash(2);
  ensemble.advance(INTERVAL_MS);
  assert.equal(odd.treeComparison()?.outcome, 'undecided');
});

test('the leader rejects a configuration that needs an outvoted voter, also before its connection has closed', () => {
  const ensemble = start(3, RECONFIGURABLE);
  const client = ensemble.connectClient(3);
  const [leader, odd] = [ensemble.member(3), ensemble.member(1)];
  flipBit(ensemble, 1);
  const step = odd.step.bind(odd);
  odd.step = (inputs, now) => step(inputs, now).filter(({ type }) => type !== 'outvoted');
  // Into the next round, in which the leader has no hash of this voter.
  ensemble.advance(2.1 * INTERVAL_MS);
  assert.equal(odd.treeComparison()?.outcome, 'outvoted');
  assert.equal(leader.learners().length, 2);
  assert.equal(errorOf(ensemble, client, remove(client, 2)), ReplyCode.newConfigNoQuorum);
  assert.equal(errorOf(ensemble, client, remove(client, 1)), ReplyCode.ok);
});

test('a voter stays if the leader has accepted a configuration that needs it just before its hash', () => {
  const batchDelay = { outstandingMin: 8, delayMs: 50 };
  const ensemble = start(3, { ...RECONFIGURABLE, batchDelay });
  const client = ensemble.connectClient(3);
  flipBit(ensemble, 1);
  ensemble.pause(1);
  ensemble.advance(1.2 * INTERVAL_MS);
  ensemble.pause(3);
  // As under load, a small batch waits for more writes.
  batchDelay.outstandingMin = 0;
  const removal = remove(client, 2);
  ensemble.resume(1);
  ensemble.advance(100);
  ensemble.resume(3);
  ensemble.advance(100);
  assert.ok(ensemble.running.includes(1));
  assert.equal(client.reply(removal)?.error, ReplyCode.ok);
});

test('a voter stays if a configuration in its log has no quorum without it', () => {
  const ensemble = start(3, RECONFIGURABLE);
  const client = ensemble.connectClient(3);
  flipBit(ensemble, 1);
  ensemble.pause(3);
  remove(client, 2);
  ensemble.resume(3);
  ensemble.turn();
  // The leader does not see the acknowledgements, so the reconfiguration stays uncommitted.
  ensemble.pause(3);
  const { lastZxid } = ensemble.member(1).status();
  const hashes = encodeTreeHashes(new Map([1, 2, 3].map((id) => [id, 7n])));
  ensemble.input(1, { type: 'leaderPacket', packet: packet(PacketType.treeHashRequest, lastZxid) });
  ensemble.input(1, { type: 'leaderPacket', packet: packet(PacketType.treeHashes, lastZxid, hashes) });
  ensemble.advance(100);
  assert.equal(ensemble.appended(1).at(-1)?.zxid, lastZxid + 1);
  assert.deepEqual(ensemble.running, [1, 2, 3]);
});

test('a member whose state has another zxid abstains', () => {
  const ensemble = start(3);
  const zxid = ensemble.member(1).status().lastZxid - 1;
  const hashes = encodeTreeHashes(new Map([1, 2, 3].map((id) => [id, 7n])));
  ensemble.input(1, { type: 'leaderPacket', packet: packet(PacketType.treeHashRequest, zxid) });
  ensemble.input(1, { type: 'leaderPacket', packet: packet(PacketType.treeHashes, zxid, hashes) });
  ensemble.advance(100);
  assert.deepEqual(ensemble.running, [1, 2, 3]);
});

test('a member trusts its own hash, not the copy that returns from the leader', () => {
  const round = new Round(1, createDatabase({ watchSink: () => undefined }));
  round.advance(Infinity);
  round.hashes = new Map([
    [1, 7n],
    [2, 7n],
    [3, round.ownHash ?? 0n],
  ]);
  assert.equal(round.decide((ids) => ids.size >= 2)?.outcome, 'confirmed');
});

test('observers are compared, also behind an observer master', () => {
  for (const hasObserverMasters of [false, true]) {
    const ensemble = start(5, { observers: 2, hasObserverMasters });
    flipBit(ensemble, 5);
    assert.deepEqual(outcomes(ensemble), ['confirmed', 'confirmed', 'confirmed', 'confirmed', 'outvoted']);
  }
});

test('a server that does not offer the check takes no part, as a learner or as the leader', () => {
  const expected = { 1: [undefined, 'confirmed', 'confirmed'], 3: [undefined, undefined, undefined] };
  for (const old of [1, 3] as const) {
    const config: { treeCheck?: MemberConfig['treeCheck'] } = {};
    const ensemble = new Ensemble(3, config);
    for (const id of [1, 2, 3]) {
      config.treeCheck = id === old ? undefined : treeCheck;
      ensemble.start(id);
    }
    const received = new Set<number>();
    const member = ensemble.member(old);
    const step = member.step.bind(member);
    member.step = (inputs, now) => {
      for (const input of inputs) if ('packet' in input) received.add(input.packet.type);
      return step(inputs, now);
    };
    ensemble.untilServing();
    flipBit(withZnode(ensemble), 1);
    assert.deepEqual(outcomes(ensemble), expected[old]);
    assert.ok(Math.max(...received) <= PacketType.informAndActivate);
  }
});

test('a leader that changes more often than the interval does not prevent the check', () => {
  const ensemble = start(3);
  flipBit(ensemble, 1);
  for (let round = 0; round < 6 && ensemble.running.length === 3; round++) {
    ensemble.input(ensemble.leader, { type: 'transferLeadership' });
    ensemble.advance(0.6 * INTERVAL_MS);
  }
  assert.deepEqual(ensemble.running, [2, 3]);
});

test('a new leader with an overdue round waits for its learners, instead of a whole interval', () => {
  const ensemble = start(3);
  flipBit(ensemble, 1);
  ensemble.crash(3);
  ensemble.nowMs += 2 * INTERVAL_MS;
  ensemble.run();
  ensemble.untilServing();
  ensemble.advance(INTERVAL_MS / 2);
  assert.equal(ensemble.member(ensemble.leader).treeComparison()?.outcome, 'undecided');
});

test('members whose steps are long finish their hashes before the next round', () => {
  const ensemble = start(3, { treeCheck: { intervalMs: INTERVAL_MS, sliceBytes: 500 } });
  const client = ensemble.connectClient(3);
  for (let i = 0; i < 100; i++) send.create(client, `/n${i}`);
  flipBit(ensemble, 1);
  for (let step = 0; step < 100; step++, ensemble.nowMs += INTERVAL_MS / 50) {
    for (const id of ensemble.running) ensemble.input(id, { type: 'tick' });
    ensemble.run();
  }
  assert.deepEqual(ensemble.running, [2, 3]);
});

test('a large tree is hashed less often', () => {
  const ensemble = start(3, { treeCheck: { intervalMs: 10 } });
  const client = ensemble.connectClient(3);
  assert.equal(errorOf(ensemble, client, send.create(client, '/b', { data: new Uint8Array(1e6) })), ReplyCode.ok);
  const { counts } = ensemble.member(3).status();
  const before = counts.treesConfirmed;
  ensemble.advance(400);
  assert.equal(counts.treesConfirmed - before, 10);
});

test('a member catches up after a long step, and then returns to single slices although they are slow', () => {
  const sliceMs = 3;
  let delayMs = 500;
  const steps = Array.from({ length: 5 }, () => {
    const slices = slicesAfter(delayMs);
    delayMs = slices * sliceMs;
    return slices;
  });
  assert.deepEqual(steps, [16, 7, 3, 2, 1]);
});
