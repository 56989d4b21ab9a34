import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { after, test } from 'node:test';
import type { Logger } from '../../../common/types.ts';
import type { HostPort } from '../../config/servers.ts';
import { encodeElectionHandshake, encodeNotification } from '../../../protocol/quorum/election-codec.ts';
import type { Notification } from '../../../protocol/quorum/messages.ts';
import { ElectionTransport } from './election-transport.ts';
import { plainSecurity } from './testing/plain-security.ts';
import { portOf } from '../tcp/listen.ts';
import { freePorts } from '../../../common/testing/free-ports.ts';
import { RejectionLog } from '../rejection-log.ts';
import { SILENT } from '../../../common/testing/silent-logger.ts';
import { until } from '../../../common/testing/until.ts';

const closing: (() => unknown)[] = [];
after(() => Promise.all(closing.map((close) => close())));

const vote = (zxid: number): Notification => ({
  state: 0,
  leader: 1,
  zxid,
  electionEpoch: 1,
  peerEpoch: 0,
  config: '',
  nextConfig: '',
});

/** Connects to a port and sends the handshake of a server. */
function sendHandshake(port: number, serverId: number, address: HostPort): Socket {
  const socket = connect({ host: '127.0.0.1', port });
  closing.push(() => socket.destroy());
  socket.on('error', () => undefined);
  socket.write(encodeElectionHandshake({ serverId, addresses: [address] }));
  return socket;
}

/** Starts servers that find each other by id. A server that starts again keeps its port. */
function network() {
  const addresses = new Map<number, HostPort>();
  const start = async (serverId: number, logger: Logger = SILENT) => {
    const received: string[] = [];
    const transport = new ElectionTransport(
      {
        serverId,
        security: plainSecurity(),
        ownAddresses: () => [{ host: '127.0.0.1', port: 1 }],
        addressesOf: (id) => {
          const address = addresses.get(id);
          return address === undefined ? undefined : [address];
        },
        connectTimeoutMs: 1000,
        vote: (from, { zxid }) => void received.push(`${zxid} from ${from}`),
      },
      logger,
      new RejectionLog(logger),
    );
    await transport.listen([{ host: '127.0.0.1', port: addresses.get(serverId)?.port ?? 0 }]);
    const [server] = transport.servers;
    assert.ok(server);
    const port = portOf(server);
    addresses.set(serverId, { host: '127.0.0.1', port });
    closing.push(() => transport.stop());
    return { transport, received, port };
  };
  return { addresses, start };
}

test('messages are exchanged in both directions, whichever server sends first', async () => {
  for (const [first, second] of [
    [1, 2],
    [2, 1],
  ] as const) {
    const { start } = network();
    const sender = await start(first);
    const other = await start(second);
    sender.transport.send(second, vote(10));
    await until('the first message', () => other.received.includes(`10 from ${first}`));
    other.transport.send(first, vote(20));
    await until('the answer', () => sender.received.includes(`20 from ${second}`));
  }
});

test('a message of a server to itself is delivered immediately', async () => {
  const { start } = network();
  const { transport, received } = await start(3);
  transport.send(3, vote(1));
  assert.deepEqual(received, ['1 from 3']);
});

test('a server that was unreachable receives only the newest message', async () => {
  for (const [running, stopped] of [
    [1, 2],
    [2, 1],
  ] as const) {
    const { addresses, start } = network();
    const sender = await start(running);
    const previous = await start(stopped);
    await previous.transport.stop();
    for (const zxid of [1, 2, 3]) sender.transport.send(stopped, vote(zxid));
    assert.ok(addresses.has(stopped));
    const restarted = await start(stopped);
    await until('the newest message', () => restarted.received.includes(`3 from ${running}`));
    assert.equal(restarted.received.includes(`1 from ${running}`), false);
  }
});

test('a restarted server receives the newest message again', async () => {
  const { start } = network();
  const larger = await start(5);
  const smaller = await start(4);
  larger.transport.send(4, vote(1));
  await until('the message', () => smaller.received.includes('1 from 5'));
  await smaller.transport.stop();
  const restarted = await start(4);
  restarted.transport.send(5, vote(2));
  await until('its message', () => larger.received.includes('2 from 4'));
  await until('the old message again', () => restarted.received.includes('1 from 5'));
});

/** A TCP proxy. `stall` makes it drop all data on its open connections without closing them; new connections work. */
async function startStallingProxy(port: number): Promise<{ port: number; stall: () => void }> {
  const stalls: (() => void)[] = [];
  const proxy = createServer((from) => {
    const to = connect({ host: '127.0.0.1', port });
    for (const socket of [from, to]) {
      socket.on('error', () => undefined);
      closing.push(() => socket.destroy());
    }
    from.pipe(to).pipe(from);
    stalls.push(() => {
      from.unpipe(to).resume();
      to.unpipe(from).resume();
    });
  });
  closing.push(() => proxy.close());
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  return { port: portOf(proxy), stall: () => stalls.splice(0).forEach((stall) => stall()) };
}

test('after a partition, either server replaces a connection on which its messages stay unanswered', async () => {
  for (const looking of [4, 5]) {
    const { addresses, start } = network();
    const [smaller, larger] = [await start(4), await start(5)];
    const proxy = await startStallingProxy(smaller.port);
    addresses.set(4, { host: '127.0.0.1', port: proxy.port });
    larger.transport.send(4, vote(1));
    await until('the message', () => smaller.received.includes('1 from 5'));
    proxy.stall();
    const [sender, receiver] = looking === 4 ? [smaller, larger] : [larger, smaller];
    await until('a message on a new connection', () => {
      sender.transport.send(looking === 4 ? 5 : 4, vote(2));
      return receiver.received.includes(`2 from ${looking}`);
    });
  }
});

test('a server in no configuration is reached at the address that its handshake advertises', async () => {
  const { addresses, start } = network();
  const member = await start(3);
  const joining = await start(2);
  const address = addresses.get(2);
  assert.ok(address);
  addresses.delete(2);
  sendHandshake(member.port, 2, address);
  member.transport.send(2, vote(8));
  await until('the message', () => joining.received.includes('8 from 3'));
});

test('a server whose address changed while this one was down is reached at the address that its handshake advertises', async () => {
  const { addresses, start } = network();
  const outdated = await start(3);
  const moved = await start(2);
  const address = addresses.get(2);
  assert.ok(address);
  // Server 3 still has the previous address. It can only learn of the reconfiguration from server 2.
  const [previous = 0] = await freePorts(1);
  addresses.set(2, { host: '127.0.0.1', port: previous });
  sendHandshake(outdated.port, 2, address);
  outdated.transport.send(2, vote(8));
  await until('the message', () => moved.received.includes('8 from 3'));
});

test('a handshake with an invalid server id is rejected', async () => {
  const { start } = network();
  const one = await start(1);
  const socket = sendHandshake(one.port, 256, { host: 'a', port: 1 });
  await until('it is closed', () => socket.closed);
});

test('invalid data closes only the connection that sent it', async () => {
  const { start } = network();
  const one = await start(1);
  const two = await start(2);
  two.transport.send(1, vote(1));
  await until('the message', () => one.received.length === 1);
  const handshake = encodeElectionHandshake({ serverId: 9, addresses: [{ host: 'a', port: 1 }] });
  const tooLong = new Uint8Array([0x7f, 0xff, 0xff, 0xff]);
  for (const bytes of [
    Buffer.alloc(32, 0xfe),
    encodeElectionHandshake({ serverId: 1, addresses: [{ host: 'a', port: 1 }] }),
    Buffer.concat([handshake, tooLong]),
    Buffer.concat([handshake, encodeNotification(vote(5)).subarray(0, 12), Buffer.alloc(600_000, 0x7f)]),
  ]) {
    const socket = connect({ host: '127.0.0.1', port: one.port });
    socket.on('error', () => undefined);
    socket.write(bytes);
    await until('it is closed', () => socket.closed);
  }
  two.transport.send(1, vote(2));
  await until('the next message', () => one.received.includes('2 from 2'));
});

test('a server that stays unreachable is logged as a warning, once', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const { addresses, start } = network();
  const warnings: object[] = [];
  const attempts: object[] = [];
  const { transport } = await start(1, {
    ...SILENT,
    debug: (_, details) => void attempts.push({ ...details }),
    warn: (_, details) => void warnings.push({ ...details }),
  });
  addresses.set(2, { host: '127.0.0.1', port: 1 });
  transport.send(2, vote(1));
  const untilAttempts = async (count: number): Promise<void> => {
    while (attempts.length < count) {
      t.mock.timers.tick(5000);
      await new Promise(setImmediate);
    }
  };
  await untilAttempts(6);
  assert.deepEqual(warnings, [], 'no warning while it may be restarting');
  await untilAttempts(10);
  assert.equal(warnings.length, 1);
  assert.match(JSON.stringify(warnings), /"server":2,"reason":"127\.0\.0\.1:1: /);
});

test('an unanswered vote of a finished election does not close the connection in the next one', async (t) => {
  const { start } = network();
  const [other, sender] = [await start(1), await start(2)];
  let connections = 0;
  other.transport.servers[0]?.on('connection', () => connections++);
  const send = async (zxid: number): Promise<void> => {
    sender.transport.send(1, vote(zxid));
    await until('the vote', () => other.received.includes(`${zxid} from 2`));
  };
  await send(10);
  await send(11);
  sender.transport.endElection();
  const now = performance.now.bind(performance);
  t.mock.method(performance, 'now', () => now() + 60_000);
  await send(12);
  assert.equal(connections, 1);
});
