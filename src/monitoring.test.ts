import assert from 'node:assert/strict';
import { readdir, readFile } from 'node:fs/promises';
import { before, test } from 'node:test';
import { parser } from '@prometheus-io/lezer-promql';
import { parseAllDocuments } from 'yaml';
import { readExportedMetrics, type ExportedMetrics } from './tools/docs/exported-metrics.ts';
import { metricsPage } from './tools/docs/metrics-page.ts';

/** The names of the exported metrics, by Prometheus job. */
const exportedMetrics = new Map<string, ReadonlySet<string>>();

let exported: ExportedMetrics;

before(async () => {
  exported = await readExportedMetrics();
  exportedMetrics.set('zabkeeper', sampleNames(exported.leader));
  exportedMetrics.set('zabkeeper-operator', sampleNames(exported.operator));
  exportedMetrics.set('zabkeeper-archiver', sampleNames(exported.archiver));
});

function sampleNames(text: string): ReadonlySet<string> {
  return new Set(text.split('\n').flatMap((line) => /^[a-z]\w*/.exec(line)?.[0] ?? []));
}

interface MetricSelector {
  readonly name: string;
  readonly job: string | undefined;
}

/** The metrics that a PromQL query selects. */
function metricSelectors(query: string): MetricSelector[] {
  // Grafana replaces this variable.
  const expression = query.replaceAll('$__rate_interval', '5m');
  const selected: MetricSelector[] = [];
  parser.parse(expression).iterate({
    enter: (node) => {
      assert.ok(
        !node.type.isError,
        `invalid PromQL near '${expression.slice(node.from, node.from + 20)}': ${expression}`,
      );
      if (node.name !== 'VectorSelector') return;
      const selector = expression.slice(node.from, node.to);
      const job = /job="([^"]*)"/.exec(selector)?.[1];
      selected.push({ name: /^\w+/.exec(selector)?.[0] ?? selector, job });
    },
  });
  return selected;
}

function assertExported(query: string, where: string): void {
  const selected = metricSelectors(query);
  assert.notEqual(selected.length, 0, `${where} selects no metric: ${query}`);
  for (const { name, job } of selected) {
    const jobs = job === undefined ? [...exportedMetrics.keys()] : [job];
    const isExported = jobs.some((one) => exportedMetrics.get(one)?.has(name));
    assert.ok(isExported, `${where} uses ${name}, which is not exported by ${jobs.join(' or ')}`);
  }
}

interface Rule {
  readonly alert: string;
  readonly expr: string;
  readonly annotations: Readonly<Record<string, string>>;
}

interface PrometheusRule {
  readonly spec: { readonly groups: readonly { readonly rules: readonly Rule[] }[] };
}

for (const file of ['ensemble-rules', 'operator-rules']) {
  test(`alerts in config/prometheus/${file}.yaml use exported metrics and have all annotations`, async () => {
    const text = await readFile(new URL(`../config/prometheus/${file}.yaml`, import.meta.url), 'utf8');
    const documents = parseAllDocuments(text).map((document) => document.toJS() as PrometheusRule);
    const rules = documents.flatMap(({ spec }) => spec.groups).flatMap((group) => group.rules);
    assert.ok(rules.length > 5);
    for (const { alert, expr, annotations } of rules) {
      assertExported(expr, alert);
      assert.deepEqual(Object.keys(annotations), ['summary', 'description', 'runbook_url'], alert);
    }
  });
}

interface Dashboard {
  readonly templating: { readonly list: readonly { readonly type: string; readonly query: string }[] };
  readonly panels: readonly { readonly title: string; readonly targets?: readonly { readonly expr: string }[] }[];
}

test('all metrics in the dashboard are exported', async () => {
  const url = new URL('../config/grafana/zabkeeper-ensemble.json', import.meta.url);
  const { panels, templating } = JSON.parse(await readFile(url, 'utf8')) as Dashboard;
  for (const { title, targets = [] } of panels) for (const { expr } of targets) assertExported(expr, title);
  for (const { query } of templating.list.filter(({ type }) => type === 'query')) {
    assertExported(/^label_values\((.*), \w+\)$/.exec(query)?.[1] ?? '', query);
  }
});

test('PromQL in the documentation uses exported metrics', async () => {
  const folder = new URL('../docs/', import.meta.url);
  const pages = (await readdir(folder, { recursive: true })).filter((path) => /^[a-z].*\.md$/.test(path));
  const blocks = await Promise.all(
    pages.map(async (path) => {
      const text = await readFile(new URL(path, folder), 'utf8');
      return [...text.matchAll(/^```promql\n([^`]*)```$/gm)].map(([, query = '']) => ({ path, query }));
    }),
  );
  assert.ok(blocks.flat().length > 20);
  for (const { path, query } of blocks.flat()) assertExported(query, path);
});

test('the reference lists all exported metrics (make generate)', async () => {
  const reference = await readFile(new URL('../docs/reference/metrics.md', import.meta.url), 'utf8');
  assert.equal(metricsPage(exported), reference);
});

test('a metric that is not exported, and invalid PromQL, are detected', () => {
  assert.throws(
    () => assertExported('rate(jvm_pauses{job="zabkeeper"}[5m]) > 1', 'test'),
    /jvm_pauses, which is not exported by zabkeeper/,
  );
  assert.throws(() => assertExported('sum(uptime', 'test'), /invalid PromQL/);
});
