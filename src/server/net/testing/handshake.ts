import { Connection } from '../../../client/connection.ts';
import { openSocket, type ClientTls } from '../../../client/tls.ts';
import type { ConnectResponse } from '../../../protocol/client/connect.ts';

const TIMEOUT_MS = 60_000;
const ignore = (): void => undefined;

/** Opens or continues a session in a single attempt. The timeout of the response is 0 if the server rejects the session. */
export function handshake(
  port: number,
  { sessionId = 0n, password = new Uint8Array(16) }: Partial<ConnectResponse> = {},
  tls?: ClientTls,
): Promise<ConnectResponse & { readonly connection: Connection }> {
  const request = { protocolVersion: 0, lastZxidSeen: 0, timeoutMs: TIMEOUT_MS, sessionId, password, readOnly: false };
  return new Promise((resolve, reject) => {
    const connection = new Connection(openSocket({ host: '127.0.0.1', port }, tls), request, TIMEOUT_MS, {
      opened: (response) => resolve({ ...response, connection }),
      closed: (reason) => reject(new Error(reason)),
      watchFired: ignore,
      zxidSeen: ignore,
      authFailed: ignore,
    });
  });
}
