import { Fifo } from '../../../common/fifo.ts';
import type { SessionId } from '../../../common/types.ts';
import { OpCode, ReplyCode } from '../../../protocol/opcodes.ts';
import { OWN_CLIENTS, PacketType, type QuorumPacket } from '../../../protocol/quorum/messages.ts';
import {
  decodeForwardedRequest,
  decodeRevalidateRequest,
  decodeRevalidateResponse,
  decodeTouchedSessions,
  encodeForwardedRequest,
  encodeRevalidateRequest,
  encodeTouchedSessions,
  type TouchedSession,
} from '../../../protocol/quorum/packet-codec.ts';
import type { TxnHeader } from '../../../protocol/transactions.ts';
import type { LearnerConnection } from '../../zab/types.ts';
import type { Client, PendingRequest } from '../connections/client.ts';
import type { Clients } from '../clients/clients.ts';
import type { FormerService, LeaseService, LeasesRenewed, QuorumService } from '../connections/request-service.ts';
import type { Step } from '../step.ts';
import type { RequestTags } from './request-tags.ts';
import { claimSession } from './session-claims.ts';
import type { MemberSync } from './sync-queue.ts';

/** The body of a SyncRequest for the path `/`. */
const SYNC_OF_ROOT = Uint8Array.of(0, 0, 0, 1, 0x2f);

/**
 * Serves the requests of clients on a follower or observer: forwards writes and syncs to the leader. An observer
 * master does the same for the clients of its observers. There is a new instance each time the member starts to serve.
 */
export class LearnerService implements QuorumService, LeaseService, FormerService {
  readonly #clients: Clients;
  readonly #step: Step;
  readonly #tags: RequestTags;
  /**
   * Requests forwarded to the leader, in order. Their transactions arrive in the same order. Requests of closed
   * connections stay in the queue, because their transactions arrive too.
   */
  readonly #forwardedRequests = new Fifo<PendingRequest>();
  /** The leader answers syncs in order, and its answers do not name the request. */
  readonly #syncs = new Fifo<PendingRequest | LearnerConnection | MemberSync>();
  /** Who waits for each unanswered REVALIDATE and LEASE, in order. */
  readonly #revalidations = new Fifo<Client | LearnerConnection>();
  readonly #leases = new Fifo<LeasesRenewed | LearnerConnection>();
  #touchedClients: Client[] = [];
  readonly #touchedOnObservers = new Map<SessionId, TouchedSession>();

  constructor(clients: Clients, step: Step, tags: RequestTags) {
    this.#tags = tags;
    this.#clients = clients;
    this.#step = step;
  }

  touch(client: Client): void {
    if (client.isInNextPing) return;
    client.isInNextPing = true;
    this.#touchedClients.push(client);
  }

  accepts(): boolean {
    return true;
  }

  renewLeases(sessions: readonly TouchedSession[], done: LeasesRenewed): void {
    this.#leases.push(done);
    this.#send(PacketType.lease, encodeTouchedSessions(sessions), null);
  }

  submit(request: PendingRequest): void {
    this.#forwardedRequests.push(request);
    this.#forward(request);
  }

  sync(request: PendingRequest): void {
    claimSession(request, this);
    this.#syncs.push(request);
    this.#forward(request);
  }

  /**
   * Like {@link sync}, with the output `synced` as its reply. It has no session. A leader of Apache ZooKeeper answers it all the same:
   * its ProposalRequestProcessor ignores the result of the session check for the sync of a learner.
   */
  syncMember(token: number): void {
    this.#syncs.push({ token });
    const data = encodeForwardedRequest({ sessionId: 0n, cxid: 0, type: OpCode.sync, body: SYNC_OF_ROOT });
    this.#send(PacketType.request, data, []);
  }

  openSession(_client: Client, request: PendingRequest): void {
    this.submit(request);
  }

  renewSession(client: Client): void {
    const { sessionId, timeoutMs } = client;
    this.#revalidations.push(client);
    this.#send(PacketType.revalidate, encodeRevalidateRequest({ sessionId, timeoutMs }), null);
  }

  adopt(client: Client): void {
    client.isInNextPing = false;
    this.touch(client);
  }

  /** No write is submitted while a sync of its client is in progress, so the writes come first. */
  unanswered(): PendingRequest[] {
    const syncs = this.#syncs.toArray().filter((waiter) => typeof waiter === 'object' && 'client' in waiter);
    return [...this.#forwardedRequests.toArray(), ...syncs];
  }

  takeRequestOf(header: TxnHeader): PendingRequest | undefined {
    const next = this.#forwardedRequests.peek();
    if (next === undefined || next.tag !== header.cxid || next.sessionId !== header.sessionId) return undefined;
    return this.#forwardedRequests.shift();
  }

  handleLeaderPacket(packet: QuorumPacket): void {
    switch (packet.type) {
      case PacketType.ping: {
        const data = encodeTouchedSessions([...this.#touchedClients, ...this.#touchedOnObservers.values()]);
        this.#touchedOnObservers.clear();
        for (const client of this.#touchedClients) client.isInNextPing = false;
        this.#touchedClients = [];
        this.#step.emit({ type: 'sendToLeader', packet: { ...packet, data } });
        break;
      }
      case PacketType.revalidate: {
        const waiter = this.#revalidations.shift();
        if (typeof waiter === 'number') return this.#sendToObserver(waiter, packet);
        const { sessionId, valid } = decodeRevalidateResponse(packet.data ?? new Uint8Array(0));
        if (waiter?.sessionId === sessionId) this.#clients.completeHandshake(waiter, valid);
        break;
      }
      case PacketType.lease: {
        const waiter = this.#leases.shift();
        if (typeof waiter === 'number') this.#sendToObserver(waiter, packet);
        else waiter?.(decodeTouchedSessions(packet.data ?? new Uint8Array(0)));
        break;
      }
      case PacketType.sync: {
        const request = this.#syncs.shift();
        if (request === undefined) return;
        if (typeof request === 'number') this.#sendToObserver(request, packet);
        else if ('token' in request) this.#step.emit({ type: 'synced', token: request.token });
        else this.#clients.completeRequest(request, ReplyCode.ok, undefined);
        break;
      }
      default:
        this.#step.log('warn', 'ignored a packet of the leader: its type is not valid here', { type: packet.type });
    }
  }

  /**
   * On an observer master: passes the packet of an observer on to the leader.
   *
   * @throws CodedError if it is malformed. It must not reach the leader, which would disconnect this follower.
   */
  handleObserverPacket(observer: LearnerConnection, packet: QuorumPacket): void {
    const data = packet.data ?? new Uint8Array(0);
    switch (packet.type) {
      case PacketType.ping:
        for (const session of decodeTouchedSessions(data)) this.#touchedOnObservers.set(session.sessionId, session);
        return;
      case PacketType.request:
        if (decodeForwardedRequest(data).type === OpCode.sync) this.#syncs.push(observer);
        break;
      case PacketType.revalidate:
        decodeRevalidateRequest(data);
        this.#revalidations.push(observer);
        break;
      case PacketType.lease:
        decodeTouchedSessions(data);
        this.#leases.push(observer);
        break;
      default:
        this.#step.log('warn', 'ignored a packet of an observer: its type is not valid here', { type: packet.type });
        return;
    }
    this.#step.emit({ type: 'sendToLeader', packet: { ...packet, zxid: observer } });
  }

  #sendToObserver(observer: LearnerConnection, packet: QuorumPacket): void {
    this.#step.emit({ type: 'sendToLearners', connections: [observer], packet });
  }

  #forward(request: PendingRequest): void {
    const { sessionId, type, frame, offset, identities } = request;
    request.tag = this.#tags.next();
    const data = encodeForwardedRequest(
      { sessionId, cxid: request.tag, type, body: frame.subarray(offset) },
      this.#step.scratch,
    );
    this.#send(PacketType.request, data, identities);
  }

  #send(type: number, data: Uint8Array, authinfo: QuorumPacket['authinfo']): void {
    this.#step.emit({ type: 'sendToLeader', packet: { type, zxid: OWN_CLIENTS, data, authinfo } });
  }
}
