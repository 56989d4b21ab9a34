import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { parseAllDocuments, stringify } from 'yaml';
import { FORMER_ALERTS } from '../../src/api/former-names.ts';
import { runProgram } from '../support/run-program.ts';
import { interopPaths } from '../support/server-programs.ts';
import { cases, healthy, MINUTES } from './support/alert-cases.ts';

// Evaluates the alert rules of config/prometheus with Prometheus' promtool: each case makes one thing go wrong in a healthy system.

/** A rule fires long before the end of a case, so that few evaluations suffice, and each takes time. */
const EVALUATION_INTERVAL = '5m';

interface PrometheusRule {
  readonly spec: { readonly groups: readonly { readonly rules: readonly { readonly alert: string }[] }[] };
}

let directory: string;
let alertNames: readonly string[];

before(async () => {
  directory = await mkdtemp(join(tmpdir(), 'zabkeeper-alerts-'));
  const rules = await Promise.all(
    ['prometheus/ensemble-rules', 'prometheus/operator-rules', 'former-alerts/rules'].map(readRules),
  );
  const groups = rules.flatMap(({ spec }) => spec.groups);
  alertNames = groups.flatMap((group) => group.rules).map(({ alert }) => alert);
  await writeFile(join(directory, 'rules.yaml'), stringify({ groups }));
});
after(() => rm(directory, { recursive: true, force: true }));

async function readRules(name: string): Promise<PrometheusRule> {
  const text = await readFile(new URL(`../../config/${name}.yaml`, import.meta.url), 'utf8');
  const [document] = parseAllDocuments(text);
  return document?.toJS() as PrometheusRule;
}

for (const [number, { when, series, alerts }] of cases.entries()) {
  test(`${when}: ${alerts.length === 0 ? 'no alert' : alerts.join(', ')}`, async () => {
    const file = join(directory, `${number}.yaml`);
    await writeFile(file, stringify(promtoolTest({ ...healthy, ...series }, alerts.flatMap(withFormerName))));
    const { exitCode, output } = await runProgram({ program: interopPaths.promtool, args: ['test', 'rules', file] });
    assert.equal(exitCode, 0, output);
  });
}

test('every alert has a case', () => {
  const raised = new Set(cases.flatMap(({ alerts }) => alerts).flatMap(withFormerName));
  assert.deepEqual(
    alertNames.filter((name) => !raised.has(name)),
    [],
  );
});

function withFormerName(alert: string): string[] {
  return [alert, FORMER_ALERTS[alert] ?? []].flat();
}

/** @see https://prometheus.io/docs/prometheus/latest/configuration/unit_testing_rules/ */
function promtoolTest(series: Readonly<Record<string, string | undefined>>, alerts: readonly string[]): object {
  const present = Object.entries(series).flatMap(([name, values]) =>
    values === undefined ? [] : [{ series: name, values }],
  );
  const query = {
    expr: 'count by (alertname) (ALERTS{alertstate="firing"}) > bool 0',
    eval_time: `${MINUTES}m`,
    exp_samples: alerts.map((alert) => ({ labels: `{alertname="${alert}"}`, value: 1 })),
  };
  return {
    rule_files: ['rules.yaml'],
    evaluation_interval: EVALUATION_INTERVAL,
    tests: [{ interval: '1m', input_series: present, promql_expr_test: [query] }],
  };
}
