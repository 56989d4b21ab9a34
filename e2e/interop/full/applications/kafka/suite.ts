import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Suite } from '../../suite.ts';
import { formatProperties, SESSION_TIMEOUT_MS } from '../application.ts';
import { failoverScenario } from '../scenario.ts';

/** The version is that of `pom.xml`. */
export const kafka: Suite = {
  name: 'kafka',
  title: 'Apache Kafka',
  version: '3.9.2',
  description:
    'The [failover scenario](#the-failover-scenario) with three brokers in ZooKeeper mode, below a chroot. The coordinator is the controller. ' +
    'Topics have six partitions with a replica on each broker, and are written with `acks=all`.',
  ...failoverScenario({
    folder: import.meta.dirname,
    clientClass: 'TopicClient',
    nodeCount: 3,
    coordinatorPath: '/kafka/controller',
    liveNodesPath: '/kafka/brokers/ids',
    jvmFlags: ['-Dorg.slf4j.simpleLogger.showDateTime=true'],
    async configureNode({ id, port, directory, connectString }) {
      const file = join(directory, 'server.properties');
      const lines = formatProperties({
        'broker.id': id,
        listeners: `PLAINTEXT://127.0.0.1:${port}`,
        'log.dirs': join(directory, 'data'),
        'auto.create.topics.enable': false,
        'min.insync.replicas': 2,
        'zookeeper.connect': `${connectString}/kafka`,
        'zookeeper.session.timeout.ms': SESSION_TIMEOUT_MS,
      });
      await writeFile(file, lines.join('\n'));
      return { broker: ['kafka.Kafka', file] };
    },
  }),
};
