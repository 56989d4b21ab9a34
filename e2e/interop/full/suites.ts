import { hbase } from './applications/hbase/suite.ts';
import { kafka } from './applications/kafka/suite.ts';
import { solr } from './applications/solr/suite.ts';
import { clickHouse } from './clickhouse/clickhouse.ts';
import { goZookeeper } from './clients/go-zookeeper.ts';
import { kazoo } from './clients/kazoo.ts';
import { zookeeperAsync } from './clients/zookeeper-async.ts';
import { curator } from './junit/curator.ts';
import { zookeeper } from './junit/zookeeper.ts';
import type { Suite } from './suite.ts';
import { takeOverSuites } from './take-over/suites.ts';

export const junitSuites: readonly Suite[] = [zookeeper, curator];

/** All suites, in the order of the table. */
export const suites: readonly Suite[] = [
  ...junitSuites,
  kazoo,
  goZookeeper,
  zookeeperAsync,
  kafka,
  solr,
  hbase,
  clickHouse,
  ...takeOverSuites,
];
