import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MemberOutput } from '../types.ts';
import { Client } from './client.ts';
import { ReplyBuffer } from './reply-buffer.ts';
import type { SessionLeases } from './session-leases.ts';

const EVENT_BYTES = 300_000;

test('clients with the same events share one copy of them, and each client gets its own events in each step', () => {
  const replies = new ReplyBuffer({ mayAnswer: () => true } as unknown as SessionLeases, {});
  const clients = Array.from({ length: 100 }, (_, id) => new Client(id, '10.0.0.1'));
  const eventsOf = (id: number): number[] => (id % 2 === 0 ? [0, 2, 6] : [0, 4, 6]);
  for (const step of [10, 20]) {
    for (let event = 0; event < 7; event++) {
      const start = replies.writer.length;
      replies.writer.writeRaw(new Uint8Array(EVENT_BYTES).fill(step + event));
      for (const client of clients)
        if (eventsOf(client.id).includes(event)) replies.sendFrame(client, start, start + EVENT_BYTES);
    }
    const outputs: MemberOutput[] = [];
    replies.flush(outputs);
    const sent = outputs.filter((output) => output.type === 'toClient');
    assert.deepEqual(
      sent.map(({ bytes }) => [0, 1, 2].map((at) => bytes[at * EVENT_BYTES])),
      clients.map(({ id }) => eventsOf(id).map((event) => step + event)),
    );
    assert.equal(new Set(sent.map(({ bytes }) => bytes)).size, 4);
  }
});
