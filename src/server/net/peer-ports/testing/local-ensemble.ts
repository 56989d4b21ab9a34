import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { AdminClient } from '../../../../client/admin-client.ts';
import type { TlsFailureReason } from '../../../../common/tls-status.ts';
import type { ZooServer } from '../../server.ts';
import { issue, StoreFiles, testCa, type Credentials } from '../../../../security/testing/certificates.ts';
import { freePorts } from '../../../../common/testing/free-ports.ts';
import { SILENT } from '../../../../common/testing/silent-logger.ts';
import { startServer } from '../../testing/start-server.ts';
import { until } from '../../../../common/testing/until.ts';

/** The CA of the members. */
export const CA = await testCa();

/** The host of a member. */
export function hostOf(id: number): string {
  return `127.0.0.${id}`;
}

/** Issues a certificate for the host of a member. */
export function memberCredentials(id: number, period: object = {}): Promise<Credentials> {
  return issue(CA, { commonName: `member-${id}`, names: [hostOf(id)], ...period });
}

/** The lines of zoo.cfg for mutual TLS. */
export function withTls(own: Credentials): string {
  return `sslQuorum=true\n${new StoreFiles(own, [CA]).zooCfg('ssl.quorum')}`;
}

/** Prepares an ensemble of three voters in this process, without starting any. The first two elect server 2. */
export async function localEnsemble(t: TestContext) {
  const directory = mkdtempSync(join(tmpdir(), 'peers-'));
  const [quorum = 0, election = 0, client = 0, admin = 0] = await freePorts(4);
  const servers: ZooServer[] = [];
  const warnings: string[] = [];
  t.after(async () => {
    // One by one: a leader would wait for a leadership transfer to a server that is stopping too.
    for (const server of servers.toReversed()) await server.stop();
    rmSync(directory, { recursive: true });
  });
  const status = (id: number) => new AdminClient(`${hostOf(id)}:${admin}`).status();
  const serverLine = (id: number, role = 'participant'): string =>
    `server.${id}=${hostOf(id)}:${quorum}:${election}:${role};${hostOf(id)}:${client}\n`;
  return {
    directory,
    ports: { quorum, election, client },
    status,
    serverLine,
    /** @param lines More lines of zoo.cfg. */
    start: async (id: number, lines = ''): Promise<void> => {
      const zooCfg = [
        `dataDir=${directory}/${id}\ninitLimit=10\nsyncLimit=5\nreconfigEnabled=true\nforceSync=no\npreAllocSize=64`,
        `admin.serverAddress=${hostOf(id)}\nadmin.serverPort=${admin}`,
        ...[1, 2, 3].map((voter) => serverLine(voter)),
        lines,
      ];
      const warn = (message: string, fields?: object): void =>
        void warnings.push(`${message} ${JSON.stringify(fields)}`);
      servers.push(await startServer(zooCfg.join('\n'), id, { ...SILENT, warn }));
    },
    untilServing: (id: number) => until(`server ${id} serves`, async () => (await status(id)).serving),
    untilLogged: (text: string) => until(`the warning '${text}'`, () => warnings.some((line) => line.includes(text))),
    untilFailure: (id: number, direction: 'in' | 'out', reason: TlsFailureReason) =>
      until(`server ${id} reports ${reason}`, async () =>
        (await status(id)).tls?.failures.find((each) => each.reason === reason && each.direction === direction),
      ),
  };
}
