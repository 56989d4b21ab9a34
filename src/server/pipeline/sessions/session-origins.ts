import type { SessionOrigin } from '../../../common/change-stream.ts';
import { Fifo } from '../../../common/fifo.ts';
import type { SessionId } from '../../../common/types.ts';
import type { Zxid } from '../../../common/zxid.ts';
import type { Identity } from '../../../protocol/records.ts';

/** Several seconds of new connections at the highest rate. An archiver collects them more often. */
const ORIGINS_MAX = 10_000;

/** Longer names and further logins are left out, so that clients cannot fill the memory. */
const USER_LENGTH_MAX = 256;
const USERS_MAX = 4;

/** The writes of one connection with the same logins. */
export interface RecordedOrigin extends SessionOrigin {
  lastZxid: Zxid;
  isForgotten: boolean;
}

/** A write of a client of this member. */
interface Write {
  readonly sessionId: SessionId;
  readonly identities: readonly Identity[];
  readonly client: {
    readonly address: string;
    lastOrigin: RecordedOrigin | undefined;
    lastOriginIdentities: readonly Identity[] | undefined;
  };
}

/** Who sent the newest transactions of this member's clients. The log has only their session ids. */
export class SessionOrigins {
  /** Oldest first. */
  readonly #origins = new Fifo<RecordedOrigin>();

  record({ client, sessionId, identities }: Write, zxid: Zxid): void {
    const { lastOrigin, address } = client;
    // A login replaces the array of identities.
    if (lastOrigin?.isForgotten === false && client.lastOriginIdentities === identities) {
      lastOrigin.lastZxid = zxid;
      return;
    }
    const users = usersOf(identities);
    client.lastOrigin = { sessionId, firstZxid: zxid, lastZxid: zxid, users, address, isForgotten: false };
    client.lastOriginIdentities = identities;
    this.#origins.push(client.lastOrigin);
    const oldest = this.#origins.length > ORIGINS_MAX ? this.#origins.shift() : undefined;
    if (oldest !== undefined) oldest.isForgotten = true;
  }

  /** The origins of the transactions after a zxid. */
  after(zxid: Zxid): SessionOrigin[] {
    return this.#origins
      .toArray()
      .filter(({ lastZxid }) => lastZxid > zxid)
      .map(({ sessionId, firstZxid, lastZxid, users, address }) => ({
        sessionId,
        firstZxid: Math.max(firstZxid, zxid + 1),
        lastZxid,
        users,
        address,
      }));
  }
}

/** A digest identity is `name:hash`, and the hash allows guessing the password. */
export function usersOf(identities: readonly Identity[]): string[] {
  return identities
    .filter(({ scheme, id }) => scheme !== 'ip' && id !== '' && id.length <= USER_LENGTH_MAX)
    .slice(0, USERS_MAX)
    .map(({ scheme, id }) => `${scheme}:${scheme === 'digest' ? id.split(':', 1).join() : id}`);
}
