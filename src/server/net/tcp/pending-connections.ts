import type { Socket } from 'node:net';
import { remoteAddressOf } from './sockets.ts';

/** The limits of {@link PendingConnections}. */
export interface PendingLimits {
  readonly countMax: number;
  /** Default: no limit. */
  readonly timeoutMs?: number;
  /** Called for each connection that is closed because of a limit. */
  exceeded(limit: 'count' | 'time', address: string): void;
}

/**
 * Limits the number and age of connections that are not authenticated. Rejecting new connections at the limit would let
 * an attacker lock all others out. Instead, the address with the most connections loses its oldest one.
 */
export class PendingConnections {
  readonly #limits: PendingLimits;
  readonly #entries = new Map<Socket, { readonly address: string; readonly timer: NodeJS.Timeout | undefined }>();
  readonly #byAddress = new Map<string, Set<Socket>>();

  constructor(limits: PendingLimits) {
    this.#limits = limits;
  }

  add(socket: Socket): void {
    const address = remoteAddressOf(socket);
    const { timeoutMs } = this.#limits;
    const timer =
      timeoutMs === undefined ? undefined : setTimeout(() => this.#close(socket, 'time', address), timeoutMs);
    this.#entries.set(socket, { address, timer });
    this.#byAddress.set(address, (this.#byAddress.get(address) ?? new Set<Socket>()).add(socket));
    socket.on('error', () => undefined);
    socket.once('close', () => this.remove(socket));
    if (this.#entries.size > this.#limits.countMax) this.#evict();
  }

  /** Releases a connection from the limits. */
  remove(socket: Socket): void {
    const entry = this.#entries.get(socket);
    if (entry === undefined) return;
    clearTimeout(entry.timer);
    this.#entries.delete(socket);
    const sockets = this.#byAddress.get(entry.address);
    sockets?.delete(socket);
    if (sockets?.size === 0) this.#byAddress.delete(entry.address);
  }

  /** The pending socket with the same two ends as this one. */
  findByAddresses(socket: Socket): Socket | undefined {
    const ends = ['remotePort', 'localAddress', 'localPort'] as const;
    const candidates = this.#byAddress.get(remoteAddressOf(socket))?.values();
    return candidates?.find((each) => ends.every((end) => each[end] === socket[end]));
  }

  closeAll(): void {
    for (const socket of this.#entries.keys()) socket.destroy();
  }

  #evict(): void {
    const [address, [oldest]] = [...this.#byAddress].reduce((most, next) =>
      next[1].size > most[1].size ? next : most,
    );
    if (oldest !== undefined) this.#close(oldest, 'count', address);
  }

  #close(socket: Socket, limit: 'count' | 'time', address: string): void {
    this.remove(socket);
    socket.destroy();
    this.#limits.exceeded(limit, address);
  }
}
