import type { ServerId, SessionId } from '../../common/types.ts';
import { counterOf, formatZxid } from '../../common/zxid.ts';
import type { Zxid } from '../../common/zxid.ts';

/** A log entry as one server has it. */
export interface ObservedEntry {
  readonly zxid: Zxid;
  /** The last zxid of the server's state before this entry. */
  readonly previousZxid: Zxid;
  readonly checksum: number;
  /** The session that the entry belongs to. */
  readonly sessionId: SessionId;
}

interface CommittedEntry extends ObservedEntry {
  readonly server: ServerId;
}

/** The single log of committed entries on which all servers must agree, put together from what each of them committed. */
export class CommittedLog {
  readonly #entries = new Map<Zxid, CommittedEntry>();
  /** Ranges of zxids in which entries may be missing here: of a snapshot, a server reports only the last zxid. */
  readonly #gaps: { readonly after: Zxid; readonly through: Zxid }[] = [];
  readonly #sessions = new Set<SessionId>();
  #lastZxid: Zxid = 0;
  #longestEpoch = 0;

  get size(): number {
    return this.#entries.size;
  }

  /** The highest counter of any committed zxid: how many zxids the longest epoch used. */
  get longestEpoch(): number {
    return this.#longestEpoch;
  }

  get lastZxid(): Zxid {
    return this.#lastZxid;
  }

  /** In order. */
  zxids(): Zxid[] {
    return [...this.#entries.keys()].sort((a, b) => a - b);
  }

  /** Whether this entry was committed, or has a zxid of which no server reported the entry. */
  mayContain(zxid: Zxid, checksum: number): boolean {
    const known = this.#entries.get(zxid);
    return known === undefined ? this.#isInGap(zxid) : known.checksum === checksum;
  }

  has(zxid: Zxid): boolean {
    return this.#entries.has(zxid);
  }

  /** Whether any entry belongs to the session. */
  hasSession(sessionId: SessionId): boolean {
    return this.#sessions.has(sessionId);
  }

  /**
   * Records that a server has committed an entry.
   *
   * @returns the contradiction to earlier records, if there is one: two servers have different entries at a zxid, or a
   *   committed entry is missing.
   */
  record(server: ServerId, entry: ObservedEntry): string | undefined {
    const { zxid, previousZxid, checksum } = entry;
    const known = this.#entries.get(zxid);
    if (known === undefined) return this.#add({ ...entry, server });
    if (known.checksum !== checksum) {
      return `servers ${known.server} and ${server} committed different entries at ${formatZxid(zxid)}`;
    }
    if (!isEntry(previousZxid) || !isEntry(known.previousZxid) || known.previousZxid === previousZxid) return undefined;
    return (
      `the entry before ${formatZxid(zxid)} is ${formatZxid(previousZxid)} on server ${server}, ` +
      `but ${formatZxid(known.previousZxid)} on server ${known.server}`
    );
  }

  #isInGap(zxid: Zxid): boolean {
    return this.#gaps.some(({ after, through }) => zxid > after && zxid <= through);
  }

  #add(entry: CommittedEntry): string | undefined {
    const { server, zxid, previousZxid } = entry;
    const lastZxid = this.#lastZxid;
    this.#entries.set(zxid, entry);
    this.#sessions.add(entry.sessionId);
    this.#longestEpoch = Math.max(this.#longestEpoch, counterOf(zxid));
    if (zxid < lastZxid) {
      if (this.#isInGap(zxid)) return undefined;
      return `server ${server} committed ${formatZxid(zxid)}, which was missing when ${formatZxid(lastZxid)} was committed`;
    }
    this.#lastZxid = zxid;
    if (!isEntry(previousZxid)) this.#gaps.push({ after: lastZxid, through: zxid - 1 });
    else if (previousZxid > lastZxid) this.#gaps.push({ after: lastZxid, through: previousZxid });
    else if (previousZxid < lastZxid) {
      return `server ${server} committed ${formatZxid(zxid)} directly after ${formatZxid(previousZxid)}: ${formatZxid(lastZxid)} is lost`;
    }
    return undefined;
  }
}

/** A zxid with counter 0 starts an epoch and belongs to no entry. The state in a snapshot may end there. */
function isEntry(zxid: Zxid): boolean {
  return counterOf(zxid) !== 0;
}
