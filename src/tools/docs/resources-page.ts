import { condition } from '../../api/common-schemas.ts';
import {
  customResourceDefinition,
  structuralSchema,
  type ResourceDefinition,
} from '../../api/custom-resource-definition.ts';
import { RESOURCE_DEFINITIONS } from '../../api/definitions.ts';
import { readProjectFile } from '../generated-files.ts';
import { groupFields, type FieldSections } from './field-sections.ts';
import { code, codeBlock, details, list, page, prose, table, type Blocks } from './markdown.ts';
import { fieldsOf, ruleMessages, type Field } from './schema-fields.ts';

/** For a kind with many fields: the title of each section, with its top-level fields. */
const SECTIONS: Readonly<Record<string, FieldSections>> = {
  'CoordinationCluster spec': {
    Members: ['replicas', 'observers', 'serverIdOffset'],
    Image: ['image', 'imagePullPolicy', 'imagePullSecrets'],
    Storage: ['storage'],
    'CPU and memory': ['resources'],
    TLS: ['tls'],
    'Listeners and logins': ['listeners', 'clientAuthentication'],
    Tenants: ['tenants'],
    'Network and Services': ['networkPolicy', 'multiCluster', 'serviceLabels', 'serviceAnnotations', 'clusterDomain'],
    'Server configuration': ['config', 'tickTimeMs', 'initLimitTicks', 'syncLimitTicks'],
    Scheduling: ['scheduling', 'placement'],
    Maintenance: ['maintenanceWindow', 'replacement'],
    Pods: [
      'podLabels',
      'podAnnotations',
      'env',
      'volumes',
      'volumeMounts',
      'sidecars',
      'initContainers',
      'serviceAccount',
      'podSecurityContext',
    ],
    'Jobs of backups': ['jobs'],
    'Hibernation and pause': ['hibernated', 'paused'],
    'Restore, join and take-over': ['bootstrap'],
    Archive: ['archive'],
    'Restore in place and recovery': ['restore', 'recover'],
  },
  'CoordinationCluster status': {
    Summary: [
      'observedGeneration',
      'phase',
      'message',
      'replicas',
      'readyReplicas',
      'updatedReplicas',
      'readiness',
      'observerReadiness',
      'selector',
      'unsupportedImage',
      'leader',
      'version',
      'conditions',
    ],
    'Members and volumes': [
      'members',
      'membersObservedAt',
      'membership',
      'clusterDomain',
      'replacements',
      'volumeSize',
    ],
    'Operation and bootstrap': ['operation', 'operator', 'pendingUpdate', 'bootstrap', 'snapshotProblem'],
    Placement: ['leaderMovedAt', 'balancing'],
    'Archive and recovery': ['archive', 'confirmationToken', 'recovery'],
    Certificates: ['tls'],
    'Take-over': ['takeOver', 'sourcePodRejections'],
  },
};

/** Fields with the same content as in a Pod, and where Kubernetes describes them. */
const POD_FIELDS: Readonly<Record<string, string>> = {
  'scheduling.affinity': 'https://kubernetes.io/docs/concepts/scheduling-eviction/assign-pod-node/',
  'scheduling.tolerations[]': 'https://kubernetes.io/docs/concepts/scheduling-eviction/taint-and-toleration/',
  'scheduling.topologySpreadConstraints[]':
    'https://kubernetes.io/docs/concepts/scheduling-eviction/topology-spread-constraints/',
};

/** Links after the description of a field. */
const LINKS: Readonly<Record<string, string>> = {
  config: 'See [Configuration keys](zoo-cfg.md).',
  ...Object.fromEntries(Object.entries(POD_FIELDS).map(([field, url]) => [field, `As [in a Pod](${url}).`])),
};

/** `docs/reference/resources.md`: every field of the custom resources. */
export function resourcesPage(): string {
  return page(
    'Resources',
    'src/api',
    'The operator manages four kinds of resources in the API group `zabkeeper.dev/v1alpha1`. All have a namespace.',
    table(
      ['Kind', 'Short name', 'Purpose'],
      RESOURCE_DEFINITIONS.map(({ type: { kind }, shortNames, description }) => [
        `[${kind}](#${kind.toLowerCase()})`,
        shortNames.map(code).join(', '),
        prose(description),
      ]),
    ),
    '`kubectl explain` shows the same descriptions, for example `kubectl explain cc.spec.storage`.',
    RESOURCE_DEFINITIONS.map(describeKind),
    '## Conditions',
    'Each kind has a list of conditions in its status. [Conditions and Events](conditions.md) describes their types and reasons.',
    statusTable(fieldsOf(structuralSchema(condition))),
  );
}

function describeKind(definition: ResourceDefinition): Blocks {
  const { kind } = definition.type;
  const [shortName = ''] = definition.shortNames;
  const rules = ruleMessages(schemaOf(definition));
  return [
    `## ${kind}`,
    prose(definition.description),
    codeBlock('yaml', sampleOf(definition)),
    `### Spec of ${kind}`,
    inSections(`${kind} spec`, fieldsOf(structuralSchema(definition.spec)), specTable),
    `### Status of ${kind}`,
    `The operator writes the status. \`kubectl get ${shortName}\` shows the most important fields, \`kubectl describe ${shortName}\` all of them.`,
    inSections(`${kind} status`, fieldsOf(structuralSchema(definition.status)), statusTable),
    `### Validation of ${kind}`,
    'The API server rejects a manifest that violates one of these rules. Its answer contains the text of the rule.',
    details(`${rules.length} rules`, list(rules.map(prose))),
  ];
}

/** The sample manifest without the comment at its top. */
function sampleOf({ singular }: ResourceDefinition): string {
  return readProjectFile(`config/samples/${singular}.yaml`).replace(/^(#.*\n)+/, '');
}

function schemaOf(definition: ResourceDefinition): unknown {
  const { spec } = customResourceDefinition(definition) as {
    spec: { versions: readonly [{ schema: { openAPIV3Schema: unknown } }] };
  };
  return spec.versions[0].schema.openAPIV3Schema;
}

function inSections(part: string, fields: readonly Field[], format: (fields: readonly Field[]) => string): Blocks {
  const sections = SECTIONS[part];
  if (sections === undefined) return format(fields);
  return groupFields(part, fields, sections).map(({ title, items }) => [`#### ${title}`, format(items)]);
}

function specTable(fields: readonly Field[]): string {
  const podFields = fields.filter(({ path }) =>
    Object.keys(POD_FIELDS).some((field) => `${path}.`.startsWith(`${field}.`)),
  );
  const text = fieldTable(fields.filter((field) => !podFields.includes(field) || field.path in POD_FIELDS));
  return podFields.length === 0 ? text : `${text}\n\n${details('All fields that are as in a Pod', outline(podFields))}`;
}

function statusTable(fields: readonly Field[]): string {
  const described = fields.filter(({ path }) => !path.startsWith('conditions[].'));
  // The operator writes the status, so it does not matter which fields are required.
  return fieldTable(described, { showsRequired: false });
}

/** Two columns: with more of them, there is little space for the descriptions. */
function fieldTable(fields: readonly Field[], { showsRequired } = { showsRequired: true }): string {
  return table(
    ['Field', 'Description'],
    fields.map((field) => [
      code(field.path),
      [descriptionText(field), LINKS[field.path], `<br>${typeText(field, showsRequired)}`]
        .filter((part) => part !== undefined)
        .join(' '),
    ]),
  );
}

/** Such as: string, default `10Gi`. */
function typeText({ type, values, defaultValue, isRequired }: Field, showsRequired: boolean): string {
  return [
    values.length === 0 ? type : `one of ${values.map(code).join(', ')}`,
    ...(isRequired && showsRequired ? ['required'] : []),
    ...(defaultValue === undefined ? [] : [`default ${code(defaultValue)}`]),
  ].join(', ');
}

/** The description with the possible values set as code. */
function descriptionText({ description, values }: Field): string {
  const text = prose(description);
  return values.length === 0 ? text : text.replaceAll(new RegExp(`\\b(${values.join('|')})\\b`, 'g'), '`$1`');
}

/** Fields with their types, each indented below its object. */
function outline(fields: readonly Field[]): string {
  const lines = fields.map(({ path, type, isRequired }) => {
    const names = path.split('.').slice(1);
    return `${'  '.repeat(names.length - 1)}${names.at(-1) ?? ''}: ${type}${isRequired ? ', required' : ''}`;
  });
  return codeBlock('text', lines.join('\n'));
}
