import type { Socket } from 'node:net';
import { CodedError } from '../../../common/errors.ts';
import { throwInvalidConfig } from '../../config/invalid-config.ts';
import type { PeerSaslConfig } from '../../config/peer-security-settings.ts';
import { AuthStatus, decodeAuthPacket, encodeAuthPacket } from '../../protocol/quorum/auth-codec.ts';
import { DigestMd5Client, DigestMd5Server } from '../../sasl/digest-md5.ts';
import { usersOf, type JaasSection } from '../../sasl/jaas.ts';
import { readJaas } from '../auth/jaas-file.ts';
import { SASL_CRYPTO } from '../auth/sasl-crypto.ts';
import { readMessage } from './read-message.ts';

const TARGET = { service: 'zookeeper-quorum', host: 'zk-quorum-sasl-md5' };
const NO_TOKEN: Uint8Array = new Uint8Array(0);

/** How long to wait for an optional login. A server without SASL may have nothing to send after its election handshake. */
const OPTIONAL_LOGIN_MS = 500;

/** Logins between members with SASL DIGEST-MD5. They prove a shared password, and protect nothing that follows. */
export class PeerSasl {
  readonly #isRequired: boolean;
  readonly #users: ReadonlyMap<string, string>;
  readonly #own: { readonly user: string; readonly password: string } | undefined;

  /** @throws CodedError ZK_CONFIG_INVALID */
  constructor({ jaas, serverSection, learnerSection, isRequired }: PeerSaslConfig) {
    const sections = readJaas(jaas);
    const section = (name: string): JaasSection => sections.get(name) ?? new Map();
    const missing = (name: string, option: string): never =>
      throwInvalidConfig(
        jaas.file,
        `has no section ${name} with ${option}="...": add it; only DIGEST-MD5 is supported`,
      );
    this.#isRequired = isRequired;
    this.#users = usersOf(section(serverSection));
    if (this.#users.size === 0) missing(serverSection, 'user_NAME');
    if (learnerSection === undefined) return;
    const option = (name: string): string => section(learnerSection).get(name) ?? missing(learnerSection, name);
    this.#own = { user: option('username'), password: option('password') };
  }

  /**
   * Logs in on an outgoing connection, if this server is configured to.
   * @throws CodedError ZK_PEER_NOT_AUTHENTICATED, ZK_FRAME_MALFORMED
   */
  async logIn(socket: Socket): Promise<void> {
    if (this.#own === undefined) return;
    const mechanism = new DigestMd5Client({ ...TARGET, ...this.#own }, SASL_CRYPTO);
    for (let token = NO_TOKEN; ;) {
      socket.write(encodeAuthPacket({ status: AuthStatus.inProgress, token }));
      const reply = await readMessage(socket, decodeAuthPacket);
      if (reply === undefined) fail('it does not answer a SASL login: set quorum.auth.enableSasl there');
      if (reply.status === AuthStatus.error)
        fail(`it rejected the SASL user '${this.#own.user}': compare the JAAS files`);
      const step = mechanism.step(reply.token);
      if (step.state === 'failed') fail(`${step.reason}: compare the JAAS files`);
      if (step.state === 'done') return;
      ({ token } = step);
    }
  }

  /**
   * Verifies the login on an incoming connection.
   * @throws CodedError ZK_PEER_NOT_AUTHENTICATED, ZK_FRAME_MALFORMED
   */
  async verifyLogin(socket: Socket): Promise<void> {
    let request = await readMessage(socket, decodeAuthPacket, this.#isRequired ? undefined : OPTIONAL_LOGIN_MS);
    if (request === undefined && !this.#isRequired) return;
    const mechanism = new DigestMd5Server({ ...TARGET, passwordOf: (user) => this.#users.get(user) }, SASL_CRYPTO);
    while (request !== undefined) {
      const step = mechanism.step(request.token);
      if (step.state === 'failed') {
        socket.write(encodeAuthPacket({ status: AuthStatus.error, token: NO_TOKEN }));
        fail(`${step.reason}: compare the JAAS files`);
      }
      const isDone = step.state === 'done';
      socket.write(
        encodeAuthPacket({
          status: isDone ? AuthStatus.success : AuthStatus.inProgress,
          token: step.token ?? NO_TOKEN,
        }),
      );
      if (isDone) return;
      request = await readMessage(socket, decodeAuthPacket);
    }
    fail('it did not log in with SASL: set quorum.auth.learnerRequireSasl there');
  }
}

function fail(message: string): never {
  throw new CodedError('ZK_PEER_NOT_AUTHENTICATED', message);
}
