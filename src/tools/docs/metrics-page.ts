import type { ExportedMetrics } from './exported-metrics.ts';
import { code, codeBlock, divide, page, prose, table, type Blocks } from './markdown.ts';

/** The first metric of each section with its title. */
const MEMBER_SECTIONS: Readonly<Record<string, string>> = {
  uptime: 'Server',
  min_latency: 'Clients',
  znode_count: 'Data',
  election_epoch: 'Ensemble',
  ack_latency: 'Ensemble, only on the leader',
  fsynctime: 'Log and snapshots',
  open_file_descriptor_count: 'File descriptors',
  zabkeeper_serving: 'Metrics that Apache ZooKeeper does not have',
};

const OPERATOR_SECTIONS: Readonly<Record<string, string>> = {
  zabkeeper_operator_reconciliations_total: 'Work of the operator',
  zabkeeper_operator_cluster_members: 'Clusters and backups',
};

interface Metric {
  readonly name: string;
  readonly type: string;
  readonly help: string;
}

/** `docs/reference/metrics.md`: all metrics of members, operator and archiver. */
export function metricsPage({ leader, operator, archiver }: ExportedMetrics): string {
  const { process = [], own: ofMembers = [] } = Object.groupBy(parse(leader), sourceOf);
  const { own: ofOperator = [] } = Object.groupBy(parse(operator), sourceOf);
  return page(
    'Metrics',
    'the metrics that running servers export',
    'Members export metrics for Prometheus at port 7000, the operator at port 8080. `kubectl apply -k config/prometheus` makes the Prometheus operator scrape them, and adds the [alerts](alerts.md).',
    codeBlock('sh', 'kubectl port-forward example-0 7000 &\ncurl -s localhost:7000/metrics'),
    'Metrics of members have the names that Apache ZooKeeper gives them, so its dashboards and alerts work. The four-letter word `mntr` and the admin command `/commands/monitor` show the same values. Each summary has quantiles of its latest 1024 values, a sum and a count.',
    '## Members',
    sections(ofMembers, MEMBER_SECTIONS),
    '## Operator',
    'Each replica of the operator exports all metrics. Those about resources are the same on every replica, so take their maximum, not their sum.',
    sections(ofOperator, OPERATOR_SECTIONS),
    '## Archiver',
    'The [archiver](../guide/archive.md) exports these at its `--status-port`, which is 8080 in Kubernetes.',
    metricTable(parse(archiver)),
    '## Node.js processes',
    'Members, operator and archiver also export these metrics of their process.',
    metricTable(process),
  );
}

function sourceOf({ name }: Metric): 'process' | 'own' {
  return /^(process|nodejs)_/.test(name) ? 'process' : 'own';
}

function sections(metrics: readonly Metric[], starts: Readonly<Record<string, string>>): Blocks {
  return divide(metrics, ({ name }) => name, starts).map(({ title, items }) => [`### ${title}`, metricTable(items)]);
}

function metricTable(metrics: readonly Metric[]): string {
  return table(
    ['Metric', 'Meaning'],
    metrics.map(({ name, type, help }) => [code(name), `${prose(help)}<br>${type}`]),
  );
}

/** @see https://prometheus.io/docs/instrumenting/exposition_formats/ */
function parse(text: string): readonly Metric[] {
  return [...text.matchAll(/^# HELP (\w+) (.*)\n# TYPE \w+ (\w+)$/gm)].map(([, name = '', help = '', type = '']) => ({
    name,
    type,
    help,
  }));
}
