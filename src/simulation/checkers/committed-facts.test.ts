import assert from 'node:assert/strict';
import { test } from 'node:test';
import { makeZxid } from '../../common/zxid.ts';
import { OpCode } from '../../protocol/opcodes.ts';
import { encodeLogEntry } from '../../protocol/transaction-codec.ts';
import { CommitRecorder } from '../history/commit-recorder.ts';
import { emptyHistory } from '../history/history.ts';
import { committedFacts } from './committed-facts.ts';

const closeSession = (sessionId: bigint, zxid: number) =>
  encodeLogEntry(
    { sessionId, cxid: 1, zxid, timeMs: 0, type: OpCode.closeSession },
    { type: OpCode.closeSession, paths: [] },
  );

test('an entry that a quorum had only in a snapshot is committed, and a discarded one is not', () => {
  const history = emptyHistory();
  const [inSnapshot, discarded, next] = [makeZxid(1, 1), makeZxid(1, 2), makeZxid(2, 1)];
  const formerLeader = new CommitRecorder(1, history, { nowMs: 0 });
  formerLeader.applied(closeSession(7n, inSnapshot), 0);
  formerLeader.applied(closeSession(8n, discarded), inSnapshot);
  const leader = new CommitRecorder(2, history, { nowMs: 0 });
  leader.applied(closeSession(9n, next), inSnapshot);
  leader.committed(next);
  assert.deepEqual([...committedFacts(history).closed], [7n, 9n]);
});
