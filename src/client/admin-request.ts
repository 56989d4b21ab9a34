import { once } from 'node:events';
import type { IncomingMessage, OutgoingHttpHeaders } from 'node:http';
import type { ClientTls } from './tls.ts';

/** The options of {@link adminRequest}. */
export interface AdminRequestOptions {
  /** Undefined for plaintext HTTP. */
  readonly tls?: ClientTls | undefined;
  /** Default `GET`. */
  readonly method?: string | undefined;
  readonly headers?: OutgoingHttpHeaders | undefined;
  /** Also aborts the body of the response. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Sends a request to the admin port of a member. Unlike `fetch`, it can present a certificate. The caller must read or
 * destroy the response.
 *
 * @param address `host:port`
 */
export async function adminRequest(
  address: string,
  path: string,
  { tls, method, headers, signal }: AdminRequestOptions = {},
): Promise<IncomingMessage> {
  const options = { ...tls, method, headers, signal };
  const outgoing =
    tls === undefined
      ? process.getBuiltinModule('node:http').request(`http://${address}${path}`, options)
      : process.getBuiltinModule('node:https').request(`https://${address}${path}`, options);
  // Errors after the response has started are handled where its body is read.
  outgoing.on('error', () => undefined);
  const [response] = (await once(outgoing.end(), 'response')) as [IncomingMessage];
  return response;
}
