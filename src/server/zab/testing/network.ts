import type { ServerId } from '../../../common/types.ts';
import { PacketType, type Notification, type QuorumPacket } from '../../../protocol/quorum/messages.ts';
import type { LearnerConnection, ZabInput } from '../types.ts';
import { newestConfiguration } from './configurations.ts';
import type { TestState } from './disk.ts';
import type { TestServer } from './server.ts';
import { showEntries, showPacket, showVote } from './trace.ts';

/** An event that can happen next in a cluster. Call it to make it happen. */
export type ClusterEvent = () => void;

/** How the network accesses the servers of its cluster. */
export interface NetworkHooks {
  server(id: ServerId): TestServer;
  step(server: TestServer, input: ZabInput): void;
  note(line: string): void;
  /** Whether the trace contains pings and their answers. */
  readonly tracePings: boolean;
}

/** A packet to a learner, or the snapshot that follows SNAP. */
type LearnerMessage = { readonly packet: QuorumPacket } | { readonly snapshot: TestState };

/** A connection from a learner to the server that it regards as its leader. */
interface Connection {
  readonly id: LearnerConnection;
  readonly learner: TestServer;
  readonly leader: TestServer;
  readonly toLeader: QuorumPacket[];
  readonly toLearner: LearnerMessage[];
  /**
   * Whether each side still has the connection open. After one side closes it, the other reads the remaining packets.
   */
  isOpenAtLeader: boolean;
  isOpenAtLearner: boolean;
}

/** An in-memory network for votes and connections. Nothing arrives before the test runs its event. */
export class TestNetwork {
  readonly #hooks: NetworkHooks;
  readonly #cut = new Set<string>();
  readonly #connections = new Set<Connection>();
  /** The leader that each learner is connecting to, and the connection to it. */
  readonly #connecting = new Map<TestServer, ServerId>();
  readonly #connected = new Map<TestServer, Connection>();
  #nextConnection = 1;

  constructor(hooks: NetworkHooks) {
    this.#hooks = hooks;
  }

  /* faults */

  /** Drops all packets between two servers and closes their connections. */
  cut(a: TestServer, b: TestServer): void {
    this.#cut.add(`${a.id}-${b.id}`).add(`${b.id}-${a.id}`);
    a.votes.delete(b.id);
    b.votes.delete(a.id);
    for (const connection of this.#connections) {
      if (!this.#isCut(connection.leader.id, connection.learner.id)) continue;
      connection.toLeader.length = 0;
      connection.toLearner.length = 0;
      this.#closeAtLeader(connection);
      this.#closeAtLearner(connection, 'the network is cut');
    }
  }

  heal(): void {
    this.#cut.clear();
  }

  /** Closes all connections of a server. The others notice after they have read its remaining packets. */
  crash(server: TestServer): void {
    server.votes.clear();
    this.#connecting.delete(server);
    this.#connected.delete(server);
    for (const connection of this.#connections) {
      if (connection.leader === server) connection.isOpenAtLeader = false;
      if (connection.learner === server) connection.isOpenAtLearner = false;
    }
  }

  /** The votes and new connections that can arrive next at this server. */
  eventsOf(server: TestServer): ClusterEvent[] {
    const events: ClusterEvent[] = [];
    const leader = this.#connecting.get(server);
    if (leader !== undefined) events.push(() => this.#connect(server, leader));
    for (const from of server.votes.keys()) events.push(() => this.#deliverVote(server, from));
    return events;
  }

  /** The events that can happen next on open connections. */
  connectionEvents(): ClusterEvent[] {
    const events: ClusterEvent[] = [];
    for (const connection of this.#connections) this.#addEvents(connection, events);
    return events;
  }

  /* outputs of the peers */

  sendVote(from: TestServer, to: ServerId, notification: Notification): void {
    if (!this.#isCut(from.id, to)) this.#hooks.server(to).votes.set(from.id, notification);
  }

  dial(server: TestServer, leader: ServerId): void {
    this.#connecting.set(server, leader);
  }

  disconnect(server: TestServer): void {
    this.#connecting.delete(server);
    const connection = this.#connected.get(server);
    if (connection !== undefined) connection.isOpenAtLearner = false;
    this.#connected.delete(server);
  }

  sendToLeader(server: TestServer, packet: QuorumPacket): void {
    this.#connected.get(server)?.toLeader.push(packet);
  }

  sendToLearner(leader: TestServer, id: LearnerConnection, message: LearnerMessage): void {
    for (const connection of this.#connections) {
      if (connection.id === id && connection.leader === leader && connection.isOpenAtLeader) {
        connection.toLearner.push(message);
      }
    }
  }

  closeLearner(id: LearnerConnection): void {
    for (const connection of this.#connections) if (connection.id === id) connection.isOpenAtLeader = false;
  }

  #isCut(a: ServerId, b: ServerId): boolean {
    return this.#cut.has(`${a}-${b}`);
  }

  #connect(learner: TestServer, leaderId: ServerId): void {
    this.#connecting.delete(learner);
    const leader = this.#hooks.server(leaderId);
    if (leader.peer === undefined || this.#isCut(learner.id, leaderId)) {
      this.#hooks.step(learner, { type: 'leaderClosed', reason: 'connection refused' });
      return;
    }
    const id = this.#nextConnection++;
    const connection = {
      id,
      learner,
      leader,
      toLeader: [],
      toLearner: [],
      isOpenAtLeader: true,
      isOpenAtLearner: true,
    };
    this.#connections.add(connection);
    this.#connected.set(learner, connection);
    this.#hooks.step(leader, { type: 'learnerConnected', connection: id });
    this.#hooks.step(learner, { type: 'leaderConnected' });
  }

  #deliverVote(server: TestServer, from: ServerId): void {
    const notification = server.votes.get(from);
    if (notification === undefined) return;
    server.votes.delete(from);
    this.#hooks.note(`${from} -> ${server.id} ${showVote(notification)}`);
    this.#hooks.step(server, { type: 'vote', from, notification });
  }

  #addEvents(connection: Connection, events: ClusterEvent[]): void {
    const { toLeader, toLearner, isOpenAtLeader, isOpenAtLearner } = connection;
    if (isOpenAtLeader && toLeader.length > 0) events.push(() => this.#deliverToLeader(connection));
    else if (isOpenAtLeader && !isOpenAtLearner) events.push(() => this.#closeAtLeader(connection));
    if (isOpenAtLearner && toLearner.length > 0) events.push(() => this.#deliverToLearner(connection));
    else if (isOpenAtLearner && !isOpenAtLeader) {
      events.push(() => this.#closeAtLearner(connection, 'the connection ended'));
    }
    if (!isOpenAtLeader && !isOpenAtLearner) this.#connections.delete(connection);
  }

  #deliverToLeader({ id, leader, learner, toLeader }: Connection): void {
    const packet = toLeader.shift();
    if (packet === undefined) return;
    this.#notePacket(learner, leader, packet);
    this.#hooks.step(leader, { type: 'learnerPacket', connection: id, packet });
  }

  #deliverToLearner({ leader, learner, toLearner }: Connection): void {
    const message = toLearner.shift();
    if (message === undefined) return;
    if ('packet' in message) {
      this.#notePacket(leader, learner, message.packet);
      this.#hooks.step(learner, { type: 'leaderPacket', packet: message.packet });
      return;
    }
    this.#hooks.note(`${leader.id} -> ${learner.id} snapshot: ${showEntries(message.snapshot)}`);
    learner.state = [...message.snapshot];
    this.#hooks.step(learner, { type: 'snapshotReceived', configuration: newestConfiguration(learner.state) });
  }

  #closeAtLeader(connection: Connection): void {
    if (!connection.isOpenAtLeader) return;
    connection.isOpenAtLeader = false;
    this.#hooks.step(connection.leader, { type: 'learnerClosed', connection: connection.id });
  }

  #closeAtLearner(connection: Connection, reason: string): void {
    if (!connection.isOpenAtLearner) return;
    connection.isOpenAtLearner = false;
    this.#connected.delete(connection.learner);
    this.#hooks.step(connection.learner, { type: 'leaderClosed', reason });
  }

  #notePacket(from: TestServer, to: TestServer, packet: QuorumPacket): void {
    if (packet.type === PacketType.ping && !this.#hooks.tracePings) return;
    this.#hooks.note(`${from.id} -> ${to.id} ${showPacket(packet)}`);
  }
}
