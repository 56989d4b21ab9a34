import type { Server } from 'node:net';
import type { Logger, ServerId } from '../../../common/types.ts';
import type { HostPort } from '../../config/servers.ts';
import type { StateSnapshot } from '../../pipeline/types.ts';
import { throwMalformed } from '../../../protocol/jute-reader.ts';
import { PacketType, type QuorumPacket } from '../../../protocol/quorum/messages.ts';
import { decodeLearnerInfo } from '../../../protocol/quorum/packet-codec.ts';
import { QuorumPacketStream } from '../../../protocol/quorum/packet-stream.ts';
import type { ProposalBatch } from '../../../protocol/quorum/proposal-batch.ts';
import type { LearnerConnection } from '../../zab/types.ts';
import { rejectionOf, type RejectionLog } from '../rejection-log.ts';
import type { LearnerConnectionInfo } from '../server-view.ts';
import { PeerAdmission, type PeerPortOptions } from './peer-admission.ts';
import { PeerListener } from './peer-listener.ts';
import type { IncomingPeer } from './peer-security.ts';
import { LearnerSender } from './learner-sender.ts';
import { readDirectly } from '../tcp/direct-io.ts';
import { closeGracefully } from '../tcp/sockets.ts';

/** Callbacks of a {@link LearnerListener}. */
export interface LearnerEvents {
  /** A learner has proved its server id. The packet with that id follows. */
  connected(connection: LearnerConnection): void;
  packet(connection: LearnerConnection, packet: QuorumPacket): void;
  /** A chunk of the snapshot for this learner was written to its socket. */
  progress(connection: LearnerConnection): void;
  /** The connection ended. Not called after {@link LearnerListener.close}. */
  closed(connection: LearnerConnection): void;
}

/** More connections than an ensemble has servers. Without a limit, any program that reaches the port could open any number. */
const CONNECTIONS_MAX = 512;

/** Until it is up to date, a learner only sends its id and acknowledgements. */
const HANDSHAKE_PACKET_BYTES_MAX = 1024;

interface Learner extends IncomingPeer {
  readonly sender: LearnerSender;
  stage: 'unidentified' | 'identified' | 'upToDate';
  readonly port: number;
  readonly establishedAtMs: number;
  packetsReceived: number;
  packetsSent: number;
  requestsReceived: number;
}

/** The leader's end of the quorum port: accepts learners, and sends them packets and snapshots. */
export class LearnerListener {
  readonly #events: LearnerEvents;
  readonly #logger: Logger;
  readonly #options: PeerPortOptions;
  readonly #admission: PeerAdmission;
  readonly #ports: PeerListener;
  readonly #learners = new Map<LearnerConnection, Learner>();
  #nextConnection = 1;
  /** The learner that has forwarded the latest request. */
  #lastRequester: Learner | undefined;

  constructor(events: LearnerEvents, options: PeerPortOptions, logger: Logger, rejections: RejectionLog) {
    this.#events = events;
    this.#logger = logger;
    this.#options = options;
    this.#admission = new PeerAdmission('quorum', options, rejections, async (peer) => {
      await options.security.sasl?.verifyLogin(peer.socket, { mayBeSilent: false });
      if (!peer.socket.destroyed) this.#open(peer);
    });
    this.#ports = new PeerListener('learners', this.#admission, logger);
  }

  get servers(): readonly Server[] {
    return this.#ports.servers;
  }

  /**
   * Listens on exactly these addresses. Open connections are kept.
   * @throws CodedError ZK_LISTEN_FAILED
   */
  async listen(addresses: readonly HostPort[]): Promise<void> {
    await this.#ports.listen(addresses);
  }

  /** Sends a packet to several learners. */
  send(connections: readonly LearnerConnection[], packet: QuorumPacket): void {
    for (const connection of connections) {
      const learner = this.#learners.get(connection);
      if (learner === undefined) continue;
      learner.packetsSent++;
      if (packet.type === PacketType.upToDate) learner.stage = 'upToDate';
      learner.sender.send(packet);
    }
  }

  sendProposals(connections: readonly LearnerConnection[], batch: ProposalBatch): void {
    for (const connection of connections) {
      const learner = this.#learners.get(connection);
      if (learner === undefined) continue;
      learner.packetsSent += batch.length;
      learner.sender.sendProposals(batch);
    }
  }

  /** Sends a snapshot. Later packets for this learner are queued behind it. */
  sendSnapshot(connection: LearnerConnection, source: StateSnapshot): void {
    const learner = this.#learners.get(connection);
    if (learner === undefined) source.close();
    else learner.sender.sendSnapshot(source);
  }

  /** Disconnects each learner whose snapshot keeps more memory than this. It connects again, and gets a newer one. */
  relieveMemory(bytesMin: number): void {
    for (const [connection, { sender }] of this.#learners)
      if (sender.retainedBytes > bytesMin)
        this.#lost(connection, 'this server lacks the memory to keep its snapshot open');
  }

  get(connection: LearnerConnection): LearnerConnectionInfo | undefined {
    const learner = this.#learners.get(connection);
    return learner && { ...learner, unsentBytes: learner.sender.unsentBytes };
  }

  /** Resets the packet counters of all learners (`orst`). */
  resetCounts(): void {
    for (const learner of this.#learners.values()) {
      learner.packetsReceived = 0;
      learner.packetsSent = 0;
      learner.requestsReceived = 0;
    }
  }

  /** Sends the packets of this event loop turn. Each write delays the next, so the learner whose client waits comes first. */
  flush(): void {
    this.#lastRequester?.sender.flush();
    for (const { sender } of this.#learners.values()) sender.flush();
  }

  close(connection: LearnerConnection, reason: string): void {
    const learner = this.#learners.get(connection);
    if (learner === undefined) return;
    this.#logger.info('closing a learner connection', { connection, address: learner.address, reason });
    learner.sender.flush();
    this.#forget(connection);
    closeGracefully(learner.socket);
  }

  async stop(): Promise<void> {
    const stopped = this.#ports.stop();
    for (const connection of this.#learners.keys()) this.close(connection, 'the server is stopping');
    await stopped;
  }

  #open(peer: IncomingPeer): void {
    const { socket } = peer;
    if (this.#learners.size >= CONNECTIONS_MAX) {
      const detail = `the quorum port has ${CONNECTIONS_MAX} connections, more than an ensemble needs`;
      this.#admission.reject(socket, { reason: 'tooManyConnections', detail });
      return;
    }
    const connection = this.#nextConnection++;
    const sender = new LearnerSender(
      socket,
      {
        progress: () => this.#events.progress(connection),
        overflow: (unsentBytes) => this.#lost(connection, `the learner reads too slowly (${unsentBytes} bytes unsent)`),
      },
      this.#options,
    );
    const stream = new QuorumPacketStream(
      {
        packet: (packet) => this.#receive(connection, packet),
        snapshotBytes: ignore,
        snapshotEnd: ignore,
      },
      false,
      this.#options.requestBytesMax,
    );
    const counts = { packetsReceived: 0, packetsSent: 0, requestsReceived: 0 };
    const port = socket.remotePort ?? 0;
    const learner: Learner = {
      ...peer,
      sender,
      port,
      establishedAtMs: Date.now(),
      stage: 'unidentified',
      ...counts,
    };
    this.#learners.set(connection, learner);
    readDirectly(socket.resume(), (chunk) => {
      try {
        stream.push(chunk);
        if (learner.stage !== 'upToDate' && stream.bufferedBytes > HANDSHAKE_PACKET_BYTES_MAX) {
          throwMalformed(`a packet before UPTODATE has more than ${HANDSHAKE_PACKET_BYTES_MAX} bytes`);
        }
      } catch (error) {
        this.#admission.reject(socket, rejectionOf(error));
        this.#drop(connection);
      }
    });
    socket.on('error', (error) => this.#lost(connection, error.message));
    socket.on('close', () => this.#lost(connection, 'the learner closed the connection'));
  }

  #receive(connection: LearnerConnection, packet: QuorumPacket): void {
    const learner = this.#learners.get(connection);
    if (learner === undefined) return;
    if (learner.stage === 'unidentified') {
      if (!this.#admission.identify(learner, claimedServerId(packet))) {
        this.#drop(connection);
        return;
      }
      learner.stage = 'identified';
      this.#events.connected(connection);
    }
    learner.packetsReceived++;
    if (packet.type === PacketType.request) {
      learner.requestsReceived++;
      this.#lastRequester = learner;
    }
    this.#events.packet(connection, packet);
  }

  #lost(connection: LearnerConnection, reason: string): void {
    const learner = this.#learners.get(connection);
    if (learner === undefined) return;
    const level = learner.stage === 'unidentified' ? 'debug' : 'info';
    this.#logger[level]('a learner connection ended', { connection, address: learner.address, reason });
    this.#drop(connection);
  }

  #drop(connection: LearnerConnection): void {
    const learner = this.#learners.get(connection);
    if (learner === undefined) return;
    this.#forget(connection);
    learner.socket.destroy();
    if (learner.stage !== 'unidentified') this.#events.closed(connection);
  }

  #forget(connection: LearnerConnection): void {
    const learner = this.#learners.get(connection);
    this.#learners.delete(connection);
    if (learner === this.#lastRequester) this.#lastRequester = undefined;
    learner?.sender.stop();
  }
}

function claimedServerId({ type, data }: QuorumPacket): ServerId {
  if (data === null || (type !== PacketType.followerInfo && type !== PacketType.observerInfo)) {
    throwMalformed(`the first packet, of type ${type}, is no valid FOLLOWERINFO or OBSERVERINFO`);
  }
  return decodeLearnerInfo(data).serverId;
}

function ignore(): void {
  // Learners send no snapshots.
}
