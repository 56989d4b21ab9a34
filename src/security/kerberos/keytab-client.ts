import type { ChildProcess } from 'node:child_process';
import type { SaslStep } from '../sasl/mechanism.ts';

/** The contents of the files that a client logs in with. */
export interface KeytabFiles {
  /** The client is its first principal. */
  readonly keytab: Uint8Array;
  /** From `reduceForClient`. */
  readonly krb5Conf: string;
}

/** A step of a login. The first one names principals, of which the server is the first that the KDC knows. */
export type StepRequest = { readonly login: number } & (
  { readonly servers: readonly string[] } | { readonly token: Uint8Array }
);

/** The answer to a {@link StepRequest}. */
export interface StepAnswer {
  readonly login: number;
  readonly step: SaslStep;
}

/** A login that has begun. */
export interface KeytabExchange {
  readonly first: SaslStep;
  step(token: Uint8Array): Promise<SaslStep>;
}

/**
 * Logs in with credentials that are not those of this process. The library blocks on the KDC and keeps its configuration and tickets in
 * global state, so each client has a child process. That starts with the first login, writes no file, and holds the tickets until `stop`.
 */
export class KeytabClient {
  readonly #files: KeytabFiles;
  readonly #timeoutMs: number;
  readonly #waiting = new Map<number, (step: SaslStep) => void>();
  #child: ChildProcess | undefined;
  #logins = 0;

  /** @param timeoutMs For each step. Only the first one of a login contacts the KDC. */
  constructor(files: KeytabFiles, timeoutMs: number) {
    this.#files = files;
    this.#timeoutMs = timeoutMs;
  }

  /** A failure is a step with the state `failed`. @param servers See {@link StepRequest}. */
  async begin(servers: readonly string[]): Promise<KeytabExchange> {
    const child = (this.#child ??= this.#start());
    const login = this.#logins++;
    const first = await this.#ask(child, { login, servers });
    return { first, step: (token) => this.#ask(child, { login, token }) };
  }

  /** Ends the process, and fails its logins. A later login starts another one. */
  stop(reason = 'the KDC did not answer in time: check the KDC, and its address in krb5.conf'): void {
    this.#child?.kill('SIGKILL');
    this.#child = undefined;
    for (const answer of this.#waiting.values()) answer({ state: 'failed', reason });
  }

  async #ask(child: ChildProcess, request: StepRequest): Promise<SaslStep> {
    if (child !== this.#child) return { state: 'failed', reason: 'the login was cancelled' };
    const { promise, resolve } = Promise.withResolvers<SaslStep>();
    const timer = setTimeout(() => this.stop(), this.#timeoutMs);
    this.#waiting.set(request.login, resolve);
    // A process that could not be started has no channel, and reports an error.
    if (child.connected) child.send(request);
    const step = await promise;
    clearTimeout(timer);
    this.#waiting.delete(request.login);
    return step;
  }

  #start(): ChildProcess {
    // During development, both files are TypeScript. The build puts both bundles into one folder.
    const program = new URL(`./keytab-client-main.${import.meta.url.endsWith('.ts') ? 'ts' : 'mjs'}`, import.meta.url);
    const child = process.getBuiltinModule('node:child_process').fork(program, {
      env: {},
      execArgv: [],
      serialization: 'advanced',
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    });
    const ended = (cause: unknown): void => {
      if (child !== this.#child) return;
      this.stop(`the process for the login ended (${String(cause)}): check the limits for memory and processes`);
    };
    child.on('error', ended).on('exit', (code, signal) => ended(signal ?? code));
    child.on('message', ({ login, step }: StepAnswer) => this.#waiting.get(login)?.(step));
    if (child.connected) child.send(this.#files);
    return child;
  }
}
