import { z } from 'zod';
import { rule, validated } from './cel.ts';
import { uniqueItems, labelMap, objectName, stringMap } from './common-schemas.ts';

// Written out in full, and not as an unstructured object: `kubectl apply` then rejects a misspelt field, which otherwise only the
// StatefulSet controller would notice.

function requirement<const Operators extends readonly string[]>(operators: Operators, subject: string) {
  return z.object({
    key: z.string().max(317).describe(`The key of the ${subject}.`),
    operator: z.enum(operators).describe('How the key relates to values.'),
    values: z.array(z.string().max(256)).max(64).optional().describe('The values; none for Exists and DoesNotExist.'),
  });
}

const labelRequirement = requirement(['In', 'NotIn', 'Exists', 'DoesNotExist'], 'label');
const nodeRequirement = requirement(['In', 'NotIn', 'Exists', 'DoesNotExist', 'Gt', 'Lt'], 'label or field');

/** Selects objects by their labels. */
export const labelSelector = z.object({
  matchLabels: stringMap.optional().describe('Labels that must have these values.'),
  matchExpressions: z.array(labelRequirement).max(32).optional().describe('Further requirements; all must be met.'),
});

const nodeSelectorTerm = z.object({
  matchExpressions: z.array(nodeRequirement).max(32).optional().describe('Requirements on the labels of a node.'),
  matchFields: z
    .array(nodeRequirement)
    .max(32)
    .optional()
    .describe('Requirements on the fields of a node, such as metadata.name.'),
});

const weight = z.int().min(1).max(100).describe('How much the preference counts, 1 to 100.');

const labelKeys = z.array(z.string().max(317)).max(16).optional();

const podAffinityTerm = z.object({
  labelSelector: labelSelector.optional().describe('Selects the pods that the rule is about.'),
  matchLabelKeys: labelKeys.describe('Label keys for which only pods with the same value as this pod count.'),
  mismatchLabelKeys: labelKeys.describe('Label keys for which only pods with another value than this pod count.'),
  namespaces: z
    .array(z.string().max(63))
    .max(64)
    .optional()
    .describe('The namespaces of those pods. Default: this one.'),
  namespaceSelector: labelSelector.optional().describe('Selects further namespaces by their labels.'),
  topologyKey: z
    .string()
    .min(1)
    .max(317)
    .describe('The node label that defines "the same place", such as kubernetes.io/hostname.'),
});

const REQUIRED = 'Must be met for a pod to be scheduled.';
const PREFERRED = 'Is met where possible.';

function podAffinity(what: string) {
  return z
    .object({
      requiredDuringSchedulingIgnoredDuringExecution: z.array(podAffinityTerm).max(16).optional().describe(REQUIRED),
      preferredDuringSchedulingIgnoredDuringExecution: z
        .array(z.object({ weight, podAffinityTerm: podAffinityTerm.describe('The preference.') }))
        .max(16)
        .optional()
        .describe(PREFERRED),
    })
    .optional()
    .describe(what);
}

const affinity = z.object({
  nodeAffinity: z
    .object({
      requiredDuringSchedulingIgnoredDuringExecution: z
        .object({
          nodeSelectorTerms: z.array(nodeSelectorTerm).min(1).max(16).describe('A node must match one of these.'),
        })
        .optional()
        .describe(REQUIRED),
      preferredDuringSchedulingIgnoredDuringExecution: z
        .array(z.object({ weight, preference: nodeSelectorTerm.describe('The nodes that are preferred.') }))
        .max(16)
        .optional()
        .describe(PREFERRED),
    })
    .optional()
    .describe('Nodes that the pods may or should run on.'),
  podAffinity: podAffinity('Other pods that they should run beside.'),
  podAntiAffinity: podAffinity('Other pods that they should not run beside.'),
});

const toleration = z
  .object({
    key: z.string().max(317).optional().describe('The key of the taint. Default: any.'),
    operator: z
      .enum(['Exists', 'Equal', 'Lt', 'Gt'])
      .optional()
      .describe('How value relates to that of the taint. Default: Equal.'),
    value: z.string().max(256).optional().describe('The value to compare with.'),
    effect: z
      .enum(['NoSchedule', 'PreferNoSchedule', 'NoExecute'])
      .optional()
      .describe('The effect of the taint. Default: any.'),
    tolerationSeconds: z.int().optional().describe('For how long a NoExecute taint is tolerated. Default: forever.'),
  })
  .meta(
    validated(
      rule(
        "!has(self.operator) || self.operator != 'Exists' || !has(self.value) || self.value == ''",
        'a toleration with operator Exists must have no value: remove the value, or write operator: Equal',
      ),
      rule(
        "has(self.key) && self.key != '' || has(self.operator) && self.operator == 'Exists'",
        'a toleration without a key tolerates everything, and must say so with operator: Exists',
      ),
      rule(
        "!has(self.tolerationSeconds) || has(self.effect) && self.effect == 'NoExecute'",
        'tolerationSeconds has a meaning with effect: NoExecute only: set that, or remove tolerationSeconds',
      ),
    ),
  );

const nodePolicy = z.enum(['Honor', 'Ignore']).optional();

const topologySpreadConstraint = z.object({
  maxSkew: z.int().min(1).describe('By how many pods two domains may differ.'),
  topologyKey: z
    .string()
    .min(1)
    .max(317)
    .describe('The node label whose values are the domains, such as topology.kubernetes.io/zone.'),
  whenUnsatisfiable: z
    .enum(['DoNotSchedule', 'ScheduleAnyway'])
    .describe('What happens to a pod that would exceed maxSkew.'),
  labelSelector: labelSelector.optional().describe('Selects the pods that are counted.'),
  matchLabelKeys: labelKeys.describe('Label keys for which only pods with the same value as this pod are counted.'),
  minDomains: z.int().min(1).optional().describe('The least number of domains, for DoNotSchedule.'),
  nodeAffinityPolicy: nodePolicy.describe(
    'Whether nodes that affinity and nodeSelector exclude count. Default: Honor, they do not.',
  ),
  nodeTaintsPolicy: nodePolicy.describe(
    'Whether nodes with taints that are not tolerated count. Default: Ignore, they do.',
  ),
});

/** @param field The path of the object in `spec`, for messages. */
function placement(field: string, descriptions: Readonly<Record<PlacementField, string>>) {
  return z.object({
    nodeSelector: labelMap(`${field}.nodeSelector`).optional().describe(descriptions.nodeSelector),
    tolerations: z.array(toleration).max(32).optional().describe(descriptions.tolerations),
    affinity: affinity.optional().describe(descriptions.affinity),
    topologySpreadConstraints: z
      .array(topologySpreadConstraint)
      .max(8)
      .optional()
      .meta(
        validated(
          uniqueItems(
            ['topologyKey', 'whenUnsatisfiable'],
            `${field}.topologySpreadConstraints must not have the same topologyKey and whenUnsatisfiable twice: remove one of the two`,
          ),
        ),
      )
      .describe(descriptions.topologySpreadConstraints),
    priorityClassName: objectName(`${field}.priorityClassName`).optional().describe('The PriorityClass of the pods.'),
  });
}

type PlacementField = 'nodeSelector' | 'tolerations' | 'affinity' | 'topologySpreadConstraints';

/** Where the members' pods may run. */
export const scheduling = placement('scheduling', {
  nodeSelector: 'Labels that a node must have to run a member.',
  tolerations: 'Taints of nodes that the members tolerate.',
  affinity: 'Rules for nodes and other pods. By default the members prefer different nodes.',
  topologySpreadConstraints: 'How members are spread. By default over zones and nodes, where possible.',
});

/** Where the pods of Jobs may run. */
export const jobScheduling = placement('jobs.scheduling', {
  nodeSelector: 'Labels that a node must have. Default: those of the members; {} for none.',
  tolerations: 'Taints of nodes that the pods tolerate. Default: those of the members; [] for none.',
  affinity: 'Rules for nodes and other pods.',
  topologySpreadConstraints: 'How the pods are spread.',
});
