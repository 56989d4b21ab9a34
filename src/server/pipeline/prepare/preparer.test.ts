import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { encodeUtf8 } from '../../../common/utf8.ts';
import { createDatabase } from '../../../state/database/database.ts';
import type { Database } from '../../../state/database/types.ts';
import { writeMultiRequest } from '../../../protocol/client/multi.ts';
import { JuteWriter } from '../../../protocol/jute-writer.ts';
import { OpCode } from '../../../protocol/opcodes.ts';
import type { Txn, TxnHeader } from '../../../protocol/transactions.ts';
import { createAccess } from '../auth/access.ts';
import { LOCAL_OWNER, SessionTracker } from '../sessions/session-tracker.ts';
import { anyOperation } from '../testing/arbitraries.ts';
import { OPEN_ACL } from '../testing/requests.ts';
import { Preparer } from './preparer.ts';

const SESSIONS = [1n, 2n] as const;
const LAG_MAX = 6;

const event = fc.record({
  session: fc.constantFrom(...SESSIONS),
  /** The operations of one multi. */
  operations: fc.array(anyOperation, { minLength: 1, maxLength: 4 }),
  closes: fc.nat(5).map((luck) => luck === 0),
  /** Maximum number of outstanding proposals when the next request is prepared. */
  lag: fc.nat(LAG_MAX),
});

/** The request preparation of a leader. The test decides when proposals are applied to the database. */
class Leader {
  readonly #database = createDatabase({ watchSink: () => undefined });
  readonly #sessions = new SessionTracker(2000);
  readonly #preparer: Preparer;
  readonly #underWay: { readonly header: TxnHeader; readonly txn: Txn }[] = [];

  constructor(hasLists: boolean) {
    const settings = {
      closeSessionPathsLengthMax: hasLists ? undefined : 2,
      extendedTypesEnabled: false,
      maxFrameBytes: 0xfffff,
      enforceQuota: true,
      onQuotaExceeded: () => undefined,
      canCreateTenant: () => false,
      memory: { sizeBytesMax: undefined },
      onDataFull: () => undefined,
      onCounterHigh: () => undefined,
      onTenantFull: () => undefined,
    };
    setQuota(this.#database, '/a', 'count=-1,bytes=-1=;byteHardLimit=4;countHardLimit=3');
    this.#preparer = new Preparer(
      this.#database,
      this.#sessions,
      createAccess({ skipAcl: false, digestAuth: undefined }),
      settings,
    );
    for (const session of SESSIONS) this.track(session);
  }

  track(session: bigint): void {
    this.#sessions.remove(session, 0);
    this.#sessions.track(session, 10_000, 0);
    this.#sessions.setOwner(session, LOCAL_OWNER);
  }

  propose(zxid: number, { session, operations, closes }: typeof event extends fc.Arbitrary<infer T> ? T : never): Txn {
    const writer = new JuteWriter();
    writeMultiRequest(writer, operations);
    const request = { sessionId: session, xid: 1, type: OpCode.multi, frame: writer.copy(), offset: 0 };
    const txn = closes
      ? this.#preparer.prepareCloseSession(session, zxid)
      : this.#preparer.prepare({ ...request, identities: [] }, LOCAL_OWNER, zxid, 0);
    // Open the session again, so that later requests have an effect.
    if (closes) this.track(session);
    this.#underWay.push({ header: { sessionId: session, cxid: 1, zxid, timeMs: 0, type: txn.type }, txn });
    return txn;
  }

  /** Applies the oldest proposals until at most `lag` are outstanding. */
  apply(lag: number): void {
    for (const { header, txn } of this.#underWay.splice(0, Math.max(0, this.#underWay.length - lag))) {
      this.#database.apply(header, txn);
      this.#preparer.changes.discardApplied(header.zxid);
    }
  }
}

function setQuota(database: Database, path: string, limits: string): void {
  const znodes = { '': null, '/zookeeper_limits': limits, '/zookeeper_stats': 'count=0,bytes=0' };
  for (const [name, text] of Object.entries(znodes)) {
    const created = { acl: OPEN_ACL, ephemeral: false, parentCVersion: -1 };
    const data = text === null ? null : encodeUtf8(text);
    const txn = { type: OpCode.create, path: `/zookeeper/quota${path}${name}`, data, ...created } as const;
    database.apply({ sessionId: 0n, cxid: 0, zxid: database.lastZxid + 1, timeMs: 0, type: txn.type }, txn);
  }
}

/** Sorts the deleted ephemerals: their order does not matter. */
function withSortedPaths(txn: Txn): Txn {
  return txn.type === OpCode.closeSession ? { ...txn, paths: txn.paths?.toSorted() ?? null } : txn;
}

test('a request becomes the same transaction, however many earlier proposals are not applied yet', async () => {
  await fc.assert(
    fc.property(fc.array(event, { maxLength: 40, size: 'max' }), fc.boolean(), (events, hasLists) => {
      const [prompt, late] = [new Leader(hasLists), new Leader(hasLists)];
      for (const [i, next] of events.entries()) {
        const zxid = 2 ** 32 + i + 1;
        assert.deepEqual(withSortedPaths(late.propose(zxid, next)), withSortedPaths(prompt.propose(zxid, next)));
        prompt.apply(0);
        late.apply(next.lag);
      }
    }),
    { numRuns: 4000 },
  );
});
