import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { Ensemble } from './ensemble.ts';
import type { Member, Settings } from './member.ts';

/** Three members on the loopback interface, whose messages to each other pass relays that can hold them. */
export class RelayedEnsemble {
  readonly ensemble: Ensemble;
  readonly #servers: Server[] = [];
  /** Each socket with the direction of what the relay reads from it, as `from>to`. */
  readonly #sockets = new Map<Socket, string>();
  readonly #held = new Set<string>();
  readonly #passed: Buffer[] = [];
  #holdsAfter: string | undefined;

  private constructor(ensemble: Ensemble) {
    this.ensemble = ensemble;
  }

  /** Does not start the members. Call `stop()` at the end. */
  static async prepare(settings: Settings): Promise<RelayedEnsemble> {
    const ensemble = await Ensemble.prepare({ kind: 'zabkeeper', settings });
    const relayed = new RelayedEnsemble(ensemble);
    const specs = ensemble.members.map(({ spec }) => spec);
    for (const { id: from } of specs) {
      const serverLines: string[] = [];
      for (const { id, ports } of specs) {
        const via = async (port: number): Promise<number> => (id === from ? port : relayed.#relay(from, id, port));
        serverLines.push(`server.${id}=127.0.0.1:${await via(ports.quorum)}:${await via(ports.election)}`);
      }
      ensemble.redefine(from, { serverLines });
    }
    return relayed;
  }

  hold(from: Member, to: Member): void {
    this.#held.add(`${from.spec.id}>${to.spec.id}`);
    for (const [socket, direction] of this.#sockets) if (this.#held.has(direction)) socket.pause();
  }

  /** Holds each direction once this text has passed in it. */
  holdAfter(text: string): void {
    this.#holdsAfter = text;
  }

  cutOff(member: Member): void {
    for (const other of this.ensemble.members) {
      this.hold(member, other);
      this.hold(other, member);
    }
  }

  /** Whether a member has been sent a message with this text. */
  hasPassed(text: string): boolean {
    return this.#passed.some((chunk) => chunk.includes(text));
  }

  release(): void {
    this.#held.clear();
    this.#holdsAfter = undefined;
    for (const socket of this.#sockets.keys()) socket.resume();
  }

  async stop(): Promise<void> {
    await this.ensemble.stop();
    for (const server of this.#servers) server.close();
    for (const socket of this.#sockets.keys()) socket.destroy();
  }

  async #relay(from: number, to: number, port: number): Promise<number> {
    const server = createServer({ noDelay: true }, (near) => {
      const far = connect({ host: '127.0.0.1', port, noDelay: true });
      this.#forward(near, far, `${from}>${to}`);
      this.#forward(far, near, `${to}>${from}`);
    });
    this.#servers.push(server);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return (server.address() as AddressInfo).port;
  }

  #forward(source: Socket, target: Socket, direction: string): void {
    this.#sockets.set(source, direction);
    source.on('data', (chunk: Buffer) => {
      this.#passed.push(chunk);
      target.write(chunk);
      if (this.#holdsAfter !== undefined && chunk.includes(this.#holdsAfter)) source.pause();
    });
    source.on('error', () => undefined); // followed by 'close'
    source.on('close', () => target.end());
    if (this.#held.has(direction)) source.pause();
  }
}
