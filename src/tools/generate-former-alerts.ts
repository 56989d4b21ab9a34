import { parse, stringify } from 'yaml';
import { FORMER_ALERTS } from '../api/former-names.ts';
import { listFolder, readProjectFile, writeOrCheck } from './generated-files.ts';

// Copies the alerts that were renamed, under their former names. They are a base of their own, because with it each of them fires twice.

interface PrometheusRule {
  readonly spec: { readonly groups: readonly { readonly rules: readonly { readonly alert: string }[] }[] };
}

const NAME = 'zabkeeper-former-names';

const rules = listFolder('config/prometheus')
  .filter((name) => name.endsWith('-rules.yaml'))
  .flatMap((name) => (parse(readProjectFile(`config/prometheus/${name}`)) as PrometheusRule).spec.groups)
  .flatMap((group) => group.rules)
  .flatMap((rule) => (rule.alert in FORMER_ALERTS ? [{ ...rule, alert: FORMER_ALERTS[rule.alert] }] : []));

const manifest = {
  apiVersion: 'monitoring.coreos.com/v1',
  kind: 'PrometheusRule',
  metadata: { name: NAME, namespace: 'zabkeeper-system' },
  spec: { groups: [{ name: NAME, rules }] },
};
const header = '# Generated from config/prometheus and src/api/former-names.ts by `make generate`; do not edit.\n';
writeOrCheck(new Map([['config/former-alerts/rules.yaml', header + stringify(manifest, { lineWidth: 0 })]]));
