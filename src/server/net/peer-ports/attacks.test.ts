import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { test, type TestContext } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { ZooKeeper } from '../../../client/zookeeper.ts';
import { EPOCH_MAX } from '../../../common/zxid.ts';
import { JuteWriter } from '../../../protocol/jute-writer.ts';
import { OpCode } from '../../../protocol/opcodes.ts';
import { PacketType, type QuorumPacket } from '../../../protocol/quorum/messages.ts';
import { encodeForwardedRequest, encodeQuorumPacket } from '../../../protocol/quorum/packet-codec.ts';
import { packet } from '../../zab/packets.ts';
import { listen, portOf } from '../tcp/listen.ts';
import { days, issue } from '../../../security/testing/certificates.ts';
import { until } from '../../../common/testing/until.ts';
import { UNIDENTIFIED_CONNECTIONS_MAX } from './peer-security.ts';
import { followerInfo, handshake, isAnswered, send, stealAndForward, vote, type Identity } from './testing/attacker.ts';
import { CA, hostOf, localEnsemble, memberCredentials, withTls } from './testing/local-ensemble.ts';

// Server 3 is down, and the attacker poses as it or as a new member. Attacks that TLS prevents are repeated with the
// certificate of server 3, to show that they work otherwise. See ../../zab/epoch-bounds.test.ts for attacks by members.

const MEMBER = await memberCredentials(3);
const STRANGERS: readonly Identity[] = [
  'plaintext',
  'anonymous',
  await issue(undefined, { names: [hostOf(3)] }),
  await memberCredentials(3, days(-2, -1)),
  await memberCredentials(3, days(1, 2)),
  await issue(CA, { names: ['web.example.com'] }),
];

/** So that no test passes because a connection timed out. */
const NO_TIMEOUTS = 'cnxTimeout=600000\ninitLimit=200\nssl.quorum.handshakeDetectionTimeoutMillis=600000\n';

async function start(t: TestContext, mode: 'tls' | 'plain', ids: readonly number[]) {
  const ensemble = await localEnsemble(t);
  const add = async (id: number) =>
    ensemble.start(id, NO_TIMEOUTS + (mode === 'tls' ? withTls(await memberCredentials(id)) : ''));
  for (const id of ids) await add(id);
  if (ids.length > 1) await ensemble.untilServing(2);
  return { ...ensemble, add };
}

function asSuper(type: number, write: (body: JuteWriter) => void): QuorumPacket {
  const body = new JuteWriter();
  write(body);
  const data = encodeForwardedRequest({ sessionId: 0x77n, cxid: 1, type, body: body.copy() });
  return { type: PacketType.request, zxid: -1, data, authinfo: [{ scheme: 'super', id: '' }] };
}

const OVERWRITE = [
  asSuper(OpCode.createSession, (body) => body.writeInt(120_000)),
  asSuper(OpCode.setData, (body) => {
    body.writeString('/protected');
    body.writeString('overwritten');
    body.writeInt(-1);
  }),
];

test('a stranger cannot join as a learner, read the tree and write as super', async (t) => {
  const { ports } = await start(t, 'tls', [1, 2]);
  const client = new ZooKeeper(`${hostOf(2)}:${ports.client}`);
  const readOnly = [{ perms: 1, scheme: 'world', id: 'anyone' }];
  await client.create('/protected', Buffer.from('the secret'), { acl: readOnly });
  const attack = (identity: Identity, id: number): Promise<string> =>
    stealAndForward(send(2, ports.quorum, identity, followerInfo(id)), OVERWRITE);
  try {
    for (const stranger of STRANGERS) {
      for (const id of [3, 77]) assert.equal(await attack(stranger, id), '');
    }
    assert.equal((await client.get('/protected')).stat.version, 0);
    assert.match(await attack(MEMBER, 3), /the secret/);
    assert.equal((await client.get('/protected')).stat.version, 1);
  } finally {
    await client.close();
  }
});

test('a member cannot use the id of another one', async (t) => {
  const { ports, untilFailure } = await start(t, 'tls', [1, 2]);
  const first = await memberCredentials(1);
  assert.ok(!(await isAnswered(send(2, ports.quorum, first, followerInfo(3)))));
  assert.ok(!(await isAnswered(send(2, ports.election, first, handshake(3), vote()))));
  assert.match((await untilFailure(2, 'in', 'wrongName')).detail, /CN=member-1.*server 3 at 127\.0\.0\.3/);
  assert.ok(!(await isAnswered(send(2, ports.quorum, await memberCredentials(2), followerInfo(2)))));
});

test('a stranger cannot depose the leader with a later epoch', async (t) => {
  const { ports, status } = await start(t, 'tls', [1, 2]);
  const attack = async (identity: Identity, epoch: number): Promise<boolean> => {
    await isAnswered(send(2, ports.election, identity, handshake(3), vote()));
    await isAnswered(send(2, ports.quorum, identity, followerInfo(3, epoch)));
    const after = await status(2);
    return !after.serving || after.epoch > 1;
  };
  for (const stranger of STRANGERS) assert.ok(!(await attack(stranger, 9)));
  assert.ok(!(await attack(MEMBER, EPOCH_MAX - 1)));
  assert.ok(await attack(MEMBER, 9));
});

test('a stranger cannot announce a configuration during an election', async (t) => {
  const { ports, status, serverLine } = await start(t, 'tls', [1]);
  const config = `${serverLine(1, 'observer')}${serverLine(3)}${serverLine(77)}version=500000000`;
  for (const stranger of STRANGERS) {
    for (const id of [3, 77])
      assert.ok(!(await isAnswered(send(1, ports.election, stranger, handshake(id), vote({ config })))));
  }
  assert.equal((await status(1)).configuration.version, '0');
  send(1, ports.election, MEMBER, handshake(3), vote({ config }));
  await until('it is in force', async () => (await status(1)).configuration.version === '500000000');
});

test('unfinished packets are not kept, even without TLS', async (t) => {
  const { ports, untilLogged } = await start(t, 'plain', [1, 2]);
  const unfinished = encodeQuorumPacket(packet(PacketType.request, 0, new Uint8Array(1_000_000))).subarray(0, 2000);
  const sockets = Array.from({ length: 30 }, (_, index) => [
    send(2, ports.quorum, 'plaintext', unfinished),
    send(2, ports.quorum, 'plaintext', followerInfo(10 + index), unfinished),
  ]).flat();
  await untilLogged('a packet before UPTODATE has more than');
  await until('all are closed', () => sockets.every((socket) => socket.destroyed));
});

test('no round prevents later elections, even without TLS', async (t) => {
  const { ports, add, untilServing, untilLogged } = await start(t, 'plain', [2]);
  const inRound = (electionEpoch: number) =>
    send(2, ports.election, 'plaintext', handshake(3), vote({ leader: 1, electionEpoch }));
  inRound(Number.MAX_SAFE_INTEGER);
  await untilLogged('impossible round');
  assert.ok(await isAnswered(inRound(Date.now())), 'the highest round that is accepted');
  await add(1);
  await untilServing(1);
});

test('a peer that never reads the answers to its votes is disconnected', async (t) => {
  const { ports, untilLogged } = await start(t, 'plain', [2]);
  const votes = Buffer.concat(Array.from<Uint8Array>({ length: 1000 }).fill(vote()));
  const socket = send(2, ports.election, 'plaintext', handshake(77)).pause();
  await until('it is closed', () => {
    if (!socket.writableNeedDrain) socket.write(votes);
    return socket.destroyed;
  });
  await untilLogged('notReading');
});

for (const mode of ['tls', 'plain'] as const) {
  test(`${mode}: a peer cannot make a member connect to another host`, async (t) => {
    const { ports } = await start(t, mode, [2]);
    const reached: (string | undefined)[] = [];
    const addresses = [];
    for (const host of [hostOf(99), hostOf(3)]) {
      const server = createServer((socket) => {
        reached.push(socket.localAddress);
        socket.destroy();
      });
      await listen(server, { host, port: 0 }, 'tests');
      t.after(() => server.close());
      addresses.push({ host, port: portOf(server) });
    }
    // A server connects back to one with a lower id, and tries its addresses in order.
    send(2, ports.election, mode === 'tls' ? MEMBER : 'plaintext', handshake(0, addresses));
    assert.equal(await until('a connection', () => reached[0]), hostOf(3));
  });

  test(`${mode}: 1,000 half-open handshakes at each port do not keep a member out`, async (t) => {
    const { ports, add, status, untilServing } = await start(t, mode, [1, 2]);
    const firstByte = Uint8Array.of(mode === 'tls' ? 0x16 : 0);
    for (const port of [ports.quorum, ports.election]) {
      const flood: Socket[] = [];
      while (flood.length < 1000) {
        const socket = send(2, port, 'plaintext', firstByte);
        flood.push(socket);
        await once(socket, 'connect');
        // The server runs in this process, and must get its turn before the kernel's backlog is full.
        await setImmediate();
      }
      await until(
        'the limit holds',
        () => flood.filter((socket) => !socket.destroyed).length <= UNIDENTIFIED_CONNECTIONS_MAX,
      );
    }
    await add(3);
    await untilServing(3);
    assert.equal((await status(3)).epoch, 1);
  });
}
