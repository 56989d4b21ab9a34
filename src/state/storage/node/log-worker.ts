import { parentPort, workerData } from 'node:worker_threads';
import { CodedError, assert } from '../../../common/errors.ts';
import type { Zxid } from '../../../common/zxid.ts';
import { ProposalBatch } from '../../../protocol/quorum/proposal-batch.ts';
import { StorageCounters } from '../counters.ts';
import { StorageEngine } from '../engine.ts';
import { FrameReceiver } from './frame-receiver.ts';
import { FrameType, decodeDigest } from './frames.ts';
import { fastAdler32At } from './native-adler32.ts';
import { NodeDisk } from './node-disk.ts';
import { RingReader } from './ring-buffer.ts';
import type { LogWorkerMessage, LogWorkerStart } from './worker-messages.ts';

// The thread that writes the log and the epochs. It runs as long as the server, and blocks while it waits for requests or the disk.

// The global is a getter, which costs more than the clock.
const { performance } = globalThis;

assert(parentPort !== null, 'log-worker.ts must run in a worker thread');
const port = parentPort;
const { snapshotDirectory, logDirectory, ring, counters, settings } = workerData as LogWorkerStart;
const send = (message: LogWorkerMessage): void => port.postMessage(message);

try {
  executeRequests(new RingReader(ring));
} catch (error) {
  const code = error instanceof CodedError ? error.code : 'ZK_STORAGE_FAILED';
  send({ type: 'failed', code, message: error instanceof Error ? error.message : String(error) });
}

/** Repeats until `close`: reads the available requests, executes them, makes them durable with one sync, and reports them complete. */
function executeRequests(ring: RingReader): void {
  const frames = new FrameReceiver(ring);
  let engine: StorageEngine | undefined;
  for (;;) {
    // Requests that arrive after this wait for the next sync. Otherwise a steady stream of requests would never be reported.
    frames.receive();
    let completed = 0;
    for (let frame = frames.next(); frame !== undefined; frame = frames.next()) {
      const { type, number, payload } = frame;
      if (type === FrameType.open) {
        engine = openEngine(number);
        continue;
      }
      assert(engine !== undefined, 'a request arrived before the recovery was done');
      if (type === FrameType.close) {
        engine.close();
        ring.complete(completed);
        return;
      }
      if (type === FrameType.end) completed++;
      else execute(engine, type, number, payload);
    }
    engine?.commit();
    if (completed > 0) ring.complete(completed);
  }
}

function openEngine(lastZxid: Zxid): StorageEngine {
  const snapshots = new NodeDisk(snapshotDirectory);
  const logs = logDirectory === snapshotDirectory ? snapshots : new NodeDisk(logDirectory);
  return new StorageEngine({ snapshots, logs }, lastZxid, {
    settings,
    counters: new StorageCounters(new Float64Array(counters)),
    nowMs: () => performance.now(),
    warn: (message) => send({ type: 'warning', message }),
    checksum: fastAdler32At,
  });
}

function execute(engine: StorageEngine, type: number, number: number, payload: Uint8Array): void {
  if (type === FrameType.append) engine.append({ zxid: number, bytes: payload });
  else if (type === FrameType.appendBatch) for (const entry of new ProposalBatch(payload, number)) engine.append(entry);
  else if (type === FrameType.acceptedEpoch) engine.writeEpoch('acceptedEpoch', number);
  else if (type === FrameType.currentEpoch) engine.writeEpoch('currentEpoch', number);
  else if (type === FrameType.truncate) engine.truncate(number);
  else if (type === FrameType.beginInstall) engine.beginInstall(number);
  else if (type === FrameType.installChunk) engine.installChunk(payload);
  else if (type === FrameType.endInstall) engine.endInstall(decodeDigest(payload));
  else if (type === FrameType.roll) engine.roll();
  else if (type === FrameType.publish) engine.publishSnapshot(number);
  else throw new CodedError('ZK_ASSERTION', `unknown frame type ${type} in the ring buffer`);
}
