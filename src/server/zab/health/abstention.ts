import { PeerState } from '../../../protocol/quorum/messages.ts';
import type { PeerContext, Role } from '../context.ts';

/**
 * A sick server that neither sends nor answers votes. To the others it looks like a crashed server, which every implementation of ZAB
 * handles. A vote with a lower zxid would also keep it from winning, but could elect a leader that lacks committed entries.
 *
 * The ensemble loses nothing while the disk is the cause: the server could not accept a new epoch before its pending writes are done.
 */
export class Abstention implements Role {
  readonly state = PeerState.looking;
  readonly #context: PeerContext;

  constructor(context: PeerContext) {
    this.#context = context;
  }

  get deadlineMs(): number {
    const { sickness, abstainUntilMs } = this.#context.health;
    return sickness?.cause === 'slowDisk' ? Number.POSITIVE_INFINITY : abstainUntilMs;
  }

  tick(): void {
    if (this.#context.nowMs < this.deadlineMs) return;
    this.#context.startElection('the other servers have had time to elect a leader');
  }

  persisted(): void {
    const { sickness, disk } = this.#context.health;
    if (sickness?.cause === 'slowDisk' && disk.isIdle) this.#context.startElection('the disk has caught up');
  }

  end(): void {}
}
