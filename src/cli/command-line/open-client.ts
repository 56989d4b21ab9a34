import { ZooKeeperError } from '../../client/errors.ts';
import { digestMd5Login, kerberosLogin, type SaslLogin } from '../../client/sasl.ts';
import { ZooKeeper } from '../../client/zookeeper.ts';
import { CLIENT_PORT_VARIABLE } from '../../common/environment-variables.ts';
import { parseDigestCredentials, parseIdentity } from './arguments.ts';
import type { GlobalOptions } from './global-options.ts';
import { printWarning } from './output.ts';

export const LOCAL_SERVER = `127.0.0.1:${process.env[CLIENT_PORT_VARIABLE] ?? 2181}`;

/** A session with the ensemble. */
export interface Client {
  readonly zk: ZooKeeper;
  /** Aborted when the session expires. */
  readonly expired: AbortSignal;
}

/** Connects in the background and logs in. */
export function openClient(
  { server = LOCAL_SERVER, auth, timeoutMs, tls, readOnly }: GlobalOptions,
  socketPath?: string,
): Client {
  const identity = auth === undefined ? undefined : parseIdentity(auth);
  const expiry = new AbortController();
  const sasl = identity && saslLogin(identity);
  const zk: ZooKeeper = new ZooKeeper(server, {
    requestTimeoutMs: timeoutMs,
    tls,
    socketPath,
    sasl,
    acceptsReadOnly: readOnly,
    onState: (state) => {
      if (state === 'expired') expiry.abort(new ZooKeeperError('sessionExpired', ''));
      if (state === 'connected' && zk.isReadOnly) printWarning('the member has no quorum; its data may be old');
    },
  });
  if (identity !== undefined && sasl === undefined) zk.addAuth(identity.scheme, identity.credentials);
  return { zk, expired: expiry.signal };
}

/** Undefined for the schemes of auth packets. */
export function saslLogin({ scheme, credentials }: ReturnType<typeof parseIdentity>): SaslLogin | undefined {
  if (scheme === 'kerberos') return kerberosLogin(credentials === '' ? 'zookeeper' : credentials);
  if (scheme !== 'sasl') return undefined;
  const { scheme: user, credentials: password } = parseIdentity(parseDigestCredentials(credentials));
  return digestMd5Login(user, password);
}
