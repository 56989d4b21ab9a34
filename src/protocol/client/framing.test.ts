import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { JuteWriter } from '../jute-writer.ts';
import { FrameSplitter } from './framing.ts';

function recorder() {
  const frames: Uint8Array[] = [];
  const words: string[] = [];
  return {
    frames,
    words,
    sink: {
      frame: (frame: Uint8Array) => void frames.push(frame),
      fourLetterWord: (word: string) => void words.push(word),
    },
  };
}

function framed(frames: readonly Uint8Array[]): Uint8Array {
  const writer = new JuteWriter();
  for (const frame of frames) writer.writeBuffer(frame);
  return writer.copy();
}

test('the memory of a chunk that the splitter copies may be reused', async () => {
  let copiedChunks = 0;
  await fc.assert(
    fc.property(
      fc.array(fc.uint8Array({ maxLength: 50, size: 'max' }), { maxLength: 8 }),
      fc.array(fc.nat(), { maxLength: 20 }),
      (frames, cuts) => {
        const bytes = framed(frames);
        const starts = frames.map((_, index) => framed(frames.slice(0, index)).length);
        const points = [...cuts.map((cut) => cut % (bytes.length + 1)), ...starts, bytes.length].sort((a, b) => a - b);
        const { frames: seen, sink } = recorder();
        const splitter = new FrameSplitter(sink, 50, true);
        for (const [index, end] of points.slice(1).entries()) {
          const chunk = bytes.slice(points[index], end);
          const isCopied = splitter.copiesAll(chunk);
          if (isCopied && !splitter.inFrame) copiedChunks++;
          splitter.push(chunk);
          if (isCopied) chunk.fill(0xff);
        }
        assert.deepEqual(
          seen.map((frame) => Array.from(frame)),
          frames.map((frame) => Array.from(frame)),
        );
      },
    ),
    { numRuns: 500 },
  );
  assert.ok(copiedChunks > 0, 'the first chunk of a frame needs no copy of its own');
});

test('the frame splitter finds frames regardless of how the bytes are split', async () => {
  await fc.assert(
    fc.property(
      fc.array(fc.uint8Array({ maxLength: 50 }), { maxLength: 8 }),
      fc.array(fc.nat(), { maxLength: 20 }),
      (frames, cuts) => {
        const bytes = framed(frames);
        const points = [...cuts.map((cut) => cut % (bytes.length + 1)), 0, bytes.length].sort((a, b) => a - b);
        const { frames: seen, sink } = recorder();
        const splitter = new FrameSplitter(sink, 50, true);
        for (const [index, end] of points.slice(1).entries()) splitter.push(bytes.slice(points[index], end));
        assert.deepEqual(
          seen.map((frame) => Array.from(frame)),
          frames.map((frame) => Array.from(frame)),
        );
        assert.equal(splitter.inFrame, false);
      },
    ),
    { numRuns: 500 },
  );
});

test('a long frame may arrive in many chunks', () => {
  const frame = new Uint8Array(300_000).map((_, index) => index % 251);
  const bytes = framed([frame, new Uint8Array([1])]);
  const { frames, sink } = recorder();
  const splitter = new FrameSplitter(sink, 0xfffff, true);
  for (let at = 0; at < bytes.length; at += 1000) splitter.push(bytes.slice(at, at + 1000));
  assert.deepEqual(frames, [frame, new Uint8Array([1])]);
});

test('a frame that arrives in one chunk is not copied', () => {
  const bytes = framed([new Uint8Array(10)]);
  const { frames, sink } = recorder();
  new FrameSplitter(sink, 100, true).push(bytes);
  assert.equal(frames[0]?.buffer, bytes.buffer);
});

test('a stream may begin with a four-letter word, which may arrive in parts', () => {
  for (const size of [1, 4]) {
    const { frames, words, sink } = recorder();
    const splitter = new FrameSplitter(sink, 0xfffff, true);
    const bytes = new TextEncoder().encode('ruok\nand more');
    for (let at = 0; at < bytes.length; at += size) splitter.push(bytes.slice(at, at + size));
    assert.deepEqual({ frames, words }, { frames: [], words: ['ruok'] });
  }
  const { words, sink } = recorder();
  new FrameSplitter(sink, 0xfffff, true).push(new Uint8Array([0xff, 0xf4, 0xff, 0xfd, 0x06]));
  assert.deepEqual(words, ['telnet close']);
});

test('after the first frame, four letters are a length', () => {
  const { sink } = recorder();
  const splitter = new FrameSplitter(sink, 0xfffff, true);
  splitter.push(new Uint8Array([0, 0, 0, 0]));
  assert.throws(() => splitter.push(new TextEncoder().encode('ruok')), { code: 'ZK_FRAME_TOO_LONG' });
});

test('TLS and HTTP at the beginning of a stream are recognized', () => {
  for (const [bytes, message] of [
    [[0x16, 0x03, 0x01, 0x02], /speaks TLS/],
    [[...new TextEncoder().encode('POST / HTTP/1.1')], /speaks HTTP/],
  ] as const) {
    const { sink } = recorder();
    assert.throws(() => new FrameSplitter(sink, 0xfffff, true).push(Uint8Array.from(bytes)), {
      code: 'ZK_FRAME_MALFORMED',
      message,
    });
  }
});

test('a sink that accepts truncated frames gets their beginning, wherever the chunks end', async () => {
  const bytesMax = 20;
  await fc.assert(
    fc.property(
      fc.array(fc.uint8Array({ maxLength: 60, size: 'max' }), { maxLength: 8 }),
      fc.array(fc.nat(), { maxLength: 20 }),
      (frames, cuts) => {
        const bytes = framed(frames);
        const ends = [...cuts.map((cut) => cut % (bytes.length + 1)), bytes.length].sort((a, b) => a - b);
        const { frames: seen, sink } = recorder();
        const splitter = new FrameSplitter({ ...sink, acceptsTruncated: () => true }, bytesMax, false);
        for (const [index, end] of ends.entries()) {
          splitter.push(bytes.slice(ends[index - 1] ?? 0, end));
          assert.ok(splitter.bufferBytes <= bytesMax);
        }
        assert.deepEqual(
          seen,
          frames.map((frame) => frame.slice(0, bytesMax)),
        );
      },
    ),
  );
});

test('negative and excessive frame lengths are rejected', () => {
  const { sink } = recorder();
  assert.throws(() => new FrameSplitter(sink, 100, true).push(new Uint8Array([0x80, 0, 0, 0])), {
    code: 'ZK_FRAME_MALFORMED',
  });
  assert.throws(() => new FrameSplitter(sink, 100, true).push(new Uint8Array([0, 0, 0, 101])), {
    code: 'ZK_FRAME_TOO_LONG',
  });
});
