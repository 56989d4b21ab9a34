import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OpCode } from '../../../protocol/opcodes.ts';
import { encodeLogEntry } from '../../../protocol/transaction-codec.ts';
import { changeEvent } from './change-event.ts';

test('the end of a session with request number 0 is not called an expiry, because a client can send that number', () => {
  const causeOf = (cxid: number): unknown => {
    const header = { sessionId: 7n, cxid, zxid: 5, timeMs: 0, type: OpCode.closeSession };
    const entry = encodeLogEntry(header, { type: OpCode.closeSession, paths: [] });
    return changeEvent(undefined, entry)['cause'];
  };
  assert.deepEqual([3, 0].map(causeOf), ['closed', 'expiredOrClosed']);
});
