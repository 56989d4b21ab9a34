import assert from 'node:assert/strict';
import { once } from 'node:events';
import { after, before, describe, it } from 'node:test';
import type { AdminStatus } from '../../src/common/admin-api.ts';
import { digestIdentity } from '../../src/common/digest-hashes.ts';
import type { GreedCause } from '../../src/common/greed.ts';
import { Ensemble } from '../support/ensemble.ts';
import type { Member } from '../support/member.ts';
import { serverUnderTest } from '../support/server-programs.ts';
import { waitFor } from '../support/wait-for.ts';
import { withBackgroundClients } from './support/background-clients.ts';
import { withFlood } from './support/flood.ts';
import { Random } from './differential/random.ts';
import { RawConnection, RawSocket } from './raw/connection.ts';
import { JuteWriter } from './raw/jute.ts';
import { OpCode, type Operation } from './raw/operations.ts';
import { worldAll } from './raw/records.ts';

const subject = serverUnderTest();
/**
 * Apache ZooKeeper 3.9.5 runs standalone here: after a malformed write, its leader proposes the same zxid twice, and its followers
 * exit.
 */
const size = subject === 'apache' ? 1 : 3;

function frameOf(write: (writer: JuteWriter) => unknown): Buffer {
  const writer = new JuteWriter();
  write(writer);
  return writer.frame();
}

/** The length prefix of a frame, without a frame. */
function lengthOnly(length: number): Buffer {
  return new JuteWriter().int(length).bytes();
}

/** Invalid requests on an established session. */
const malformedRequests: Record<string, Buffer> = {
  'an incomplete header': frameOf((w) => w.int(1).bool(true)),
  'an empty frame': lengthOnly(0),
  'a negative length': lengthOnly(-1),
  'the most negative length': lengthOnly(-0x8000_0000),
  'a path longer than the frame': frameOf((w) => w.int(1).int(OpCode.getData).int(1_000_000)),
  'a create without its ACL': frameOf((w) => w.int(1).int(OpCode.create).string('/malformed').buffer(null)),
  'an ACL with 2^31 - 1 entries': frameOf((w) =>
    w.int(1).int(OpCode.create).string('/malformed').buffer(null).int(0x7fff_ffff),
  ),
  'a delete without a path': frameOf((w) => w.int(1).int(OpCode.delete)),
  'an unknown operation': frameOf((w) => w.int(1).int(4711).string('/')),
  'a multi without its end': frameOf((w) => w.int(1).int(OpCode.multi).int(OpCode.delete).bool(false)),
  'a multi with an unknown operation': frameOf((w) => w.int(1).int(OpCode.multi).int(4711).bool(false).int(-1)),
  'createSession, which is internal': frameOf((w) => w.int(1).int(-10).int(30_000)),
};

/** Asserts that the server answers with an error or closes the connection. */
async function assertRejected(socket: RawSocket): Promise<void> {
  let reply: Buffer | undefined;
  socket.onFrame = (frame) => {
    reply ??= frame;
  };
  await waitFor('the server replies or closes the connection', () => socket.isClosed || reply !== undefined, {
    timeoutMs: 15_000,
  });
  if (reply !== undefined) {
    const error = reply.readInt32BE(12);
    assert.ok(error < 0, `expected an error, got code ${error}: ${reply.toString('hex')}`);
  }
}

describe(`misbehaving clients do not affect other clients (${subject})`, () => {
  let ensemble: Ensemble;
  let ports: number[];
  const port = (index: number): number => ports[index % ports.length] ?? 0;
  before(async () => {
    // Short ticks, so that sessions may time out after one second.
    ensemble = await Ensemble.start({ kind: subject, size, settings: { tickTime: 500, initLimit: 40, syncLimit: 20 } });
    ports = ensemble.members.map((member) => member.clientPort);
  });
  after(() => ensemble.stop());

  it('invalid requests on a session', { timeout: 90_000 }, async () => {
    await withBackgroundClients(ports, async () => {
      for (const [name, frame] of Object.entries(malformedRequests)) {
        for (const port of ports) {
          const connection = await RawConnection.open({ port });
          connection.socket.socket.write(frame);
          await assertRejected(connection.socket).catch((cause: unknown) => {
            throw new Error(`${name}, sent to ${port}`, { cause });
          });
          await connection.drop();
        }
      }
    });
  });

  it('invalid connect requests', { timeout: 60_000 }, async () => {
    const connects = [
      frameOf((w) => w.int(0)),
      frameOf((w) => w.int(0).long(0n).int(30_000).long(0n).int(0x7fff_ffff)),
      frameOf((w) => w.int(0).long(0n).int(30_000).long(0n).int(-5).bool(false).long(1n)),
      lengthOnly(-1),
      Buffer.from('POST / HTTP/1.1\r\nHost: localhost\r\n\r\n'),
      Buffer.from([0x16, 0x03, 0x01, 0x02, 0x00, 0x01, 0x00, 0x01, 0xfc, 0x03, 0x03]), // a TLS ClientHello
    ];
    await withBackgroundClients(ports, async () => {
      for (const bytes of connects) {
        const socket = await RawSocket.open(port(0));
        socket.socket.write(bytes);
        socket.socket.end();
        await waitFor('the server closes the connection', () => socket.isClosed, { timeoutMs: 15_000 });
      }
    });
  });

  it('random bytes', { timeout: 90_000 }, async () => {
    const random = new Random(Number(process.env['SEED'] ?? 7));
    const noise = (length: number): Buffer => Buffer.from(Array.from({ length }, () => random.below(256)));
    await withBackgroundClients(ports, async () => {
      for (let round = 0; round < 30; round++) {
        const connection = await RawConnection.open({ port: random.pick(ports) });
        // A frame with a valid length and operation, and a random body.
        const type = random.pick(Object.values(OpCode).filter((code) => code !== OpCode.multi && code > 0));
        const body = Buffer.concat([new JuteWriter().int(round).int(type).bytes(), noise(random.below(60))]);
        connection.socket.onFrame = () => undefined;
        connection.socket.socket.write(Buffer.concat([lengthOnly(body.length), body]));
        connection.socket.socket.end(noise(random.below(30)));
        await waitFor('the server closes the connection', () => connection.isClosed, { timeoutMs: 15_000 });
      }
    });
  });

  it(
    'a frame above jute.maxbuffer closes the connection, and one just below it succeeds',
    { timeout: 60_000 },
    async () => {
      await withBackgroundClients(ports, async () => {
        for (const length of [0x7fff_ffff, 0x0100_0000, 0x0020_0000]) {
          const connection = await RawConnection.open({ port: port(0) });
          connection.socket.socket.write(lengthOnly(length));
          await waitFor(`the server closes the connection on a frame of ${length} bytes`, () => connection.isClosed, {
            timeoutMs: 5000,
          });
        }
        const connection = await RawConnection.open({ port: port(1) });
        const data = Buffer.alloc(1_040_000, 'long');
        await connection.do({ op: 'create', path: '/long', data, acl: worldAll, flags: 1 });
        const read = await connection.do({ op: 'getData', path: '/long', watch: false });
        assert.ok(read.data?.equals(data));
        await connection.close();
      });
    },
  );

  it('idle connections without a session are closed', { timeout: 60_000 }, async () => {
    await withBackgroundClients(ports, async () => {
      const idle = await Promise.all(Array.from({ length: 60 }, (_, index) => RawSocket.open(port(index))));
      const partial = idle.filter((_, index) => index % 4 === 0);
      for (const socket of partial) socket.socket.write(Buffer.from([0, 0])); // half of a length prefix
      await waitFor('the server has closed all connections', () => idle.every((socket) => socket.isClosed), {
        timeoutMs: 40_000,
        intervalMs: 200,
      });
    });
  });

  it(
    'the session of a half-open connection expires after its timeout, and its ephemeral znode is deleted',
    { timeout: 60_000 },
    async () => {
      await withBackgroundClients(ports, async () => {
        const [halfOpen, watcher] = await Promise.all([
          RawConnection.open({ port: port(0), timeoutMs: 1000 }),
          RawConnection.open({ port: port(1) }),
        ]);
        const startMs = performance.now();
        await halfOpen.do({ op: 'create', path: '/half-open', data: null, acl: worldAll, flags: 1 });
        await watcher.do({ op: 'sync', path: '/half-open' });
        await watcher.do({ op: 'exists', path: '/half-open', watch: true });
        // The client now sends no pings and does not close the connection, like a machine without power.
        await waitFor('the watcher receives an event', () => watcher.events.length > 0, {
          timeoutMs: 20_000,
        });
        const elapsedMs = performance.now() - startMs;
        assert.deepEqual(watcher.events, [{ type: 2, state: 3, path: '/half-open' }]);
        assert.ok(
          elapsedMs >= 1000,
          `deleted after ${Math.round(elapsedMs)} ms, before the session timeout of 1000 ms`,
        );
        await waitFor('the server closes the connection', () => halfOpen.isClosed, { timeoutMs: 20_000 });
        const renewed = await RawConnection.open({ port: port(2), session: halfOpen.session });
        assert.equal(renewed.session.timeoutMs, 0, 'an expired session cannot be renewed');
        await watcher.close();
      });
    },
  );

  it('a client that does not read its replies', { timeout: 60_000 }, async () => {
    await withBackgroundClients(ports, async () => {
      const connection = await RawConnection.open({ port: port(0) });
      const data = Buffer.alloc(500_000, 'x');
      await connection.do({ op: 'create', path: '/large', data, acl: worldAll, flags: 1 });
      connection.socket.socket.pause();
      const replies = Array.from({ length: 100 }, () => connection.do({ op: 'getData', path: '/large', watch: false }));
      const other = await RawConnection.open({ port: port(0) });
      for (let i = 0; i < 100; i++) await other.do({ op: 'getData', path: '/', watch: false });
      connection.socket.socket.resume();
      for (const reply of await Promise.all(replies)) assert.equal(reply.data?.length, data.length);
      await Promise.all([connection.close(), other.close()]);
    });
  });

  it('waves of short connections', { timeout: 60_000 }, async () => {
    await withBackgroundClients(ports, async () => {
      for (let wave = 0; wave < 5; wave++) {
        const sockets = await Promise.all(Array.from({ length: 100 }, (_, index) => RawSocket.open(port(index))));
        const connect = frameOf((w) => w.int(0).long(0n).int(1000).long(0n).buffer(Buffer.alloc(16)).bool(false));
        for (const [index, socket] of sockets.entries()) if (index % 2 === 0) socket.socket.write(connect);
        await Promise.all(sockets.map((socket) => closeAndWait(socket)));
      }
    });
  });
});

/** A flood of requests for the znode `/flooded`. */
interface Flood {
  readonly operation: Operation;
  readonly outstanding: number;
  /** Other sessions that get an event for each write. */
  readonly watchers?: number;
  /** The writes of the flood that a write of another client may find ahead of it. */
  readonly aheadMax: number;
}

const floodedPath = '/flooded';
/** Of a case, and of its sessions, which send no pings. */
const floodTimeoutMs = 120_000;
const writeOf = (bytes: number): Operation => ({
  op: 'setData',
  path: floodedPath,
  data: Buffer.alloc(bytes),
  version: -1,
});

const floods: [string, GreedCause, Flood][] = [
  ['100 writes of 500 kB', 'writeBytes', { operation: writeOf(500_000), outstanding: 100, aheadMax: 5 }],
  ['5,000 small writes', 'requests', { operation: writeOf(100), outstanding: 5000, aheadMax: 1000 }],
  [
    'writes with 100 watchers',
    'watchEvents',
    { operation: writeOf(1), outstanding: 900, watchers: 100, aheadMax: 330 },
  ],
  [
    '50,000 reads',
    'reads',
    { operation: { op: 'exists', path: floodedPath, watch: false }, outstanding: 50_000, aheadMax: 0 },
  ],
];

/** Counts the writes to the flooded znode that the member has in progress at the moment when a write of this connection arrives. */
async function writesAhead(connection: RawConnection): Promise<number> {
  // In one packet, so that the member processes both requests in the same step.
  connection.socket.socket.cork();
  const replies = [connection.do({ op: 'exists', path: floodedPath, watch: false }), connection.do(writeOf(0))];
  connection.socket.socket.uncork();
  const [seen, written] = await Promise.all(replies);
  assert.ok(seen?.stat !== undefined && written?.stat !== undefined);
  return written.stat.version - seen.stat.version - 1;
}

async function get(port: number, path: string): Promise<string> {
  return (await fetch(`http://127.0.0.1:${port}${path}`, { headers: { authorization: 'digest owner:secret' } })).text();
}

async function assertNamed(member: Member, greedy: RawConnection, cause: GreedCause): Promise<void> {
  const { admin, metrics } = member.spec.ports;
  const causes = async (): Promise<unknown[]> =>
    ((JSON.parse(await get(admin, '/status')) as AdminStatus).greedyClients ?? []).map((client) => client.cause);
  await waitFor(`the status names a client for ${cause}`, async () => (await causes()).includes(cause), {
    timeoutMs: 60_000,
  });
  assert.deepEqual(await causes(), [cause]);
  assert.match(await get(metrics, '/metrics'), new RegExp(`^zabkeeper_greedy_clients\\{key="${cause}"\\} 1`, 'm'));
  const { connections } = JSON.parse(await get(admin, '/commands/connections')) as {
    connections: { remote_socket_address: string; greed?: unknown }[];
  };
  assert.deepEqual(
    connections.filter(({ greed }) => greed !== undefined).map((each) => each.remote_socket_address),
    [`127.0.0.1:${greedy.socket.socket.localPort}`],
  );
  const line = new RegExp(`0x${greedy.session.id.toString(16)}.*more than its share`);
  await waitFor('the log names the session', async () => line.test(await member.logTail(200)));
}

// Apache ZooKeeper has no fair shares.
if (subject === 'zabkeeper') {
  describe('a greedy client slows itself, and is named', () => {
    let ensemble: Ensemble;
    before(async () => {
      ensemble = await Ensemble.start({
        kind: subject,
        size: 3,
        settings: {
          maxClientCnxns: 0,
          maxSessionTimeout: floodTimeoutMs,
          'DigestAuthenticationProvider.superDigest': digestIdentity('owner:secret', 'SHA-1'),
        },
      });
    });
    after(() => ensemble.stop());

    for (const [name, cause, { operation, outstanding, watchers = 0, aheadMax }] of floods) {
      it(name, { timeout: floodTimeoutMs }, async (t) => {
        const [member] = await ensemble.followers();
        assert.ok(member !== undefined);
        const open = (): Promise<RawConnection> =>
          RawConnection.open({ port: member.clientPort, timeoutMs: floodTimeoutMs });
        const [greedy, other, ...watching] = await Promise.all([
          open(),
          open(),
          ...Array.from({ length: watchers }, open),
        ]);
        t.after(() => Promise.all([other.close(), ...[greedy, ...watching].map((connection) => connection.drop())]));
        await other.do({ op: 'create', path: floodedPath, data: null, acl: worldAll, flags: 1 });
        for (const watcher of watching) {
          await watcher.do({ op: 'addWatch', path: floodedPath, mode: 0 });
          watcher.socket.onFrame = () => undefined;
        }
        const ports = ensemble.members.map(({ clientPort }) => clientPort);
        await withBackgroundClients(ports, () =>
          withFlood(greedy, operation, outstanding, async () => {
            await assertNamed(member, greedy, cause);
            for (let i = 0; i < 10; i++) {
              const ahead = await writesAhead(other);
              assert.ok(ahead <= aheadMax, `a write waited behind ${ahead} writes of the greedy client`);
            }
          }),
        );
      });
    }
  });
}

async function closeAndWait(socket: RawSocket): Promise<void> {
  const closed = once(socket.socket, 'close');
  socket.destroy();
  await closed;
}
