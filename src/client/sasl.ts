import { hash, randomUUID } from 'node:crypto';
import { Initiator } from '../security/kerberos/contexts.ts';
import { readSaslToken, writeSaslToken } from '../protocol/client/requests.ts';
import { OpCode } from '../protocol/opcodes.ts';
import { CLIENT_LOGIN_TARGET, DigestMd5Client } from '../security/sasl/digest-md5.ts';
import { GssapiClient } from '../security/sasl/gssapi.ts';
import type { SaslStep } from '../security/sasl/mechanism.ts';
import type { ServerAddress } from './connect-string.ts';
import type { Connection } from './connection.ts';
import { ZooKeeperError } from './errors.ts';

/** The client's side of one SASL exchange. */
export interface SaslExchange {
  /** Empty in a mechanism in which the server begins. */
  readonly firstToken: Uint8Array;
  step(token: Uint8Array): SaslStep | Promise<SaslStep>;
}

/** Begins an exchange. It is called for each connection, with the server, whose name a mechanism such as GSSAPI needs. */
export type SaslLogin = (server: ServerAddress) => SaslExchange | Promise<SaslExchange>;

export function digestMd5Login(user: string, password: string): SaslLogin {
  return () => {
    const mechanism = new DigestMd5Client(
      { ...CLIENT_LOGIN_TARGET, user, password },
      { md5: (bytes) => hash('md5', bytes, 'buffer'), nonce: randomUUID },
    );
    return { firstToken: new Uint8Array(0), step: (token) => mechanism.step(token) };
  };
}

/**
 * Logs in with the Kerberos ticket of the user.
 * @param service The first part of the principal of each server, or the whole principal that all servers share.
 */
export function kerberosLogin(service: string): SaslLogin {
  return ({ host }) => {
    const mechanism = new GssapiClient(new Initiator(service.includes('/') ? service : `${service}@${host}`));
    const first = mechanism.step(new Uint8Array(0));
    if (first.state === 'failed') throw new ZooKeeperError('authFailed', '', first.reason);
    return { firstToken: first.token ?? new Uint8Array(0), step: (token) => mechanism.step(token) };
  };
}

/**
 * Logs in on a connection that has no other request yet.
 * @throws ZooKeeperError `connectionLoss`, or why the login failed
 */
export async function logIn(connection: Connection, exchange: SaslExchange): Promise<void> {
  for (let token = exchange.firstToken; ;) {
    const reply = await send(connection, token);
    if (reply === null) throw new ZooKeeperError('authFailed', '', 'the server has no SASL, or rejected the login');
    const step = await exchange.step(reply);
    if (step.state === 'failed') throw new ZooKeeperError('authFailed', '', step.reason);
    token = step.token ?? new Uint8Array(0);
    if (step.state === 'continue') continue;
    if (token.length > 0) await send(connection, token);
    return;
  }
}

function send(connection: Connection, token: Uint8Array): Promise<Uint8Array | null> {
  return new Promise((resolve, fail) =>
    connection.request({
      type: OpCode.sasl,
      path: '',
      write: (writer) => writeSaslToken(writer, { token }),
      succeed: (reader) => resolve(readSaslToken(reader).token?.slice() ?? null),
      fail,
    }),
  );
}
