import type { GssContext } from '../server/sasl/gssapi.ts';
import { gssLibrary, newHandle, pointerIn, type GssLibrary } from './library.ts';

const CONTINUE_NEEDED = 1;
const USAGE_ACCEPT = 2;
/** Mutual authentication, sequence numbers and integrity (RFC 4752, section 3.1). */
const INITIATOR_FLAGS = 2 | 8 | 32;

/** The keys with which a server accepts logins. */
export interface AcceptorOptions {
  /** Undefined for the default keytab of the machine. */
  readonly keytab: string | undefined;
  /** The first part of the principals to accept logins for, on any host; undefined for all in the keytab. */
  readonly service: string | undefined;
  /** A file in which the library records the tokens that it has accepted. */
  readonly replayCache: string;
}

/** What both sides do with an established context. */
abstract class Context implements GssContext {
  protected readonly library: GssLibrary = gssLibrary();
  protected readonly handle = newHandle();
  /** The name of the other side. */
  protected readonly peer = newHandle();

  step(token: Uint8Array): ReturnType<GssContext['step']> {
    let status = 0;
    const reply = this.library.output((output) => (status = this.advance(this.library.input(token), output)));
    return { token: reply, isEstablished: (status & CONTINUE_NEEDED) === 0 };
  }

  peerName(): string {
    return String(
      this.library.output((text) => this.library.call('gss_display_name', pointerIn(this.peer), text, null)),
    );
  }

  wrap(bytes: Uint8Array): Uint8Array {
    const { library, handle } = this;
    return library.output((output) =>
      library.call('gss_wrap', pointerIn(handle), 0, 0, library.input(bytes), null, output),
    );
  }

  unwrap(token: Uint8Array): Uint8Array {
    const { library, handle } = this;
    return library.output((output) =>
      library.call('gss_unwrap', pointerIn(handle), library.input(token), output, null, null),
    );
  }

  release(): void {
    this.library.release('gss_delete_sec_context', this.handle);
    this.library.release('gss_release_name', this.peer);
  }

  /** Returns the major status. */
  protected abstract advance(input: Buffer, output: Buffer): number;
}

/** The server's side. It reads the keytab for each login, and never contacts the KDC. */
export class Acceptor extends Context {
  readonly #options: AcceptorOptions;

  constructor(options: AcceptorOptions) {
    super();
    this.#options = options;
  }

  /** @throws GssError unless the keytab has a key for the service */
  checkKeytab(): void {
    this.#withCredential(() => 0);
  }

  protected advance(input: Buffer, output: Buffer): number {
    const { library, handle, peer } = this;
    return this.#withCredential((credential) =>
      library.call('gss_accept_sec_context', handle, credential, input, null, peer, null, output, null, null, null),
    );
  }

  #withCredential(use: (credential: bigint) => number): number {
    const { library } = this;
    const { keytab, service, replayCache } = this.#options;
    const store = library.keyValueSet({
      rcache: `file2:${replayCache}`,
      ...(keytab !== undefined && { keytab: `FILE:${keytab}` }),
    });
    const [name, credential] = [newHandle(), newHandle()];
    try {
      if (service !== undefined) importName(library, service, name);
      const mechanisms = library.constant('gss_mech_set_krb5');
      library.call(
        'gss_acquire_cred_from',
        pointerIn(name),
        0,
        mechanisms,
        USAGE_ACCEPT,
        store,
        credential,
        null,
        null,
      );
      return use(pointerIn(credential));
    } finally {
      library.release('gss_release_cred', credential);
      library.release('gss_release_name', name);
    }
  }
}

/** The client's side, with the ticket of `kinit` or the keytab in KRB5_CLIENT_KTNAME. Its first step may wait for the KDC. */
export class Initiator extends Context {
  readonly #server: string;

  /** @param server `service@host`, or a principal such as `zookeeper/host@REALM`. */
  constructor(server: string) {
    super();
    this.#server = server;
  }

  protected advance(input: Buffer, output: Buffer): number {
    const { library, handle, peer } = this;
    if (pointerIn(peer) === 0n) importName(library, this.#server, peer);
    const target = [pointerIn(peer), library.constant('gss_mech_krb5')];
    return library.call(
      'gss_init_sec_context',
      null,
      handle,
      ...target,
      INITIATOR_FLAGS,
      0,
      null,
      input,
      null,
      output,
      null,
      null,
    );
  }
}

function importName(library: GssLibrary, name: string, handle: Buffer): void {
  const type = library.constant(name.includes('/') ? 'GSS_KRB5_NT_PRINCIPAL_NAME' : 'GSS_C_NT_HOSTBASED_SERVICE');
  library.call('gss_import_name', library.input(Buffer.from(name)), type, handle);
}
