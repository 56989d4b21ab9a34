import type { RecordedClient, SessionEnd, SessionEndCause } from '../../../common/recorder.ts';
import { formatSessionId } from '../../../common/session-id.ts';
import { shorten } from '../../../common/text.ts';
import type { ServerId, SessionId } from '../../../common/types.ts';
import { epochOf, formatZxid } from '../../../common/zxid.ts';
import type { CloseCode } from '../../pipeline/client-connection.ts';
import type { EndingSession, WitnessedClient } from '../../pipeline/member-witness.ts';
import { usersOf } from '../../pipeline/sessions/session-origins.ts';
import { LOCAL_OWNER, NO_OWNER } from '../../pipeline/sessions/session-tracker.ts';
import type { LearnerConnection } from '../../zab/types.ts';

/** How many sessions without a connection are remembered. The others end without a known client. */
const DISCONNECTED_MAX = 5000;

const EPHEMERALS_MAX = 20;
const EPHEMERALS_LENGTH_MAX = 1024;
const PATH_BYTES_MAX = 256;

/** What a member's reason to close a connection says about a later expiry. All others are the client's fault. */
const CAUSES: Readonly<Partial<Record<CloseCode, SessionEndCause>>> = {
  clientSilent: 'clientSilent',
  responsesNotRead: 'clientSilent',
  reconnected: 'clientGone',
  sessionMoved: 'clientGone',
  quorumLost: 'memberCutOff',
  sick: 'memberCutOff',
  stopping: 'memberCutOff',
};

/** What the recorder knows about its member at one moment. */
export interface Circumstances {
  readonly serverId: ServerId;
  readonly tickTimeMs: number;
  /** That of its last leader. */
  readonly epoch: number;
  /** For how long it has served in its role. Undefined while it does not serve. */
  readonly servingForMs: number | undefined;
  /** The time since the end of its last pause, and the length of that pause. */
  readonly sincePauseMs: number;
  readonly pauseMs: number;
  /** On a leader: the server of a learner's connection, also of one that has ended. */
  learner(connection: LearnerConnection): { readonly id: ServerId; readonly isPunctual: boolean } | undefined;
}

interface LastConnection {
  readonly client: RecordedClient;
  readonly cause: SessionEndCause;
  readonly epoch: number;
  readonly disconnectedAtMs?: number;
  readonly closeCode?: CloseCode | undefined;
}

/** Explains the end of sessions, as far as this member can. */
export class SessionEnds {
  /** Oldest first. */
  readonly #disconnected = new Map<SessionId, LastConnection>();

  disconnected(client: WitnessedClient, code: CloseCode | undefined, now: Circumstances, wallMs: number): void {
    const own = code === undefined ? 'clientGone' : (CAUSES[code] ?? 'clientRejected');
    // A client gives up on a member that does not answer. After a pause, all clients also seem silent.
    const wasUnanswered = now.sincePauseMs < now.tickTimeMs || now.servingForMs === undefined;
    const cause = wasUnanswered && own !== 'clientRejected' ? 'memberCutOff' : own;
    const last = { client: recordedClient(client), cause, epoch: now.epoch, disconnectedAtMs: wallMs, closeCode: code };
    this.#disconnected.delete(client.sessionId);
    this.#disconnected.set(client.sessionId, last);
    if (this.#disconnected.size <= DISCONNECTED_MAX) return;
    const [oldest = 0n] = this.#disconnected.keys();
    this.#disconnected.delete(oldest);
  }

  /** Undefined if the session was closed at another member, and nothing went with it. */
  ended(session: EndingSession, now: Circumstances): SessionEnd | undefined {
    const { header, client, timeoutMs } = session;
    const last = client === undefined ? this.#disconnected.get(header.sessionId) : openConnection(client, session, now);
    this.#disconnected.delete(header.sessionId);
    // A leader, also one of Apache ZooKeeper, expires a session with cxid 0. Few clients ever use that number.
    const isClosed = header.cxid !== 0 || client?.isClosingSession === true;
    const ephemerals = firstEphemerals(session.ephemerals);
    if (isClosed && last === undefined && ephemerals.ephemeralCount === 0) return undefined;
    const evidence = last === undefined ? seenFromAfar(session, now) : seenAtConnection(last, session, now);
    return {
      type: 'sessionEnded',
      session: formatSessionId(header.sessionId),
      zxid: formatZxid(header.zxid),
      timeoutMs,
      ...evidence,
      cause: isClosed ? 'closed' : evidence.cause,
      ...ephemerals,
    };
  }
}

export function recordedClient({ address, identities }: WitnessedClient): RecordedClient {
  return { address, users: usersOf(identities) };
}

type Evidence = Pick<SessionEnd, 'cause' | 'memberId' | 'client' | 'disconnectedAtMs' | 'closeCode'>;

function openConnection(client: WitnessedClient, { timeoutMs }: EndingSession, now: Circumstances): LastConnection {
  const wasPaused = now.sincePauseMs < timeoutMs && now.pauseMs > timeoutMs / 2;
  const cause = wasPaused || now.servingForMs === undefined ? 'memberCutOff' : 'clientSilent';
  return { client: recordedClient(client), cause, epoch: now.epoch };
}

function seenAtConnection({ epoch, ...last }: LastConnection, { header }: EndingSession, now: Circumstances): Evidence {
  // A member that learns of the expiry while it synchronizes was away. One that serves under a new leader was only in the election.
  const wasElection = last.closeCode === 'quorumLost' && now.servingForMs !== undefined && epochOf(header.zxid) > epoch;
  return { ...last, memberId: now.serverId, cause: wasElection ? 'noLeader' : last.cause };
}

/** The leader knows at which member the session was last opened or used for a write. */
function seenFromAfar({ owner, timeoutMs }: EndingSession, now: Circumstances): Evidence {
  if (owner === LOCAL_OWNER) return { cause: 'clientSilent', memberId: now.serverId };
  // A new leader grants every session its full timeout, rounded up to a tick.
  const isFirstTimeout = (now.servingForMs ?? Infinity) <= timeoutMs + 2 * now.tickTimeMs;
  if (owner === NO_OWNER) return { cause: isFirstTimeout ? 'noLeader' : 'clientSilent' };
  const learner = typeof owner === 'number' ? now.learner(owner) : undefined;
  return { cause: learner?.isPunctual === false ? 'memberCutOff' : 'clientSilent', memberId: learner?.id };
}

function firstEphemerals(paths: Iterable<string>): Pick<SessionEnd, 'ephemerals' | 'ephemeralCount'> {
  const ephemerals: string[] = [];
  let [ephemeralCount, length] = [0, 0];
  for (const path of paths) {
    if (++ephemeralCount > EPHEMERALS_MAX || length > EPHEMERALS_LENGTH_MAX) continue;
    const short = shorten(path, PATH_BYTES_MAX);
    ephemerals.push(short);
    length += short.length;
  }
  return { ephemerals, ephemeralCount };
}
