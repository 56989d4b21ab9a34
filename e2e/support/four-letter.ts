import { connect } from 'node:net';

/**
 * Sends a four-letter command such as `ruok` or `srvr` and returns the reply.
 *
 * @throws Error if the connection fails or the server does not finish its reply within `timeoutMs`.
 */
export function fourLetterWord(port: number, command: string, timeoutMs = 2000): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = connect({ port, host: '127.0.0.1' });
    let reply = '';
    socket.setEncoding('utf8');
    socket.setTimeout(timeoutMs, () => socket.destroy(new Error(`no reply to '${command}' within ${timeoutMs} ms`)));
    socket.on('connect', () => socket.write(command));
    socket.on('data', (chunk: string) => {
      reply += chunk;
    });
    socket.on('error', reject);
    socket.on('close', () => resolve(reply));
  });
}

export type ServerMode = 'leader' | 'follower' | 'observer' | 'standalone';

/** The mode in the reply to `srvr`. Undefined while the server accepts connections but does not serve yet. */
export async function serverMode(port: number): Promise<ServerMode | undefined> {
  const mode = /^Mode: (leader|follower|observer|standalone)$/m.exec(await fourLetterWord(port, 'srvr'))?.[1];
  return mode as ServerMode | undefined;
}

/** The last applied zxid in the reply to `srvr`. Undefined while the server does not serve. */
export async function serverZxid(port: number): Promise<bigint | undefined> {
  const zxid = /^Zxid: (.*)$/m.exec(await fourLetterWord(port, 'srvr'))?.[1];
  return zxid === undefined ? undefined : BigInt(zxid);
}
