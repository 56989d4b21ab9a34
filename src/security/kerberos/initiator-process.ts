import type { ChildProcess } from 'node:child_process';
import type { SaslStep } from '../sasl/mechanism.ts';
import type { KeytabLogin } from './contexts.ts';

/**
 * The client's side of one login, in a process of its own. The library blocks while it waits for the KDC, and has no time limit that
 * a caller can set. A worker thread cannot be stopped in such a call, and would delay the exit of the server.
 */
export class InitiatorProcess {
  readonly #child: ChildProcess;
  readonly #timeoutMs: number;
  readonly #ended: Promise<SaslStep>;

  /**
   * @param server The principal of the other side.
   * @param timeoutMs For each step. Only the first one contacts the KDC.
   * @param krb5Conf By default that of this process.
   */
  constructor(server: string, { principal, keytab, ticketCache }: KeytabLogin, timeoutMs: number, krb5Conf?: string) {
    // During development, both files are TypeScript. The build puts both bundles into one folder.
    const program = new URL(`./initiator-main.${import.meta.url.endsWith('.ts') ? 'ts' : 'mjs'}`, import.meta.url);
    // Not imported, so that a server without Kerberos does not load it.
    const { fork } = process.getBuiltinModule('node:child_process');
    this.#timeoutMs = timeoutMs;
    this.#child = fork(program, [server, principal, keytab, ticketCache], {
      env: { ...process.env, ...(krb5Conf !== undefined && { KRB5_CONFIG: krb5Conf }) },
      execArgv: [],
      serialization: 'advanced',
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    });
    this.#ended = new Promise((resolve) => {
      const ended = (cause: unknown): void => {
        const reason = `the process for the Kerberos login ended (${String(cause)}): check the limits for memory and processes`;
        resolve({ state: 'failed', code: 'kerberosFailed', reason });
      };
      this.#child.on('error', ended).on('exit', (code, signal) => ended(signal ?? code));
    });
  }

  /** Call it first without a token, in the same turn as the constructor. Never rejects. */
  async step(token?: Uint8Array): Promise<SaslStep> {
    const { promise, resolve } = Promise.withResolvers<SaslStep>();
    const reason = `the KDC did not answer within ${this.#timeoutMs} ms: check the KDC, and its address in krb5.conf`;
    const timer = setTimeout(resolve, this.#timeoutMs, { state: 'failed', code: 'kerberosKdcUnreachable', reason });
    this.#child.once('message', resolve);
    if (token !== undefined) this.#child.send(token);
    return Promise.race([promise, this.#ended]).finally(() => clearTimeout(timer));
  }

  stop(): void {
    this.#child.kill('SIGKILL');
  }
}
