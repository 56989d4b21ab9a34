import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';

interface Schema {
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
  readonly enum?: readonly unknown[];
}

interface Crd {
  readonly spec: {
    readonly names: { readonly kind: string; readonly shortNames?: readonly string[] };
    readonly versions: readonly { readonly name: string; readonly schema: { readonly openAPIV3Schema: Schema } }[];
  };
}

/** The fields of the CRDs with their enumerated values, and the values of the chart, in a checkout. */
export function manifestInterface(root: string): string[] {
  const readYaml = (file: string): unknown => parse(readFileSync(join(root, file), 'utf8'));
  const crds = readdirSync(join(root, 'crds')).filter((file) => file.endsWith('.yaml'));
  return [
    ...crds.flatMap((file) => crdLines(readYaml(`crds/${file}`) as Crd)),
    ...keysOf(readYaml('config/helm/zabkeeper-operator/values.yaml'), '').map((key) => `chart ${key.slice(1)}`),
  ];
}

function crdLines({ spec: { names, versions } }: Crd): string[] {
  return [
    ...(names.shortNames ?? []).map((name) => `resource ${names.kind} ${name}`),
    ...versions.flatMap(({ name, schema }) => fieldLines(schema.openAPIV3Schema, `field ${name} ${names.kind}`)),
  ];
}

/** Only the leaves, which imply their parents. */
function fieldLines({ properties, items, enum: values }: Schema, path: string): string[] {
  if (items !== undefined) return fieldLines(items, `${path}[]`);
  if (properties === undefined) return [path, ...(values ?? []).map((value) => `${path}=${String(value)}`)];
  return Object.entries(properties).flatMap(([name, schema]) => fieldLines(schema, `${path}.${name}`));
}

/** The paths of all keys in JSON data. `*` stands for an index, an id or the path of a znode. */
export function keysOf(value: unknown, parent: string): string[] {
  if (value === null || typeof value !== 'object') return [];
  return Object.entries(value).flatMap(([key, item]) => {
    const isName = !/^(-?\d+$|\/)/.test(key);
    const path = `${parent}.${isName ? key : '*'}`;
    return (isName ? [path] : []).concat(keysOf(item, path));
  });
}

/** The names in `docs/reference` and the former alerts of a checkout. `make check` ensures that these are generated from the current code. */
export function documentedInterface(root: string): string[] {
  const page = (name: string): string => readFileSync(join(root, `docs/reference/${name}.md`), 'utf8');
  const firstCells = /(?<=^\| `)[^`]+(?=`)/gm;
  const keysWithEffect = page('zoo-cfg').split('## Ignored keys')[0] ?? '';
  return [
    ...find('alert', page('alerts'), /(?<=^### )\w+$/gm),
    ...find('alert', readFileSync(join(root, 'config/former-alerts/rules.yaml'), 'utf8'), /(?<=- alert: )\w+$/gm),
    ...find('code', page('errors'), /\bZK_[A-Z_]+/g),
    ...find(
      'condition',
      page('conditions')
        .split(/^### Conditions$/m)[1]
        ?.split('###')[0] ?? '',
      firstCells,
    ),
    ...find('exit', page('errors'), /(?<=^\| `)\d+(?=`)/gm),
    ...find('key', keysWithEffect, firstCells),
    ...find('metric', page('metrics'), firstCells),
    ...find('reason', page('conditions'), /(?<=^#### |`)(?:[A-Z][a-z0-9]+)+(?=$|`)/gm),
    ...commandLines('zabctl', page('zabctl')),
    ...commandLines('kubectl zab', page('kubectl-zab')),
    ...commandLines('zabkeeper', page('programs').split('## Helm values')[0] ?? ''),
  ];
}

/** The commands of a program, each with its options and their choices, and its environment variables. */
function commandLines(program: string, page: string): string[] {
  const sections = page.split(new RegExp(`^#+ (?=${program} )`, 'm'));
  return [
    ...find(`variable ${program}`, page, /\b(?!ZK_)[A-Z][A-Z0-9]+(?:_[A-Z0-9]+)+\b|(?<=variable: `)\w+/g),
    ...sections.flatMap((section, index) => {
      const command = index === 0 ? program : section.slice(0, section.indexOf('\n'));
      const options = section.match(/^(?:\| `| {2})-.*/gm) ?? [];
      return [`command ${command}`].concat(options.flatMap((row) => optionLines(command, row)));
    }),
  ];
}

function optionLines(command: string, row: string): string[] {
  const flags = /-[\w-]+(?:, --[\w-]+)?/.exec(row)?.[0].split(', ') ?? [];
  const choices = /One of ([^.]*)/.exec(row)?.[1]?.match(/(?<=`)[\w-]+(?=`)/g) ?? [];
  return [...flags, ...choices.map((choice) => `${flags.at(-1)}=${choice}`)].map((flag) => `flag ${command} ${flag}`);
}

function find(kind: string, text: string, pattern: RegExp): string[] {
  return (text.match(pattern) ?? []).map((name) => `${kind} ${name}`);
}
