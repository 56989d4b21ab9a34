import { copyFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Suite } from '../../suite.ts';
import { formatProperties, SESSION_TIMEOUT_MS, type Application } from '../application.ts';
import { failoverScenario } from '../scenario.ts';

/** Two nodes of SolrCloud. */
export const solrApplication: Application = {
  folder: import.meta.dirname,
  clientClass: 'CollectionClient',
  nodeCount: 2,
  coordinatorPath: '/overseer_elect/leader',
  liveNodesPath: '/live_nodes',
  jvmFlags: ['-Dlog4j2.level=INFO', `-Dconfigset=${join(import.meta.dirname, 'configset')}`],
  async configureNode({ port, directory, connectString }) {
    await copyFile(join(import.meta.dirname, 'solr.xml'), join(directory, 'solr.xml'));
    const flags = formatProperties(
      { hostPort: port, zkHost: connectString, zkClientTimeout: SESSION_TIMEOUT_MS },
      '-D',
    );
    return { solr: [...flags, 'SolrNode', directory] };
  },
};

/** The version is that of `pom.xml`. */
export const solr: Suite = {
  name: 'solr',
  title: 'Apache Solr',
  version: '9.10.1',
  description:
    'The [failover scenario](#the-failover-scenario) with two nodes of SolrCloud. The coordinator is the overseer. ' +
    'Collections have two shards with a replica on each node, and their configuration is stored in znodes.',
  ...failoverScenario(solrApplication),
};
