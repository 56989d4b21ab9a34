import { OpCode } from '../../raw/operations.ts';

/** Of ClickHouse. In these scenarios, only the older one sends filteredList, which it uses for every list. */
export const VERSIONS = ['25.8', '26.12'] as const;

type Version = (typeof VERSIONS)[number];

/** SQL statements for a new instance of ClickHouse. They end by dropping their tables. */
export interface Scenario {
  readonly name: string;
  readonly version: Version;
  readonly statements: readonly string[];
  /** The results of all statements, as lines of CSV. */
  readonly output: readonly string[];
  /** The types of requests that ClickHouse must have sent. */
  readonly requests: readonly number[];
  /** The znode of the tables, which must not exist afterwards. */
  readonly path: string;
}

const MULTI_READ = 22;

const listRequest = (version: Version): number => (version === '25.8' ? OpCode.filteredList : OpCode.getChildren2);

const keeperMap: Scenario = {
  // 25.8 rejects this engine in the Memory database of the scenarios.
  version: '26.12',
  name: 'KeeperMap',
  statements: [
    "CREATE TABLE map (key UInt32, value UInt32) ENGINE = KeeperMap('/map') PRIMARY KEY key",
    'INSERT INTO map SELECT number, 1 FROM numbers(1000)',
    'INSERT INTO map SELECT number, 2 FROM numbers(900, 200)',
    'SELECT sum(value) FROM map WHERE key IN (1, 950, 5000)',
    'ALTER TABLE map DELETE WHERE key < 100',
    'SELECT count(), sum(value) FROM map',
    'DROP TABLE map SYNC',
  ],
  output: ['3', '1000,1200'],
  requests: [MULTI_READ, OpCode.createIfNotExists],
  path: '/maps/map',
};

const replicatedMergeTree = (version: Version): Scenario => ({
  version,
  name: 'ReplicatedMergeTree',
  statements: [
    "CREATE TABLE one (key UInt32) ENGINE = ReplicatedMergeTree('/tables/events', 'one') ORDER BY key",
    "CREATE TABLE two (key UInt32) ENGINE = ReplicatedMergeTree('/tables/events', 'two') ORDER BY key",
    'SELECT total_replicas FROM system.replicas',
    'DROP TABLE two SYNC',
    'SELECT total_replicas FROM system.replicas',
    'DROP TABLE one SYNC',
  ],
  output: ['2', '2', '1'],
  requests: [listRequest(version), OpCode.createIfNotExists, OpCode.removeRecursive],
  path: '/tables/events',
});

/** The second query finds nothing, because the first has recorded the files as processed. */
function s3Queue(bucketUrl: string, mode: 'ordered' | 'unordered'): Scenario {
  return {
    version: '26.12',
    name: `S3Queue ${mode}`,
    statements: [
      'SET stream_like_engine_allow_direct_select = 1',
      `CREATE TABLE queue (number UInt32) ENGINE = S3Queue('${bucketUrl}/*.csv', NOSIGN, 'CSV')
       SETTINGS mode = '${mode}', keeper_path = '/queues/${mode}', commit_on_select = 1`,
      'SELECT sum(number) FROM queue',
      'SELECT sum(number) FROM queue',
      'DROP TABLE queue SYNC',
    ],
    output: ['6', '0'],
    requests: [MULTI_READ, OpCode.checkNotExists, OpCode.removeRecursive],
    path: `/queues/${mode}`,
  };
}

/** All scenarios. Together they use each request of Keeper. */
export function scenarios(bucketUrl: string): readonly Scenario[] {
  return [
    keeperMap,
    ...VERSIONS.map(replicatedMergeTree),
    s3Queue(bucketUrl, 'ordered'),
    s3Queue(bucketUrl, 'unordered'),
  ];
}
