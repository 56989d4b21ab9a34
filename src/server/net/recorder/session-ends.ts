import type { RecordedClient, SessionEnd, SessionEndCause } from '../../../common/recorder.ts';
import { formatSessionId } from '../../../common/session-id.ts';
import { shorten } from '../../../common/text.ts';
import type { ServerId, SessionId } from '../../../common/types.ts';
import { epochOf, formatZxid } from '../../../common/zxid.ts';
import type { CloseCode } from '../../pipeline/client-connection.ts';
import type { EndingSession, WitnessedClient } from '../../pipeline/member-observer.ts';
import { usersOf } from '../../pipeline/sessions/session-origins.ts';
import { LOCAL_OWNER, NO_OWNER } from '../../pipeline/sessions/session-tracker.ts';
import type { LearnerConnection } from '../../zab/types.ts';
import type { LearnerContact } from './learner-watch.ts';

/** How many sessions without a connection are remembered. The others end without a known client. */
const DISCONNECTED_MAX = 5000;

/**
 * Sessions that close without ephemerals: as many at once as the recorder keeps, and then only a few a second. In a flood of short sessions,
 * their records would cost 3 % of the member's time, and displace each other within seconds.
 */
const PLAIN_CLOSES_MAX = 500;
const PLAIN_CLOSES_PER_SECOND = 2;
/** They are admitted in groups, because a write to the file costs more than its records. */
const PLAIN_CLOSES_INTERVAL_MS = 5000;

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
  tooManyWithheldEvents: 'memberCutOff',
  stopping: 'memberCutOff',
};

/**
 * A client pings after a third of its timeout, and gives up a connection after two thirds. So a member that was away for less than
 * this share of the timeout has not caused an expiry.
 */
const OUTAGE_SHARE_MIN = 1 / 3;

/** What the recorder knows about its member at one moment. */
export interface Circumstances {
  /** By the monotonic clock. */
  readonly atMs: number;
  readonly serverId: ServerId;
  readonly tickTimeMs: number;
  /** That of its last leader. */
  readonly epoch: number;
  /** For how long it has served in its role. Undefined while it does not serve. */
  readonly servingForMs: number | undefined;
  /** For how long it has not served. 0 while it serves. */
  readonly outageMs: number;
  /** The time since the end of its last pause, and the length of that pause. */
  readonly sincePauseMs: number;
  readonly pauseMs: number;
  /** On a leader: the server of a learner's connection, also of one that has ended. */
  learner(connection: LearnerConnection): LearnerContact | undefined;
}

interface EndedConnection {
  readonly client: RecordedClient;
  /** By the close code alone. */
  readonly cause: SessionEndCause;
  readonly closeCode: CloseCode | undefined;
  readonly epoch: number;
  readonly disconnectedAtMs: number;
  /** By the monotonic clock. */
  readonly endedAtMs: number;
  /** For how long the member had not answered by then. */
  readonly unansweredMs: number;
}

/** Explains the end of sessions, as far as this member can. */
export class SessionEnds {
  /** Oldest first. */
  readonly #disconnected = new Map<SessionId, EndedConnection>();
  /** From then on, {@link PLAIN_CLOSES_MAX} are recorded at once again. */
  #restedAtMs = -Infinity;

  disconnected(client: WitnessedClient, code: CloseCode | undefined, now: Circumstances, wallMs: number): void {
    this.#disconnected.delete(client.sessionId);
    this.#disconnected.set(client.sessionId, {
      client: recordedClient(client),
      cause: code === undefined ? 'clientGone' : (CAUSES[code] ?? 'clientRejected'),
      epoch: now.epoch,
      disconnectedAtMs: wallMs,
      closeCode: code,
      endedAtMs: now.atMs,
      unansweredMs: Math.max(now.outageMs, now.sincePauseMs < now.tickTimeMs ? now.pauseMs : 0),
    });
    if (this.#disconnected.size <= DISCONNECTED_MAX) return;
    const [oldest = 0n] = this.#disconnected.keys();
    this.#disconnected.delete(oldest);
  }

  /**
   * False if nothing goes with a closed session, and it is that of another member or one of a flood. Otherwise, {@link ended} must follow.
   * @param atMs By the monotonic clock. It may be a second old.
   */
  admit(session: EndingSession, atMs: number): boolean {
    if (session.ephemeralCount > 0 || !isClosed(session)) return true;
    const { sessionId } = session.header;
    const wasDisconnected = this.#disconnected.size > 0 && this.#disconnected.has(sessionId);
    if ((wasDisconnected || session.client !== undefined) && this.#admitPlainClose(atMs)) return true;
    if (wasDisconnected) this.#disconnected.delete(sessionId);
    return false;
  }

  ended(session: EndingSession, now: Circumstances): SessionEnd {
    const { header, timeoutMs, ephemeralCount } = session;
    const last = this.#disconnected.get(header.sessionId);
    this.#disconnected.delete(header.sessionId);
    const evidence = evidenceOf(session, last, now);
    return {
      type: 'sessionEnded',
      session: formatSessionId(header.sessionId),
      zxid: formatZxid(header.zxid),
      timeoutMs,
      ...evidence,
      cause: isClosed(session) ? 'closed' : evidence.cause,
      ephemerals: firstEphemerals(session.ephemerals),
      ephemeralCount,
    };
  }

  #admitPlainClose(atMs: number): boolean {
    const nowMs = atMs - (atMs % PLAIN_CLOSES_INTERVAL_MS);
    const costMs = 1000 / PLAIN_CLOSES_PER_SECOND;
    const restedAtMs = Math.max(this.#restedAtMs, nowMs) + costMs;
    if (restedAtMs > nowMs + PLAIN_CLOSES_MAX * costMs) return false;
    this.#restedAtMs = restedAtMs;
    return true;
  }
}

export function recordedClient({ address, identities }: WitnessedClient): RecordedClient {
  return { address, users: usersOf(identities) };
}

/** A leader, also one of Apache ZooKeeper, expires a session with cxid 0. Few clients ever use that number. */
function isClosed({ header, client }: EndingSession): boolean {
  return header.cxid !== 0 || client?.isClosingSession === true;
}

type Evidence = Pick<SessionEnd, 'cause' | 'memberId' | 'client' | 'disconnectedAtMs' | 'closeCode'>;

function evidenceOf(session: EndingSession, last: EndedConnection | undefined, now: Circumstances): Evidence {
  if (session.client !== undefined) return seenAtOpenConnection(session.client, session, now);
  return last === undefined ? seenFromAfar(session, now) : seenAtEndedConnection(last, session, now);
}

function seenAtOpenConnection(client: WitnessedClient, { timeoutMs }: EndingSession, now: Circumstances): Evidence {
  const wasPaused = now.sincePauseMs < timeoutMs && now.pauseMs > timeoutMs / 2;
  const cause = wasPaused || now.servingForMs === undefined ? 'memberCutOff' : 'clientSilent';
  return { client: recordedClient(client), cause, memberId: now.serverId };
}

function seenAtEndedConnection(last: EndedConnection, session: EndingSession, now: Circumstances): Evidence {
  const { client, disconnectedAtMs, closeCode } = last;
  // A client gives up on a member that does not answer. After a pause, all clients also seem silent.
  const wasUnanswered = last.cause !== 'clientRejected' && last.unansweredMs >= OUTAGE_SHARE_MIN * session.timeoutMs;
  const cause = wasUnanswered ? 'memberCutOff' : last.cause;
  // A session that has outlived its connection by more than a timeout of normal operation went on at another member.
  const undisturbedMs = Math.min(now.atMs - last.endedAtMs, now.servingForMs ?? 0, now.sincePauseMs);
  if (cause === 'memberCutOff' && undisturbedMs > latestExpiryMs(session, now))
    return { client, disconnectedAtMs, ...seenFromAfar(session, now) };
  // A member that learns of the expiry while it synchronizes was away. One that serves under a new leader was only in the election.
  const wasElection =
    closeCode === 'quorumLost' && now.servingForMs !== undefined && epochOf(session.header.zxid) > last.epoch;
  return { client, disconnectedAtMs, closeCode, memberId: now.serverId, cause: wasElection ? 'noLeader' : cause };
}

/** A leader rounds a timeout up to a tick, and learns of a client's last request up to a tick late. */
function latestExpiryMs({ timeoutMs }: EndingSession, now: Circumstances): number {
  return timeoutMs + 2 * now.tickTimeMs;
}

/** The leader knows at which member the session was last opened or used for a write. */
function seenFromAfar(session: EndingSession, now: Circumstances): Evidence {
  const { owner, timeoutMs } = session;
  if (owner === LOCAL_OWNER) return { cause: 'clientSilent', memberId: now.serverId };
  // A new leader grants every session its full timeout.
  const isFirstTimeout = (now.servingForMs ?? Infinity) <= latestExpiryMs(session, now);
  if (owner === NO_OWNER) return { cause: isFirstTimeout ? 'noLeader' : 'clientSilent' };
  const learner = typeof owner === 'number' ? now.learner(owner) : undefined;
  const wasAway = learner !== undefined && (learner.isLagging || learner.silentMs >= OUTAGE_SHARE_MIN * timeoutMs);
  return { cause: wasAway ? 'memberCutOff' : 'clientSilent', memberId: learner?.id };
}

function firstEphemerals(paths: Iterable<string>): string[] {
  const ephemerals: string[] = [];
  let length = 0;
  for (const path of paths) {
    const short = shorten(path, PATH_BYTES_MAX);
    length += short.length;
    if (ephemerals.push(short) === EPHEMERALS_MAX || length > EPHEMERALS_LENGTH_MAX) break;
  }
  return ephemerals;
}
