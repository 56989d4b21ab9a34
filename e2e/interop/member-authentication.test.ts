import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { AdminClient } from '../../src/client/admin-client.ts';
import { issue, StoreFiles, testCa, type Credentials } from '../../src/security/testing/certificates.ts';
import { Ensemble } from '../support/ensemble.ts';
import type { Member, Settings } from '../support/member.ts';
import { testJvmFlags } from '../support/server-programs.ts';
import { waitFor } from '../support/wait-for.ts';
import { changeWatchedZnode, RoamingSession } from './support/roaming-session.ts';
import { assertNothingLost, Writer } from './support/writer.ts';

const ca = await testCa();
const credentials = await issue(ca);

const statusOf = ({ spec }: Member) => new AdminClient(`127.0.0.1:${spec.ports.admin}`).status();

describe('members with TLS', () => {
  it(
    'turn it on, renew certificates, replace the CA and turn it off, and lose no session',
    { timeout: 300_000 },
    async (t) => {
      const files = new StoreFiles(credentials, [ca]);
      const ensemble = await Ensemble.start({ kind: 'zabkeeper', settings: files.settings('ssl.quorum') });
      t.after(() => ensemble.stop());
      const ports = ensemble.members.map(({ clientPort }) => clientPort);
      const session = await RoamingSession.open(ensemble.member(1).clientPort);
      const writer = new Writer(ports, { thinkTimeMs: 20 });
      const checkClients = async ({ clientPort }: Member): Promise<void> => {
        await writer.untilAcknowledged(3);
        await ensemble.untilServing();
        await session.moveTo(clientPort, () => changeWatchedZnode(clientPort));
        await session.expectWatchEvent();
      };
      const restartAll = async (settings: Settings): Promise<void> => {
        for (const id of [1, 2, 3]) {
          await ensemble.member(id).stop();
          await writer.untilAcknowledged(3);
          await ensemble.configure(id, settings).start();
          await checkClients(ensemble.member(id));
        }
      };
      const replaceFiles = async (own: Credentials, trusted: readonly Credentials[]): Promise<void> => {
        files.present(own);
        files.trust(trusted);
        const { fingerprint256 } = new X509Certificate(own.certificate);
        for (const member of ensemble.members) {
          await waitFor(`member ${member.spec.id} has loaded the files`, async () => {
            const store = (await statusOf(member)).tls?.stores.quorum;
            return store?.certificate.fingerprint === fingerprint256 && store.trusted.length === trusted.length;
          });
        }
      };

      writer.start();
      try {
        await restartAll({ portUnification: true });
        await restartAll({ sslQuorum: true });
        await restartAll({ portUnification: false });

        const { epoch } = await statusOf(ensemble.member(1));
        const nextCa = await testCa('next CA');
        const next = await issue(nextCa);
        await replaceFiles(await issue(ca), [ca, nextCa]);
        await replaceFiles(next, [ca, nextCa]);
        await checkClients(ensemble.member(1));
        assert.equal((await statusOf(ensemble.member(1))).epoch, epoch, 'new certificates cause no election');
        await replaceFiles(next, [nextCa]);
        await checkClients(ensemble.member(2));

        await restartAll({ portUnification: true });
        await restartAll({ sslQuorum: false });
        await restartAll({ portUnification: false });
      } finally {
        await writer.stop();
      }
      await assertNothingLost([writer], ports);
      await session.close();
    },
  );
});

const stores = new StoreFiles(credentials, [ca]);
const jaasFile = join(stores.directory, 'jaas.conf');
const loginModule = 'org.apache.zookeeper.server.auth.DigestLoginModule required';
await writeFile(
  jaasFile,
  `QuorumServer { ${loginModule} user_zk="secret"; };\nQuorumLearner { ${loginModule} username="zk" password="secret"; };`,
);

const MECHANISMS = {
  'mutual TLS': { settings: { sslQuorum: true, ...stores.settings('ssl.quorum') } },
  SASL: {
    settings: {
      'quorum.auth.enableSasl': true,
      'quorum.auth.learnerRequireSasl': true,
      'quorum.auth.serverRequireSasl': true,
      'java.security.auth.login.config': jaasFile,
    },
    jvm: [...testJvmFlags, `-Djava.security.auth.login.config=${jaasFile}`, '-Dzookeeper.fips-mode=false'],
  },
};

describe('members of zabkeeper and Apache ZooKeeper authenticate each other', () => {
  for (const [mechanism, options] of Object.entries(MECHANISMS)) {
    for (const kind of [
      ['apache', 'zabkeeper'],
      ['zabkeeper', 'apache'],
    ] as const) {
      it(`with ${mechanism}, while ${kind[1]} leads`, { timeout: 120_000 }, async (t) => {
        // Each write needs both members, and the higher id wins the election.
        const ensemble = await Ensemble.start({ kind, size: 2, ...options });
        t.after(() => ensemble.stop());
        assert.equal((await ensemble.leader()).spec.kind, kind[1]);
        const session = await RoamingSession.open(ensemble.member(1).clientPort);
        await session.moveTo(ensemble.member(2).clientPort);

        // The member with the lower id must now ask the other one for an election connection.
        await ensemble.member(1).kill();
        await ensemble.member(1).wipe();
        await ensemble.member(1).start();
        await ensemble.untilServing();
        await session.moveTo(ensemble.member(1).clientPort);
        await session.close();
      });
    }
  }
});
