import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer, request, type IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { freePorts } from '../../src/common/testing/free-ports.ts';
import { waitFor } from '../support/wait-for.ts';

/** A real registry (distribution/distribution) on the loopback interface, behind a proxy that can reject requests. */
export class Registry {
  /** Selects the requests that are answered with 403. */
  rejects: (incoming: IncomingMessage) => boolean = () => false;
  readonly #folder: string;
  readonly #processes: ChildProcess[] = [];
  readonly #proxy = createServer();
  #port = 0;

  constructor(folder: string) {
    this.#folder = folder;
  }

  get host(): string {
    return `localhost:${this.#port}`;
  }

  async start(): Promise<void> {
    const [port = 0, innerPort = 0] = await freePorts(2);
    this.#port = port;
    await this.#serve(innerPort, process.pid);
    this.#proxy.on('request', (incoming, response) => {
      if (this.rejects(incoming)) {
        incoming.resume();
        response.writeHead(403).end(JSON.stringify({ errors: [{ code: 'DENIED', message: 'access denied' }] }));
        return;
      }
      const { method, url: path, headers } = incoming;
      const forwarded = request({ host: '127.0.0.1', port: innerPort, method, path, headers }, (answer) =>
        answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers)),
      );
      incoming.pipe(forwarded).on('error', () => response.destroy());
    });
    await once(this.#proxy.listen(port, '127.0.0.1'), 'listening');
    await waitFor('the registry answers', async () => (await fetch(`http://${this.host}/v2/`)).ok);
  }

  /** Serves the same content under the same name in the network namespace of another process, such as a node of kind. */
  async mirrorTo(pid: number): Promise<void> {
    await this.#serve(this.#port, pid);
  }

  stop(): void {
    for (const each of this.#processes) each.kill();
    this.#proxy.close().closeAllConnections();
  }

  async #serve(port: number, namespacePid: number): Promise<void> {
    const config = join(this.#folder, `registry-${namespacePid}.yaml`);
    const storage = { filesystem: { rootdirectory: join(this.#folder, 'registry') } };
    await writeFile(config, stringify({ version: 0.1, storage, http: { addr: `127.0.0.1:${port}` } }));
    const args = ['--net', `--target=${namespacePid}`, 'docker-registry', 'serve', config];
    this.#processes.push(spawn('nsenter', args, { stdio: 'ignore' }));
  }
}
