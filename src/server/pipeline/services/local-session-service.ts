import { unreachable } from '../../../common/errors.ts';
import { readKeeperOperations, type KeeperOperation } from '../../../protocol/client/keeper.ts';
import { readMultiRequest } from '../../../protocol/client/multi.ts';
import { readCreateRequest } from '../../../protocol/client/requests.ts';
import { isMalformed, JuteReader } from '../../../protocol/jute-reader.ts';
import { OpCode, ReplyCode } from '../../../protocol/opcodes.ts';
import { createSessionRequest, type Client, type PendingRequest } from '../connections/client.ts';
import type { Clients } from '../clients/clients.ts';
import type { QuorumService } from '../connections/request-service.ts';
import type { WriteOpCode } from '../request-types.ts';
import { isEphemeral } from '../prepare/prepare-create.ts';
import type { LocalSessions } from '../sessions/local-sessions.ts';
import type { Step } from '../step.ts';
import { SESSION_CLOSED } from './read-only-service.ts';

/**
 * Opens local sessions, and passes the requests of all clients on to the service of the leader or learner. A session becomes
 * a session of the ensemble before it creates an ephemeral znode. Corresponds to ZooKeeper's UpgradeableSessionTracker.
 */
export class LocalSessionService implements QuorumService {
  readonly #service: QuorumService;
  readonly #sessions: LocalSessions;
  readonly #canUpgrade: boolean;
  readonly #clients: Clients;
  readonly #step: Step;

  constructor(service: QuorumService, sessions: LocalSessions, canUpgrade: boolean, clients: Clients, step: Step) {
    this.#service = service;
    this.#sessions = sessions;
    this.#canUpgrade = canUpgrade;
    this.#clients = clients;
    this.#step = step;
    sessions.restart(step.nowMs);
  }

  touch(client: Client): void {
    if (client.hasLocalSession) this.#sessions.touch(client.sessionId, this.#step.nowMs);
    else this.#service.touch(client);
  }

  accepts(client: Client): boolean {
    return client.hasLocalSession || this.#service.accepts(client);
  }

  submit(request: PendingRequest): void {
    const { client } = request;
    if (client.hasLocalSession) {
      if (request.type === OpCode.closeSession) {
        this.#sessions.remove(client.sessionId);
        this.#clients.completeRequest(request, ReplyCode.ok, SESSION_CLOSED);
        return;
      }
      if (createsEphemeral(request)) {
        if (!this.#canUpgrade) {
          this.#clients.completeRequest(request, ReplyCode.ephemeralOnLocalSession, undefined);
          return;
        }
        this.#upgrade(client);
      }
    }
    this.#service.submit(request);
  }

  sync(request: PendingRequest): void {
    this.#service.sync(request);
  }

  openSession(client: Client): void {
    client.hasLocalSession = true;
    this.#sessions.open(client.sessionId, client.timeoutMs, this.#step.nowMs);
    this.#clients.completeHandshake(client, true);
  }

  renewSession(client: Client): void {
    client.hasLocalSession = this.#sessions.renew(client.sessionId, client.timeoutMs, this.#step.nowMs);
    if (client.hasLocalSession) this.#clients.completeHandshake(client, true);
    else this.#service.renewSession(client);
  }

  adopt(client: Client): void {
    if (!client.hasLocalSession) this.#service.adopt(client);
  }

  /** The session gets its transaction before that of the request that needs it. */
  #upgrade(client: Client): void {
    client.hasLocalSession = false;
    this.#sessions.remove(client.sessionId);
    this.#service.openSession(client, createSessionRequest(client, this.#step.nowMs));
  }
}

function createsEphemeral({ type: code, frame, offset }: PendingRequest): boolean {
  const type = code as WriteOpCode;
  try {
    switch (type) {
      case OpCode.create:
      case OpCode.create2:
        return isEphemeral(readCreateRequest(new JuteReader(frame, offset)).flags);
      case OpCode.multi:
        return readMultiRequest(new JuteReader(frame, offset)).some(isEphemeralCreate);
      case OpCode.createIfNotExists:
      case OpCode.keeperMulti:
        return readKeeperOperations(new JuteReader(frame, offset), type).some(isEphemeralCreate);
      case OpCode.createContainer:
      case OpCode.createTTL:
      case OpCode.delete:
      case OpCode.setData:
      case OpCode.setACL:
      case OpCode.reconfig:
      case OpCode.closeSession:
      case OpCode.checkNotExists:
      case OpCode.removeRecursive:
        return false;
      default:
        return unreachable(type, 'type of a write');
    }
  } catch (error) {
    // The leader rejects the request.
    if (!isMalformed(error)) throw error;
    return false;
  }
}

function isEphemeralCreate(operation: KeeperOperation): boolean {
  const { type } = operation;
  const isCreate = type === OpCode.create || type === OpCode.create2 || type === OpCode.createIfNotExists;
  return isCreate && isEphemeral(operation.flags);
}
