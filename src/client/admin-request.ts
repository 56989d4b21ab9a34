import { once } from 'node:events';
import type { IncomingMessage, OutgoingHttpHeaders } from 'node:http';
import { CodedError } from '../common/errors.ts';
import { tlsOptions, type ClientTls } from './tls.ts';

/** More than `/status` has, even with the longest certificates in all of its TLS failures. */
const RESPONSE_BYTES_MAX = 1024 * 1024;

/** The options of {@link adminRequest}. */
export interface AdminRequestOptions {
  /** Undefined for plaintext HTTP. */
  readonly tls?: ClientTls | undefined;
  /** A Unix socket that leads to the server, in place of its address. */
  readonly socketPath?: string | undefined;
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
  { tls, socketPath, method, headers, signal }: AdminRequestOptions = {},
): Promise<IncomingMessage> {
  const options = { ...(tls && tlsOptions(tls)), socketPath, method, headers, signal };
  const outgoing =
    tls === undefined
      ? process.getBuiltinModule('node:http').request(`http://${address}${path}`, options)
      : process.getBuiltinModule('node:https').request(`https://${address}${path}`, options);
  // Errors after the response has started are handled where its body is read.
  outgoing.on('error', () => undefined);
  // After status 101, Node closes the request with neither a response nor an error, and ignores the signal.
  outgoing.once('upgrade', (_, socket) => {
    socket.destroy();
    outgoing.emit('error', new CodedError('ZK_FRAME_MALFORMED', `${address} is no admin port: it switches protocols`));
  });
  const [response] = (await once(outgoing.end(), 'response')) as [IncomingMessage];
  return response;
}

/**
 * Reads a short JSON response of a server that is not trusted.
 * @throws CodedError ZK_FRAME_TOO_LONG
 */
export async function readJson(response: IncomingMessage): Promise<unknown> {
  return JSON.parse(await readText(response));
}

/** Like {@link readJson}, for a response that may not be JSON. */
export async function readText(response: IncomingMessage): Promise<string> {
  let text = '';
  for await (const chunk of response.setEncoding('utf8')) {
    text += String(chunk);
    if (text.length > RESPONSE_BYTES_MAX) {
      throw new CodedError(
        'ZK_FRAME_TOO_LONG',
        `the response of the admin port has more than ${RESPONSE_BYTES_MAX} bytes`,
      );
    }
  }
  return text;
}
