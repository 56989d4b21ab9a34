import assert from 'node:assert/strict';
import { connect } from 'node:net';
import { after, test } from 'node:test';
import type { StateSnapshot } from '../../pipeline/types.ts';
import { JuteReader } from '../../../protocol/jute-reader.ts';
import { JuteWriter } from '../../../protocol/jute-writer.ts';
import { PacketType } from '../../../protocol/quorum/messages.ts';
import type { QuorumPacket } from '../../../protocol/quorum/messages.ts';
import { ProposalBatch } from '../../../protocol/quorum/proposal-batch.ts';
import { encodeQuorumPacket, readQuorumPacket } from '../../../protocol/quorum/packet-codec.ts';
import { packets } from '../../zab/testing/peer-harness.ts';
import { LeaderLink } from './leader-link.ts';
import { LearnerListener } from './learner-listener.ts';
import { plainSecurity } from './testing/plain-security.ts';
import { DirectWriter } from '../tcp/direct-io.ts';
import { portOf } from '../tcp/listen.ts';
import { RejectionLog } from '../rejection-log.ts';
import { SILENT } from '../../../common/testing/silent-logger.ts';
import { until } from '../../../common/testing/until.ts';

const closing: (() => unknown)[] = [];
after(() => Promise.all(closing.map((close) => close())));

const INFO = packets.info(2, 0);

const packet = (zxid: number, type: number = PacketType.proposal): QuorumPacket => ({
  type,
  zxid,
  data: new Uint8Array([zxid]),
  authinfo: null,
});

/** A snapshot with `znodes` znodes of `dataBytes` each, in chunks of one znode. */
function snapshotOf(znodes: number, dataBytes: number): StateSnapshot & { closed: boolean } {
  let next = -1;
  return {
    zxid: 7,
    retainedBytes: 1000,
    closed: false,
    next() {
      const writer = new JuteWriter();
      next++;
      if (next === 0) {
        writer.writeInt(0);
        writer.writeInt(0);
      } else if (next <= znodes) {
        writer.writeString(next === 1 ? '' : `/n${next}`);
        writer.writeBuffer(new Uint8Array(dataBytes));
        writer.writeRaw(new Uint8Array(68));
      } else if (next === znodes + 1) {
        writer.writeString('/');
      } else {
        return undefined;
      }
      return writer.copy();
    },
    digest: () => undefined,
    close() {
      this.closed = true;
    },
  };
}

async function leaderAndLearner() {
  const atLeader: string[] = [];
  const atLearner: string[] = [];
  let snapshotBytes = 0;
  const options = { serverId: 1, security: plainSecurity(), connectTimeoutMs: 30_000 };
  const learners = new LearnerListener(
    {
      connected: (connection) => void atLeader.push(`connected ${connection}`),
      packet: (connection, { type, zxid }) =>
        void (type === INFO.type || atLeader.push(`packet ${connection} ${zxid}`)),
      progress: () => void (atLeader.at(-1) === 'progress' || atLeader.push('progress')),
      closed: (connection) => void atLeader.push(`closed ${connection}`),
    },
    options,
    SILENT,
    new RejectionLog(SILENT),
  );
  await learners.listen([{ host: '127.0.0.1', port: 0 }]);
  const [server] = learners.servers;
  assert.ok(server);
  const leader = new LeaderLink(
    {
      connected: () => {
        atLearner.push('connected');
        leader.send(INFO);
        leader.flush();
      },
      packet: ({ zxid }) => void atLearner.push(`packet ${zxid}`),
      proposals: (batch) => void atLearner.push(...[...batch].map(({ zxid }) => `packet ${zxid}`)),
      snapshot: (bytes, end) => {
        snapshotBytes += bytes.length;
        if (end) atLearner.push(`snapshot of ${snapshotBytes}`);
      },
      closed: (reason) => void atLearner.push(`closed: ${reason}`),
    },
    { ...options, serverId: 2 },
  );
  closing.push(
    () => learners.stop(),
    () => leader.disconnect(),
  );
  const addresses = [{ host: '127.0.0.1', port: portOf(server) }];
  return { learners, leader, atLeader, atLearner, addresses };
}

test('packets arrive in order in both directions', async () => {
  const { learners, leader, atLeader, atLearner, addresses } = await leaderAndLearner();
  leader.connect(addresses);
  await until('both ends are connected', () => atLearner.length === 1 && atLeader.length === 1);
  leader.send(packet(1));
  leader.send(packet(2));
  leader.flush();
  learners.send([1, 99], packet(3));
  learners.send([1], packet(4));
  learners.flush();
  await until('all packets', () => atLeader.length === 3 && atLearner.length === 3);
  assert.deepEqual(atLeader, ['connected 1', 'packet 1 1', 'packet 1 2']);
  assert.deepEqual(atLearner, ['connected', 'packet 3', 'packet 4']);
});

test('short and long batches arrive in order with other packets', async () => {
  const { learners, leader, atLeader, atLearner, addresses } = await leaderAndLearner();
  leader.connect(addresses);
  await until('the connection', () => atLeader.length === 1);
  const batch = (bytes: number, ...zxids: number[]) =>
    ProposalBatch.of(zxids.map((zxid) => ({ zxid, bytes: new Uint8Array(bytes) })));
  learners.sendProposals([1, 99], batch(10, 1, 2));
  learners.send([1], packet(3, PacketType.commit));
  learners.sendProposals([1], batch(200_000, 4, 5));
  learners.send([1], packet(6, PacketType.commit));
  learners.flush();
  await until('all packets', () => atLearner.length === 7);
  assert.deepEqual(atLearner, ['connected', ...[1, 2, 3, 4, 5, 6].map((zxid) => `packet ${zxid}`)]);
  assert.equal(learners.get(1)?.packetsSent, 6);
});

test('a snapshot arrives between the packets sent before and after it, and its progress is reported', async () => {
  const { learners, leader, atLeader, atLearner, addresses } = await leaderAndLearner();
  leader.connect(addresses);
  await until('the connection', () => atLeader.length === 1);
  const source = snapshotOf(200, 100_000);
  learners.send([1], packet(7, PacketType.snap));
  learners.sendSnapshot(1, source);
  learners.send([1], packet(8));
  learners.flush();
  learners.send([1], packet(9));
  learners.flush();
  await until('the last packet', () => atLearner.includes('packet 9'));
  // The root's path is empty; /n2 to /n9, /n10 to /n99, /n100 to /n200; and "/" at the end.
  const pathBytes = 3 * 8 + 4 * 90 + 5 * 101;
  const bodyBytes = 8 + 200 * (4 + 4 + 100_000 + 68) + pathBytes + 5;
  assert.deepEqual(atLearner, ['connected', 'packet 7', `snapshot of ${bodyBytes}`, 'packet 8', 'packet 9']);
  assert.ok(atLeader.includes('progress'));
});

test('a snapshot is closed when its learner disconnects', async () => {
  const { learners, leader, atLeader, addresses } = await leaderAndLearner();
  leader.connect(addresses);
  await until('the connection', () => atLeader.length === 1);
  const source = snapshotOf(1_000_000, 100_000);
  learners.send([1], packet(7, PacketType.snap));
  learners.sendSnapshot(1, source);
  learners.flush();
  await until('the first chunk', () => atLeader.includes('progress'));
  leader.disconnect();
  await until('the snapshot is closed', () => source.closed);
  assert.ok(atLeader.includes('closed 1'));
  const late = snapshotOf(1, 1);
  learners.sendSnapshot(1, late);
  assert.equal(late.closed, true);
});

test('in a shortage of memory, only a learner whose snapshot keeps much of it is disconnected', async () => {
  const { learners, leader, atLeader, addresses } = await leaderAndLearner();
  leader.connect(addresses);
  await until('the connection', () => atLeader.length === 1);
  learners.relieveMemory(-1);
  const source = snapshotOf(1_000_000, 100_000);
  learners.sendSnapshot(1, source);
  learners.relieveMemory(1000);
  assert.deepEqual([source.closed, atLeader.includes('closed 1')], [false, false]);
  learners.relieveMemory(999);
  assert.deepEqual([source.closed, atLeader.includes('closed 1')], [true, true]);
});

test('the end of a connection is only reported to the side that did not close it', async () => {
  const { learners, leader, atLeader, atLearner, addresses } = await leaderAndLearner();
  leader.connect(addresses);
  await until('the connection', () => atLeader.length === 1);
  leader.connect(addresses);
  await until('the second one', () => atLeader.includes('connected 2') && atLeader.includes('closed 1'));
  learners.close(2, 'test');
  await until('the event on the learner', () => atLearner.length === 3);
  assert.deepEqual(atLearner, ['connected', 'connected', 'closed: the leader closed the connection']);
  assert.equal(atLeader.includes('closed 2'), false);
});

test('a failed connection attempt is reported, an aborted one is not', async () => {
  const { leader, atLearner, addresses } = await leaderAndLearner();
  leader.connect([{ host: '127.0.0.1', port: 1 }]);
  await until('the failure', () => atLearner.length === 1);
  assert.match(atLearner[0] ?? '', /^closed: cannot connect: 127\.0\.0\.1:1: .*ECONNREFUSED/);
  leader.connect([{ host: '127.0.0.1', port: 1 }]);
  leader.disconnect();
  // The first address that accepts is taken.
  leader.connect([{ host: '127.0.0.1', port: 1 }, ...addresses]);
  await until('it is connected', () => atLearner.at(-1) === 'connected');
  assert.equal(atLearner.length, 2);
});

test('stopping does not wait for a learner that reads nothing', async () => {
  const { learners, atLeader, addresses } = await leaderAndLearner();
  const frozen = connect({ host: '127.0.0.1', port: addresses[0]?.port ?? 0 }).pause();
  closing.push(() => frozen.destroy());
  frozen.write(encodeQuorumPacket(INFO));
  await until('the connection', () => atLeader.length === 1);
  // More than the kernel buffers.
  learners.send([1], { ...packet(1), data: new Uint8Array(64 * 1024 * 1024) });
  learners.flush();
  let stopped = false;
  void learners.stop().then(() => (stopped = true));
  await until('the listener has stopped', () => stopped);
});

test('invalid data closes only the connection that sent it', async () => {
  const { learners, leader, atLeader, atLearner, addresses } = await leaderAndLearner();
  leader.connect(addresses);
  await until('the connection', () => atLeader.length === 1);
  const invalid = connect({ host: '127.0.0.1', port: addresses[0]?.port ?? 0 });
  closing.push(() => invalid.destroy());
  invalid.write(encodeQuorumPacket(INFO));
  invalid.write(Buffer.alloc(64, 0xfe));
  await until('its connection is closed', () => atLeader.includes('closed 2'));
  learners.send([1], packet(3));
  learners.flush();
  await until('the packet', () => atLearner.includes('packet 3'));
});

test('the learner that has forwarded the latest request gets its packets first', async (t) => {
  const { learners, atLeader, addresses } = await leaderAndLearner();
  const sockets = [];
  for (const id of [2, 3]) {
    const socket = connect(addresses[0]?.port ?? 0, '127.0.0.1').resume();
    t.after(() => socket.destroy());
    socket.write(encodeQuorumPacket(packets.info(id, 0)));
    const count = sockets.push(socket);
    await until('the connection', () => atLeader.length === count);
  }
  const written: number[] = [];
  t.mock.method(DirectWriter.prototype, 'write', (bytes: Uint8Array) => {
    written.push(readQuorumPacket(new JuteReader(bytes)).zxid);
  });
  for (const [from, type, expected] of [
    [2, PacketType.request, [2, 1]],
    [1, PacketType.ack, [2, 1]],
    [1, PacketType.request, [1, 2]],
  ] as const) {
    const count = atLeader.length;
    sockets[from - 1]?.write(encodeQuorumPacket(packet(0, type)));
    await until('the packet', () => atLeader.length > count);
    for (const connection of [1, 2]) learners.send([connection], packet(connection));
    learners.flush();
    assert.deepEqual(written.splice(0), expected);
  }
});
