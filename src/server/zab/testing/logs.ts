import * as fc from 'fast-check';
import { makeZxid, type Zxid } from '../../../common/zxid.ts';
import type { LogEntry } from '../../../protocol/transactions.ts';

/** A log entry without a transaction, for tests that only need its zxid. */
export const emptyEntry = (zxid: Zxid): LogEntry => ({ zxid, bytes: new Uint8Array(0) });

/** Generates the zxids of a log with up to six epochs and up to six entries in each. */
export const logZxids: fc.Arbitrary<Zxid[]> = fc
  .array(fc.nat(6), { minLength: 1, maxLength: 6 })
  .map((counts) => counts.flatMap((count, i) => Array.from({ length: count }, (_, n) => makeZxid(i + 1, n + 1))));
