import { createServer, type Socket } from 'node:net';
import type { TestContext } from 'node:test';
import { connect, type ConnectionOptions, type TLSSocket } from 'node:tls';
import type { TlsFailureReason, TlsStoreName } from '../../../common/tls-status.ts';
import { parseProperties } from '../../config/properties.ts';
import { Settings } from '../../config/settings.ts';
import { readTls } from '../../config/tls-settings.ts';
import { RejectionLog } from '../rejection-log.ts';
import { listen, portOf } from '../tcp/listen.ts';
import type { Credentials } from '../../../security/testing/certificates.ts';
import { SILENT } from '../../../common/testing/silent-logger.ts';
import { until } from '../../../common/testing/until.ts';
import { TlsAcceptor, type AcceptorOptions } from './acceptor.ts';
import { ServerTls } from './server-tls.ts';

/** Starts a port with the `ssl.*` keys of a zoo.cfg, which returns all that it receives. */
export async function startEchoPort(
  t: TestContext,
  zooCfg: string,
  options: Partial<AcceptorOptions> = {},
  store: TlsStoreName = 'client',
) {
  const lines: string[] = [];
  const log = (message: string, fields?: object): void => void lines.push(`${message} ${JSON.stringify(fields)}`);
  const logger = { ...SILENT, warn: log, error: log };
  const tls = new ServerTls(logger, new RejectionLog(logger));
  const config = readTls(new Settings(parseProperties(zooCfg, 'zoo.cfg'), 'zoo.cfg', []), 'ssl', 'clientPort');
  const context = tls.context(store, config);
  const subjects: (string | undefined)[] = [];
  const acceptor = new TlsAcceptor(
    context,
    { port: 'client', allowsPlaintext: false, clientAuth: config.clientAuth, ...options },
    (socket, certificate) => {
      subjects.push(certificate?.subject);
      t.after(() => socket.destroy());
      socket.pipe(socket);
    },
  );
  const server = createServer((socket) => acceptor.accept(socket));
  await listen(server, { host: '127.0.0.1', port: 0 }, 'tests', 2048);
  t.after(() => {
    tls.stop();
    acceptor.stop();
    server.close();
  });
  const address = { host: '127.0.0.1', port: portOf(server) };
  return {
    address,
    context,
    lines,
    subjects,
    connect: (own?: Credentials, more: ConnectionOptions = {}): TLSSocket =>
      connect({ ...address, rejectUnauthorized: false, cert: own?.certificate, key: own?.key, ...more }),
    failure: (reason: TlsFailureReason) =>
      until(`a failure ${reason}`, () => tls.status()?.failures.find((failure) => failure.reason === reason)),
  };
}

/** Whether an echo port answers on this connection. False if it closes it. */
export function echoes(socket: Socket): Promise<boolean> {
  return new Promise((resolve) => {
    if (socket.destroyed) resolve(false);
    socket.once('data', (chunk) => resolve(String(chunk) === 'ping'));
    socket.on('error', () => resolve(false));
    socket.once('close', () => resolve(false));
    socket.write('ping');
  });
}
