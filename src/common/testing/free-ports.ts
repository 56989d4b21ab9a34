import { randomInt } from 'node:crypto';
import { createServer, type AddressInfo, type Server } from 'node:net';

// Outside Linux's ephemeral port range, so that no outgoing connection takes a port before the server binds it. With PARALLEL=1, ZooKeeper's
// JUnit tests run beside the caller, and take any port from 11,221 to 32,767.
const [LOWEST_PORT, HIGHEST_PORT] = process.env['PARALLEL'] === '1' ? [61_000, 65_535] : [12_000, 31_999];

const allocated = new Set<number>();

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const probe = createServer();
    probe.once('error', () => resolve(false));
    probe.listen({ port, host: '127.0.0.1', exclusive: true }, () => probe.close(() => resolve(true)));
  });
}

/** Loopback ports that are free now and that this process has not allocated before. */
export async function freePorts(count: number): Promise<number[]> {
  const ports: number[] = [];
  while (ports.length < count) {
    // Not Math.random, which a test beside this one may have mocked.
    const port = randomInt(LOWEST_PORT, HIGHEST_PORT + 1);
    if (allocated.has(port)) continue;
    // Before the probe, during which another call may choose the same port.
    allocated.add(port);
    if (await isFree(port)) ports.push(port);
  }
  return ports;
}

/** The port that the kernel has chosen for a server that listens on port 0. */
export function portOf(server: Server): number {
  return (server.address() as AddressInfo).port;
}
