import type { ExplainedTests, Suite } from '../suite.ts';
import { installJunitTests, listClasses } from './junit.ts';
import { runClasses, simpleName } from './run-classes.ts';

const VERSION = '5.9.0';
const EXCLUDED_CLASS = 'TestLeaderSelectorEdges';

const races: readonly ExplainedTests[] = [
  {
    tests: ['TestInterProcessMutex.testReentrant2Threads'],
    reason:
      'A race in the test: one thread holds a lock for 10 seconds, and another one must fail to get it within 10 seconds.',
  },
  {
    tests: ['TestInterProcessMutex.testKilledSession'],
    reason:
      'A race in the test, also with Apache ZooKeeper: it fakes an expiry in the client while a thread sets its watch. That thread ' +
      'can miss the event, and then waits without a watch in the new session.',
  },
  {
    tests: ['TestInterProcessSemaphoreCluster.testKilledServerWithEnsembleProvider'],
    reason: 'A race in the test, also with Apache ZooKeeper: a thread wakes the test before it counts its lease.',
  },
  {
    tests: [
      'TestReconfiguration.testAdd',
      'TestReconfiguration.testAddAndRemove',
      'TestReconfiguration.testAddAndRemoveWithEmptyList',
      'TestReconfiguration.testAddAsync',
      'TestReconfiguration.testBasicGetConfig',
      'TestReconfiguration.testNewMembersWithEmptyList',
      'TestReconfiguration.testRemoveWithChroot',
      'TestSharedCount.testDisconnectReconnectEventDoesNotFireValueWatcher',
    ],
    reason:
      'A race in the test: it checks the result of a read that a watcher starts in the background, without waiting for that read.',
  },
  {
    tests: ['TestLeaderLatch.testNoServerAtStart'],
    reason: 'A race in the test: its listener wakes the test before it counts the election.',
  },
  {
    tests: ['TestPersistentEphemeralNode.testRecreatesNodeWhenSessionReconnectsMultipleTimes'],
    reason:
      "A race in the test: it can take the recipe's `setData` for the deletion that it waits for, and then looks for the znode just after that deletion.",
  },
  {
    tests: ['TestDistributedQueue.testCustomExecutor'],
    reason:
      'A race in the test, also with Apache ZooKeeper: it fails if the queue visits an item twice, but a cached list can have items that are already consumed.',
  },
  {
    tests: ['TestCuratorCacheConsistency.testConsistencyAfterSimulation'],
    reason:
      'A race in `CuratorCache`, also with Apache ZooKeeper: it compares only versions, and so misses that a znode was deleted during a ' +
      'reconnect and created again.',
  },
];

/** The tests of Apache Curator, the most common client library for Java. */
export const curator: Suite = {
  name: 'curator',
  title: 'Apache Curator',
  version: VERSION,
  description:
    'The tests of `curator-framework` and `curator-recipes`: locks, leader elections, queues, caches, lost sessions, reconfiguration ' +
    'and read-only mode. Each `TestingServer` and each member of a `TestingCluster` is a process of this server.',
  knownFailures: [],
  races,
  exclusions: [
    {
      tests: [`${EXCLUDED_CLASS}.*`],
      reason: 'These three tests inject their faults with a subclass of the Java server (`ChaosMonkeyCnxnFactory`).',
    },
    {
      tests: [
        'TestInterProcessSemaphoreMutex.testReentrant*',
        'TestPathChildrenCacheInCluster.testMissedDelete',
        'TestReconfiguration.testApiPermutations',
        'TestReconfiguration.testNewMembers',
      ],
      reason: 'Disabled by Curator.',
    },
  ],
  install: installJunitTests,
  async run({ cache }) {
    const jars = ['recipes', 'framework'].map((module) => `curator-${module}-${VERSION}-tests.jar`);
    const classes = (await Promise.all(jars.map(listClasses))).flat();
    const tests = classes.filter((name) => simpleName(name).startsWith('Test') && simpleName(name) !== EXCLUDED_CLASS);
    return runClasses(tests, cache, races);
  },
};
