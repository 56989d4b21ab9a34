import { basename } from 'node:path';
import { parse, parseAllDocuments, stringify } from 'yaml';
import { listFolder, readProjectFile, writeOrCheck } from './generated-files.ts';

// Copies the objects of the Kustomize bases into files/ of the Helm chart, because a chart can read only its own files. Its templates
// parse them, and set the fields that depend on the release.

const FILES = 'config/helm/zabkeeper-operator/files';
const BASES = [
  'crds',
  'config/user-roles',
  'config/rbac',
  'config/admission',
  'config/prometheus',
  'config/former-alerts',
  'config/network-policy',
];

/** Reads the objects of a Kustomize base, in the order of its kustomization. */
function readBase(base: string): unknown[] {
  const name = listFolder(base).find((file) => /^kustomization(\.yaml)?$/i.test(file)) ?? '';
  const { resources } = parse(readProjectFile(`${base}/${name}`)) as { resources: string[] };
  return resources.flatMap((file) =>
    parseAllDocuments(readProjectFile(`${base}/${file}`)).map((document): unknown => document.toJS()),
  );
}

const files = new Map<string, string>();
for (const base of BASES) {
  // Helm reads YAML 1.1, in which a string such as `Off` needs quotes.
  const objects = stringify(readBase(base), { version: '1.1', lineWidth: 0, aliasDuplicateObjects: false });
  files.set(
    `${FILES}/${basename(base)}.yaml`,
    `# Generated from ${base} by \`make generate\`; do not edit.\n${objects}`,
  );
}
for (const name of listFolder('config/grafana').filter((file) => file.endsWith('.json'))) {
  files.set(`${FILES}/${name}`, readProjectFile(`config/grafana/${name}`));
}
writeOrCheck(files, [FILES]);
