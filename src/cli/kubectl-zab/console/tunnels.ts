import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { WebSocket } from 'ws';
import { reasonOf } from '../../console/failures.ts';
import { privateDirectory } from '../../console/serve.ts';
import type { Kubectl } from '../kubectl.ts';

/** Kubernetes' protocol for a port-forward over WebSocket. Each message begins with its channel. */
const PROTOCOL = 'v4.channel.k8s.io';
const DATA_CHANNEL = 0;
/** Each channel begins with the number of the port. */
const PORT_BYTES = 2;
const HANDSHAKE_TIMEOUT_MS = 10_000;

/**
 * Port-forwards that end in Unix sockets of a private directory. `kubectl port-forward` listens on a TCP port, where every user of the
 * machine could read and write znodes for as long as the console is open. Each connection is a forward of its own, so a restarted pod needs
 * no repair.
 */
export class Tunnels {
  readonly #kubectl: Pick<Kubectl, 'lines'>;
  readonly #pods: string;
  readonly #directory = privateDirectory();
  readonly #sockets = new Map<string, Promise<string>>();
  readonly #problems = new Map<string, string>();
  #proxy: Promise<string> | undefined;
  #proxies = 0;

  constructor(kubectl: Pick<Kubectl, 'lines'>, namespace: string) {
    this.#kubectl = kubectl;
    this.#pods = `/api/v1/namespaces/${namespace}/pods`;
  }

  /** The path of a socket that leads to a port of a pod. */
  socketTo(pod: string, port: number): Promise<string> {
    return this.#sockets.getOrInsertComputed(`${pod}:${port}`, async () => {
      // Short, because macOS allows 104 bytes.
      const path = join(this.#directory, `${this.#sockets.size}.sock`);
      const server = createServer({ pauseOnConnect: true }, (socket) => void this.#forward(socket, pod, port));
      await once(server.listen(path).unref(), 'listening');
      return path;
    });
  }

  /** Why the last forward to a pod has failed; undefined if it has not. */
  problemOf(pod: string): string | undefined {
    return this.#problems.get(pod);
  }

  async #forward(socket: Socket, pod: string, port: number): Promise<void> {
    const fail = (error: unknown): void => {
      if (!socket.destroyed) this.#problems.set(pod, `the port-forward has failed: ${reasonOf(error)}`);
      socket.destroy();
    };
    socket.on('error', () => undefined);
    try {
      const proxy = await (this.#proxy ??= this.#startProxy());
      const url = `ws+unix:${proxy}:${this.#pods}/${pod}/portforward?ports=${port}`;
      const options = {
        handshakeTimeout: HANDSHAKE_TIMEOUT_MS,
        perMessageDeflate: false,
        headers: { host: 'localhost' },
      };
      const remote = new WebSocket(url, PROTOCOL, options);
      const started = new Set<number | undefined>();
      remote.on('error', fail).on('close', () => socket.end());
      remote.on('message', (message: Buffer) => {
        const [channel] = message;
        const content = message.subarray(started.has(channel) ? 1 : 1 + PORT_BYTES);
        started.add(channel);
        if (content.length === 0) return;
        if (channel !== DATA_CHANNEL) return fail(content.toString());
        this.#problems.delete(pod);
        socket.write(content);
      });
      socket.once('close', () => remote.terminate());
      await once(remote, 'open');
      socket.on('data', (data: Buffer) => remote.send(Buffer.concat([Buffer.of(DATA_CHANNEL), data]))).resume();
    } catch (error) {
      fail(error);
    }
  }

  /** `kubectl proxy` adds the user's credentials. If it ends, the next connection starts another one. */
  #startProxy(): Promise<string> {
    const path = join(this.#directory, `api${this.#proxies++}.sock`);
    const { promise, resolve, reject } = Promise.withResolvers<string>();
    const run = async (): Promise<never> => {
      const args = [
        'proxy',
        `--unix-socket=${path}`,
        `--accept-paths=^${this.#pods}/[^/]+/portforward$`,
        '--append-server-path',
      ];
      // Its one line says that it listens.
      for await (const line of this.#kubectl.lines(args)) if (line !== '') resolve(path);
      throw new Error('kubectl proxy has ended');
    };
    run().catch((error: unknown) => {
      this.#proxy = undefined;
      reject(error);
    });
    return promise;
  }
}
