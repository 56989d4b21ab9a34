import { connect, isIP, type Socket } from 'node:net';
import type { ServerAddress } from './connect-string.ts';

/** How a client uses TLS. Certificates and the key are PEM text. The server's certificate is always verified. */
export interface ClientTls {
  /** The authorities to trust. Default: the public ones. */
  readonly ca?: string | undefined;
  /** The client's own certificate, for servers that ask for one. */
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
  /** The name that the server's certificate must have. Default: the host of its address. */
  readonly servername?: string | undefined;
  /** Do not verify that name. Only for a server that is reached by its IP address, and whose names are unknown. */
  readonly acceptsAnyName?: boolean | undefined;
  /** Replaces `ca`, `cert` and `key` for each new connection, so that a process can outlive its certificates. Must not throw. */
  readonly currentStores?: (() => ClientStores) | undefined;
}

/** The part of {@link ClientTls} that a renewal changes. */
export type ClientStores = Pick<ClientTls, 'ca' | 'cert' | 'key'>;

/** The options for Node. As in Java, every entry of `ca` is an anchor: also an intermediate CA, and the server's own certificate. */
export function tlsOptions({
  currentStores,
  ...tls
}: ClientTls): ClientTls & { readonly allowPartialTrustChain: boolean } {
  return { ...tls, ...currentStores?.(), allowPartialTrustChain: tls.ca !== undefined };
}

/** Starts to connect. With TLS, the event `secureConnect` follows when the server's certificate is verified. */
export function openSocket({ host, port }: ServerAddress, tls: ClientTls | undefined, socketPath?: string): Socket {
  const target = socketPath === undefined ? { host, port } : { path: socketPath };
  if (tls === undefined) return connect(target);
  // Gateways route by the server name (SNI), which must not be an IP address (RFC 6066, section 3).
  const servername = tls.servername ?? (isIP(host) === 0 ? host : undefined);
  const nameCheck = tls.acceptsAnyName === true ? { checkServerIdentity: () => undefined } : {};
  return process.getBuiltinModule('node:tls').connect({ ...tlsOptions(tls), ...nameCheck, ...target, servername });
}

/** Why a connection failed, without the file names and line numbers that OpenSSL adds to its messages. */
export function describeSocketError(error: Error): string {
  return 'library' in error && 'reason' in error ? `TLS failed: ${String(error.reason)}` : error.message;
}
