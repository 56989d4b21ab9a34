import type { Socket } from 'node:net';
import type { PeerSaslConfig } from '../../config/peer-security-settings.ts';
import {
  AuthStatus,
  decodeAuthPacket,
  encodeAuthPacket,
  type AuthPacket,
} from '../../../protocol/quorum/auth-codec.ts';
import { GSSAPI_TOKEN_BYTES_MAX } from '../../../security/sasl/gssapi.ts';
import type { JaasSection } from '../../../security/sasl/jaas.ts';
import type { SaslMechanism, SaslStep } from '../../../security/sasl/mechanism.ts';
import { readJaas } from '../auth/jaas-file.ts';
import { digestInitiator, digestVerifier } from './peer-digest.ts';
import {
  KerberosInitiator,
  kerberosVerifier,
  keytabIdentities,
  loadIdentity,
  type PeerKerberosOptions,
} from './peer-kerberos.ts';
import { throwNotAuthenticated, type OutgoingLogin, type PeerInitiator, type PeerVerifier } from './peer-mechanism.ts';
import { readMessage } from './read-message.ts';

const NO_TOKEN: Uint8Array = new Uint8Array(0);

/** How long to wait for an optional login. A server without SASL may have nothing to send after its election handshake. */
const OPTIONAL_LOGIN_MS = 500;

/** Logins between members with SASL: DIGEST-MD5 or Kerberos, as the JAAS file says. They protect nothing that follows. */
export class PeerSasl {
  readonly #isRequired: boolean;
  readonly #verifier: PeerVerifier;
  readonly #initiator: PeerInitiator | undefined;
  /** Undefined for the limit of DIGEST-MD5. */
  readonly #tokenBytesMax: number | undefined;

  /** @throws CodedError ZK_CONFIG_INVALID, ZK_KERBEROS_UNAVAILABLE */
  constructor(config: PeerSaslConfig, server: Omit<PeerKerberosOptions, 'servicePrincipal' | 'extraHosts'>) {
    const { credentials, serverSection, learnerSection, servicePrincipal, extraHosts } = config;
    const options = { ...server, servicePrincipal, extraHosts };
    this.#isRequired = config.isRequired;
    if ('keytab' in credentials) {
      const { accepting, own } = keytabIdentities(credentials, servicePrincipal);
      this.#tokenBytesMax = GSSAPI_TOKEN_BYTES_MAX;
      this.#verifier = kerberosVerifier(accepting, options);
      if (learnerSection !== undefined) this.#initiator = new KerberosInitiator(own, options);
      return;
    }
    const sections = readJaas(credentials);
    const section = (name: string): JaasSection => sections.get(name) ?? new Map();
    const accepting = loadIdentity(serverSection, section(serverSection), server.kerberos);
    this.#tokenBytesMax = accepting && GSSAPI_TOKEN_BYTES_MAX;
    this.#verifier = accepting
      ? kerberosVerifier(accepting, options)
      : digestVerifier(credentials.file, serverSection, section(serverSection));
    if (learnerSection === undefined) return;
    const own = loadIdentity(learnerSection, section(learnerSection), server.kerberos);
    this.#initiator = own
      ? new KerberosInitiator(own, options)
      : digestInitiator(credentials.file, learnerSection, section(learnerSection));
  }

  /**
   * Logs in on an outgoing connection, if this server is configured to.
   * @param handshake Is sent first, but not before the login is ready to follow it within {@link OPTIONAL_LOGIN_MS}.
   * @throws CodedError ZK_PEER_NOT_AUTHENTICATED, ZK_FRAME_MALFORMED
   */
  async logIn(socket: Socket, host: string, handshake: Uint8Array | undefined): Promise<void> {
    const login = await this.#initiator?.begin(host);
    try {
      if (handshake !== undefined) socket.write(handshake);
      if (login !== undefined) await this.#initiate(socket, login);
    } finally {
      login?.release?.();
    }
  }

  /**
   * Verifies the login on an incoming connection.
   * @param mayBeSilent Whether a server that does not log in may send nothing at this point.
   * @throws CodedError ZK_PEER_NOT_AUTHENTICATED, ZK_FRAME_MALFORMED
   */
  async verifyLogin(socket: Socket, { mayBeSilent }: { readonly mayBeSilent: boolean }): Promise<void> {
    const request = await this.#read(socket, mayBeSilent && !this.#isRequired ? OPTIONAL_LOGIN_MS : undefined);
    if (request === undefined && !this.#isRequired) return;
    const mechanism = this.#verifier();
    try {
      await this.#verify(socket, mechanism, request);
    } finally {
      mechanism.release?.();
    }
  }

  stop(): void {
    this.#initiator?.stop?.();
  }

  async #initiate(socket: Socket, login: OutgoingLogin): Promise<void> {
    const send = async (token: Uint8Array): Promise<AuthPacket> => {
      socket.write(encodeAuthPacket({ status: AuthStatus.inProgress, token }));
      const reply = await this.#read(socket);
      if (reply === undefined)
        throwNotAuthenticated('it does not answer a SASL login: set quorum.auth.enableSasl there');
      if (reply.status === AuthStatus.error) throwNotAuthenticated(login.rejected());
      return reply;
    };
    for (let token = login.firstToken; ;) {
      const step = await login.step((await send(token)).token);
      if (step.state === 'failed') throwFailed(step);
      token = step.token ?? NO_TOKEN;
      if (step.state === 'continue') continue;
      // With Kerberos, this side has the last token, and the other one authorizes the principal after it.
      if (token.length > 0 && (await send(token)).status !== AuthStatus.success)
        throwNotAuthenticated(login.rejected());
      return;
    }
  }

  async #verify(socket: Socket, mechanism: SaslMechanism, first: AuthPacket | undefined): Promise<void> {
    for (let request = first; request !== undefined; request = await this.#read(socket)) {
      const step = mechanism.step(request.token);
      if (step.state === 'failed') {
        socket.write(encodeAuthPacket({ status: AuthStatus.error, token: NO_TOKEN }));
        throwFailed(step);
      }
      const status = step.state === 'done' ? AuthStatus.success : AuthStatus.inProgress;
      socket.write(encodeAuthPacket({ status, token: step.token ?? NO_TOKEN }));
      if (step.state === 'done') return;
    }
    throwNotAuthenticated('it did not log in with SASL: set quorum.auth.learnerRequireSasl there');
  }

  #read(socket: Socket, timeoutMs?: number): Promise<AuthPacket | undefined> {
    return readMessage(socket, (bytes) => decodeAuthPacket(bytes, this.#tokenBytesMax), timeoutMs);
  }
}

/** The reasons of Kerberos have their own remedies. */
function throwFailed({ reason, code }: Extract<SaslStep, { state: 'failed' }>): never {
  return throwNotAuthenticated(code === undefined ? `${reason}: compare the JAAS files` : reason);
}
