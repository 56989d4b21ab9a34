import type { ExplainedTests } from '../suite.ts';

/** Why tests of Apache ZooKeeper fail. */
export const knownFailures: readonly ExplainedTests[] = [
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
    reason: 'The test reads Java objects or JMX beans of the server, which is in another process.',
  },
  {
    tests: [
      'ChrootClientTest.testPathValidation',
      'ClientSkipACLTest.testPathValidation',
      'ClientTest.testPathValidation',
      'SessionTest.testMaximumCnxnPerIP',
      'SessionTest.testMinMaxSessionTimeout',
    ],
    reason: 'The test calls Java methods of the running server, to change a setting or to inject a fault.',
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
    reason:
      "The test expires znodes with a `ContainerManager` of its own, on the Java server's tree. Curator's tests cover the expiry.",
  },
  {
    tests: ['ReadOnlyModeTest.testSeekForRwServer'],
    reason:
      "The test needs the log configuration of ZooKeeper's build, and then suspends a member through a Java method.",
  },
  {
    tests: ['BufferSizeTest.testStartupFailure*'],
    reason:
      "The test needs data files from ZooKeeper's source tree. It expects a server not to start with znodes above `jute.maxbuffer`; here that setting only limits requests.",
  },
  {
    tests: ['SessionTest.testSessionStateNoDupStateReporting'],
    reason:
      'A race in the test, after its server has stopped: the watcher wakes the test before it records the event `Expired`.',
  },
  {
    tests: ['ZKUtilTest.testUnreadableFileInput'],
    reason: 'The test expects that it cannot read a local file, which the user root always can.',
  },
];

/** Why tests of Apache ZooKeeper do not run. */
export const exclusions: readonly ExplainedTests[] = [
  {
    tests: ['*Sasl*', '*SSL*', '*X509*'],
    reason:
      'They configure the embedded server through Java objects and JKS key stores. `make interop` tests TLS and SASL with the same client.',
  },
  {
    tests: ['KeyAuthClientTest.*'],
    reason: 'It loads a Java class into the server: the example for authors of authentication plugins.',
  },
  {
    tests: ['DataTreeTest.*', 'FLETest.*', 'QuorumPeerMainTest.*', 'ThrottledOp*'],
    reason:
      'The remaining classes, such as these, are not selected. They test Java classes of client and server directly, or start and control their servers through further Java interfaces.',
  },
  { tests: ['QuorumTest.testSessionMove'], reason: 'Disabled by ZooKeeper.' },
];
