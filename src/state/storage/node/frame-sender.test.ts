import assert from 'node:assert/strict';
import { it } from 'node:test';
import * as fc from 'fast-check';
import { FrameReceiver } from './frame-receiver.ts';
import { FrameSender } from './frame-sender.ts';
import { frame, FrameType, type Frame } from './frames.ts';
import { createRing, RingReader, RingWriter } from './ring-buffer.ts';

it('frames arrive whole and in order, wherever a full ring or its end divides them', () => {
  const frames = fc
    .tuple(fc.nat(), fc.uint8Array({ maxLength: 150, size: 'max' }))
    .map(([zxid, bytes]) => frame(FrameType.append, zxid, bytes.subarray(3)));
  const requests = fc.array(fc.record({ sent: fc.array(frames), isRead: fc.boolean() }));
  const property = fc.property(fc.constantFrom(8, 64, 1024), requests, (ringBytes, steps) => {
    const ring = createRing(ringBytes);
    const reader = new RingReader(ring);
    const [sender, receiver] = [new FrameSender(new RingWriter(ring)), new FrameReceiver(reader)];
    const received: Frame[] = [];
    const read = () => {
      receiver.receive();
      for (let next = receiver.next(); next; next = receiver.next())
        received.push({ ...next, payload: next.payload.slice() });
      sender.flush();
    };
    for (const { sent, isRead } of steps) {
      sender.add(sent);
      sender.flush();
      if (isRead && reader.available() > 0) read();
    }
    while (reader.available() > 0) read();
    assert.deepEqual(
      received,
      steps.flatMap(({ sent }) => sent),
    );
  });
  fc.assert(property, { numRuns: 300 });
});
