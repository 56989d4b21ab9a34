import { assert } from '../../../common/errors.ts';
import { SeededRandom } from '../../../common/testing/seeded-random.ts';
import type { Random, ServerId } from '../../../common/types.ts';
import type { Zxid } from '../../../common/zxid.ts';
import type { QuorumPacket } from '../../../protocol/quorum/messages.ts';
import type { LogEntry } from '../../../protocol/transactions.ts';
import { createDatabase } from '../../../state/database/database.ts';
import { FaultDisk } from '../../../state/storage/testing/fault-disk.ts';
import { singleDisk } from '../../../state/storage/testing/test-disk.ts';
import { TestStorage } from '../../../state/storage/testing/test-storage.ts';
import type { Recovery, StorageOperation } from '../../../state/storage/types.ts';
import type { LearnerConnection } from '../../zab/types.ts';
import { framesOf } from '../connections/client-output.ts';
import { createMember } from '../member.ts';
import type { ClientId } from '../client-connection.ts';
import type { Member, MemberInput, MemberOutput, StateSnapshot } from '../types.ts';
import { memberConfig, type EnsembleConfig } from './ensemble-config.ts';
import { TestClient } from './test-client.ts';

/** After this many rounds without any time passing, the ensemble is in an endless loop. */
const ROUNDS_WITHOUT_TIME_MAX = 10_000;

const SNAPSHOT_CHUNK_BYTES = 4096;

interface Link {
  readonly connection: LearnerConnection;
  readonly learner: ServerId;
  readonly leader: ServerId;
}

interface Node {
  readonly id: ServerId;
  readonly disk: TestStorage;
  readonly appended: LogEntry[];
  readonly savedSnapshots: Zxid[];
  member: Member | undefined;
  inbox: MemberInput[];
  /** The connection to the leader. */
  link: Link | undefined;
  readonly clients: Map<ClientId, TestClient>;
  readonly pausedClients: Set<ClientId>;
  persists: number;
  /** The last active configuration; undefined until the first reconfiguration. */
  configuration: string | undefined;
}

/**
 * An ensemble in one process, connected by queues. The test controls the time; messages are never lost and disks never
 * fail. Use it to test request processing; the simulator tests faults.
 */
export class Ensemble {
  readonly #nodes = new Map<ServerId, Node>();
  readonly #paused = new Set<ServerId>();
  /** While the disks hang: the writes that they have not reported yet. */
  #unreported: (() => void)[] | undefined;
  readonly #links = new Map<LearnerConnection, Link>();
  readonly #config: EnsembleConfig;
  readonly #random: Random;
  readonly logs: Extract<MemberOutput, { type: 'log' }>[] = [];
  nowMs = 1000;
  #nextConnection = 1;
  #nextClient = 1;

  constructor(size: number, config: EnsembleConfig = {}, random: Random = fixedRandom()) {
    this.#config = config;
    this.#random = random;
    for (let id = 1; id <= size; id++) {
      const node: Node = {
        id,
        disk: new TestStorage(singleDisk(new FaultDisk()), {}, { initialState: emptyState }),
        appended: [],
        savedSnapshots: [],
        member: undefined,
        inbox: [],
        link: undefined,
        clients: new Map(),
        pausedClients: new Set(),
        persists: 0,
        configuration: undefined,
      };
      this.#nodes.set(id, node);
    }
  }

  /** Starts all members and waits until they serve. */
  static startServing(size: number, config: EnsembleConfig = {}): Ensemble {
    const ensemble = new Ensemble(size, config);
    ensemble.startAll();
    ensemble.untilServing();
    return ensemble;
  }

  startAll(): void {
    for (const id of this.#nodes.keys()) this.start(id);
  }

  /** @param changes Settings in which this member differs from the others. */
  start(id: ServerId, changes: EnsembleConfig = {}): void {
    const node = this.#node(id);
    const member = createMember(
      memberConfig({ ...this.#config, ...changes }, this.#nodes.size, id, node.configuration),
      this.#random,
    );
    node.member = member;
    node.inbox = [];
    const { acceptedEpoch, currentEpoch } = this.#recover(node);
    node.inbox.push({ type: 'start', acceptedEpoch, currentEpoch, mayVote: true });
  }

  /** Ends the process of a member. Its connections break; its disk keeps the data. */
  crash(id: ServerId): void {
    const node = this.#node(id);
    node.member = undefined;
    node.inbox = [];
    for (const link of this.#links.values()) {
      if (link.learner === id) this.#breakLink(link, 'learner');
      else if (link.leader === id) this.#breakLink(link, 'leader');
    }
    for (const client of node.clients.values()) client.closeReason ??= 'the server crashed';
    node.clients.clear();
  }

  member(id: ServerId): Member {
    const { member } = this.#node(id);
    assert(member !== undefined, `server ${id} does not run`);
    return member;
  }

  /** The entries that a server has appended to its log so far. */
  appended(id: ServerId): readonly LogEntry[] {
    return this.#node(id).appended;
  }

  /** The zxids of the snapshots that a server has saved so far. */
  savedSnapshots(id: ServerId): readonly Zxid[] {
    return this.#node(id).savedSnapshots;
  }

  /** Whether a server lets the frames of a client wait. */
  isReadPaused(id: ServerId, client: TestClient): boolean {
    return this.#node(id).pausedClients.has(client.id);
  }

  /** Returns the number of `persist` outputs of a server while `act` runs. */
  countPersists(id: ServerId, act: () => void): number {
    const node = this.#node(id);
    const before = node.persists;
    act();
    return node.persists - before;
  }

  get leader(): ServerId {
    const leader = this.running.find((id) => this.#stateOf(id) === 'leading');
    assert(leader !== undefined, 'the ensemble has no leader');
    return leader;
  }

  get followers(): ServerId[] {
    return this.running.filter((id) => this.#stateOf(id) === 'following');
  }

  /** Opens a connection without sending a ConnectRequest. */
  openConnection(id: ServerId, address = '127.0.0.1'): TestClient {
    const node = this.#node(id);
    const client = new TestClient(
      this.#nextClient++,
      (frame) => node.clients.has(client.id) && node.inbox.push({ type: 'clientFrame', client: client.id, frame }),
      () => node.clients.delete(client.id) && node.inbox.push({ type: 'clientClosed', client: client.id }),
    );
    node.clients.set(client.id, client);
    node.inbox.push({ type: 'clientConnected', client: client.id, address });
    return client;
  }

  /** Returns a client with an open session. */
  connectClient(id: ServerId, options: Parameters<TestClient['connect']>[0] = {}, address?: string): TestClient {
    const client = this.openConnection(id, address);
    client.connect(options);
    this.run();
    assert(client.sessionId !== 0n, `server ${id} opened no session: ${client.closeReason ?? 'it did not reply'}`);
    return client;
  }

  /** Passes an input of any kind to a server. */
  input(id: ServerId, input: MemberInput): void {
    this.#node(id).inbox.push(input);
  }

  /** Passes a packet to the leader of a learner, as if the learner had sent it. */
  inputFromLearner(id: ServerId, packet: QuorumPacket): void {
    const { link } = this.#node(id);
    assert(link !== undefined, `server ${id} has no leader`);
    this.input(link.leader, { type: 'learnerPacket', connection: link.connection, packet });
  }

  /** Suspends a process, like SIGSTOP. Its inputs wait. */
  pause(id: ServerId): void {
    this.#paused.add(id);
  }

  resume(id: ServerId): void {
    this.#paused.delete(id);
  }

  /** Lets all disks hang, so that nothing is committed although all members run. Returns a function that ends this. */
  stallDisks(): () => void {
    const unreported: (() => void)[] = [];
    this.#unreported = unreported;
    return () => {
      this.#unreported = undefined;
      for (const report of unreported) report();
    };
  }

  /** Runs until all members are idle, without any time passing. */
  run(): void {
    for (let round = 0; round < ROUNDS_WITHOUT_TIME_MAX; round++) {
      if (!this.turn()) return;
    }
    throw new Error('the ensemble is in an endless loop');
  }

  /** Runs one step of each member that has inputs. Returns false if none has. */
  turn(): boolean {
    const busy = [...this.#nodes.values()].filter(({ id, inbox }) => inbox.length > 0 && !this.#paused.has(id));
    for (const node of busy) this.#step(node);
    return busy.length > 0;
  }

  /** Advances the time from deadline to deadline. */
  advance(ms: number): void {
    const endMs = this.nowMs + ms;
    this.run();
    for (;;) {
      const running = [...this.#nodes.values()].filter(
        (node) => node.member !== undefined && !this.#paused.has(node.id),
      );
      const nextMs = Math.min(...running.map((node) => node.member?.nextDeadlineMs() ?? Infinity));
      if (nextMs > endMs) break;
      this.nowMs = Math.max(this.nowMs, nextMs);
      for (const node of running) {
        if ((node.member?.nextDeadlineMs() ?? Infinity) <= this.nowMs) node.inbox.push({ type: 'tick' });
      }
      this.run();
    }
    this.nowMs = endMs;
  }

  /** Like {@link advance}, while these clients ping every second. */
  advanceWithPings(ms: number, ...clients: readonly TestClient[]): void {
    for (let leftMs = ms; leftMs > 0; leftMs -= 1_000) {
      for (const client of clients) client.ping();
      this.advance(Math.min(leftMs, 1_000));
    }
  }

  /**
   * Advances the time until the condition is true.
   *
   * @param problem The error message if it does not become true.
   */
  until(problem: string, condition: () => boolean, limitMs = 120_000): void {
    const endMs = this.nowMs + limitMs;
    this.run();
    while (!condition()) {
      if (this.nowMs >= endMs) throw new Error(`after ${limitMs} ms: ${problem}`);
      this.advance(100);
    }
  }

  untilServing(): void {
    this.until('not all members serve', () =>
      this.running.every((id) => {
        const { role } = this.member(id).status();
        return role.state !== 'looking' && role.serving;
      }),
    );
  }

  #step(node: Node): void {
    const inputs = node.inbox;
    node.inbox = [];
    if (node.member === undefined) return;
    const outputs = node.member.step(inputs, { monotonicMs: this.nowMs, wallMs: 1_700_000_000_000 + this.nowMs });
    for (const output of outputs) this.#handleOutput(node, output);
  }

  #handleOutput(node: Node, output: MemberOutput): void {
    switch (output.type) {
      case 'toClient':
        node.clients.get(output.client)?.receive(framesOf(output).slice());
        if (node.pausedClients.has(output.client)) node.inbox.push({ type: 'clientDrained', client: output.client });
        break;
      case 'clientFlow':
        if (output.flow !== 'open') node.pausedClients.add(output.client);
        else node.pausedClients.delete(output.client);
        break;
      case 'closeClient': {
        const client = node.clients.get(output.client);
        if (client !== undefined) client.closeReason = output.reason.text;
        node.clients.delete(output.client);
        break;
      }
      case 'sendVote':
        this.#node(output.to).inbox.push({ type: 'vote', from: node.id, notification: output.notification });
        break;
      case 'connectLeader':
        this.#connect(node, this.#node(output.leader));
        break;
      case 'disconnectLeader':
        if (node.link !== undefined) this.#breakLink(node.link, 'learner');
        break;
      case 'sendToLeader':
        if (node.link !== undefined) {
          const { connection, leader } = node.link;
          const packet = { ...output.packet, data: output.packet.data?.slice() ?? null };
          this.#node(leader).inbox.push({ type: 'learnerPacket', connection, packet });
        }
        break;
      case 'sendToLearners':
        for (const connection of output.connections) {
          const link = this.#links.get(connection);
          if (link !== undefined) this.#node(link.learner).inbox.push({ type: 'leaderPacket', packet: output.packet });
        }
        break;
      case 'sendProposals':
        for (const connection of output.connections) {
          const link = this.#links.get(connection);
          if (link !== undefined) this.#node(link.learner).inbox.push({ type: 'leaderProposals', batch: output.batch });
        }
        break;
      case 'sendSnapshot': {
        const link = this.#links.get(output.connection);
        const chunks = readAll(output.source);
        const inbox = link === undefined ? [] : this.#node(link.learner).inbox;
        for (const bytes of chunks) inbox.push({ type: 'leaderSnapshot', bytes, end: false });
        inbox.push({ type: 'leaderSnapshot', bytes: new Uint8Array(0), end: true });
        break;
      }
      case 'closeLearner': {
        const link = this.#links.get(output.connection);
        if (link !== undefined) this.#breakLink(link, 'leader');
        break;
      }
      case 'persist': {
        node.persists++;
        persist(node, output.operations);
        const report = (): void => void node.inbox.push({ type: 'persisted', ticket: output.ticket });
        if (this.#unreported === undefined) report();
        else this.#unreported.push(report);
        break;
      }
      case 'saveSnapshot':
        node.disk.storage.saveSnapshot(output.source, () => node.savedSnapshots.push(output.source.zxid));
        settle(node);
        node.inbox.push({ type: 'snapshotSaved', zxid: output.source.zxid });
        break;
      case 'truncateAndReload':
        persist(node, [{ type: 'truncate', zxid: output.zxid }]);
        this.#recover(node);
        node.inbox.unshift({ type: 'reloaded' });
        break;
      case 'log':
        this.logs.push(output);
        break;
      case 'stopped':
      case 'outvoted':
        this.crash(node.id);
        break;
      case 'configuration':
        node.configuration = output.text;
        break;
      case 'cancelSnapshot':
      case 'role':
      case 'synced':
      case 'nextConfiguration':
        break;
    }
  }

  #recover(node: Node): Recovery {
    return node.disk.storage.recover(this.member(node.id).recovery);
  }

  #connect(learner: Node, leader: Node): void {
    if (leader.member === undefined) {
      learner.inbox.push({ type: 'leaderClosed', reason: 'connection refused' });
      return;
    }
    const link: Link = { connection: this.#nextConnection++, learner: learner.id, leader: leader.id };
    this.#links.set(link.connection, link);
    learner.link = link;
    leader.inbox.push({ type: 'learnerConnected', connection: link.connection });
    learner.inbox.push({ type: 'leaderConnected' });
  }

  /** @param by The side that closed the connection. The other side gets an input. */
  #breakLink(link: Link, by: 'learner' | 'leader'): void {
    this.#links.delete(link.connection);
    const learner = this.#node(link.learner);
    if (learner.link === link) learner.link = undefined;
    if (by === 'leader') learner.inbox.push({ type: 'leaderClosed', reason: 'the leader closed the connection' });
    else this.#node(link.leader).inbox.push({ type: 'learnerClosed', connection: link.connection });
  }

  /** The servers with a running process. */
  get running(): ServerId[] {
    return [...this.#nodes.values()].filter((node) => node.member !== undefined).map((node) => node.id);
  }

  #stateOf(id: ServerId): string {
    return this.member(id).status().role.state;
  }

  #node(id: ServerId): Node {
    const node = this.#nodes.get(id);
    assert(node !== undefined, `there is no server ${id}`);
    return node;
  }
}

function persist(node: Node, operations: readonly StorageOperation[]): void {
  for (const operation of operations) if (operation.type === 'append') node.appended.push(...operation.entries);
  node.disk.storage.persist(operations, () => undefined);
  settle(node);
}

/** Makes all writes durable, without any time passing. */
function settle({ disk }: Node): void {
  disk.settle();
  if (disk.failure !== undefined) throw disk.failure;
}

function emptyState(): StateSnapshot {
  return createDatabase({ watchSink: () => undefined }).snapshot();
}

function readAll(source: StateSnapshot): Uint8Array[] {
  const chunks: Uint8Array[] = [];
  for (let chunk = source.next(SNAPSHOT_CHUNK_BYTES); chunk !== undefined; chunk = source.next(SNAPSHOT_CHUNK_BYTES)) {
    chunks.push(chunk.slice());
  }
  return chunks;
}

/** Returns the same values in every run, so that tests are reproducible. */
function fixedRandom(): Random {
  const seeded = new SeededRandom(0);
  return { next: () => 0.5, fill: (bytes) => seeded.fill(bytes) };
}
