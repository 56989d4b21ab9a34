import { z } from 'zod';
import { intOrString, stringMap } from './common-schemas.ts';
import { jobScheduling } from './scheduling.ts';

// No member depends on these fields. If Kubernetes rejects a Job because of them, the status of its owner has the answer.

/** CPU and memory. */
export const resourceAmounts = z.object({
  cpu: intOrString.optional().describe('Such as 500m or 2.'),
  memory: intOrString.optional().describe('Such as 512Mi or 2Gi.'),
});

/** `spec.jobs` of a CoordinationCluster. */
export const jobsSpec = z
  .object({
    podLabels: stringMap.optional().describe("Additional labels of the pods. They do not replace the operator's."),
    podAnnotations: stringMap.optional().describe('Annotations of the pods.'),
    resources: z
      .object({
        requests: resourceAmounts.optional().describe('Default: cpu 50m, memory 128Mi.'),
        limits: resourceAmounts.optional().describe('Default: memory 512Mi.'),
      })
      .optional()
      .describe('CPU and memory of each pod. An amount that is not set keeps its default.'),
    scheduling: jobScheduling.optional().describe('Where the pods may run.'),
    httpsProxy: z
      .string()
      .max(256)
      .optional()
      .describe(
        'The variable HTTPS_PROXY, such as http://proxy.example:3128. Members have it too while they restore a snapshot.',
      ),
    noProxy: z
      .string()
      .max(4096)
      .optional()
      .describe('The variable NO_PROXY: hosts that are reached directly, separated by commas.'),
  })
  .optional()
  .describe(
    'The pods of the Jobs that take, check and remove snapshots. They also have imagePullSecrets and podSecurityContext.',
  );

/** See {@link jobsSpec}. */
export type JobOptions = z.output<typeof jobsSpec>;
