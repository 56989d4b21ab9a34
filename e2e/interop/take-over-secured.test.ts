import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { dirname, join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { parseCoordinationCluster, type CoordinationCluster } from '../../src/api/coordination-cluster.ts';
import type { TakeOver } from '../../src/api/take-over.ts';
import { TLS_MODES, type TlsMode } from '../../src/api/tls.ts';
import { probeServer } from '../../src/client/probe.ts';
import { ZooKeeper } from '../../src/client/zookeeper.ts';
import { readSourceAccess } from '../../src/operator/controllers/observe/source-access.ts';
import { replacementSecurity, securityKeys } from '../../src/operator/resources/take-over/source-security.ts';
import { zooCfgKeys } from '../../src/operator/resources/zoo-cfg.ts';
import { issue, StoreFiles, testCa } from '../../src/security/testing/certificates.ts';
import { parseSettings } from '../../src/client/take-over/source-ensemble.ts';
import { Ensemble } from '../support/ensemble.ts';
import { freePorts } from '../../src/common/testing/free-ports.ts';
import { Kdc } from '../support/kdc.ts';
import type { Settings } from '../support/member.ts';
import { testJvmFlags } from '../support/server-programs.ts';
import { waitFor } from '../support/wait-for.ts';
import { zabctl } from '../support/zabctl.ts';

// The keys of zoo.cfg that the operator writes for a secured source, in processes beside Apache ZooKeeper.

const [sourceCa, ownCa] = await Promise.all([testCa('source'), testCa('operator')]);
const [source, own] = await Promise.all([issue(sourceCa), issue(ownCa)]);
const stores = new StoreFiles(source, [sourceCa]);
const inPod = (path: string): string => join(stores.directory, path);
const tls = { ca: sourceCa.certificate, cert: source.certificate, key: source.key };
const tlsOptions = [`--tls-ca=${stores.trustStore}`, `--tls-cert=${stores.keyStore}`, `--tls-key=${stores.keyStore}`];
const login = 'org.apache.zookeeper.server.auth.DigestLoginModule required';
const kdc = await Kdc.start('EXAMPLE.TEST');
after(() => kdc.stop());
const keytab = kdc.newKey('zk/localhost', 'quorum.keytab');
const kerberosLogin = `com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true keyTab="${keytab}" storeKey=true principal="zk/localhost@EXAMPLE.TEST"`;
const [pod] = hostname().split('.');
for (const [path, text] of Object.entries({
  'zabkeeper-source/zk/tls.crt': source.certificate,
  'zabkeeper-source/zk/tls.key': source.key,
  'zabkeeper-source/zk/ca.crt': sourceCa.certificate,
  'zabkeeper-source/zk/jaas': `QuorumServer { ${login} user_zk="a"; }; QuorumLearner { ${login} username="zk" password="a"; }; Server { ${login} user_app="b"; };`,
  'zabkeeper-source/zk/keytab': readFileSync(keytab),
  'kerberos.jaas': `QuorumServer { ${kerberosLogin}; }; QuorumLearner { ${kerberosLogin}; };`,
  'zabkeeper-tls/ca.crt': ownCa.certificate,
  [`zabkeeper-tls/${pod}.crt`]: own.certificate,
  [`zabkeeper-tls/${pod}.key`]: own.key,
})) {
  mkdirSync(dirname(inPod(path)), { recursive: true });
  writeFileSync(inPod(path), text);
}

const jaas = `-Djava.security.auth.login.config=${inPod('zabkeeper-source/zk/jaas')}`;
const jvm = [...testJvmFlags, jaas, '-Dzookeeper.fips-mode=false'];

type PeerLogins = Pick<TakeOver, 'quorumJaas' | 'quorumKerberos'>;

const PASSWORDS: PeerLogins = { quorumJaas: 'zk/jaas' };
const KERBEROS: PeerLogins = {
  quorumKerberos: {
    keytab: 'zk/keytab',
    realm: 'EXAMPLE.TEST',
    kdcs: [kdc.address],
    servicePrincipal: 'zk/_HOST',
    learnerPrincipal: 'zk/localhost',
  },
};
const kerberosJvm = [
  ...testJvmFlags,
  `-Djava.security.auth.login.config=${inPod('kerberos.jaas')}`,
  `-Djava.security.krb5.conf=${kdc.krb5Conf}`,
];

const IDS = [1, 2, 3];
const securePorts = await freePorts(IDS.length);
const operatorPorts = await freePorts(IDS.length);
const secureAddress = (id: number): string => `127.0.0.1:${securePorts[id - 1]}`;

function clusterIn(stage: string, logins: PeerLogins): CoordinationCluster {
  const named = { keyStore: 'zk/tls.crt', privateKey: 'zk/tls.key', trustStore: 'zk/ca.crt' };
  const takeOver = { servers: ['zk:2181'], quorumTls: named, clientTls: named, ...logins };
  const record = { id: '1', stage, startedAt: '2025-01-01T00:00:00Z', zxid: '0x0', replicas: 3, servers: [] };
  return parseCoordinationCluster({
    apiVersion: 'zabkeeper.dev/v1alpha1',
    kind: 'CoordinationCluster',
    metadata: { name: 'zoo', namespace: 'default', uid: '1' },
    spec: {
      bootstrap: { takeOver },
      listeners: [{ name: 'client', port: 2181, tls: 'Required', authentication: ['x509'] }],
    },
    status: { takeOver: { ...record, reconfigEnabled: true, attachOnly: false } },
  });
}

/** The keys about security, with the paths and ports of this test. */
function onLoopback(id: number, keys: Readonly<Record<string, unknown>>): Settings {
  const isKept = /^(ssl|quorum\.auth|portUnification|java|sasl|listener\.(client|operator)|reconfigEnabled)/;
  const entries = Object.entries(keys)
    .filter(([key, value]) => isKept.test(key) && value !== undefined)
    .map(([key, value]) => [key, String(value).replace('/etc', stores.directory)] as const);
  const ports = {
    'listener.client.port': securePorts[id - 1] ?? 0,
    'listener.operator.port': operatorPorts[id - 1] ?? 0,
  };
  return { ...Object.fromEntries(entries), ...ports, reconfigEnabled: true };
}

function replacement(id: number, logins: PeerLogins): Settings {
  const layout = {
    uid: '',
    generation: 1,
    manifestSha256: '',
    container: '',
    dataDir: '',
    dataLogDir: '',
    runAsUser: 0,
  };
  return onLoopback(id, securityKeys(replacementSecurity(clusterIn('Trial', logins), { ...layout, clientPort: 2181 })));
}

function member(id: number, stage: string, tlsMode: TlsMode, logins: PeerLogins): Settings {
  const sizes = { participant: IDS.length, observer: 0 };
  const keys = zooCfgKeys({ cluster: clusterIn(stage, logins), tlsMode, sizes, image: '', superDigest: '' });
  return onLoopback(id, parseSettings(keys.join('\n')));
}

function apache(id: number): Settings {
  return {
    ...stores.settings('ssl'),
    ...stores.settings('ssl.quorum'),
    serverCnxnFactory: 'org.apache.zookeeper.server.NettyServerCnxnFactory',
    secureClientPort: securePorts[id - 1] ?? 0,
    sslQuorum: true,
    reconfigEnabled: true,
    'quorum.auth.enableSasl': true,
    'quorum.auth.learnerRequireSasl': true,
    'quorum.auth.serverRequireSasl': true,
    'quorum.auth.kerberos.servicePrincipal': 'zk/_HOST',
  };
}

describe('an ensemble of Apache ZooKeeper with mutual TLS and SASL', { timeout: 240_000 }, () =>
  takeOverWith(PASSWORDS, jvm),
);
describe('an ensemble of Apache ZooKeeper with mutual TLS and Kerberos', { timeout: 240_000 }, () =>
  takeOverWith(KERBEROS, kerberosJvm),
);

function takeOverWith(logins: PeerLogins, flags: readonly string[]): void {
  let ensemble: Ensemble;
  let client: ZooKeeper;
  let writes = 0;

  /** The ephemeral znode and its version prove that the session and all writes have survived. */
  async function restart(id: number, kind: 'apache' | 'zabkeeper', settings: Settings): Promise<void> {
    await ensemble.member(id).stop();
    await ensemble.redefine(id, { kind, settings }).start();
    await ensemble.untilServing();
    await waitFor('the client has reconnected', () => client.sync().then(() => true));
    await client.set('/session', null, writes++);
  }

  before(async () => {
    ensemble = await Ensemble.prepare({ kind: 'apache', jvm: flags });
    for (const id of IDS) {
      // The host is a part of the principals.
      const serverLines = ensemble.member(id).spec.serverLines.map((line) => line.replace('127.0.0.1', 'localhost'));
      ensemble.redefine(id, { serverLines });
      ensemble.configure(id, apache(id));
    }
    await ensemble.startAll();
    client = new ZooKeeper(IDS.map(secureAddress).join(), { tls, sessionTimeoutMs: 40_000 });
    await client.create('/session', null, { mode: 'ephemeral' });
  });
  after(async () => {
    // There is no client if the ensemble did not start. Its members would then keep this process alive.
    try {
      await client.close();
    } finally {
      await ensemble.stop();
    }
  });

  it('is assessed through its port with TLS', async () => {
    const { exitCode, output } = await zabctl(...tlsOptions, 'assess', IDS.map(secureAddress).join());
    assert.equal(exitCode, 0, output);
    assert.match(output, /tls: Required, authentication: \[x509\][^]*clientTls/);
    const untrusted = await probeServer(secureAddress(1), { timeoutMs: 5000, tls: { ca: ownCa.certificate } });
    assert.match(untrusted?.tlsError ?? '', /certificate/);
  });

  it('is replaced, and a server returns that lists itself as 0.0.0.0, as under Strimzi', async () => {
    for (const id of IDS) await restart(id, 'zabkeeper', replacement(id, logins));
    const probe = await probeServer(secureAddress(1), {
      timeoutMs: 5000,
      tls: { ...tls, servername: 'other', acceptsAnyName: true },
    });
    assert.equal(probe?.configuration?.servers.length, IDS.length);

    const { serverLines } = ensemble.member(1).spec;
    await ensemble.member(1).stop();
    ensemble.redefine(1, { serverLines: serverLines.map((line) => line.replace('.1=localhost', '.1=0.0.0.0')) });
    await restart(1, 'apache', apache(1));
    const returned = await probeServer(secureAddress(1), { timeoutMs: 5000, tls });
    assert.deepEqual(returned?.configuration, probe.configuration);
    await ensemble.member(1).stop();
    ensemble.redefine(1, { serverLines });
  });

  it('changes to the certificates of the operator, while clients keep those of the source', async () => {
    const passes = [...TLS_MODES.map((mode) => ['Securing', mode] as const), ['Completed', 'Required'] as const];
    for (const [stage, mode] of passes) {
      for (const id of IDS) await restart(id, 'zabkeeper', member(id, stage, mode, logins));
    }
    const asOperator = { timeoutMs: 5000, tls: { ca: ownCa.certificate } };
    assert.ok((await probeServer(`127.0.0.1:${operatorPorts[0]}`, asOperator))?.mode);
  });
}

it('the operator logs in to a source that requires SASL, as a user of usersSecret', async (t) => {
  const settings = {
    'authProvider.1': 'org.apache.zookeeper.server.auth.SASLAuthenticationProvider',
    sessionRequireClientSASLAuth: true,
  };
  const ensemble = await Ensemble.start({ kind: 'apache', size: 1, jvm, settings });
  t.after(() => ensemble.stop());
  const spec = {
    listeners: [{ name: 'client', port: 2181, authentication: ['sasl'] }],
    clientAuthentication: { usersSecret: { name: 'users' } },
  };
  const manifest = { ...clusterIn('Trial', PASSWORDS), spec };
  const secrets = { get: async () => ({ data: { app: btoa('b') } }) } as unknown as Parameters<
    typeof readSourceAccess
  >[2];
  const access = await readSourceAccess(parseCoordinationCluster(manifest), 'zk-0', secrets, {
    podNames: new Map(),
    kdcViolation: () => undefined,
  });
  assert.ok('pods' in access);
  const probe = (how: object) => probeServer(ensemble.connectString, { ...how, timeoutMs: 2000 });
  assert.equal((await probe({}))?.configuration, undefined);
  assert.ok((await probe(access.pods))?.configuration);
  const { output } = await zabctl('--auth=sasl:app:b', 'assess', ensemble.connectString);
  assert.match(output, /usersSecret: [^]*listeners: \[\{ name: client, port: 2181, authentication: \[sasl\] \}\]/);
});

it('a unified port with ssl.clientAuth=need, as under Stackable, requires neither TLS nor a certificate', async (t) => {
  const settings = {
    ...stores.settings('ssl'),
    serverCnxnFactory: 'org.apache.zookeeper.server.NettyServerCnxnFactory',
    'authProvider.x509': 'org.apache.zookeeper.server.auth.X509AuthenticationProvider',
    'client.portUnification': true,
    'ssl.clientAuth': 'need',
  };
  const ensemble = await Ensemble.start({ kind: 'apache', size: 1, jvm, settings });
  t.after(() => ensemble.stop());
  const { output } = await zabctl(...tlsOptions, '--auth=sasl:app:b', 'assess', ensemble.connectString);
  assert.match(output, /listeners: \[\{ name: tls, port: 2181, tls: Optional \}\]/);
});
