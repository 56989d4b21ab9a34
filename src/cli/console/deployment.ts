import type { ClientTls } from '../../client/tls.ts';
import type { Installation, Pod } from './api.ts';

/** How to reach one port of a member. */
export interface Endpoint {
  /** `host:port` */
  readonly address: string;
  /** A Unix socket that leads there. */
  readonly socketPath?: string | undefined;
  readonly tls?: ClientTls | undefined;
}

export interface MemberEndpoints {
  readonly name: string;
  client(): Promise<Endpoint>;
  /** Undefined if the client port has to name it. */
  readonly admin: (() => Promise<Endpoint>) | undefined;
  /** Why the way to the member has failed last, if that says more than the error of a socket. */
  problem?(): string | undefined;
}

/** A command of `zabctl` that reads a source of history. */
export interface LookBack {
  /** An id of `Installation.sources`. */
  readonly source: string;
  readonly command: 'get' | 'tree' | 'history' | 'diff';
  /** Each as `--name` or `--name=value`. */
  readonly options: readonly string[];
  readonly path: string;
  /** Whether it also connects to the running ensemble. */
  readonly isLive: boolean;
}

/** What differs between `zabctl console` and `kubectl zab console`. */
export interface Deployment {
  /** `scheme:credentials` for both ports. It never reaches the browser. */
  readonly auth: string | undefined;
  /** Answers at once, also while what it reads is slow or down. */
  describe(): Promise<Installation & { readonly members: readonly MemberEndpoints[] }>;
  /** By IP address. */
  pods(): Promise<ReadonlyMap<string, Pod>>;
  /** The program and its arguments that run the command. */
  lookBack(call: LookBack): Promise<{ readonly argv: readonly string[]; readonly env?: NodeJS.ProcessEnv }>;
  /** The words of the `undo` command for a source, without point and path. */
  undoCommand(source: string): readonly string[];
}
