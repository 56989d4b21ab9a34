import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { readGetDataResponse } from '../../../protocol/client/responses.ts';
import { EventType, OpCode, ReplyCode } from '../../../protocol/opcodes.ts';
import { Ensemble } from '../testing/ensemble.ts';
import { send, statOf } from '../testing/requests.ts';
import type { TestClient } from '../testing/test-client.ts';

/** An action of one client in the property below. */
const action = fc.oneof(
  fc.record({ kind: fc.constant('set' as const), client: fc.nat(5), node: fc.nat(2) }),
  fc.record({ kind: fc.constant('get' as const), client: fc.nat(5), node: fc.nat(2), watch: fc.boolean() }),
  fc.record({ kind: fc.constant('sync' as const), client: fc.nat(5) }),
  fc.record({ kind: fc.constant('ping' as const), client: fc.nat(5) }),
  fc.record({ kind: fc.constant('run' as const) }),
);

test('session order: replies follow the order of requests, zxids never decrease, clients see their own writes, events precede changes', async () => {
  await fc.assert(
    fc.property(fc.array(action, { maxLength: 80 }), fc.constantFrom(1, 3, Infinity), (actions, outstandingMax) => {
      const ensemble = Ensemble.startServing(3, { requestThrottle: { ...THROTTLE, outstandingMax } });
      const clients = Array.from({ length: 6 }, (_, i) => ensemble.connectClient((i % 3) + 1));
      const [first] = clients;
      assert.ok(first);
      for (const node of [0, 1, 2]) send.create(first, `/${node}`);
      ensemble.run();
      const journals = clients.map((client) => new Journal(client));
      for (const step of actions) {
        if (step.kind === 'run') ensemble.run();
        else journals[step.client]?.act(step);
      }
      ensemble.run();
      for (const journal of journals) journal.check();
    }),
    { numRuns: 60 },
  );
});

const THROTTLE = { stallTimeMs: 100, dropsDisconnected: true, dropsOverdue: false, waitMaxMs: Infinity };

/** Records the requests of a client and checks its replies and events. */
class Journal {
  readonly #client: TestClient;
  readonly #expected: {
    readonly xid: number;
    readonly kind: string;
    readonly path: string;
    readonly watch: boolean;
  }[] = [];
  readonly #skip: number;

  constructor(client: TestClient) {
    this.#client = client;
    this.#skip = client.received.length;
  }

  act(step: { readonly kind: string; readonly node?: number; readonly watch?: boolean }): void {
    const path = `/${step.node ?? 0}`;
    const watch = step.watch ?? false;
    const client = this.#client;
    let xid = -2;
    if (step.kind === 'set') xid = send.setData(client, path, 'x');
    else if (step.kind === 'get') xid = send.getData(client, path, watch);
    else if (step.kind === 'sync') xid = send.path(client, OpCode.sync, path);
    else client.ping();
    this.#expected.push({ xid, kind: step.kind, path, watch });
  }

  check(): void {
    const expected = [...this.#expected];
    const versions = new Map<string, number>();
    /** Watched paths, with the version at which the watch was set. */
    const watched = new Map<string, number>();
    let zxid = 0;
    for (const item of this.#client.received.slice(this.#skip)) {
      if (item.kind === 'event') {
        assert.equal(item.event.type, EventType.nodeDataChanged);
        assert.ok(watched.delete(item.event.path), 'an event without a watch');
        continue;
      }
      const { reply } = item;
      const request = expected.shift();
      assert.equal(reply.xid, request?.xid);
      assert.ok(reply.zxid >= zxid, 'a zxid decreased');
      zxid = reply.zxid;
      if (request === undefined || (request.kind !== 'get' && request.kind !== 'set')) continue;
      const stat = request.kind === 'get' ? readGetDataResponse(reply.body).stat : statOf(reply);
      assert.ok(stat.version >= (versions.get(request.path) ?? 0), 'a read returned an older version than before');
      versions.set(request.path, stat.version);
      const left = watched.get(request.path);
      assert.ok(left === undefined || left === stat.version, 'a change was visible before its event');
      if (request.watch) watched.set(request.path, stat.version);
    }
    assert.deepEqual(expected, [], 'requests without a reply');
  }
}

test('a read after a sync does not see a later write of the same session', () => {
  for (let id = 1; id <= 3; id++) {
    const ensemble = Ensemble.startServing(3);
    const client = ensemble.connectClient(id);
    send.create(client, '/r');
    ensemble.run();
    const before = send.path(client, OpCode.sync, '/r');
    const read = send.getData(client, '/r');
    const writes = [send.setData(client, '/r', 'x'), send.setData(client, '/r', 'y')];
    const after = send.path(client, OpCode.sync, '/r');
    const last = send.getData(client, '/r');
    writes.push(send.setData(client, '/r', 'z'));
    ensemble.run();
    const versionOf = (xid: number): number | undefined => {
      const reply = client.reply(xid);
      return reply === undefined ? undefined : readGetDataResponse(reply.body).stat.version;
    };
    assert.equal(versionOf(read), 0);
    assert.equal(versionOf(last), 2);
    assert.ok([before, after, ...writes].every((xid) => client.reply(xid)?.error === ReplyCode.ok));
    assert.deepEqual(
      client.replies.slice(-7).map(({ xid }) => xid),
      [before, read, writes[0], writes[1], after, last, writes[2]],
    );
  }
});
