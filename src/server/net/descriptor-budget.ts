import type { Socket } from 'node:net';
import { fileDescriptors } from '../runtime/process-limits.ts';

/** For Node itself, the listening ports, the log, a snapshot, and two connections to each of 16 other members. */
const FILES_AND_PEERS = 96;

const PER_HTTP_PORT_MAX = 1024;

/** How the limit of open files is divided, so that connections cannot take the descriptors of files and peers. */
export interface DescriptorBudget {
  readonly limit: number;
  /** For the admin port, and as many for the port of the metrics. */
  readonly perHttpPort: number;
  /** For the downloads of each TLS context with `crl` or `ocsp`. They are taken from those of the clients. */
  readonly perRevocationChecker: number;
  readonly clients: number;
}

export function descriptorBudget(limit = fileDescriptors()?.max || Infinity): DescriptorBudget {
  const perHttpPort = Math.min(PER_HTTP_PORT_MAX, Math.ceil(limit / 32));
  // A third such share is for further observers, and for peers that have not identified themselves.
  const reserve = Math.min(FILES_AND_PEERS, Math.floor(limit * 0.75)) + 3 * perHttpPort;
  return { limit, perHttpPort, perRevocationChecker: Math.max(2, perHttpPort), clients: limit - reserve };
}

/**
 * Returns a function that admits or rejects each new socket of the client ports. A socket counts for as long as it has
 * a descriptor, also during its TLS handshake and while it closes.
 * @param revocationCheckers Read for each socket, because the ports create their TLS contexts later.
 */
export function limitClientSockets(
  { limit, clients, perRevocationChecker }: DescriptorBudget,
  revocationCheckers: () => number,
  reject: (socket: Socket, detail: string) => void,
): (socket: Socket) => boolean {
  const remedy =
    `files and peers need the rest of the limit of ${limit} open files: ` +
    'raise that limit with ulimit -n or LimitNOFILE';
  let open = 0;
  const release = (): void => void open--;
  return (socket) => {
    if (open >= clients - revocationCheckers() * perRevocationChecker) {
      reject(socket, `clients have ${open} connections, and ${remedy}`);
      return false;
    }
    open++;
    socket.on('close', release);
    return true;
  };
}
