import type { ExplainedTests, KnownFailure } from '../suite.ts';

/** Matches a stack trace through one of these lines. Most assertions have no message, so the line tells them apart. */
function thrownAt(lines: Readonly<Record<string, readonly number[]>>): RegExp {
  const places = Object.entries(lines).map(([name, numbers]) => `${name}\\.java:(${numbers.join('|')})`);
  return new RegExp(`\\((${places.join('|')})\\)`);
}

/** Why tests of Apache ZooKeeper fail. */
export const knownFailures: readonly KnownFailure[] = [
  {
    tests: [
      'ACLTest.testAcls',
      'ACLTest.testNettyIpAuthDefault',
      'CreateContainerTest.testMultiWithContainer',
      'CreateContainerTest.testMultiWithContainerSimple',
      'QuorumTest.testLeaderShutdown',
      'ReconfigTest.testJMXBeanAfter*',
      'ReconfigTest.testPortChange',
      'ReconfigTest.testQuorumSystemChange',
      'ReconfigTest.testRoleChange',
      'WatcherTest.testWatcherCount',
    ],
    error: thrownAt({
      ACLTest: [124, 318],
      CreateContainerTest: [139, 150],
      JMXEnv: [85],
      QuorumTest: [160],
      ReconfigTest: [592, 697, 881],
      WatcherTest: [209],
    }),
    reason: 'The test reads Java objects or JMX beans of the server, which is in another process.',
  },
  {
    tests: [
      'ChrootClientTest.testPathValidation',
      'ClientSkipACLTest.testPathValidation',
      'ClientTest.testPathValidation',
      'SaslSuperUserTest.testOtherSuperIsSuper',
      'SessionTest.testMaximumCnxnPerIP',
      'SessionTest.testMinMaxSessionTimeout',
    ],
    error: thrownAt({
      ClientTest: [665],
      SaslSuperUserTest: [154],
      SessionTest: [353, 386],
    }),
    reason:
      'The test changes a setting of the running server, or injects a fault, through a Java method or property. This server has those settings, and reads them when it starts.',
  },
  {
    tests: ['MultiOperationTest.testMultiReadOpCountLimitRejected'],
    error: thrownAt({ MultiOperationTest: [982] }),
    reason: 'This server does not limit the number of operations in a `multiRead`, and ignores `multiRead.maxOps`.',
  },
  {
    tests: ['MultiOperationTest.testMultiReadResponseByteLimitRejected'],
    error: thrownAt({ MultiOperationTest: [1041] }),
    reason:
      'This server limits the reply to a `multiRead` to 64 MiB, and ignores `multiRead.maxResponseBytes`, which the test lowers.',
  },
  {
    tests: [
      'CreateContainerTest.testCascadingDeletion',
      'CreateContainerTest.testFalseEmpty',
      'CreateContainerTest.testMaxNeverUsedInterval',
      'CreateContainerTest.testSimpleDeletion',
      'CreateContainerTest.testSimpleDeletionAsync',
      'CreateTTLTest.testCreate',
      'CreateTTLTest.testCreateAsync',
      'CreateTTLTest.testCreateSequential',
      'CreateTTLTest.testModifying',
      'CreateTTLTest.testMulti',
    ],
    error: thrownAt({ CreateContainerTest: [128, 187, 201, 222, 292], CreateTTLTest: [93, 141, 158, 181, 214] }),
    reason:
      "The test expires znodes with a `ContainerManager` of its own, on the Java server's tree. Curator's tests cover the expiry.",
  },
  {
    tests: ['ReadOnlyModeTest.testSeekForRwServer', 'ReadOnlyModeWithSSLTest.testSeekForRwServerWithSSL'],
    error: thrownAt({ LoggerTestTool: [83] }),
    reason:
      "The test needs the log configuration of ZooKeeper's build, and then suspends a member through a Java method.",
  },
  {
    tests: ['CreateContainerTest.testDeleteContainerShouldBeRejected'],
    error: /expected: <-4> but was: <-6>/,
    reason:
      'Both servers reject the request and close the connection. This one replies `Unimplemented` before it does.',
  },
  {
    tests: ['BufferSizeTest.testStartupFailure*'],
    error: /Server started despite \w+ exceeding jute\.maxbuffer/,
    reason:
      "This server starts with znodes above `jute.maxbuffer`, because here that setting only limits requests. The test also lacks its data files, which are only in ZooKeeper's source tree.",
  },
  ...(process.getuid?.() === 0
    ? [
        {
          tests: ['ZKUtilTest.testUnreadableFileInput'],
          error: thrownAt({ ZKUtilTest: [90] }),
          reason: 'The test expects that it cannot read a local file, which the user root always can.',
        },
      ]
    : []),
];

/** Tests of Apache ZooKeeper that fail now and then. */
export const races: readonly ExplainedTests[] = [
  {
    tests: ['SessionTest.testSessionStateNoDupStateReporting'],
    reason:
      'A race in the test, after its server has stopped: the watcher wakes the test before it records the event `Expired`.',
  },
  {
    tests: ['ClientSSLReloadTest.certficateReloadTest', 'ZookeeperServerSslEmbeddedTest.testStart'],
    reason: 'The test allows ten seconds for the first TLS connection of its JVM, which a busy machine can exceed.',
  },
];

/** Tests that are left out of classes that run. Their names are exact, without `*`. */
export const omittedTests: readonly ExplainedTests[] = [
  {
    tests: [
      'JettyAdminServerTest.testCipherMismatchFails',
      'JettyAdminServerTest.testForceHttpsPortUnificationDisabled',
      'JettyAdminServerTest.testForceHttpsPortUnificationEnabled',
      'JettyAdminServerTest.testForceHttps_withWrongPasswordFromFile',
      'JettyAdminServerTest.testHandshakeWithSupportedProtocol',
      'JettyAdminServerTest.testHandshakeWithUnsupportedProtocolFails',
      'JettyAdminServerTest.testJettyAdminServer',
    ],
    reason: 'They create the Java object of the admin port, without a server.',
  },
];

/** Why tests of Apache ZooKeeper do not run. */
export const exclusions: readonly ExplainedTests[] = [
  ...omittedTests,
  {
    tests: ['CommandAuthTest.*', 'NettyServerCnxnFactoryTest.*', 'NettyServerCnxnTest.*', 'X509AuthFailureTest.*'],
    reason: 'They read or change Java objects of the running server, or call its admin commands as Java methods.',
  },
  {
    tests: [
      '*FileLoaderTest.*',
      'KerberosTicketRenewalTest.*',
      'MiniKdcTest.*',
      'PemReaderTest.*',
      'SaslClientTest.*',
      'SaslServerCallbackHandlerTest.*',
      'UnifiedServerSocket*',
      'X509AuthTest.*',
      'X509UtilTest.*',
      'ZKHostnameVerifierTest.*',
      'ZKTrustManagerTest.*',
    ],
    reason: 'They test Java classes for TLS and SASL, and start no server.',
  },
  {
    tests: ['KeyAuthClientTest.*', 'ClientSSLTest.testSecureStandaloneServerAuthFail'],
    reason: 'They load a Java class into the server, as an authentication plugin.',
  },
  {
    tests: ['DataTreeTest.*', 'FLETest.*', 'QuorumPeerMainTest.*', 'ThrottledOp*'],
    reason:
      'The remaining classes, such as these, are not selected. They test Java classes of client and server directly, or start and control their servers through further Java interfaces.',
  },
  { tests: ['QuorumTest.testSessionMove'], reason: 'Disabled by ZooKeeper.' },
];
