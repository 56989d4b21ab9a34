import { unreachable } from '../../common/errors.ts';
import type { TreeComparison } from '../../common/tree-comparison.ts';
import type { Logger, ServerId } from '../../common/types.ts';
import { formatZxid } from '../../common/zxid.ts';
import type { Zxid } from '../../common/zxid.ts';
import { JuteWriter } from '../../protocol/jute-writer.ts';
import { framesOf } from '../pipeline/connections/client-output.ts';
import type { Member, MemberInput, MemberOutput, StateSnapshot } from '../pipeline/types.ts';
import type { Recovery, Storage } from '../../state/storage/types.ts';
import type { ZabRole } from '../zab/types.ts';
import type { ClientListener } from './client-port/client-listener.ts';
import type { ElectionTransport } from './peer-ports/election-transport.ts';
import type { LeaderLink } from './peer-ports/leader-link.ts';
import type { LearnerListener } from './peer-ports/learner-listener.ts';
import type { MemberMeter } from './monitoring/member-meter.ts';

// The global is a getter, which costs more than the clock.
const { performance } = globalThis;

/** With more, clients are flushed before the turn ends, so that the memory can be reused. */
const JOINED_BYTES_MAX = 1024 * 1024;

/** The network connections through which the driver carries out the member's outputs. */
export interface Transports {
  readonly clients: Pick<ClientListener, 'send' | 'close' | 'setClientPaused' | 'flush' | 'endTurn'>;
  readonly learners: Pick<LearnerListener, 'send' | 'sendProposals' | 'sendSnapshot' | 'close' | 'flush'>;
  readonly leader: Pick<LeaderLink, 'send' | 'disconnect' | 'flush'>;
  readonly election: Pick<ElectionTransport, 'send'>;
  /** Opens the connection to the leader or observer master with this id. */
  connectLeader(id: ServerId, isObserverMaster: boolean): void;
}

/** Callbacks of a {@link Driver}. */
export interface DriverEvents {
  /** The role of this server changed. */
  role(role: ZabRole): void;
  /** A reconfiguration is committed. Its configuration must be durable when this returns. */
  configuration(text: string, version: Zxid): void;
  /** A reconfiguration is proposed. Its new servers must be reachable before it is committed. */
  nextConfiguration(text: string): void;
  /** The member has completed a `stop` input. */
  stopped(): void;
  /** See the output `outvoted`. The driver has ended. */
  outvoted(comparison: TreeComparison): void;
  /** A fatal error occurred. The process must exit immediately, without sending anything. */
  failed(error: unknown): void;
}

/**
 * Connects a member, which is a pure state machine, with the real world. It collects everything that happens in one turn of the event
 * loop, passes it to the member in one step, and carries out the step's outputs in order. This makes each turn a batch: one write to
 * each follower, one write to each client, and one request to the log. The driver also owns the clocks and the member's timer.
 */
export class Driver {
  readonly #member: Member;
  readonly #storage: Storage;
  readonly #transports: Transports;
  readonly #events: DriverEvents;
  readonly #logger: Logger;
  readonly #meter: MemberMeter;
  /** The outputs with several segments, until they are flushed. */
  readonly #joined = new JuteWriter();
  #inputs: MemberInput[] = [];
  /** The callbacks of {@link sync}, by token. */
  readonly #syncs = new Map<number, (isSynced: boolean) => void>();
  #nextSyncToken = 1;
  #savedSource: StateSnapshot | undefined;
  #scheduled = false;
  /** True while the state is recovered again after a truncation. Meanwhile inputs are queued. */
  #reloading = false;
  #ended = false;
  #timer: NodeJS.Timeout | undefined;
  #timerAtMs = Infinity;

  constructor(
    member: Member,
    storage: Storage,
    transports: Transports,
    events: DriverEvents,
    meter: MemberMeter,
    logger: Logger,
  ) {
    this.#member = member;
    this.#storage = storage;
    this.#transports = transports;
    this.#events = events;
    this.#meter = meter;
    this.#logger = logger;
  }

  /** Starts the member. Its state must have been recovered through {@link Member.recovery} before. */
  start(recovery: Recovery, mayVote: boolean, timelineEpoch = 0): void {
    const { acceptedEpoch, currentEpoch } = recovery;
    this.push({ type: 'start', acceptedEpoch, currentEpoch, mayVote, timelineEpoch });
  }

  /** Queues an input for the next step. */
  push(input: MemberInput): void {
    if (this.#ended) return;
    this.#inputs.push(input);
    this.#schedule();
  }

  /**
   * Resolves when the member has applied everything that the ensemble has committed by now; with false if its role changes first. The
   * member must be serving.
   */
  sync(): Promise<boolean> {
    const token = this.#nextSyncToken++;
    this.push({ type: 'sync', token });
    return new Promise((resolve) => this.#syncs.set(token, resolve));
  }

  /** Gives up a save that waits for its disk, if it keeps more than this much old content. */
  relieveMemory(bytesMin: number): void {
    const source = this.#savedSource;
    if (source !== undefined && source.retainedBytes > bytesMin && this.#storage.abandonStalledSnapshot())
      source.close();
  }

  #schedule(): void {
    if (this.#scheduled || this.#reloading) return;
    this.#scheduled = true;
    // setImmediate runs after all sockets of this event loop turn have been read.
    setImmediate(this.#runScheduled);
  }

  readonly #runScheduled = (): void => {
    this.#scheduled = false;
    this.#runOrFail(() => this.#turn());
  };

  #turn(): void {
    if (this.#reloading) return;
    const inputs = this.#inputs;
    this.#inputs = [];
    const now = { monotonicMs: performance.now(), wallMs: Date.now() };
    for (const input of inputs) this.#meter.input(input, now);
    for (const output of this.#member.step(inputs, now)) {
      this.#meter.output(output, now);
      this.#execute(output);
    }
    const { clients, learners, leader } = this.#transports;
    learners.flush();
    leader.flush();
    this.#flushClients();
    clients.endTurn();
    this.#meter.turnEnded(inputs.length, performance.now() - now.monotonicMs);
    this.#armTimer();
  }

  #flushClients(): void {
    this.#transports.clients.flush();
    this.#joined.recycle();
  }

  /** Stops the driver if the action throws, so that no output of an inconsistent member is sent. */
  #runOrFail(action: () => void): void {
    if (this.#ended) return;
    try {
      action();
    } catch (error) {
      this.end();
      this.#events.failed(error);
    }
  }

  /** Takes no further step, and ignores what the storage reports. */
  end(): void {
    this.#ended = true;
    this.#inputs = [];
    clearTimeout(this.#timer);
  }

  #execute(output: MemberOutput): void {
    const { clients, learners, leader, election } = this.#transports;
    switch (output.type) {
      case 'toClient':
        clients.send(output.client, framesOf(output, this.#joined));
        if (this.#joined.length > JOINED_BYTES_MAX) this.#flushClients();
        return;
      case 'closeClient':
        return clients.close(output.client, output.reason);
      case 'clientFlow':
        return clients.setClientPaused(output.client, output.flow !== 'open', output.flow === 'listening');
      case 'sendVote':
        return election.send(output.to, output.notification);
      case 'connectLeader':
        return this.#transports.connectLeader(output.leader, output.isObserverMaster);
      case 'disconnectLeader':
        return leader.disconnect();
      case 'sendToLeader':
        return leader.send(output.packet);
      case 'sendToLearners':
        return learners.send(output.connections, output.packet);
      case 'sendProposals':
        return learners.sendProposals(output.connections, output.batch);
      case 'sendSnapshot':
        return learners.sendSnapshot(output.connection, output.source);
      case 'closeLearner':
        return learners.close(output.connection, output.reason);
      case 'persist': {
        const { ticket, operations } = output;
        return this.#storage.persist(operations, () => this.push({ type: 'persisted', ticket }));
      }
      case 'saveSnapshot':
        return this.#saveSnapshot(output.source);
      case 'cancelSnapshot':
        return this.#storage.cancelSnapshot();
      case 'truncateAndReload':
        return this.#truncateAndReload(output.zxid);
      case 'role':
        for (const resolve of this.#syncs.values()) resolve(false);
        this.#syncs.clear();
        return this.#events.role(output.role);
      case 'synced':
        this.#syncs.get(output.token)?.(true);
        return void this.#syncs.delete(output.token);
      case 'configuration':
        // Saving it blocks. With the commit sent, the followers save at the same time, and do not take slow disks for a silent leader.
        learners.flush();
        return this.#events.configuration(output.text, output.version);
      case 'nextConfiguration':
        return this.#events.nextConfiguration(output.text);
      case 'log':
        return this.#logger[output.level](output.message, output.fields);
      case 'stopped':
        this.end();
        return this.#events.stopped();
      case 'outvoted':
        this.end();
        return this.#events.outvoted(output.comparison);
      default:
        return unreachable(output, 'an output of the member');
    }
  }

  #saveSnapshot(source: StateSnapshot): void {
    const { zxid } = source;
    this.#savedSource = source;
    this.#storage.saveSnapshot(source, (saved) => {
      this.#savedSource = undefined;
      if (saved) this.#logger.info('saved a snapshot', { zxid: formatZxid(zxid) });
      else source.close();
      this.push({ type: 'snapshotSaved', zxid });
    });
  }

  #truncateAndReload(zxid: Zxid): void {
    this.#reloading = true;
    this.#storage.persist([{ type: 'truncate', zxid }], () =>
      this.#runOrFail(() => {
        this.#logger.info('recovering the state again, up to this zxid', { zxid: formatZxid(zxid) });
        for (const warning of this.#storage.recover(this.#member.recovery).warnings) this.#logger.warn(warning);
        this.#reloading = false;
        this.#inputs.unshift({ type: 'reloaded' });
        this.#schedule();
      }),
    );
  }

  /** Leaves an earlier timer running: an unnecessary tick costs less than setting the timer again in every turn. */
  #armTimer(): void {
    if (this.#ended) return;
    const deadlineMs = this.#member.nextDeadlineMs();
    if (deadlineMs >= this.#timerAtMs) return;
    clearTimeout(this.#timer);
    this.#timerAtMs = deadlineMs;
    // Rounded up, because a tick before the deadline has no effect.
    const waitMs = Math.min(Math.max(Math.ceil(deadlineMs - performance.now()), 0), TIMER_MAX_MS);
    this.#timer = setTimeout(() => {
      this.#timerAtMs = Infinity;
      this.push({ type: 'tick' });
    }, waitMs);
  }
}

/** The longest delay of a Node timer. */
const TIMER_MAX_MS = 2 ** 31 - 1;
