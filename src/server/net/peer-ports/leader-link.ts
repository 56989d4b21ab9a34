import type { Socket } from 'node:net';
import type { HostPort } from '../../config/servers.ts';
import type { QuorumPacket } from '../../../protocol/quorum/messages.ts';
import { QuorumPacketStream } from '../../../protocol/quorum/packet-stream.ts';
import type { ProposalBatch } from '../../../protocol/quorum/proposal-batch.ts';
import { dial } from '../tcp/dial.ts';
import { DirectWriter, readDirectly } from '../tcp/direct-io.ts';
import { closeGracefully } from '../tcp/sockets.ts';
import { PacketWriter } from './packet-writer.ts';
import type { PeerPortOptions } from './peer-admission.ts';

/** Callbacks of a {@link LeaderLink}. */
export interface LeaderEvents {
  connected(): void;
  packet(packet: QuorumPacket): void;
  proposals(batch: ProposalBatch): void;
  /** A chunk of the snapshot that follows a SNAP packet. After the last chunk, `end` is true and `bytes` is empty. */
  snapshot(bytes: Uint8Array, end: boolean): void;
  /** The connection attempt failed or the connection ended. Not called after {@link LeaderLink.disconnect}. */
  closed(reason: string): void;
}

/** The learner's end of the quorum port: the connection to the current leader. */
export class LeaderLink {
  readonly #events: LeaderEvents;
  readonly #options: PeerPortOptions;
  /** Closes the current connection, or aborts the current attempt. */
  #closeCurrent: (() => void) | undefined;
  #packets: PacketWriter | undefined;

  constructor(events: LeaderEvents, options: PeerPortOptions) {
    this.#events = events;
    this.#options = options;
  }

  /** Connects to a leader, after closing the previous connection without a `closed` event. */
  connect(addresses: readonly HostPort[]): void {
    this.disconnect();
    const attempt = dial(addresses, {
      timeoutMs: this.#options.connectTimeoutMs,
      prepare: (socket, { host }) => this.#options.security.connect(socket, 'quorum', host),
      connected: (socket) => this.#open(socket),
      failed: (reason) => {
        this.#closeCurrent = undefined;
        this.#events.closed(`cannot connect: ${reason}`);
      },
    });
    this.#closeCurrent = () => attempt.cancel();
  }

  /** Closes the connection or aborts the attempt. No event follows. */
  disconnect(): void {
    const closeCurrent = this.#closeCurrent;
    this.#closeCurrent = undefined;
    this.flush();
    this.#packets = undefined;
    closeCurrent?.();
  }

  send(packet: QuorumPacket): void {
    this.#packets?.add(packet);
  }

  /** Sends the packets of this event loop turn. */
  flush(): void {
    this.#packets?.flush();
  }

  #open(socket: Socket): void {
    const packets = new PacketWriter(new DirectWriter(socket));
    const isCurrent = (): boolean => this.#packets === packets;
    const lost = (reason: string): void => {
      if (!isCurrent()) return;
      this.disconnect();
      this.#events.closed(reason);
    };
    const stream = new QuorumPacketStream(
      {
        packet: (packet) => isCurrent() && this.#events.packet(packet),
        proposals: (batch) => isCurrent() && this.#events.proposals(batch),
        snapshotBytes: (bytes) => isCurrent() && this.#events.snapshot(bytes, false),
        snapshotEnd: () => isCurrent() && this.#events.snapshot(NO_BYTES, true),
      },
      true,
      this.#options.requestBytesMax,
    );
    this.#packets = packets;
    this.#closeCurrent = () => closeGracefully(socket);
    readDirectly(socket.resume(), (chunk) => {
      try {
        if (isCurrent()) stream.push(chunk);
      } catch (error) {
        lost(String(error));
      }
    });
    socket.on('error', (error) => lost(error.message));
    socket.on('close', () => lost('the leader closed the connection'));
    this.#events.connected();
  }
}

const NO_BYTES = new Uint8Array(0);
