import { formatZxid, type Zxid } from '../../../common/zxid.ts';
import type { LogEntry } from '../../../protocol/transactions.ts';
import { isContiguous } from '../history.ts';
import { throwViolation } from '../protocol-violation.ts';

/**
 * The entries that a leader sends between DIFF, TRUNC or SNAP and NEWLEADER. They stay in memory until the history is
 * complete, so a connection that breaks earlier leaves the log unchanged.
 */
export class IncomingHistory {
  readonly #isObserver: boolean;
  /** The end of the log or snapshot that the history continues. */
  readonly #startZxid: Zxid;
  #entries: LogEntry[] = [];
  #committedZxid: Zxid;

  constructor(start: Zxid, observer: boolean) {
    this.#startZxid = start;
    this.#committedZxid = start;
    this.#isObserver = observer;
  }

  /** The last zxid that the leader reported as committed. */
  get committedZxid(): Zxid {
    return this.#committedZxid;
  }

  /** The zxid of the last entry received; before that, of the log or snapshot that the history continues. */
  get lastZxid(): Zxid {
    return this.#entries.at(-1)?.zxid ?? this.#startZxid;
  }

  /**
   * Adds the entry of a PROPOSAL. Ignores entries that the snapshot contains: ZooKeeper takes snapshots while it
   * applies transactions, and sends some of them again.
   * @throws CodedError ZK_PROTOCOL_VIOLATION if entries are missing before this one.
   */
  propose(entry: LogEntry): void {
    if (entry.zxid <= this.#startZxid) return;
    if (!isContiguous(this.lastZxid, entry.zxid)) {
      throwViolation(
        `the leader sent ${formatZxid(entry.zxid)} after ${formatZxid(this.lastZxid)}: entries are missing`,
      );
    }
    this.#entries.push(entry);
  }

  /** Marks the entries up to the zxid of a COMMIT as committed. */
  commit(zxid: Zxid): void {
    if (zxid > this.lastZxid) throwViolation(`the leader committed ${formatZxid(zxid)}, which it had not proposed`);
    this.#committedZxid = Math.max(this.#committedZxid, zxid);
  }

  /** Adds the committed entry of an INFORM. An observer may have received the same entry as a PROPOSAL before. */
  inform(entry: LogEntry): void {
    this.#dropUncommitted();
    this.propose(entry);
    this.commit(entry.zxid);
  }

  /** The complete history, for the log. For an observer only the committed part; the rest follows with INFORM. */
  entriesToLog(): readonly LogEntry[] {
    if (this.#isObserver) this.#dropUncommitted();
    return this.#entries;
  }

  #dropUncommitted(): void {
    if (this.lastZxid > this.#committedZxid) {
      this.#entries = this.#entries.filter((entry) => entry.zxid <= this.#committedZxid);
    }
  }
}
