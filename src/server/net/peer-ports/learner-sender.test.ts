import assert from 'node:assert/strict';
import type { Socket } from 'node:net';
import { Writable } from 'node:stream';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { ProposalBatch } from '../../../protocol/quorum/proposal-batch.ts';
import { LearnerSender } from './learner-sender.ts';

const MIB = 1024 * 1024;
const SNAPSHOT_BYTES = 20 * MIB;
const TURNS = 120;

/** Sends a snapshot to a learner that reads at once, while each turn of the event loop adds these batches. */
async function synchronize(batches: number, batchBytes: number) {
  const received: Uint8Array[] = [];
  let receivedBytes = 0;
  // Like a socket with TLS, it completes a write later, but within the same turn.
  const learner = new Writable({
    write(chunk: Uint8Array, _, done) {
      received.push(Buffer.from(chunk));
      receivedBytes += chunk.length;
      queueMicrotask(done);
    },
  });
  const socket = Object.assign(learner, { encrypted: true }) as unknown as Socket;
  const sender = new LearnerSender(socket, { progress: () => undefined, overflow: () => assert.fail('overflow') });
  let [leftBytes, chunks] = [SNAPSHOT_BYTES, 0];
  sender.sendSnapshot({
    zxid: 0,
    retainedBytes: 0,
    next(bytesMax) {
      const chunk = new Uint8Array(Math.min(bytesMax, leftBytes));
      leftBytes -= chunk.length;
      chunks++;
      return chunk.length === 0 ? undefined : chunk;
    },
    digest: () => undefined,
    close: () => undefined,
  });

  const sent: Uint8Array[] = [];
  let [backlogBytesMax, turnBytesMax] = [0, 0];
  for (let turn = 0; turn < TURNS; turn++) {
    receivedBytes = 0;
    for (let count = 0; count < batches; count++) {
      const batch = ProposalBatch.of([{ zxid: sent.length + 1, bytes: new Uint8Array(batchBytes) }]);
      sent.push(batch.packets);
      sender.sendProposals(batch);
    }
    sender.flush();
    await setImmediate();
    backlogBytesMax = Math.max(backlogBytesMax, sender.unsentBytes);
    turnBytesMax = Math.max(turnBytesMax, receivedBytes);
  }
  assert.equal(sender.unsentBytes, 0);
  assert.ok(Buffer.concat(received.slice(chunks)).equals(Buffer.concat(sent)));
  return { backlogBytesMax, turnBytesMax };
}

test('the event loop turns between two chunks, however fast the learner reads', async () => {
  assert.equal((await synchronize(0, 0)).turnBytesMax, MIB / 4);
});

test('a learner catches up although each turn has a packet for it', async () => {
  const { backlogBytesMax } = await synchronize(1, 100);
  assert.ok(backlogBytesMax > 1000, `${backlogBytesMax} bytes`);
});

test('a snapshot outpaces large writes, and their backlog leaves in chunks too', async () => {
  const { backlogBytesMax, turnBytesMax } = await synchronize(3, 200_000);
  assert.ok(backlogBytesMax < SNAPSHOT_BYTES / 2, `${backlogBytesMax} bytes`);
  assert.equal(turnBytesMax, 2 * MIB);
});
