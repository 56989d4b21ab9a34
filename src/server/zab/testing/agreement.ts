import { assert } from '../../../common/errors.ts';
import type { LogEntry } from '../../../protocol/transactions.ts';
import type { TestServer } from './server.ts';
import { showEntry } from './trace.ts';

/** Checks that all servers of a cluster commit the same entries, and that no new leader lacks any of them. */
export class AgreementChecker {
  /** The entries that any server has committed so far, in order. */
  readonly committed: LogEntry[] = [];

  /**
   * Call this when a server has delivered a committed entry or has just started to serve.
   * @throws CodedError ZK_ASSERTION if its state contradicts the committed entries.
   */
  check(server: TestServer, hasStarted: boolean): void {
    const { state } = server;
    const known = Math.min(state.length, this.committed.length);
    for (let i = 0; i < known; i++) {
      const [actual, expected] = [state[i], this.committed[i]];
      assert(actual !== undefined && expected !== undefined, 'the index is within both');
      const [actualText, expectedText] = [showEntry(actual), showEntry(expected)];
      assert(actualText === expectedText, `server ${server.id} has ${actualText} instead of ${expectedText}`);
    }
    // Only new leaders must have everything. A replaced leader that has not noticed it yet may commit an old entry
    // late.
    const isNewLeader = hasStarted && server.role.state === 'leading';
    assert(!isNewLeader || state.length >= this.committed.length, `leader ${server.id} lacks committed entries`);
    this.committed.push(...state.slice(known));
  }
}
