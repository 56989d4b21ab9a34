import type { KerberosFailure, SaslMechanism, SaslStep } from './mechanism.ts';

// The SASL mechanism GSSAPI (RFC 4752), which is Kerberos. As in ZooKeeper, it authenticates, and protects nothing that follows.

/** A failed step of a Kerberos login. */
export class GssError extends Error {
  readonly failure: KerberosFailure;

  constructor(failure: KerberosFailure, message: string) {
    super(message);
    this.name = 'GssError';
    this.failure = failure;
  }
}

/** One side of a security context of GSS-API (RFC 2743). All methods but `release` throw {@link GssError}. */
export interface GssContext {
  step(token: Uint8Array): { readonly token: Uint8Array; readonly isEstablished: boolean };
  /** The principal of the other side. */
  peerName(): string;
  wrap(bytes: Uint8Array): Uint8Array;
  unwrap(token: Uint8Array): Uint8Array;
  /** May be called repeatedly. */
  release(): void;
}

/** Active Directory's tickets, which list the groups of the user, have up to 64 KiB. */
export const GSSAPI_TOKEN_BYTES_MAX = 65_536;

/** The bit for "no security layer", and the size of its buffer. */
const NO_LAYER = Uint8Array.of(1, 0, 0, 0);

/** The tag of the first token (RFC 2743, section 3.1). That of DIGEST-MD5 is empty. */
export function isGssapiToken(token: Uint8Array): boolean {
  return token[0] === 0x60;
}

/** The frame of both sides: catches failures, and releases the context at the end. */
abstract class Gssapi implements SaslMechanism {
  protected readonly context: GssContext;
  #hasEnded = false;

  constructor(context: GssContext) {
    this.context = context;
  }

  step(token: Uint8Array): SaslStep {
    if (this.#hasEnded) return { state: 'failed', reason: 'the exchange has already ended' };
    try {
      if (token.length > GSSAPI_TOKEN_BYTES_MAX)
        throw malformed(`the token has more than ${GSSAPI_TOKEN_BYTES_MAX} bytes`);
      const step = this.advance(token);
      if (step.state === 'done') this.release();
      return step;
    } catch (error) {
      this.release();
      if (!(error instanceof GssError)) throw error;
      return { state: 'failed', reason: error.message, code: error.failure };
    }
  }

  release(): void {
    this.#hasEnded = true;
    this.context.release();
  }

  /** @throws GssError unless the message offers or chooses to go on without a security layer */
  protected expectNoLayer(token: Uint8Array): void {
    const message = this.context.unwrap(token);
    if (message.length < NO_LAYER.length || ((message[0] ?? 0) & 1) === 0) {
      throw new GssError(
        'kerberosFailed',
        'the other side demands a SASL security layer: set its qop to auth, and use TLS',
      );
    }
  }

  protected abstract advance(token: Uint8Array): SaslStep;
}

/** The server's side. The user follows from the authenticated principal; the one that the client asks to act as is ignored. */
export class GssapiServer extends Gssapi {
  readonly #userOf: (principal: string) => string;
  #expected: 'ticket' | 'acknowledgement' | 'layer' = 'ticket';

  /** @param userOf Throws {@link GssError} for a principal that may not log in. */
  constructor(context: GssContext, userOf: (principal: string) => string) {
    super(context);
    this.#userOf = userOf;
  }

  protected advance(token: Uint8Array): SaslStep {
    if (this.#expected === 'layer') {
      this.expectNoLayer(token);
      // After an empty token, the Java client would wait for more.
      return { state: 'done', token: null, user: this.#userOf(this.context.peerName()) };
    }
    if (this.#expected === 'ticket') {
      if (!isGssapiToken(token))
        throw malformed('the token is not one of GSSAPI, the only mechanism that is configured');
      const reply = this.context.step(token);
      if (!reply.isEstablished) throw malformed('the token contains no ticket');
      this.#expected = 'acknowledgement';
      if (reply.token.length > 0) return { state: 'continue', token: reply.token };
    }
    this.#expected = 'layer';
    return { state: 'continue', token: this.context.wrap(NO_LAYER) };
  }
}

/** The client's side. It begins with an empty token. When it is done, its last token is still to be sent, and `user` is the server. */
export class GssapiClient extends Gssapi {
  #isEstablished = false;

  protected advance(token: Uint8Array): SaslStep {
    if (this.#isEstablished) {
      this.expectNoLayer(token);
      return { state: 'done', token: this.context.wrap(NO_LAYER), user: this.context.peerName() };
    }
    const reply = this.context.step(token);
    this.#isEstablished = reply.isEstablished;
    return { state: 'continue', token: reply.token };
  }
}

function malformed(message: string): GssError {
  return new GssError('kerberosMalformedToken', message);
}
