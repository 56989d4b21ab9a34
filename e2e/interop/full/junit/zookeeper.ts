import { mkdir, writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { interopPaths } from '../../../support/server-programs.ts';
import { buildIfChanged, runInstaller } from '../install.ts';
import type { Suite } from '../suite.ts';
import { installJunitTests } from './junit.ts';
import { runClasses } from './run-classes.ts';
import { exclusions, knownFailures, omittedTests, races } from './zookeeper-reasons.ts';

/** The classes that use a server through its ports, by package. The slowest are first, so that they do not run alone at the end. */
const CLASSES_BY_PACKAGE = {
  'org.apache.zookeeper.server.quorum': 'QuorumSSLTest QuorumRequestPipelineTest',
  'org.apache.zookeeper.server': `
    ClientSSLReloadTest ClientSSLRevocationTest CreateContainerTest CreateTTLTest SSLHostnameVerificationTest`,
  'org.apache.zookeeper.test': `
    ReconfigTest QuorumTest DisconnectedWatcherTest QuorumZxidSyncTest ReadOnlyModeTest
    ACLRootTest ACLTest AsyncHammerTest AsyncOpsTest AsyncTest AuthSHA2Test AuthSHA3Test AuthTest BufferSizeTest CheckTest
    ChrootAsyncTest ChrootClientTest ChrootTest ClientHammerTest ClientRetryTest ClientSkipACLTest ClientTest CreateTest
    DigestAuthDisabledTest EnforceQuotaTest EnsembleAuthTest FourLetterWordsQuorumTest FourLetterWordsTest
    FourLetterWordsWhiteListTest GetChildren2Test LocalSessionsOnlyTest MaxCnxnsTest MultiAsyncTransactionTest
    MultiOperationTest NullDataTest PersistentRecursiveWatcherTest PersistentWatcherACLTest PersistentWatcherTest
    QuorumQuotaTest QuorumRestartTest ReconfigExceptionTest ReconfigMisconfigTest RecoveryTest ServerCnxnTest
    SessionInvalidationTest SessionTest SessionTimeoutTest SessionUpgradeTest StatTest SyncCallTest
    WatchEventWhenAutoResetTest WatcherFuncTest WatcherTest ZooKeeperQuotaTest
    ReadOnlyModeWithSSLTest SSLAuthTest SaslAuthDesignatedClientTest SaslAuthDesignatedServerTest
    SaslAuthFailDesignatedClientTest SaslAuthFailFipsModeTest SaslAuthFailTest SaslAuthMissingClientConfigTest
    SaslAuthRequiredFailNoSASLTest SaslAuthRequiredFailWrongSASLTest SaslAuthRequiredMultiClientTest SaslAuthRequiredTest
    SaslDigestAuthOverSSLTest SaslKerberosAuthOverSSLTest SaslSuperUserTest`,
  'org.apache.zookeeper': `
    GetAllChildrenNumberTest GetEphemeralsTest RemoveWatchesCmdTest RemoveWatchesTest SaslAuthTest ZKUtilTest ZooKeeperTest`,
  'org.apache.zookeeper.server.quorum.auth': `
    QuorumAuthObserverTest QuorumAuthUpgradeTest QuorumDigestAuthTest QuorumKerberosAuthTest QuorumKerberosHostBasedAuthTest`,
  'org.apache.zookeeper.server.embedded': 'ZookeeperServerClusterMutualAuthTest ZookeeperServerSslEmbeddedTest',
  'org.apache.zookeeper.server.admin': 'JettyAdminServerTest',
};

const classes = Object.entries(CLASSES_BY_PACKAGE).flatMap(([javaPackage, names]) =>
  names
    .trim()
    .split(/\s+/)
    .map((name) => `${javaPackage}.${name}`),
);

/** The other tests of this class are excluded. */
const CLIENT_SSL_TESTS = [
  'testClientServerSSLWithCnxnClassName',
  'testClientServerSSL_positive',
  'testClientServerSSL_negative',
  'testClientServerSSL_withPasswordFromFile',
  'testClientServerUnifiedPort',
  'testClientServerUnifiedPortWithCnxnClassName',
  'testSecureStandaloneServer',
].map((method) => `org.apache.zookeeper.test.ClientSSLTest#${method}`);

const TEST_DATA = join(interopPaths.fullSuites, 'zookeeper-data');
/** Tests of host name verification connect to the machine's own name, which this file maps to a loopback address that no certificate has. */
const HOSTS_FILE = join(TEST_DATA, 'hosts');

/** The files that the tests of TLS and SASL expect. They are in ZooKeeper's source tree, but not in its jar. */
async function createCredentials(): Promise<void> {
  const directory = join(TEST_DATA, 'ssl');
  await mkdir(directory, { recursive: true });
  for (const command of [
    '-genkeypair -keystore testKeyStore.jks -keyalg RSA -validity 3650 -dname CN=localhost -ext san=dns:localhost,ip:127.0.0.1',
    '-exportcert -keystore testKeyStore.jks -file test.cer',
    '-importcert -keystore testTrustStore.jks -file test.cer -noprompt',
  ]) {
    const args = `${command} -alias test -storetype JKS -storepass testpass -keypass testpass`.split(' ');
    await runInstaller({ program: 'keytool', args, directory });
  }
  const module = 'org.apache.zookeeper.server.auth.DigestLoginModule required';
  await writeFile(
    join(directory, 'test_jaas_server_auth.conf'),
    `QuorumServer { ${module} user_member="secret"; };\nQuorumLearner { ${module} username="member" password="secret"; };\n`,
  );
}

function jvmFlagsOf(name: string): string[] {
  return [
    // The digest of `super:test`, as in ZooKeeper's build.
    '-Dzookeeper.DigestAuthenticationProvider.superDigest=super:D/InIHSb7yEEbrWz8b9l71RjZJU=',
    `-Dtest.data.dir=${TEST_DATA}`,
    `-DexcludedTests=${omittedTests.flatMap(({ tests }) => tests).join(',')}`,
    // The classes set these two themselves, but only after their first server has started.
    ...(name === 'BufferSizeTest' ? ['-Djute.maxbuffer=100'] : []),
    ...(name === 'SaslAuthDesignatedClientTest' ? ['-Dzookeeper.letAnySaslUserDoX=anyone'] : []),
    ...(name.startsWith('ClientSSLTest') ? [`-Djdk.net.hosts.file=${HOSTS_FILE}`] : []),
  ];
}

/** The tests of Apache ZooKeeper that check what a client sees. */
export const zookeeper: Suite = {
  name: 'zookeeper',
  title: 'Apache ZooKeeper',
  version: '3.9.7',
  description:
    `${classes.length + 1} JUnit classes that use a server through its ports. They expect it in their own JVM. Here, each standalone ` +
    'server and each member of an ensemble is a process of this server, and the checks of JMX beans in the base classes are disabled. ' +
    'The tests of embedded servers get their roles from `srvr` instead of JMX. `QuorumSSLTest` uses RSA keys of 2,048 bits, and ' +
    '`SSLHostnameVerificationTest` waits eight seconds for a connection instead of one.',
  knownFailures,
  races,
  exclusions,
  async install() {
    await installJunitTests();
    await buildIfChanged(TEST_DATA, [import.meta.filename], createCredentials);
    await writeFile(HOSTS_FILE, `127.0.0.1 localhost\n127.0.0.2 ${hostname()}\n`);
  },
  run: ({ cache }) => runClasses([...classes, ...CLIENT_SSL_TESTS], cache, races, jvmFlagsOf),
};
