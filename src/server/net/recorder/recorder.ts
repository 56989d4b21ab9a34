import { setTimeout as sleep } from 'node:timers/promises';
import type { CommandFields, Sickness } from '../../../common/admin-api.ts';
import type { ClientOperation } from '../../../common/client-operation.ts';
import type { Greed } from '../../../common/greed.ts';
import {
  markCrashes,
  SAMPLE_INTERVAL_MS,
  type MemberEvent,
  type RecordedEvent,
  type RecorderQuery,
  type RecorderResponse,
  type Sample,
} from '../../../common/recorder.ts';
import { formatSessionId } from '../../../common/session-id.ts';
import { shorten } from '../../../common/text.ts';
import type { ServerId } from '../../../common/types.ts';
import { VERSION } from '../../../common/version.ts';
import type { ClientId, CloseCode } from '../../pipeline/client-connection.ts';
import type { EndingSession, MemberObserver, WitnessedClient } from '../../pipeline/member-observer.ts';
import type { Member } from '../../pipeline/types.ts';
import type { LearnerConnection, ZabRole } from '../../zab/types.ts';
import { Journal } from './journal.ts';
import { LearnerWatch } from './learner-watch.ts';
import { MeterReader, type Meters } from './meter-reader.ts';
import { RequestSamples } from './request-samples.ts';
import { recordedClient, SessionEnds, type Circumstances } from './session-ends.ts';

const KIB = 1024;

/** The JSON kept of each kind. Samples of some 200 characters last over four hours; a session has some 250. */
const TRACKS = {
  member: 128 * KIB,
  delays: 64 * KIB,
  clients: 128 * KIB,
  expired: 512 * KIB,
  'closed-with-ephemerals': 256 * KIB,
  closed: 128 * KIB,
  samples: 640 * KIB,
} as const;

type TrackName = keyof typeof TRACKS;

const EVENT_TRACKS = (Object.keys(TRACKS) as TrackName[]).filter((name) => name !== 'samples');

const TICK_MS = 500;
/** A tick that is this late shows a pause. */
const PAUSE_MIN_MS = 500;
/** More would cost a busy member 1 % of its time, and cover a shorter period. */
const REQUEST_SAMPLES_PER_TICK_MAX = 64;
/** An idle leader pings twice in a tick. */
const USUAL_SILENCE_TICKS = 0.6;
/** With heartbeats, a member gives up after a second, which can be less than the time between two such pings. */
const USUAL_HEARTBEAT_SILENCE_MS = 500;
const GREEDY_INTERVAL_MS = 60_000;
/** The greedy clients that get an event in one such interval. */
const GREEDY_CLIENTS_MAX = 20;
/** The elections that get an event in one outage. */
const ELECTION_REASONS_MAX = 10;
const REASON_BYTES_MAX = 300;
/** How long a stop waits for the last records to be written. */
const STOP_TIMEOUT_MS = 500;

const ROLE_NAMES = { leading: 'leader', following: 'follower', observing: 'observer' } as const;

export interface RecorderOptions {
  readonly serverId: ServerId;
  readonly dataDir: string;
  readonly tickTimeMs: number;
}

interface WatchedMember extends Pick<Member, 'status' | 'inspect' | 'learners' | 'treeComparison'> {
  /** A count that changes whenever a learner sends a packet. */
  readonly packetsFrom: (connection: LearnerConnection) => number | undefined;
}

/** Remembers the key figures and the notable events of a member's last hours. Times are by the monotonic clock, except in records. */
export class Recorder implements MemberObserver {
  readonly #options: RecorderOptions;
  readonly #journal: Journal<TrackName>;
  readonly #sessionEnds = new SessionEnds();
  readonly #requests = new RequestSamples();
  readonly #learners = new LearnerWatch();
  readonly #electionReasons = new Set<string>();
  #greedy = { sinceMs: -Infinity, clients: new Set<ClientId>() };
  #timer: NodeJS.Timeout | undefined;
  /** When the member was last seen to run. Infinity before its start. */
  #awakeAtMs = Infinity;
  #cpu = process.cpuUsage();
  #pause = { endMs: -Infinity, durationMs: 0 };
  #sampledAtMs = 0;
  #requestSamplesInTick = 0;
  #epoch = 0;
  #isServing = false;
  #isLeading = false;
  #hasHeartbeats = false;
  /** When {@link #isServing} last changed. */
  #sinceMs = performance.now();
  #isTreeUndecided = false;
  /** For how long its clients had already waited when the member noticed that it could not serve. */
  #unnoticedMs = 0;
  #meters: Meters | undefined;

  constructor(options: RecorderOptions) {
    this.#options = options;
    this.#journal = new Journal(options.dataDir, TRACKS);
  }

  start(member: WatchedMember, meters: Meters): void {
    this.#awakeAtMs = this.#sampledAtMs = performance.now();
    this.#cpu = process.cpuUsage();
    this.#meters = meters;
    const reader = new MeterReader(meters, this.#sampledAtMs);
    this.#timer = setInterval(() => this.#tick(member, reader), TICK_MS).unref();
    this.record({ type: 'started', version: VERSION });
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    this.record({ type: 'stopped' });
    // A flush in progress may have passed the track already.
    const flushed = this.#journal.flush().then(() => this.#journal.flush());
    await Promise.race([flushed, sleep(STOP_TIMEOUT_MS, undefined, { ref: false })]);
  }

  /** Such an event is written at once, because the process may be about to end. */
  record(event: MemberEvent): void {
    this.#journal.add('member', { atMs: Date.now(), ...event });
    void this.#journal.flush();
  }

  read({ sinceMs = 0, untilMs = Infinity, session }: RecorderQuery): CommandFields<RecorderResponse> {
    const isInPeriod = ({ atMs }: Sample | RecordedEvent): boolean => atMs >= sinceMs && atMs <= untilMs;
    const samples = session === undefined ? this.#journal.lines('samples') : [];
    // Before they are filtered and sorted: a period can begin after a crash, and the clock can step back.
    const events = EVENT_TRACKS.flatMap((name) =>
      markCrashes(this.#journal.lines(name).map((line) => JSON.parse(line) as RecordedEvent)),
    ).filter((event) => session === undefined || ('session' in event && event.session === session));
    return {
      serverId: this.#options.serverId,
      nowMs: Date.now(),
      samples: samples
        .values()
        .map((line) => JSON.parse(line) as Sample)
        .filter(isInPeriod),
      events: events
        .filter(isInPeriod)
        .sort((a, b) => a.atMs - b.atMs)
        .values(),
      fileError: this.#journal.error,
    };
  }

  /** What the busy clients have sent in the last minute. */
  operations(): ReadonlyMap<ClientId, readonly ClientOperation[]> {
    return this.#requests.byClient(performance.now());
  }

  roleChanged(role: ZabRole): void {
    const isServing = role.state !== 'looking' && role.serving;
    if (!isServing) this.#endService();
    this.#isLeading = role.state === 'leading';
    if (!isServing || this.#isServing) return;
    const outageMs = Math.round(performance.now() - this.#sinceMs + this.#unnoticedMs);
    this.#isServing = true;
    this.#sinceMs = performance.now();
    this.#epoch = role.epoch;
    this.#electionReasons.clear();
    const leaderId = role.state === 'leading' ? this.#options.serverId : role.leader;
    this.record({ type: 'serving', role: ROLE_NAMES[role.state], leaderId, epoch: role.epoch, outageMs });
  }

  electionStarted(reason: string): void {
    this.#learners.clear();
    this.#endService();
    // The first election is part of the start. A long outage must not displace its own beginning.
    const isFirst = this.#epoch === 0 && this.#electionReasons.size === 0;
    if (this.#electionReasons.has(reason) || this.#electionReasons.size >= ELECTION_REASONS_MAX) return;
    this.#electionReasons.add(reason);
    if (!isFirst) this.record({ type: 'election', reason: shorten(reason, REASON_BYTES_MAX) });
  }

  sicknessChanged(sickness: Sickness | undefined): void {
    this.record(sickness === undefined ? { type: 'healthy' } : { type: 'sick', ...sickness });
  }

  clientSlowed(client: WitnessedClient, greed: Greed): void {
    const nowMs = performance.now();
    if (nowMs - this.#greedy.sinceMs > GREEDY_INTERVAL_MS) this.#greedy = { sinceMs: nowMs, clients: new Set() };
    const { clients } = this.#greedy;
    if (clients.has(client.id) || clients.size >= GREEDY_CLIENTS_MAX) return;
    clients.add(client.id);
    this.#add('clients', {
      atMs: Date.now(),
      type: 'greedyClient',
      session: formatSessionId(client.sessionId),
      client: recordedClient(client),
      greed,
      operations: this.operations().get(client.id) ?? [],
    });
  }

  clientDisconnected(client: WitnessedClient, code: CloseCode | undefined): void {
    this.#sessionEnds.disconnected(client, code, this.#circumstances(), Date.now());
  }

  sessionEnding(session: EndingSession): void {
    if (!this.#sessionEnds.admit(session, this.#awakeAtMs)) return;
    const end = this.#sessionEnds.ended(session, this.#circumstances());
    const closed = end.ephemeralCount > 0 ? 'closed-with-ephemerals' : 'closed';
    this.#add(end.cause === 'closed' ? closed : 'expired', { atMs: session.header.timeMs, ...end });
  }

  requestSampled(client: ClientId, frame: Uint8Array): void {
    if (this.#requestSamplesInTick++ < REQUEST_SAMPLES_PER_TICK_MAX) this.#requests.add(client, frame, this.#awakeAtMs);
  }

  /** The outage began when the member's peers fell silent, or when the member itself was frozen. */
  #endService(): void {
    if (!this.#isServing) return;
    const nowMs = performance.now();
    const { tickTimeMs } = this.#options;
    this.#notePause(nowMs);
    const heardAtMs = this.#meters?.log.heardAtMs[this.#isLeading ? 'learner' : 'leader'] || nowMs;
    const { endMs, durationMs } = this.#pause;
    const silentMs = nowMs - Math.min(heardAtMs, nowMs - endMs < tickTimeMs ? endMs - durationMs : nowMs);
    const isUnusual = silentMs > (this.#hasHeartbeats ? USUAL_HEARTBEAT_SILENCE_MS : USUAL_SILENCE_TICKS * tickTimeMs);
    this.#unnoticedMs = isUnusual ? Math.min(silentMs, nowMs - this.#sinceMs) : 0;
    this.#sinceMs = nowMs;
    this.#isServing = false;
  }

  #add(track: TrackName, event: RecordedEvent): void {
    this.#journal.add(track, event);
  }

  #circumstances(): Circumstances {
    const nowMs = performance.now();
    // After a pause, the sockets may be read before the timers run.
    this.#notePause(nowMs);
    return {
      atMs: nowMs,
      serverId: this.#options.serverId,
      tickTimeMs: this.#options.tickTimeMs,
      epoch: this.#epoch,
      servingForMs: this.#isServing ? nowMs - this.#sinceMs : undefined,
      outageMs: this.#isServing ? 0 : nowMs - this.#sinceMs,
      sincePauseMs: nowMs - this.#pause.endMs,
      pauseMs: this.#pause.durationMs,
      learner: (connection) => this.#learners.describe(connection, nowMs, this.#options.tickTimeMs + TICK_MS),
    };
  }

  #notePause(nowMs: number): void {
    const durationMs = Math.round(nowMs - this.#awakeAtMs - TICK_MS);
    if (durationMs < PAUSE_MIN_MS) return;
    this.#awakeAtMs = nowMs;
    this.#pause = { endMs: nowMs, durationMs };
    const { user, system } = process.cpuUsage(this.#cpu);
    const cpuMs = Math.round((user + system) / 1000);
    this.#add('delays', { atMs: Date.now() - durationMs, type: 'pause', durationMs, cpuMs });
  }

  #tick(member: WatchedMember, reader: MeterReader): void {
    const now = { monotonicMs: performance.now(), wallMs: Date.now() };
    this.#notePause(now.monotonicMs);
    this.#awakeAtMs = now.monotonicMs;
    this.#requestSamplesInTick = 0;
    this.#cpu = process.cpuUsage();
    const status = member.status();
    this.#hasHeartbeats = status.patience !== undefined && status.patience.cause !== 'noHeartbeats';
    reader.collectLatencies(now);
    const isAfterPause = now.monotonicMs - this.#pause.endMs < 2 * TICK_MS;
    const slowSync = reader.slowSync(now, isAfterPause ? this.#pause.durationMs + TICK_MS : 0);
    if (slowSync !== undefined) this.#add('delays', slowSync);
    for (const learnerId of this.#learners.update(
      this.#isLeading ? member.learners() : [],
      member.packetsFrom,
      now.monotonicMs,
    ))
      this.#add('delays', { atMs: now.wallMs, type: 'learnerLost', learnerId });
    const isSampleDue = now.monotonicMs - this.#sampledAtMs > SAMPLE_INTERVAL_MS - TICK_MS / 2;
    if (isSampleDue) {
      this.#sampledAtMs = now.monotonicMs;
      this.#journal.add('samples', reader.sample(status, now));
      for (const event of reader.throttled(status, now)) this.#add('clients', event);
      const tenants = status.hasTenants ? member.inspect().tenants() : [];
      for (const event of reader.limitedTenants(tenants, now)) this.#add('clients', event);
      this.#watchTree(member);
    }
    // On a full disk, each attempt formats all unwritten records again, and requests wait for that.
    if (isSampleDue || this.#journal.error === undefined) void this.#journal.flush();
  }

  #watchTree(member: WatchedMember): void {
    const comparison = member.treeComparison();
    const isUndecided = comparison?.outcome === 'undecided';
    if (isUndecided && !this.#isTreeUndecided)
      this.record({ type: 'treeMismatch', outcome: 'undecided', zxid: comparison.zxid });
    this.#isTreeUndecided = isUndecided;
  }
}
