import { pathToFileURL } from 'node:url';
import type { Suite } from '../../suite.ts';
import { formatProperties, SESSION_TIMEOUT_MS } from '../application.ts';
import { failoverScenario } from '../scenario.ts';

/** HBase uses internals of these packages. */
const OPENED_PACKAGES = ['java.io', 'java.lang', 'java.lang.reflect', 'java.nio', 'jdk.internal.misc', 'sun.nio.ch'];

/** The version is that of `pom.xml`. */
export const hbase: Suite = {
  name: 'hbase',
  title: 'Apache HBase',
  version: '2.6.4',
  description:
    'The [failover scenario](#the-failover-scenario) with two nodes, each a master and a region server, on a local file system. The coordinator ' +
    'is the active master. Tables have four regions; those of the killed server are recovered from its write-ahead log.',
  ...failoverScenario({
    folder: import.meta.dirname,
    clientClass: 'TableClient',
    nodeCount: 2,
    coordinatorPath: '/hbase/master',
    liveNodesPath: '/hbase/rs',
    jvmFlags: [
      '-Dorg.slf4j.simpleLogger.showDateTime=true',
      ...OPENED_PACKAGES.map((name) => `--add-opens=java.base/${name}=ALL-UNNAMED`),
    ],
    configureNode({ port, directory, sharedDirectory, connectString }) {
      const settings = {
        'hbase.cluster.distributed': true,
        'hbase.zookeeper.quorum': connectString,
        'zookeeper.session.timeout': SESSION_TIMEOUT_MS,
        'hbase.rootdir': pathToFileURL(sharedDirectory).href,
        'hbase.tmp.dir': directory,
        // The defaults of these two need HDFS.
        'hbase.unsafe.stream.capability.enforce': false,
        'hbase.wal.provider': 'filesystem',
        'hbase.master.hostname': 'localhost',
        'hbase.master.ipc.address': '127.0.0.1',
        'hbase.master.port': 0,
        'hbase.master.info.port': -1,
        'hbase.unsafe.regionserver.hostname': 'localhost',
        'hbase.regionserver.ipc.address': '127.0.0.1',
        'hbase.regionserver.port': port,
        'hbase.regionserver.info.port': -1,
      };
      const args = [...formatProperties(settings, '-D'), 'start'];
      return Promise.resolve({
        master: ['org.apache.hadoop.hbase.master.HMaster', ...args],
        'region-server': ['org.apache.hadoop.hbase.regionserver.HRegionServer', ...args],
      });
    },
  }),
};
