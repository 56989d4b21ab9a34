import assert from 'node:assert/strict';
import { test } from 'node:test';
import { makeZxid } from '../../../common/zxid.ts';
import type { MemberInput, MemberOutput } from '../../pipeline/types.ts';
import { PacketType } from '../../../protocol/quorum/messages.ts';
import { ProposalBatch } from '../../../protocol/quorum/proposal-batch.ts';
import { MemberMeter } from './member-meter.ts';
import { MetricList } from './metric.ts';
import { monitorText } from './monitor-values.ts';
import { prometheusText } from './prometheus-text.ts';
import { quantilesOf, Summary } from '../../../common/summary.ts';

test('a summary has statistics of all values, and quantiles of the latest ones', () => {
  const summary = new Summary();
  assert.deepEqual([summary.min, summary.average, summary.max], [0, 0, 0]);
  assert.deepEqual(quantilesOf(summary, [0.5]), [Number.NaN]);
  for (let value = 1; value <= 2000; value++) summary.record(value);
  assert.deepEqual([summary.count, summary.sum, summary.min, summary.max], [2000, 2_001_000, 1, 2000]);
  // The latest 1024 are 977 to 2000.
  assert.deepEqual(quantilesOf(summary, [0, 0.5, 0.999, 1]), [977, 1489, 1999, 2000]);
  assert.equal(summary.last, 2000);
  summary.reset();
  assert.deepEqual([summary.count, summary.max, summary.recent.length], [0, 0, 0]);
});

test('metrics have the same format as in ZooKeeper, for Prometheus and for mntr', () => {
  const list = new MetricList();
  const summary = new Summary();
  for (const value of [1, 2, 3.0004]) summary.record(value);
  list.text('server_state', 'leader', 'state');
  list.counter('proposal_count', 7, 'proposals');
  list.decimalGauge('avg_latency', 2, 'latency');
  list.gauges('quota_count_limit_per_namespace', [[String.raw`say "\"`, 5]], 'limits');
  list.summary('fsynctime', summary, 'syncs');
  list.distributions('ack_latency', [['2', summary]], 'acks');
  assert.equal(
    prometheusText(list.metrics),
    [
      '# HELP proposal_count proposals',
      '# TYPE proposal_count counter',
      'proposal_count 7',
      '# HELP avg_latency latency',
      '# TYPE avg_latency gauge',
      'avg_latency 2',
      '# HELP quota_count_limit_per_namespace limits',
      '# TYPE quota_count_limit_per_namespace gauge',
      String.raw`quota_count_limit_per_namespace{key="say \"\\\""} 5`,
      '# HELP fsynctime syncs',
      '# TYPE fsynctime summary',
      'fsynctime{quantile="0.5"} 2',
      'fsynctime{quantile="0.9"} 3',
      'fsynctime{quantile="0.99"} 3',
      'fsynctime_count 3',
      'fsynctime_sum 6',
      '# HELP ack_latency acks',
      '# TYPE ack_latency summary',
      'ack_latency{key="2",quantile="0.5"} 2',
      'ack_latency{key="2",quantile="0.9"} 3',
      'ack_latency{key="2",quantile="0.95"} 3',
      'ack_latency{key="2",quantile="0.99"} 3',
      'ack_latency{key="2",quantile="0.999"} 3',
      'ack_latency_count{key="2"} 3',
      'ack_latency_sum{key="2"} 6',
      '',
    ].join('\n'),
  );
  assert.equal(
    monitorText(list.metrics),
    [
      'server_state\tleader',
      'avg_latency\t2.0',
      'say "\\"_quota_count_limit_per_namespace\t5',
      'proposal_count\t7',
      'avg_fsynctime\t2.0001',
      'min_fsynctime\t1',
      'max_fsynctime\t3',
      'cnt_fsynctime\t3',
      'sum_fsynctime\t6',
      'avg_2_ack_latency\t2.0001',
      'min_2_ack_latency\t1',
      'max_2_ack_latency\t3',
      'cnt_2_ack_latency\t3',
      'sum_2_ack_latency\t6',
      'p50_2_ack_latency\t2',
      'p95_2_ack_latency\t3',
      'p99_2_ack_latency\t3',
      'p999_2_ack_latency\t3',
    ]
      .map((line) => `zk_${line}\n`)
      .join(''),
  );
});

/** A meter with functions that record inputs and outputs at a given time. */
function metering() {
  const meter = new MemberMeter(0);
  const at = (monotonicMs: number) => ({ monotonicMs, wallMs: 1_000_000 + monotonicMs });
  return {
    meter,
    input: (nowMs: number, input: MemberInput) => meter.input(input, at(nowMs)),
    output: (nowMs: number, output: MemberOutput) => meter.output(output, at(nowMs)),
  };
}

function toLearners(type: number, zxid: number): MemberOutput {
  return {
    type: 'sendToLearners',
    connections: [1, 2],
    packet: { type, zxid, data: new Uint8Array(40), authinfo: null },
  };
}

function proposals(...zxids: number[]): MemberOutput {
  const batch = ProposalBatch.of(zxids.map((zxid) => ({ zxid, bytes: new Uint8Array(40) })));
  return { type: 'sendProposals', connections: [1, 2], batch };
}

function fromLearner(connection: number, type: number, zxid: number): MemberInput {
  return { type: 'learnerPacket', connection, packet: { type, zxid, data: null, authinfo: null } };
}

test('a batch of proposals is timed until its commit, and until each learner acknowledges it', () => {
  const { meter, input, output } = metering();
  const zxid = (counter: number): number => makeZxid(3, counter);
  output(5, { type: 'role', role: { state: 'leading', serving: true, epoch: 3 } });
  output(10, proposals(zxid(1), zxid(2), zxid(3)));
  output(11, proposals(zxid(4)));
  input(14, fromLearner(1, PacketType.ack, zxid(3)));
  for (const counter of [1, 2, 3]) output(14, toLearners(PacketType.commit, zxid(counter)));
  input(30, fromLearner(2, PacketType.ack, zxid(3)));
  assert.deepEqual([meter.proposals, meter.commits], [4, 3]);
  assert.deepEqual([meter.quorumAckMs.count, meter.quorumAckMs.sum], [1, 4]);
  assert.deepEqual(
    [...meter.ackMs].map(([connection, { sum }]) => [connection, sum]),
    [
      [1, 4],
      [2, 20],
    ],
  );
  assert.deepEqual([meter.proposalBytes.count, meter.proposalBytes.last], [4, 40]);
});

test('an ACK for several batches is timed for each of them', () => {
  const { meter, input, output } = metering();
  output(10, proposals(1, 2));
  output(12, proposals(3));
  output(13, proposals(4, 5));
  input(20, fromLearner(1, PacketType.ack, 4));
  assert.deepEqual([meter.ackMs.get(1)?.count, meter.ackMs.get(1)?.sum], [2, 18]);
});

test('old transactions sent to a learner are not counted as proposals', () => {
  const { meter, output } = metering();
  output(5, { type: 'role', role: { state: 'leading', serving: false, epoch: 3 } });
  output(6, toLearners(PacketType.diff, makeZxid(2, 9)));
  output(6, toLearners(PacketType.proposal, makeZxid(2, 9)));
  output(6, toLearners(PacketType.commit, makeZxid(2, 9)));
  output(7, proposals(makeZxid(3, 1)));
  output(8, toLearners(PacketType.proposal, makeZxid(3, 1)));
  assert.deepEqual([meter.proposals, meter.commits, meter.syncs.startedCount.diff], [1, 0, 2]);
});

test('elections and synchronizations are timed from the search for a leader until the server serves', () => {
  const { meter, output } = metering();
  const following = { state: 'following', leader: 1, epoch: 1 } as const;
  output(30, { type: 'role', role: { ...following, serving: false } });
  output(50, { type: 'role', role: { ...following, serving: true } });
  assert.deepEqual([meter.electionMs.sum, meter.unavailableMs.sum, meter.followerSyncMs.sum], [30, 50, 20]);
  output(100, { type: 'role', role: { state: 'looking' } });
  output(110, { type: 'role', role: { state: 'looking' } });
  output(140, { type: 'role', role: { state: 'leading', serving: false, epoch: 2 } });
  assert.equal(meter.leadingSinceMs, undefined);
  output(160, { type: 'role', role: { state: 'leading', serving: true, epoch: 2 } });
  assert.deepEqual([meter.electionMs.max, meter.leaderUnavailableMs.sum, meter.lookingCount], [30, 60, 2]);
  assert.equal(meter.leadingSinceMs, 160);
});

test('a batch is timed until it is durable', () => {
  const { meter, input, output } = metering();
  const entry = { zxid: 1, bytes: new Uint8Array(0) };
  output(1, { type: 'persist', ticket: 1, operations: [{ type: 'currentEpoch', epoch: 1 }] });
  output(1, { type: 'persist', ticket: 2, operations: [{ type: 'append', entries: [entry, entry] }] });
  output(2, { type: 'persist', ticket: 3, operations: [{ type: 'append', entries: [entry] }] });
  input(3, { type: 'persisted', ticket: 1 });
  input(5, { type: 'persisted', ticket: 2 });
  assert.deepEqual([meter.entriesQueued, meter.batchEntries.max, meter.queueLength.max], [3, 2, 1]);
  assert.deepEqual([meter.persistMs.count, meter.persistMs.sum], [1, 4]);
});

test('a learner measures the age of a proposal by the clock of its leader', () => {
  const { meter, input } = metering();
  const data = new Uint8Array(40);
  new DataView(data.buffer).setBigInt64(20, 1_000_000n);
  const packet = { type: PacketType.proposal, zxid: 1, data, authinfo: null };
  input(7, { type: 'leaderPacket', packet });
  input(7, { type: 'leaderPacket', packet });
  assert.deepEqual([meter.proposalsReceived, meter.proposalLatencyMs.count, meter.proposalLatencyMs.sum], [2, 1, 7]);
});
